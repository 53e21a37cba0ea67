// Damages one file of a shard in a seeded way. Whatever the shard then answers without reservation must be what the
// whole shard answers, it must report damage that it has met, and an operator must have a way to start it.
// DAMAGE_SEEDS=FROM-TO chooses other seeds.
import { cpSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { below, pick, SeededRandom } from "@coterie/core";
import { type ShardEngine, StorageError } from "@coterie/shard-engine";
import { beforeAll, expect, test } from "vitest";
import { checkForStart } from "../src/files/check-store.ts";
import { quarantine } from "../src/files/quarantine.ts";
import { countShards } from "../src/files/shard-files.ts";
import { damageBytes, damageFile } from "./draw-damage.ts";
import { fingerprint } from "./fingerprint.ts";
import { type Answers, FILE, FullShard } from "./full-shard.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const [FROM = 1, TO = 300] = process.env["DAMAGE_SEEDS"]?.split("-").map(Number) ?? [];
const SEEDS_OF_TEST = 30;
const root = temporaryDirectory();
const EARLIER = ["stopped-before", "running-before", "a-moment-before"].map((name) =>
  join(root, name),
);
const ENDINGS = ["killed", "stopped"].map((name) => join(root, name));
const copy = (from: string, to: string): void => cpSync(from, to, { recursive: true });
let right: Answers;

beforeAll(() => {
  const directory = temporaryDirectoryIn("original");
  const first = new FullShard(directory, 1);
  first.installRing();
  first.write(1, 2);
  first.engine.close();
  copy(directory, EARLIER[0]!);
  const shard = new FullShard(directory, 2);
  shard.write(2, 1);
  copy(directory, EARLIER[1]!);
  shard.write(3, 1);
  shard.store.drainLog();
  shard.write(4, 9);
  copy(directory, EARLIER[2]!);
  shard.write(5, 40);
  copy(directory, ENDINGS[0]!);
  right = shard.answers();
  shard.engine.close();
  copy(directory, ENDINGS[1]!);
});

function temporaryDirectoryIn(name: string): string {
  const directory = join(root, name);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  return directory;
}

/** The shard, or the sentence with which it refuses to start. */
function start(directory: string): FullShard | string {
  const before = fingerprint(directory);
  try {
    countShards(directory);
    checkForStart(join(directory, FILE), 0, 1);
    return new FullShard(directory, 3);
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    expect(fingerprint(directory), `the files after "${error.message}"`).toEqual(before);
    return error.message;
  }
}

function verify(engine: ShardEngine): void {
  for (let step = 0; step < 1_000; step++) {
    const answer = engine.ask("verify", { begin: step === 0 });
    engine.commit();
    if (answer.type === "verified" && answer.share === 1) return;
  }
  throw new Error("the verification does not end");
}

/** What is wrong with the answers of a running shard, and whether it reports a damaged file. */
function judge(
  { engine }: FullShard,
  answers: Answers,
  wasReported: boolean,
): { faults: string[]; isFileDamaged: boolean } {
  const wrong = [...answers].filter(
    ([question, answer]) => (right.get(question) ?? answer) !== answer,
  );
  // No reader takes a missing hint for a missing value. And a shard that recovers whole may be as it was earlier.
  const excused =
    engine.stats().recoveringPartitions.length === 16 ? ["hints", "facts"] : ["hints"];
  const faults = wrong.flatMap(([question]) =>
    excused.includes(question) ? [] : `a wrong answer for ${question}`,
  );
  verify(engine);
  const { readFault, recoveringPartitions, suspectRows, damageFound = 0 } = engine.stats();
  const isReported =
    readFault !== undefined || recoveringPartitions.length + suspectRows + damageFound > 0;
  const isWhole =
    wrong.length === 0 && [...right.keys()].every((question) => answers.has(question));
  if (!isWhole && !isReported && !wasReported) faults.push("the shard reports nothing");
  return { faults: faults.slice(0, 1), isFileDamaged: readFault !== undefined };
}

async function tryDamage(seed: number): Promise<string[]> {
  const random = new SeededRandom(seed);
  const directory = temporaryDirectoryIn("damaged");
  copy(pick(random, ENDINGS), directory);
  const names = readdirSync(directory).sort();
  const file = join(directory, pick(random, [FILE, FILE, FILE, ...names]));
  const when = below(random, 8);
  const running = when === 0 ? new FullShard(directory, 3) : undefined;
  const damage = when === 1 ? damageFile(random, file, EARLIER) : damageBytes(random, file);
  // A directory without its only file is a lost disk, which the other nodes recognise.
  if (!readdirSync(directory).includes(FILE)) return [];
  const faults: string[] = [];
  let needsQuarantine = false;
  try {
    // The second start shows that the shard does not forget what it has found.
    for (
      let shard = running ?? start(directory), starts = 1;
      ;
      shard = start(directory), starts++
    ) {
      needsQuarantine = typeof shard === "string";
      if (typeof shard === "string") {
        if (shard.includes("delete this log")) {
          rmSync(join(directory, `${FILE}-wal`));
          continue;
        }
        if (!shard.includes("coterie quarantine")) faults.push(`no next step in: ${shard}`);
        if (starts === 2) break;
        continue;
      }
      const judged = judge(shard, shard.answers(), starts === 2);
      faults.push(...judged.faults);
      needsQuarantine = judged.isFileDamaged;
      shard.engine.close();
      if (starts === 2) break;
    }
    if (needsQuarantine) {
      if ((await quarantine(directory)).shards.length === 0)
        faults.push("quarantine finds nothing");
      new FullShard(directory, 4).engine.close();
    }
  } catch (error) {
    faults.push(`a crash: ${(error as Error).stack?.split("\n", 3).join(" ")}`);
  }
  return faults
    .slice(0, 1)
    .map((fault) => `seed ${seed}, ${damage}${running ? " while it runs" : ""}: ${fault}`);
}

test("a whole shard answers every question", () => {
  for (const ending of ENDINGS) {
    const directory = temporaryDirectoryIn("whole");
    copy(ending, directory);
    const shard = new FullShard(directory, 3);
    expect(shard.answers()).toEqual(right);
    shard.engine.close();
  }
  expect(right.size).toBe(400 + 200 + 2 * 16 + 9);
});

for (let from = FROM; from <= TO; from += SEEDS_OF_TEST) {
  const to = Math.min(TO, from + SEEDS_OF_TEST - 1);
  test(`no damage to a file makes a shard vouch for what it has lost (seeds ${from} to ${to})`, {
    tags: from === FROM ? [] : ["long"],
  }, async () => {
    const faults: string[] = [];
    for (let seed = from; seed <= to; seed++) faults.push(...(await tryDamage(seed)));
    expect(faults.join("\n")).toBe("");
  });
}

test.each([
  [749, "a search for a row ends in a page of hints"],
  [1962, "the column with the number of the last commit has another name"],
])("seed %i: %s", async (seed) => {
  expect(await tryDamage(seed)).toEqual([]);
});

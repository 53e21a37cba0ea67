import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CoterieProcess, command } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";
import { DATA_PARENT, temporaryDirectory } from "../support/real-cluster.ts";
import { COMMITS, fixturePath, inTurn } from "./releases.ts";
import { expectOutput, expectReads, expectResumed, STORED_CLUSTERS } from "./stored-clusters.ts";

function unpack(commit: string, archive: string): string {
  const directory = temporaryDirectory(DATA_PARENT);
  onTestFinished(() => directory.remove());
  execFileSync("tar", ["-xzf", fixturePath(commit, archive), "-C", directory.path]);
  return directory.path;
}

/** These releases left a continuous backup beside their data. */
const FOLLOWED = COMMITS.slice(COMMITS.indexOf("492fe111"));

/** Expects that the backup is followed further, and keeps its moments. */
async function expectFollowed(commit: string, address: string): Promise<void> {
  const backup = join(unpack(commit, "backup.tar.gz"), "backup");
  const run = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await command(words, address);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const exported = (...flags: string[]) => run("export", "notes", "--backup", backup, ...flags);
  const { moments } = JSON.parse(await run("restore", backup, "--check", "--json"));
  const before = await exported();
  await eventually(() => run("put", "notes", "after-upgrade", "1"));
  const flags = ["--follow", "--keep-for", "3650d", "--cluster", address];
  const follower = new CoterieProcess(["backup", "--whole-cluster", backup, ...flags]);
  try {
    await eventually(async () => expect(follower.stdout + follower.stderr).toContain("following:"));
    await eventually(async () => expect(await exported()).toContain("after-upgrade"));
    expect(await exported("--at", moments.to)).toBe(before);
  } finally {
    follower.signal("SIGTERM");
    await follower.finished;
  }
}

for (const stored of STORED_CLUSTERS)
  test(
    `${stored.archive}, which nodes of ${stored.commit} left when they were killed, opens whole, its user's program reads what it did, and its continuous backup goes on`,
    inTurn(stored.commit),
    async () => {
      const { commit, archive } = stored;
      const data = join(unpack(commit, archive), "data");
      const dev = new CoterieProcess(["dev", "--json", "--base-port", "0", "--data", data]);
      try {
        const { nodes } = JSON.parse(await dev.firstLine()) as { nodes: { address: string }[] };
        const addresses = nodes.map(({ address }) => address);
        await expectReads(stored, addresses);
        await expectResumed(stored, addresses);
        if (FOLLOWED.includes(commit)) await expectFollowed(commit, addresses[0]!);
      } finally {
        dev.signal("SIGTERM");
        await dev.finished;
      }
    },
  );

/** The groups, keys and values of an export, in a fixed order. */
function recordsIn(file: string): string[] {
  const records = readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return records
    .filter((record) => "key" in record)
    .map(({ group, key, values }) => JSON.stringify([group, key, values.sort()]))
    .sort();
}

/** How many records the export of each release has. */
const EXPORTED_RECORDS: Readonly<Record<string, number>> = {
  bfb511c: 301,
  "92ca22a": 300,
  ca76d36: 122,
  "40537d5": 199,
  "492fe111": 199,
  "8a2ee48e": 200,
  "2ed8f48e": 99,
  fe0d8e5f: 99,
  "055f08c8": 612,
};

// The first release had no backup of a whole cluster.
const BACKED_UP = COMMITS.slice(1);

for (const commit of BACKED_UP)
  test(
    `a backup of ${commit} is restored into a new cluster, and its export is imported`,
    inTurn(commit, BACKED_UP),
    async () => {
      const directory = unpack(commit, "backup.tar.gz");
      const cluster = await MemoryCluster.start(3, { partitions: 16 });
      onTestFinished(() => cluster.stop());
      const run = async (...words: string[]): Promise<void> => {
        const { code, stderr } = await cluster.run([...words, "--cluster", cluster.addresses]);
        expect(code, stderr).toBe(0);
      };
      await run("restore", join(directory, "backup"));
      await expectOutput(commit, "read", cluster.addresses);

      const [theirs, ours] = [join(directory, "notes.ndjson"), join(directory, "copy.ndjson")];
      await run("import", "copy", theirs);
      await run("export", "copy", ours);
      expect(recordsIn(ours)).toHaveLength(EXPORTED_RECORDS[commit]!);
      expect(recordsIn(ours)).toEqual(recordsIn(theirs));
    },
  );

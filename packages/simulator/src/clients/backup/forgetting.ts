// Restores, undos and bookmarks carry old clocks and tallies. Here rounds fold and collect before they are used.
import {
  type Backup,
  type NamedTime,
  openBackup,
  restoreCluster,
  saveCluster,
} from "@coterie/backup";
import { type Bookmark, CoterieError, counter, set } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import type { Violation } from "../../checkers/violation.ts";
import { textOf } from "../client-answer.ts";
import { orError } from "../single-writes.ts";
import { BackupCalls } from "./backup-calls.ts";
import { BackupStory, momentAt } from "./backup-story.ts";

const COLLECTION = { graceMs: 12_000, intervalMs: 2_000 };
/** A deleted counter needs two grace periods: for its note, and then for its tombstone. */
const FORGOTTEN_MS = 32_000;
/** Each makes the clock of a key longer by at least one actor, and a fold must save eight. */
const RESTARTS = 10;
const EPISODES = 3;
const CALL = { timeoutMs: 20_000 };
const ignore = (): void => {};
const QUIET = { onNote: ignore, onProgress: ignore, patienceMs: 60_000 };

/** Their keys are a value with siblings, a set and a counter. */
const FORGETTING_BUCKETS = ["carts", "roles", "views"] as const;
type ForgettingBucket = (typeof FORGETTING_BUCKETS)[number];

/** A cluster without faults and with a short grace period. One key is in use in each bucket. */
export class ForgettingStory {
  readonly story: BackupStory;
  key = "k";
  #number = 0;

  private constructor(story: BackupStory) {
    this.story = story;
  }

  static async begin(seed: number): Promise<ForgettingStory> {
    const story = await BackupStory.begin(seed, 3, COLLECTION);
    for (const name of ["roles", "views"]) await story.harness.createBucket(name, "types");
    return new ForgettingStory(story);
  }

  /** What readers see, as JSON. Empty if the key is absent. An error gives its code. */
  async read(name: ForgettingBucket, bookmark?: Bookmark): Promise<string> {
    const { store, harness } = this.story;
    const read = await harness.until(orError(store.rawBucket(name).get(this.key, { bookmark })));
    if (read instanceof CoterieError) return read.code;
    return read.siblings.map(({ bytes }) => textOf(bytes)).join(" ");
  }

  /** Overwrites the value, replaces the oldest of two items, or counts. */
  async write(name: ForgettingBucket): Promise<void> {
    const { store, harness } = this.story;
    const number = ++this.#number;
    if (name === "carts") return this.story.write(name, this.key);
    if (name === "views") return this.count(number);
    const roles = store.bucket(name, { type: set<number>() });
    const { value } = await harness.until(roles.get(this.key, CALL));
    await harness.until(roles.add(this.key, number, CALL));
    if (value.length >= 2) await harness.until(roles.remove(this.key, Math.min(...value), CALL));
  }

  async count(by: number): Promise<void> {
    const { store, harness } = this.story;
    await harness.until(store.bucket("views", { type: counter() }).increment(this.key, by, CALL));
  }

  async delete(name: ForgettingBucket): Promise<void> {
    const { store, harness } = this.story;
    const bucket = store.rawBucket(name);
    // The delete of a counter takes no context.
    if (name === "views")
      await harness.until(store.bucket(name, { type: counter() }).delete(this.key, CALL));
    else
      await harness.until(bucket.delete(this.key, await harness.until(bucket.get(this.key)), CALL));
  }

  /** Writes the keys through so many processes that their clocks can be folded. */
  async age(names: readonly ForgettingBucket[]): Promise<void> {
    const { cluster, world } = this.story.harness;
    for (let left = RESTARTS; left > 0; left--) {
      for (const node of cluster.nodes) node.crash();
      await world.until(Promise.all(cluster.nodes.map((node) => node.start())), 60_000);
      await world.run(3_000);
      for (const name of names) await this.write(name);
    }
  }

  /** Lets rounds fold all clocks, and collect all notes and tombstones. */
  forget(): Promise<void> {
    return this.story.harness.world.run(FORGOTTEN_MS);
  }

  async backUp(): Promise<Backup> {
    const { harness, machine } = this.story;
    const directory = machine.directory(`/backups/plain${++this.#number}`);
    const job = { directory, acceptLoss: false, once: false, onContinue: ignore, ...QUIET };
    await harness.until(saveCluster({ cluster: new BackupCalls(harness), ...job }));
    return harness.until(openBackup(directory));
  }

  /** `coterie restore --merge`, or `--undelete`. */
  async merge(backup: Backup, undelete = false): Promise<void> {
    const { harness, store } = this.story;
    const job = { store, backup, mark: backup.timeline.newest, merge: true, undelete, ...QUIET };
    await harness.until(restoreCluster({ cluster: new BackupCalls(harness), ...job }));
  }

  /** A time at which the continuous backup has all writes so far, and no later ones. */
  async moment(): Promise<NamedTime> {
    await this.story.settle();
    const moment = momentAt(this.story.nowMs);
    await this.story.settle();
    return moment;
  }

  /** Blames the store unless the key has one of these states. */
  async expect(name: ForgettingBucket, when: string, ...allowed: string[]): Promise<void> {
    const found = await this.read(name);
    if (!allowed.includes(found))
      this.story.blame(`${when}, a key of ${name} has "${found}" in place of "${allowed[0]}"`);
  }
}

/** Draws episodes, each with new keys. */
export async function playForgetting(seed: number): Promise<Violation[]> {
  const cluster = await ForgettingStory.begin(seed);
  const { harness, machine } = cluster.story;
  for (let done = 0; done < EPISODES && harness.violations.length === 0; done++) {
    cluster.key = `k${done}`;
    await pick(harness.random, [mergeLate, undeleteLate, undoLate, readLate])(cluster);
    machine.kill();
  }
  harness.close();
  return harness.violations;
}

/** A merge leaves the keys that were overwritten since the backup as they are. */
export async function mergeLate(cluster: ForgettingStory): Promise<void> {
  const { random } = cluster.story.harness;
  // The backup may have a clock that was folded before.
  if (below(random, 4) === 0) {
    await cluster.age(FORGETTING_BUCKETS);
    await cluster.forget();
  }
  for (const name of FORGETTING_BUCKETS) await cluster.write(name);
  const backup = await cluster.backUp();
  await cluster.age(FORGETTING_BUCKETS);
  await cluster.delete("views");
  await cluster.count(1);
  await cluster.forget();
  const states: string[] = [];
  for (const name of FORGETTING_BUCKETS) states.push(await cluster.read(name));
  await cluster.merge(backup, below(random, 2) === 0);
  for (const [i, name] of FORGETTING_BUCKETS.entries())
    await cluster.expect(name, "after a merge", states[i]!);
}

/** Deleted keys come back as the backup has them, and a counter goes on from there. */
export async function undeleteLate(cluster: ForgettingStory): Promise<void> {
  const saved: string[] = [];
  for (const name of FORGETTING_BUCKETS) {
    await cluster.write(name);
    saved.push(await cluster.read(name));
  }
  const backup = await cluster.backUp();
  for (const name of FORGETTING_BUCKETS) {
    await cluster.write(name);
    await cluster.delete(name);
  }
  await cluster.forget();
  await cluster.merge(backup, true);
  for (const [i, name] of FORGETTING_BUCKETS.entries())
    await cluster.expect(name, "after a restore", saved[i]!);
  await cluster.count(1);
  await cluster.expect("views", "after a restore and an increment", `${Number(saved.at(-1)) + 1}`);
}

/** A delete is undone, the undo is undone, and so on. Then the first undo is repeated. */
export async function undoLate(
  cluster: ForgettingStory,
  name: ForgettingBucket = pick(cluster.story.harness.random, ["carts", "roles", "views", "views"]),
  forgets: () => boolean = () => below(cluster.story.harness.random, 4) === 0,
): Promise<void> {
  const { story } = cluster;
  await cluster.write(name);
  const right = await cluster.read(name);
  const moments = [await cluster.moment()];
  await cluster.delete(name);
  moments.push(await cluster.moment());
  const undo = async (window: number, expected: string): Promise<void> => {
    const fault = await story.undo(name, moments[window], moments[window + 1]);
    if (fault !== undefined) story.blame(`an undo is refused: ${fault.type}`);
    await cluster.expect(name, `after ${moments.length - 1} undos`, expected);
    moments.push(await cluster.moment());
  };
  for (const window of [0, 1, 2]) {
    if (forgets()) await cluster.forget();
    await undo(window, window === 1 ? "" : right);
  }
  await cluster.forget();
  await undo(0, right);
}

/** Rounds take the dots of a bookmark. Then a node stops or the ring gets an epoch, and reads must go on. */
export async function readLate(
  cluster: ForgettingStory,
  isDeleted: boolean = below(cluster.story.harness.random, 2) === 0,
): Promise<void> {
  const { store, harness } = cluster.story;
  if (!isDeleted) await cluster.age(FORGETTING_BUCKETS);
  const first = store.bookmark();
  const states: string[] = [];
  for (const name of FORGETTING_BUCKETS) {
    await cluster.write(name);
    if (isDeleted) await cluster.delete(name);
    states.push(await cluster.read(name, first));
  }
  await cluster.forget();
  const visit = async (when: string): Promise<void> => {
    for (const [i, name] of FORGETTING_BUCKETS.entries()) {
      const found = await cluster.read(name, store.bookmark(`${first}`));
      if (found !== states[i])
        harness.blame("bookmarks", cluster.key, `${when}, a read of ${name} gives "${found}"`);
    }
  };
  await harness.createBucket(`locks-${cluster.key}`, "linearizable");
  await visit("one epoch after a round");
  const node = pick(harness.random, harness.cluster.nodes);
  node.crash();
  await harness.world.run(3_000);
  await visit(`after a round and without ${node.id}`);
  await harness.until(node.start());
  await harness.world.run(3_000);
}

import {
  type Backup,
  BackupError,
  type Directory,
  type Fault,
  findTarget,
  type Mark,
  type MarkNeeds,
  type Moment,
  type NamedTime,
  Outcome,
  openBackup,
  PlanFile,
  type PlanOutput,
  readManifest,
  Undo,
} from "@coterie/backup";
import type { RawBucket, Store } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import type { CollectionOptions } from "@coterie/node";
import { live } from "@coterie/versions";
import type { BackupMark } from "@coterie/wire";
import type { Harness } from "../harness.ts";
import { BackupCalls } from "./backup-calls.ts";
import { BackupMachine } from "./backup-machine.ts";
import { rowsAt } from "./saved-rows.ts";
import { startWorld } from "./start-world.ts";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const STORY_BUCKETS = { notes: "lww", carts: "siblings", accounts: "linearizable" } as const;
export type StoryBucket = keyof typeof STORY_BUCKETS;

/** The value of each "BUCKET KEY". */
type State = ReadonlyMap<string, string>;

/** A time at which all clocks were right, and the follower had saved all writes. */
interface Landmark {
  readonly ms: number;
  readonly state: State;
}

const PATIENCE_MS = 90_000;
const CALL = { timeoutMs: 20_000 };
const AT: MarkNeeds = { role: "at" };

/**
 * A cluster, its continuous backup, and one operator who does one thing after the other. So the true state is known at
 * each time, and the story can check which moment the backup gives for it. The cluster itself has no faults.
 */
export class BackupStory {
  readonly harness: Harness;
  readonly machine: BackupMachine;
  readonly store: Store;
  state = new Map<string, string>();
  #landmarks: Landmark[] = [];
  #writes = 0;

  private constructor(harness: Harness, store: Store) {
    this.harness = harness;
    this.machine = new BackupMachine(harness);
    this.store = store;
  }

  /** The follower does not run yet. */
  static async begin(
    seed: number,
    nodes: 1 | 3,
    collection: CollectionOptions = {},
  ): Promise<BackupStory> {
    const harness = await startWorld("story", seed, nodes, { collection });
    const quorums = nodes === 1 ? { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } : {};
    for (const [name, mode] of Object.entries(STORY_BUCKETS))
      await harness.createBucket(name, mode, quorums);
    return new BackupStory(harness, (await harness.startProcess("operator")).store);
  }

  /** The true time. */
  get nowMs(): number {
    return this.harness.world.time.nowMs();
  }

  /** Lets hours or days pass at once, on all clocks. */
  async skip(ms: number): Promise<void> {
    this.harness.world.time.jumpWallMs(ms);
    await this.harness.world.run(5_000);
  }

  /** Gives a key a new value of at least this size, or deletes it. A key with a slash is in a group. */
  async write(name: StoryBucket, key: string, bytes: number | "delete" = 0): Promise<void> {
    const [bucket, own] = this.#place(name, key);
    const read = await this.harness.until(bucket.get(own, CALL));
    if (bytes === "delete") {
      if (this.state.delete(`${name} ${key}`))
        await this.harness.until(bucket.delete(own, read, CALL));
      return;
    }
    const text = `v${++this.#writes}`.padEnd(bytes, ".");
    const basis = bucket.isLinearizable ? "unseen" : read;
    await this.harness.until(
      bucket.put(own, { bytes: encodeUtf8(text), encoding: "utf8" }, basis, CALL),
    );
    this.state.set(`${name} ${key}`, text);
  }

  /** Undefined if the key is absent. */
  async read(name: StoryBucket, key: string): Promise<string | undefined> {
    const [bucket, own] = this.#place(name, key);
    const { siblings } = await this.harness.until(bucket.get(own, CALL));
    return siblings.map(({ bytes }) => decodeUtf8(bytes)).join(" ") || undefined;
  }

  /** Lets time pass until something is so. Returns false if that takes too long. */
  async until(isSo: () => boolean, patienceMs = PATIENCE_MS): Promise<boolean> {
    for (let ms = 0; ms < patienceMs && !isSo(); ms += 250) await this.harness.world.run(250);
    return isSo();
  }

  /** Waits until the follower has saved all writes. The backup must give this state for this time from now on. */
  async settle(): Promise<void> {
    const { machine, nowMs } = this;
    if (machine.process === undefined) machine.start();
    const known = machine.marks.length;
    const isNew = ({ firstMs, secondMs, incompleteBuckets }: BackupMark): boolean =>
      firstMs > nowMs &&
      Math.abs(secondMs - this.nowMs) < PATIENCE_MS &&
      incompleteBuckets.length === 0;
    const marks = (): BackupMark[] => machine.marks.slice(known).filter(isNew);
    if (!(await this.until(() => marks().length >= 2)))
      return this.blame("the follower does not go on");
    this.#landmarks.push({ ms: marks()[0]!.secondMs + 1, state: new Map(this.state) });
  }

  /** Ends the promise for the moments that are older than the follower is told to keep. */
  forgetOld(): void {
    this.#landmarks = this.#landmarks.filter(({ ms }) => ms > this.nowMs - this.machine.keepMs);
  }

  open(): Promise<Backup> {
    return this.harness.until(openBackup(this.machine.directory()));
  }

  /** Each time that must be kept leads to its state. */
  async checkHistory(): Promise<void> {
    this.forgetOld();
    const backup = await this.open();
    if (backup.flaws.length > 0)
      this.blame(`the backup has a flaw: ${JSON.stringify(backup.flaws[0])}`);
    for (const { ms, state } of this.#landmarks) {
      const moment = `the moment of ${((this.nowMs - ms) / HOUR_MS).toFixed(2)} hours ago`;
      try {
        const states = await Promise.all(marksFor(backup, ms).map((mark) => stateAt(backup, mark)));
        if (!states.some((each) => isSame(each, state)))
          return this.blame(`${moment} has another state`);
      } catch (error) {
        if (!(error instanceof BackupError)) throw error;
        return this.blame(`${moment} is refused: ${error.message}`);
      }
    }
  }

  /** Does what `coterie undo --yes` does. Returns the fault if it is refused. */
  async undo(
    name: string,
    from: Moment | undefined,
    to?: Moment,
    directory: Directory = this.machine.directory(),
  ): Promise<Fault | undefined> {
    try {
      await this.harness.until(this.#undo(directory, name, from, to));
      return undefined;
    } catch (error) {
      if (!(error instanceof BackupError)) throw error;
      return error.fault;
    }
  }

  blame(detail: string): void {
    this.harness.blame("history", undefined, detail);
  }

  async #undo(
    directory: Directory,
    name: string,
    from: Moment | undefined,
    to: Moment | undefined,
  ): Promise<void> {
    const { machine } = directory;
    const cluster = new BackupCalls(this.harness);
    const ignore = (): void => {};
    const parts = { machine, cluster, store: this.store, patienceMs: 60_000, onNote: ignore };
    const undo = new Undo(parts, await findTarget(cluster));
    const manifest = await readManifest(directory);
    const bucket = undo.bucketOfBackup(directory, manifest, name);
    const draft = await undo.draft({
      directory,
      manifest,
      bucket,
      from,
      to,
      keys: {},
      isUnseen: true,
      acceptLoss: false,
    });
    const path = `${machine.disk.temporaryPath}/plan`;
    const file = await machine.disk.create(path);
    const output: PlanOutput = {
      write: (text) => file.append(encodeUtf8(text)),
      showName: decodeUtf8,
      showValue: (set, nowMs) => (live(set, nowMs).length > 0 ? "a value" : null),
    };
    await draft.write(output, ignore, ignore);
    const plan = await PlanFile.read(machine.codecs, path, file);
    // A second run, as after an interruption, must change nothing.
    for (const isContinued of [false, true]) {
      const outcome = new Outcome();
      await undo.run(plan, outcome, { overwrite: false, isContinued, onProgress: ignore });
      if (isContinued && outcome.undone > 0) this.blame("an undo writes again when it is repeated");
    }
  }

  #place(name: string, key: string): [RawBucket, string] {
    const [first, second] = key.split("/") as [string, string?];
    const bucket = this.store.rawBucket(name);
    return second === undefined ? [bucket, first] : [bucket.group(first), second];
  }
}

export function momentAt(ms: number): NamedTime {
  return { text: `${ms}`, ms };
}

/** If a time fits several marks, the operator names each by its step. */
function marksFor(backup: Backup, ms: number): Mark[] {
  try {
    return [backup.choose(momentAt(ms), AT)];
  } catch (error) {
    if (!(error instanceof BackupError && error.fault.type === "ambiguous")) throw error;
    return error.fault.marks.map(({ step }) => backup.choose({ text: "", step }, AT));
  }
}

async function stateAt(backup: Backup, mark: Mark): Promise<State> {
  const rows = (await rowsAt(backup, mark)).filter(({ values }) => values.length > 0);
  return new Map(rows.map(({ bucket, key, values }) => [`${bucket} ${key}`, values.join(" ")]));
}

function isSame(a: State, b: State): boolean {
  return a.size === b.size && [...a].every(([key, value]) => b.get(key) === value);
}

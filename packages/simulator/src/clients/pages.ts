import { CoterieError, ManyError, type Store } from "@coterie/client/core";
import { below, decodeUtf8, encodeUtf8, pick } from "@coterie/core";
import { strictCallOf } from "./first-region.ts";
import type { Harness } from "./harness.ts";
import { orError } from "./single-writes.ts";
import type { OptionalWorkload } from "./workload.ts";

const MODES = ["siblings", "lww", "linearizable"] as const;
/** With more than 64 keys, the page of a list grows. */
const KEYS_MAX = 160;
const JOBS_MAX = 4;
const ABSENT = "absent";

/** The keys of one job. */
interface Job {
  readonly mode: (typeof MODES)[number];
  readonly group: string | undefined;
  /** By key, the values that it may have. */
  readonly values: Map<string, readonly string[]>;
}

/** Two processes load lists of new keys, change them and delete some. Each key must be as its own outcome says. */
export const pages: OptionalWorkload = {
  help: "also write lists of keys with putMany and deleteMany, and check the outcome of each key",
  stream: 117 * 2 ** 46,
  async begin(harness, { keepsDeletes, areClocksRight }) {
    const { world, random } = harness;
    const { regions } = world.geography;
    for (const mode of MODES) await harness.createBucket(`pages-${mode}`, mode);
    const near = await harness.startProcess("pages1", { region: regions[0] });
    const far = await harness.startProcess("pages2", { region: regions.at(-1) });
    const strictOf = (store: Store, { mode }: Job): object =>
      mode === "linearizable"
        ? {}
        : strictCallOf(store, regions.length > 0 ? far.store : undefined);
    const jobs: Job[] = [];

    const work = async (store: Store, other: Store): Promise<void> => {
      const mode = pick(random, MODES);
      const group = pick(random, [undefined, `g${jobs.length}`]);
      const keys = Array.from(
        { length: 1 + below(random, KEYS_MAX) },
        (_, i) => `${jobs.length}/${i}`,
      );
      const job: Job = { mode, group, values: new Map(keys.map((key) => [key, [ABSENT]])) };
      jobs.push(job);
      const strict = strictOf(store, job);
      const entries = keys.map((key) => ({ key, group, value: "new", ...strict }));
      const certain = await note(harness, job, keys, "new", putAll(store, mode, entries));
      const left = mode === "linearizable" ? await backfill(harness, job, store, other) : certain;
      if (!keepsDeletes || (mode === "lww" && !areClocksRight)) return;
      const doomed = left.filter(() => below(random, 2) === 0);
      // As `keys` yields them.
      const listed = doomed.map((key) => ({
        key,
        keyBytes: encodeUtf8(key),
        ...(group && { group }),
      }));
      const deleting = open(other, mode).deleteMany(listed, strictOf(other, job));
      await note(harness, job, doomed, ABSENT, deleting);
    };
    for (const [process, other] of [
      [near, far],
      [far, near],
    ] as const) {
      harness.disturb(process);
      harness.repeat(5_000, async () => jobs.length < JOBS_MAX && work(process.store, other.store));
    }

    const judge = async (job: Job, key: string, may: readonly string[]): Promise<void> => {
      const whole = near.store.rawBucket(`pages-${job.mode}`);
      const bucket = job.group === undefined ? whole : whole.group(job.group);
      const read = await harness.insist(key, "it cannot be read", async () => {
        const found = await orError(bucket.get(key, strictOf(near.store, job)));
        return found instanceof CoterieError ? undefined : found;
      });
      const found = read?.siblings.map(({ bytes }) => decodeUtf8(bytes)).join() || ABSENT;
      if (read !== undefined && !may.includes(found))
        harness.blame("pages", key, `it is ${found}, and its outcomes say ${may.join(" or ")}`);
    };
    return {
      async judge() {
        for (const job of jobs)
          await harness.until(Promise.all(Array.from(job.values, (each) => judge(job, ...each))));
      },
    };
  },
};

function open(store: Store, mode: Job["mode"]) {
  const [name, encoding] = [`pages-${mode}`, "utf8"] as const;
  if (mode === "linearizable") return store.bucket(name, { mode, encoding });
  return mode === "lww" ? store.bucket(name, { mode, encoding }) : store.bucket(name, { encoding });
}

function putAll(
  store: Store,
  mode: Job["mode"],
  entries: readonly { key: string; value: string }[],
): Promise<unknown> {
  const based = entries.map((entry) => ({ ...entry, basis: "unseen" as const }));
  return open(store, mode).putMany(mode === "siblings" ? based : (entries as typeof based));
}

/** Notes what became of the write of each key. Returns the keys that are certainly written. */
async function note(
  harness: Harness,
  { mode, values }: Job,
  keys: readonly string[],
  value: string,
  writing: Promise<unknown>,
): Promise<string[]> {
  const result = await harness.call(`${keys.length} ${mode} keys become ${value}`, writing);
  if (result instanceof CoterieError && !(result instanceof ManyError)) throw result;
  const failures = result instanceof ManyError ? result.failures : [];
  const errors = new Map(failures.map(({ key, error }) => [key, error]));
  for (const key of keys) {
    const error = errors.get(key);
    if (error === undefined) values.set(key, [value]);
    else if (error.inDoubt) values.set(key, [...values.get(key)!, value]);
    harness.count("page entry", error === undefined ? "ok" : error.inDoubt ? "inDoubt" : "failed");
  }
  return keys.filter((key) => !errors.has(key));
}

/** Writes back what it has read, after a rival has changed some keys. Returns the keys that it has changed. */
async function backfill(harness: Harness, job: Job, store: Store, rival: Store): Promise<string[]> {
  const { group, values } = job;
  const bucketOf = (at: Store) => {
    const whole = at.bucket("pages-linearizable", { mode: "linearizable", encoding: "utf8" });
    return group === undefined ? whole : whole.group(group);
  };
  const keys = [...values.keys()].filter((key) => `${values.get(key)}` === "new");
  const reads = await orError(bucketOf(store).getMany(keys));
  if (reads instanceof CoterieError) return [];
  const taken = keys.filter(() => below(harness.random, 8) === 0);
  const rivals = taken.map((key) => ({ key, value: "rival" }));
  const won = await note(harness, job, taken, "rival", bucketOf(rival).putMany(rivals));
  // A write in doubt may come at any time, so its key is left alone.
  const tried = keys.filter((key) => !taken.includes(key) || won.includes(key));
  const entries = tried.map((key) => ({ ...reads.get(key)!, key, value: "filled" }));
  const filled = await note(harness, job, tried, "filled", bucketOf(store).putMany(entries));
  for (const key of won) values.set(key, ["rival"]);
  return filled.filter((key) => !won.includes(key));
}

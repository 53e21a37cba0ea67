// What the programs of the proof `wires` do. Each one gets a connected SDK, and returns what JSON can hold.
import { createHash, randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { CoterieError, type Store } from "@coterie/client";

export const VALUE_BYTES = 1 << 20;
/** Copies that nobody waits for any more get this time to cross the link, so that they are counted. */
const DRAIN_MS = 2_000;
/** The sizes of the values on a lossy link: one packet, a few, and more than TCP's first window. */
const CHECKED_SIZES = [100, 3_000, 20_000];

export interface Call {
  readonly ms: number;
  /** The code of its error. Undefined if it has succeeded. */
  readonly error: string | undefined;
}

/** A put that a later read can check. */
interface Written {
  readonly key: string;
  readonly digest: string;
}

export const PROGRAMS = {
  async putLarge(store: Store, { count }: { count: number }): Promise<Call[]> {
    return oneByOne(count, (i) => filesOf(store).put(`file-${i}`, randomBytes(VALUE_BYTES)));
  },

  async getLarge(store: Store, { count }: { count: number }): Promise<Call[]> {
    return oneByOne(count, async (i) => {
      const read = await filesOf(store).get(`file-${i}`);
      if (read.kind !== "value" || read.value.length !== VALUE_BYTES)
        throw new Error(`file-${i} is not what was put`);
    });
  },

  /** Returns the coordinator of each get, or the code of its error. */
  async getSteadily(store: Store, pace: Pace): Promise<string[]> {
    await filesOf(store).put("small", randomBytes(100));
    const get = async (): Promise<string> =>
      (await filesOf(store).get("small")).receipt.coordinator;
    return steadily(pace, () => get().catch(codeOf));
  },

  async putSteadily(store: Store, pace: Pace): Promise<Call[]> {
    return steadily(pace, (i) => timed(() => filesOf(store).put(`small-${i}`, randomBytes(100))));
  },

  /** Puts new keys, and reads each one back. `wrong` counts the reads that did not return the acknowledged value. */
  async putAndCheck(
    store: Store,
    pace: Pace,
  ): Promise<{ calls: Call[]; written: Written[]; wrong: number }> {
    const calls: Call[] = [];
    const written: Written[] = [];
    let wrong = 0;
    await steadily(pace, async (i) => {
      const value = randomBytes(CHECKED_SIZES[i % CHECKED_SIZES.length]!);
      const entry = { key: `checked-${i}`, digest: digestOf(value) };
      const put = await timed(() => filesOf(store).put(entry.key, value, { strict: true }));
      calls.push(put);
      if (put.error !== undefined) return;
      written.push(entry);
      const check = async (): Promise<void> => {
        if (!(await isStored(store, entry))) wrong++;
      };
      calls.push(await timed(check));
    });
    return { calls, written, wrong };
  },
};

/** Whether a strict read returns the value. */
export async function isStored(store: Store, { key, digest }: Written): Promise<boolean> {
  const read = await filesOf(store).get(key, { strict: true });
  return read.kind === "value" && digestOf(read.value) === digest;
}

interface Pace {
  readonly perSecond: number;
  readonly seconds: number;
}

function filesOf(store: Store) {
  return store.bucket("files", { mode: "lww", encoding: "bytes" });
}

function digestOf(value: Uint8Array): string {
  return createHash("sha256").update(value).digest("hex");
}

function codeOf(error: unknown): string {
  if (error instanceof CoterieError) return error.code;
  throw error;
}

async function timed(call: () => Promise<unknown>): Promise<Call> {
  const beganMs = performance.now();
  const error = await call().then(() => undefined, codeOf);
  return { ms: performance.now() - beganMs, error };
}

async function oneByOne(count: number, call: (i: number) => Promise<unknown>): Promise<Call[]> {
  const calls: Call[] = [];
  for (let i = 0; i < count; i++) calls.push(await timed(() => call(i)));
  await sleep(DRAIN_MS);
  return calls;
}

/** Begins each call at its time, whether or not the earlier ones have ended. */
function steadily<T>({ perSecond, seconds }: Pace, call: (i: number) => Promise<T>): Promise<T[]> {
  const times = Array.from({ length: perSecond * seconds }, (_, i) => (1_000 * i) / perSecond);
  return Promise.all(times.map((atMs, i) => sleep(atMs).then(() => call(i))));
}

import { CoterieError, type Store } from "@coterie/client/core";
import { below, bytesEqual, pick, randomBytes, toHex } from "@coterie/core";
import type { Harness } from "./harness.ts";
import type { Workload } from "./workload.ts";

/** The name of the process, by which a fault puts it behind a link. */
export const LARGE_VALUE_CLIENT = "large";

const MODES = ["siblings", "lww"] as const;
/** On 5 Mbit/s, the largest value takes longer than the SDK waits before it hedges. */
const SIZES = [20_000, 100_000, 300_000, 1_000_000];
/** A run writes no more than this, so that it stays cheap. */
const BYTES_MAX = 4_000_000;
/** The number of gets that follow each put. */
const READS = 2;
const WRITERS = 2;
const THINK_MS = 500;
const CALL = { strict: true, timeoutMs: 5_000 } as const;

/** The only put of a key. */
interface Put {
  readonly bucket: string;
  readonly key: string;
  readonly bytes: Uint8Array;
  readonly outcome: "ok" | "inDoubt" | "failed";
}

/**
 * A process with the SDK that puts and gets values which keep a thin link busy for long. Each key is written once. A
 * strict read must find an acknowledged value whole and once, a failed one never, and one in doubt at most once.
 */
export const largeValues: Workload = {
  stream: 83 * 2 ** 46,
  isDue: ({ hasSlowLinks }) => hasSlowLinks,
  endsWithFaults: true,
  async begin(harness) {
    const { world, random } = harness;
    for (const mode of MODES) await harness.createBucket(`large-${mode}`, mode);
    const region = world.geography.regions[0];
    const { store } = await harness.startProcess(LARGE_VALUE_CLIENT, { region });
    const puts: Put[] = [];
    let keys = 0;
    let writtenBytes = 0;
    const write = async (): Promise<void> => {
      while (!harness.isOver && writtenBytes < BYTES_MAX) {
        const size = pick(random, SIZES);
        writtenBytes += size;
        await world.sleep(below(random, THINK_MS));
        const put = await putOnce(harness, store, `v${++keys}`, size);
        puts.push(put);
        for (let i = 0; i < READS && !harness.isOver; i++) await check(harness, store, put);
      }
    };
    for (let i = 0; i < WRITERS; i++) harness.run(write());
    return {
      async judge() {
        for (const put of puts) {
          const read = (): Promise<boolean> => check(harness, store, put);
          await harness.until(harness.insist(put.key, "it cannot be read", read));
        }
      },
    };
  },
};

async function putOnce(harness: Harness, store: Store, key: string, size: number): Promise<Put> {
  const { random } = harness;
  const bucket = `large-${pick(random, MODES)}`;
  const bytes = new Uint8Array(size).fill(1 + below(random, 255));
  const operationId = toHex(randomBytes(random, 16));
  const options = { ...CALL, operationId, firstAttempt: true } as const;
  const call = store.rawBucket(bucket).put(key, { bytes, encoding: "bytes" }, "unseen", options);
  const result = await harness.call(`put of ${size} bytes`, call, key);
  const outcome = result instanceof CoterieError ? (result.inDoubt ? "inDoubt" : "failed") : "ok";
  harness.count("large put", outcome);
  if (outcome === "ok") harness.promised.add(operationId);
  return { bucket, key, bytes, outcome };
}

/** Reads the key and judges the answer. False if the read has failed. */
async function check(harness: Harness, store: Store, put: Put): Promise<boolean> {
  const read = await harness.call("get", store.rawBucket(put.bucket).get(put.key, CALL), put.key);
  harness.count("large get", read instanceof CoterieError ? "failed" : "ok");
  if (read instanceof CoterieError) return false;
  const values = read.siblings.map(({ bytes }) => bytes);
  harness.blame("large values", put.key, whyWrong(put, values));
  return true;
}

function whyWrong({ bytes, outcome }: Put, values: readonly Uint8Array[]): string | undefined {
  const counts = { ok: [1], inDoubt: [0, 1], failed: [0] }[outcome];
  if (!counts.includes(values.length))
    return `its put ended as ${outcome}, and a strict read finds ${values.length} values`;
  return values.every((value) => bytesEqual(value, bytes))
    ? undefined
    : "a read finds other bytes than were put";
}

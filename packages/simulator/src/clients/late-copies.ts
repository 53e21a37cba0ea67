import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import type { Harness } from "./harness.ts";
import { SdkProcess } from "./sdk-process.ts";
import { orError } from "./single-writes.ts";
import type { Workload } from "./workload.ts";

const BUCKET = "copies";
const PROGRAMS_MAX = 8;
const KEYS = 5;
const STEPS_MS = [300, 5_000, 3_600_000];
const STRICT = { strict: true, timeoutMs: 3_000 } as const;

const bucketOf = (store: Store) => store.bucket<string>(BUCKET, { mode: "lww" });

/**
 * Programs that know the time badly replace values in an `lww` bucket: they connect slowly, their clock is stepped, or
 * their machine sleeps. One node is frozen until a later write has replaced theirs. In the end, each key has its
 * last write.
 */
export const lateCopies: Workload = {
  stream: 97 * 2 ** 46,
  isDue: ({ areClocksRight }, seed) => areClocksRight && seed % 4 === 3,
  endsWithFaults: true,
  async begin(harness) {
    await harness.createBucket(BUCKET, "lww");
    const other = bucketOf((await harness.startProcess("copies")).store);
    /** The values that each key must not have, because an acknowledged write began after theirs had ended. */
    const outdated = new Map<string, string>();
    const put = async (bucket: typeof other, key: string, value: string): Promise<boolean> =>
      !((await harness.call(value, bucket.put(key, value, STRICT), key)) instanceof CoterieError);
    const play = async (name: string): Promise<void> => {
      const keys = Array.from({ length: KEYS }, (_, i) => `${name}-${i}`);
      const [overwritten, ...replaced] = keys as [string, ...string[]];
      const program = await disoriented(harness, name);
      if (program === undefined) return;
      const own = bucketOf(program.store);
      const hasEarlier = await put(other, overwritten, "earlier");
      const frozen = pick(harness.random, harness.cluster.nodes);
      frozen.pause();
      const writes = replaced.map(async (key, i) => {
        // Calls that begin together would all go to one node.
        await harness.world.sleep(0.1 * (i + 1));
        if ((await put(own, key, "own")) && (await put(other, key, "later")))
          outdated.set(key, "own");
      });
      if ((await put(own, overwritten, "own")) && hasEarlier) outdated.set(overwritten, "earlier");
      await Promise.all(writes);
      frozen.resume();
      await harness.world.sleep(below(harness.random, 500));
      program.store.close();
    };
    const programs = async (): Promise<void> => {
      for (let i = 0; i < PROGRAMS_MAX && !harness.isOver; i++) await play(`copies${i}`);
    };
    harness.run(programs());
    return {
      async judge() {
        for (const [key, value] of outdated) {
          const get = () =>
            orError(other.get(key, STRICT)).then((read) => !(read instanceof CoterieError) && read);
          const read = await harness.until(harness.insist(key, "it cannot be read", get));
          if (read?.kind === "value" && read.value === value)
            harness.blame("write order", key, `it reads as "${value}", which was replaced`);
        }
      },
    };
  },
};

/** Starts a program, and spoils its idea of the time. Undefined if it cannot connect. */
async function disoriented(harness: Harness, name: string): Promise<SdkProcess | undefined> {
  const { world, cluster, random } = harness;
  const program = new SdkProcess({ name, world, cluster, random });
  const { store, process, clock } = program;
  const standStill = async (ms: number): Promise<void> => {
    process.pause();
    await world.sleep(ms);
    process.resume();
  };
  const fault = pick(random, ["slowConnect", "step", "sleep"]);
  world.log.add(harness.name, `${name} starts, with the fault ${fault}`);
  const ready = orError(harness.own(store).ready(5_000));
  if (fault === "slowConnect") {
    await world.sleep(below(random, 4));
    await standStill(100 + below(random, 900));
  }
  if ((await ready) instanceof CoterieError) return undefined;
  if (fault === "step") clock.offsetMs += pick(random, STEPS_MS) * pick(random, [1, -1]);
  if (fault === "sleep") {
    clock.rate = 0;
    await standStill(100 + below(random, 2_000));
    clock.rate = 1;
  }
  return program;
}

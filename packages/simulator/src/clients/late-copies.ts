import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick, shuffle } from "@coterie/core";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { Harness } from "./harness.ts";
import { SdkProcess } from "./sdk-process.ts";
import { orError } from "./single-writes.ts";
import type { Workload } from "./workload.ts";

const BUCKET = "copies";
const PROGRAMS_MAX = 8;
const KEYS = 4;
const STEPS_MS = [300, 5_000, 3_600_000];
const NODE_ERRORS_MS = [150, 400, 3_000, 25_000, -150, -400, -3_000, -25_000];
const STRICT = { strict: true, timeoutMs: 3_000 } as const;

const bucketOf = (store: Store) => store.bucket<string>(BUCKET, { mode: "lww" });
type Bucket = ReturnType<typeof bucketOf>;

/**
 * Programs that know the time badly replace values in an `lww` bucket: they connect slowly, their clock is stepped, or
 * their machine sleeps. In half of the runs, the clock of one node jumps before each program starts. In the end, each
 * key has its last write.
 */
export const lateCopies: Workload = {
  stream: 97 * 2 ** 46,
  isDue: ({ areClocksRight, isOneClockFree }, seed) =>
    isOneClockFree || (areClocksRight && seed % 4 === 3),
  endsWithFaults: true,
  async begin(harness, { isOneClockFree, keepsDeletes }) {
    const { world, cluster, random } = harness;
    await harness.createBucket(BUCKET, "lww");
    const { store } = await harness.startProcess("copies");
    const other = bucketOf(store);
    const suspect = pick(random, cluster.nodes);
    const anyNode = () => (below(random, 2) === 0 ? suspect : pick(random, cluster.nodes));
    /** The values that each key must not have, because an acknowledged write began after theirs had ended. */
    const outdated = new Map<string, string>();
    const isDone = async (what: string, key: string, write: Promise<unknown>): Promise<boolean> =>
      !((await harness.call(what, write, key)) instanceof CoterieError);
    const put = (bucket: Bucket, key: string, value: string, signal?: AbortController["signal"]) =>
      isDone(value, key, bucket.put(key, value, { ...STRICT, signal }));
    const replace = (bucket: Bucket, key: string) =>
      !keepsDeletes || below(random, 2) === 0
        ? put(bucket, key, "later")
        : isDone("delete", key, bucket.delete(key, STRICT));
    const forKeys = (prefix: string, work: (key: string) => Promise<void>) =>
      Promise.all(
        // Calls that begin together would all go to one node.
        Array.from({ length: KEYS }, (_, i) =>
          world.sleep(0.1 * (i + 1)).then(() => work(`${prefix}${i}`)),
        ),
      );

    /** One node is frozen until another program has replaced the values. */
    const freeze = async (name: string, own: Bucket): Promise<void> => {
      const hasEarlier = await put(other, name, "earlier");
      const frozen = anyNode();
      frozen.pause();
      const writes = forKeys(`${name}-`, async (key) => {
        if ((await put(own, key, "own")) && (await replace(other, key))) outdated.set(key, "own");
      });
      if ((await put(own, name, "own")) && hasEarlier) outdated.set(name, "earlier");
      await writes;
      frozen.resume();
    };
    /** The requests to one node are held back, while the program aborts its puts and replaces them at once. */
    const abort = async (name: string, own: Bucket): Promise<void> => {
      const { clientAddress } = anyNode();
      const controller = new AbortController();
      world.network.hold(name, clientAddress);
      world.time.after(1 + below(random, 70), () => controller.abort());
      const writes = forKeys(`${name}-aborted`, async (key) => {
        await put(own, key, "aborted", controller.signal);
        if (await replace(own, key)) outdated.set(key, "aborted");
      });
      await world.sleep(pick(random, [80, 95, 400]));
      world.network.release(name, clientAddress);
      await writes;
    };
    const play = async (name: string): Promise<void> => {
      const program = await disoriented(harness, name, anyNode());
      if (program === undefined) return;
      for (const act of shuffle(random, [freeze, abort])) {
        await act(name, bucketOf(program.store));
        await world.sleep(below(random, 500));
      }
      program.store.close();
    };
    /** A node that has not heard the other clocks cannot tell which one is wrong. So these times are left out. */
    const playWithWrongClock = async (name: string): Promise<void> => {
      suspect.clock.offsetMs = pick(random, NODE_ERRORS_MS);
      world.log.add(suspect.id, `has a clock off by ${suspect.clock.offsetMs} ms`);
      const running = () => cluster.nodes.flatMap(({ storageNode }) => storageNode ?? []);
      const areInformed = () =>
        cluster.ring.record.owners.length >= 3 && running().every((node) => node.knowsAllClocks);
      while (!areInformed() && !harness.isOver) await world.sleep(100);
      const informed = areInformed() ? running() : [];
      const hasTime = !((await orError(store.buckets())) instanceof CoterieError);
      await play(name);
      if (hasTime && areInformed() && running().every((node) => informed.includes(node))) return;
      for (const key of outdated.keys()) if (key.startsWith(name)) outdated.delete(key);
    };
    const programs = async (): Promise<void> => {
      for (let i = 0; i < PROGRAMS_MAX && !harness.isOver; i++)
        await (isOneClockFree ? playWithWrongClock : play)(`copies${i}`);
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

/** Starts a program that asks this node first, and spoils its idea of the time. Undefined if it cannot connect. */
async function disoriented(
  harness: Harness,
  name: string,
  { address }: SimulatedMachine,
): Promise<SdkProcess | undefined> {
  const { world, cluster, random } = harness;
  const program = new SdkProcess({ name, world, cluster, random, address });
  const { store, process, clock } = program;
  const standStill = async (ms: number): Promise<void> => {
    process.pause();
    await world.sleep(ms);
    process.resume();
  };
  const fault = pick(random, ["none", "slowConnect", "step", "sleep"]);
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

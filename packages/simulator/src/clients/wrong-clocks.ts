import { CoterieError, type Store, set } from "@coterie/client/core";
import { below, pick, shuffle } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { Harness } from "./harness.ts";
import type { Workload } from "./workload.ts";

const DAY_MS = 86_400_000;
/** Each wrong clock is wrong by more than a value lives. */
const TTL_MS = DAY_MS;
const ERRORS_MS = [2 * DAY_MS, 400 * DAY_MS, -2 * DAY_MS];
const KEYS = 4;
/** One run in this many has the drill. */
const SHARE = 5;
/** Longer than the grace period of most runs, and than a pass of whatever deletes by time. */
const ALONE_MS = 6_000;
/** Time for hints to be delivered, and for nodes to learn that their clocks are right again. */
const SETTLE_MS = 8_000;

/** One replica is enough for a call, so that a minority can serve. */
const ONE = { r: 1, w: 1, rMin: 1, wMin: 1 };
const STRICT = { strict: true } as const;

/** A bucket whose keys get a value with a time to live. */
interface Expiring {
  readonly name: string;
  readonly mode: Bucket["mode"] | "linearizable";
  readonly settings: Partial<Bucket>;
  write(store: Store, key: string): Promise<unknown>;
  has(store: Store, key: string): Promise<boolean>;
}

/** A bucket that every release can have. */
function plain(name: string, mode: "lww" | "siblings", settings: Partial<Bucket>): Expiring {
  const value = { bytes: Uint8Array.of(1), encoding: "bytes" } as const;
  const expiry = settings.ttlMs === undefined ? { ttlMs: TTL_MS } : {};
  return {
    name,
    mode,
    settings: { ...ONE, ...settings },
    write: (store, key) => store.rawBucket(name).put(key, value, "unseen", expiry),
    has: async (store, key) => (await store.rawBucket(name).get(key, STRICT)).siblings.length > 0,
  };
}

const entries = (store: Store) => store.bucket("clocks-entries", { type: set<string>() });
const accounts = (store: Store) =>
  store.bucket<number>("clocks-accounts", { mode: "linearizable" });
const BUCKETS: readonly Expiring[] = [
  plain("clocks-lww", "lww", {}),
  plain("clocks-single", "lww", { n: 1 }),
  plain("clocks-siblings", "siblings", { ttlMs: TTL_MS }),
  {
    name: "clocks-entries",
    mode: "types",
    settings: ONE,
    write: (store, key) => entries(store).update(key, (all) => all.add("a"), { ttlMs: TTL_MS }),
    has: async (store, key) => (await entries(store).get(key, STRICT)).value.includes("a"),
  },
  {
    name: "clocks-accounts",
    mode: "linearizable",
    settings: {},
    write: (store, key) => accounts(store).put(key, 1, { ttlMs: TTL_MS }),
    has: async (store, key) => (await accounts(store).get(key)).kind === "value",
  },
];

/**
 * A drill that begins when the other faults have healed. A client whose clock is behind writes values that live for a
 * day. All nodes stop. A minority of the owners starts alone with wrong clocks, together with the nodes that own
 * nothing, and serves clients. Then all start with the right time. No value may be hidden meanwhile, or be gone
 * afterwards.
 */
export const wrongClocks: Workload = {
  stream: 107 * 2 ** 46,
  // A disaster that follows would lose what has only one copy.
  isDue: ({ clocksMayLeap, options }, seed) =>
    clocksMayLeap && !options.disasters && seed % SHARE === 2,
  isJudgedLate: true,
  begin: async (harness) => ({ judge: () => new Drill(harness).play() }),
};

class Drill {
  readonly #harness: Harness;
  readonly #nodes: readonly SimulatedMachine[];
  /** The writes that were acknowledged. */
  readonly #written: { readonly bucket: Expiring; readonly key: string }[] = [];

  constructor(harness: Harness) {
    this.#harness = harness;
    this.#nodes = harness.cluster.nodes.filter(({ storageNode }) => storageNode !== undefined);
  }

  async play(): Promise<void> {
    const { world, cluster, random } = this.#harness;
    const owners = cluster.ring.record.owners.map(({ id }) => id);
    for (const { clock } of this.#nodes) clock.offsetMs = 0;
    await world.run(SETTLE_MS);
    const buckets = await this.#createBuckets();
    await this.#write(await this.#connect("before", -2 * DAY_MS), buckets, "before");
    await world.run(SETTLE_MS);

    const few = shuffle(random, [...owners]).slice(0, (owners.length - 1) >> 1);
    const early = this.#nodes.filter(({ id }) => few.includes(id) || !owners.includes(id));
    const errorMs = pick(random, ERRORS_MS);
    world.log.add("nemesis", `${few.join("+")} start alone, with clocks ${errorMs} ms ahead`);
    await this.#restart(early, errorMs);
    await world.run(ALONE_MS);
    if (few.length > 0) {
      // Nothing can tell the time if this client is behind as well.
      const clientErrorMs = below(random, 2) * Math.abs(errorMs);
      const store = await this.#connect("meanwhile", clientErrorMs, cluster.node(few[0]!));
      await this.#readAtOneReplica(store);
      await this.#write(store, buckets, "meanwhile");
      await world.run(ALONE_MS);
    }

    await this.#restart(this.#nodes, 0);
    await world.run(SETTLE_MS);
    await this.#readAll(await this.#connect("afterwards", pick(random, ERRORS_MS)));
    this.#harness.count("wrong start", "played");
  }

  async #createBuckets(): Promise<readonly Expiring[]> {
    const harness = this.#harness;
    const home = harness.world.geography.regions.length > 0 ? "all" : undefined;
    for (const { name, mode, settings } of BUCKETS)
      await harness.createBucket(name, mode, settings, home);
    return BUCKETS;
  }

  async #connect(name: string, errorMs: number, only?: SimulatedMachine): Promise<Store> {
    const where = only && { address: only.address, region: only.region };
    const process = await this.#harness.startProcess(`clocks-${name}`, { errorMs, ...where });
    return process.store;
  }

  async #restart(nodes: readonly SimulatedMachine[], errorMs: number): Promise<void> {
    for (const node of this.#nodes) if (node.isRunning) node.crash();
    for (const { clock } of nodes) clock.offsetMs = errorMs;
    // A fault of the disk from before may still fail one commit, and with it one start.
    const started = nodes.map((node) => node.start().catch(() => node.start()));
    await this.#harness.until(Promise.all(started));
  }

  async #write(store: Store, buckets: readonly Expiring[], prefix: string): Promise<void> {
    const harness = this.#harness;
    const writes = buckets.flatMap((bucket) =>
      Array.from({ length: KEYS }, async (_, i) => {
        const key = `${prefix}${i}`;
        const result = await harness.call(`write ${bucket.name}`, bucket.write(store, key), key);
        if (!(result instanceof CoterieError)) this.#written.push({ bucket, key });
      }),
    );
    await harness.until(Promise.all(writes));
  }

  /** A read may fail now, but it must not call a key absent. A linearizable one would delete what it finds expired. */
  async #readAtOneReplica(store: Store): Promise<void> {
    const harness = this.#harness;
    const reads = this.#written.map(async ({ bucket, key }) => {
      const has = await harness.call(`read ${bucket.name}`, bucket.has(store, key), key);
      if (has === false)
        harness.blame("clocks", key, `a minority of clocks hides its value in ${bucket.name}`);
    });
    await harness.until(Promise.all(reads));
  }

  async #readAll(store: Store): Promise<void> {
    const harness = this.#harness;
    const reads = this.#written.map(async ({ bucket, key }) => {
      // A sloppy write may still be on its way to the primary that answers.
      for (let tries = 0; tries < 20; tries++) {
        if ((await harness.call(`read ${bucket.name}`, bucket.has(store, key), key)) === true)
          return;
        await harness.world.sleep(1_000);
      }
      harness.blame("clocks", key, `a minority of clocks has ended its value in ${bucket.name}`);
    });
    await harness.until(Promise.all(reads));
  }
}

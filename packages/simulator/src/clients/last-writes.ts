import { below, pick, type SeededRandom } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { checkReceipts } from "../checkers/receipts.ts";
import type { Violation } from "../checkers/violation.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import { History } from "../history/history.ts";
import type { World } from "../world/world.ts";
import { createBucket } from "./create-bucket.ts";
import { inEachRegion } from "./first-region.ts";
import { SimulatedClient } from "./simulated-client.ts";

const BUCKET: Bucket = { name: "last", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "lww" };
const KEYS = ["l0", "l1", "l2"];
const TIMEOUT_MS = 1_000;
const CALL_MS = 60_000;
/** Time for nodes to learn from one another that their clocks are right again. */
const AGREED_MS = 15_000;
/** After this time, the last copy of a write has arrived or was refused. */
const ARRIVED_MS = 20;
const TRIES_MAX = 8;
const STRICT = { strict: true, blind: true } as const;

export interface LastWritesOptions {
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
}

/**
 * A client that uses an `lww` bucket beside the other clients, while clocks are wrong. In the end, a client that has
 * seen nothing of a key must be able to overwrite and delete it.
 */
export class LastWrites {
  readonly #options: LastWritesOptions;
  readonly #history = new History();
  readonly #client: SimulatedClient;
  #isOver = false;

  private constructor(options: LastWritesOptions) {
    const { world, cluster } = options;
    this.#options = options;
    this.#client = new SimulatedClient({
      name: "last",
      world,
      history: this.#history,
      nodes: cluster.nodes.map(({ clientAddress }) => clientAddress),
      bucket: BUCKET,
      timeoutMs: TIMEOUT_MS,
      nodesMs: () => cluster.nodes[0]!.clock.nowMs(),
      // A write that a later one has replaced is on no disk.
      committersOf: () => Number.POSITIVE_INFINITY,
    });
  }

  static async begin(options: LastWritesOptions): Promise<LastWrites> {
    await createBucket(options.world, options.cluster, BUCKET);
    const writes = new LastWrites(options);
    void writes.#work();
    return writes;
  }

  async #work(): Promise<void> {
    const { world, random } = this.#options;
    while (!this.#isOver) {
      await world.sleep(20 + below(random, 200));
      const key = pick(random, KEYS);
      const blind = below(random, 2) === 0;
      if (below(random, 4) === 0) await this.#client.delete(key, { strict: false, blind });
      else await this.#client.put(key, { strict: false, blind });
    }
  }

  stop(): void {
    this.#isOver = true;
  }

  /** Call this when everything has healed. It first corrects the clocks. */
  async judge(): Promise<Violation[]> {
    const { world, cluster } = this.#options;
    for (const { clock } of cluster.nodes) clock.offsetMs = 0;
    await world.run(AGREED_MS);
    const details: [string, string | undefined][] = [];
    for (const key of KEYS) {
      const fault = await world.until(this.#faultOf(key), KEYS.length * TRIES_MAX * CALL_MS);
      details.push([key, fault]);
    }
    this.#client.close();
    const violations = details.flatMap(([key, detail]) =>
      detail === undefined ? [] : [{ checker: "last writes", key, detail }],
    );
    return [...violations, ...checkReceipts(this.#history)];
  }

  /**
   * The disk of one primary is full during the put, and the delete goes to that primary. So it deletes a put that it
   * has missed. If ring changes have left only as many owners as a write needs, all disks have room.
   */
  async #faultOf(key: string): Promise<string | undefined> {
    const { world, cluster, random } = this.#options;
    const primaries = cluster.primaries(BUCKET, key);
    const late = cluster.node(pick(random, primaries));
    for (const kind of ["put", "delete"] as const) {
      late.disk.isFull = kind === "put" && primaries.length > BUCKET.w;
      const via = kind === "put" ? {} : { via: late.clientAddress };
      const written = await this.#insist(() =>
        this.#client[kind](key, { ...STRICT, ...via, ...inEachRegion(world) }),
      );
      if (written === undefined) return `it takes no ${kind}, though all clocks are right`;
      const read = await this.#insist(() => this.#client.get(key, { strict: true }));
      const expected = kind === "put" ? written.operationId : "";
      const found = read?.returned.join(" ");
      if (found !== expected) return `after a ${kind} it reads as [${found}], not [${expected}]`;
      await world.sleep(ARRIVED_MS);
    }
    return undefined;
  }

  async #insist<T extends { readonly outcome: string }>(
    call: () => Promise<T>,
  ): Promise<T | undefined> {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const done = await call();
      if (done.outcome === "ok") return done;
      await this.#options.world.sleep(500);
    }
    return undefined;
  }
}

import { CoterieError } from "@coterie/client/core";
import { below, type NodeId, pick } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import {
  encodeRowKey,
  homeRingOf,
  type MemorySnapshot,
  partitionOfRow,
} from "@coterie/shard-engine";
import type { Loss } from "../checkers/excuses.ts";
import type { Violation } from "../checkers/violation.ts";
import { bytesOf, textOf } from "../clients/client-answer.ts";
import { createBucket } from "../clients/create-bucket.ts";
import { Harness, type HarnessParts, QUORUMS } from "../clients/harness.ts";
import { LifecycleClient } from "../clients/lifecycle/lifecycle-client.ts";
import { SdkProcess } from "../clients/sdk-process.ts";
import type { SimulatedClient } from "../clients/simulated-client.ts";
import { runWorkload } from "../clients/usual-calls.ts";
import type { FinalState } from "../cluster/final-state.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import { storedKeys } from "../scenario/stored-key.ts";

export interface DisasterParts extends HarnessParts {
  /** The usual clients of the run, and their bucket. */
  readonly clients: readonly SimulatedClient[];
  readonly bucket: Bucket;
}

interface Consumer {
  readonly region: string;
  /** The values of each key, as the feed has delivered them last. */
  readonly copy: Map<string, string>;
  cursor?: string;
}

/** A linearizable bucket. Each key has one writer, who counts up. */
const LEDGER = { name: "ledger", mode: "linearizable", ...QUORUMS } as const;
const KEYS = ["w0", "w1", "w2", "w3", "w4", "w5"];
const PATIENCE_MS = 600_000;
const LAST_TRIES = { tries: 60 };
const READY_MS = 1_500;
/** A new process in a region that has left needs a second to find another one, and then five round trips. */
const LAST_PAGE_MS = 2_500;

/** The clients that work through a disaster: the usual ones, users of linearizable keys, and consumers of a feed. */
export class DisasterClients {
  readonly #parts: DisasterParts;
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #consumers: readonly Consumer[];
  /** For each key of the ledger, the lowest number that a read may return. */
  readonly #owed = new Map<string, number>(KEYS.map((key) => [key, 0]));
  #isAfterLoss = false;

  constructor(parts: DisasterParts) {
    this.#parts = parts;
    this.#harness = new Harness("visitor", parts);
    this.#client = new LifecycleClient(this.#harness, "visitor");
    this.#consumers = parts.world.geography.regions.map((region) => ({ region, copy: new Map() }));
  }

  async begin(): Promise<void> {
    const { world, cluster, random, clients, bucket } = this.#parts;
    const client = this.#client;
    const home = below(random, 3) === 0 ? pick(random, cluster.ring.regions) : "all";
    await createBucket(world, cluster, LEDGER, home);
    const enable = { case: "setFeed", value: { bucket: bucket.name, enabled: true } } as const;
    const isEnabled = async (): Promise<boolean> => (await client.call(enable)).case === "setFeed";
    const feed = this.#harness.insist(undefined, "no feed can be enabled", isEnabled);
    // Nobody writes these keys again, which would mend a replica that lacks them.
    const puts = KEYS.map((key) => clients[0]!.put(key, { strict: true, regions: "each" }));
    await world.until(Promise.all([feed, ...puts]), PATIENCE_MS);
    await world.until(Promise.all(this.#consumers.map((each) => this.#poll(each))), PATIENCE_MS);
    let singles = 0;
    const harness = this.#harness;
    harness.repeat(1_000, () => runWorkload({ world, clients, operations: 12, keysMax: 16 }));
    harness.repeat(400, () => pick(random, clients).get(pick(random, KEYS), { strict: true }));
    harness.repeat(1_000, () => this.#read(pick(random, KEYS)));
    // A later write to the same key would correct a consumer that has a lost value.
    harness.repeat(1_000, async () => {
      if (!this.#isAfterLoss) await pick(random, clients).put(`once${singles++}`, { strict: true });
    });
    for (const key of KEYS) harness.run(this.#count(key));
    for (const consumer of this.#consumers) this.#follow(consumer);
  }

  /** If `repair` gives an all-clear, every replica must have what was acknowledged before. */
  async checkRepair(repair: () => Promise<boolean>): Promise<void> {
    const owed = [...this.#owed];
    if (!(await repair())) return;
    for (const [key, number] of owed) {
      const { length } = this.#parts.cluster.nodes.filter(
        ({ disk }) => numberOn(disk.copy(), key) >= number,
      );
      if (length < LEDGER.n)
        this.#harness.blame("repair", key, `after a repair, ${length} disks have write ${number}`);
    }
  }

  /** Notes what each machine has at the moment at which these are lost. */
  onLoss(victims: readonly NodeId[], ring: RingView): Loss {
    const { world, cluster } = this.#parts;
    const left = cluster.nodes.filter(({ id }) => !victims.includes(id));
    for (const [key, number] of this.#owed) {
      const keepers = left.filter(({ id }) => !hasHandedOver(id, key, ring));
      const kept = Math.max(0, ...keepers.map(({ disk }) => numberOn(disk.copy(), key)));
      this.#owed.set(key, Math.min(number, kept));
    }
    this.#isAfterLoss = true;
    return {
      atMs: world.time.monotonicMs(),
      holders: cluster.watch.copyHolders(),
      isLost: (node) => victims.includes(node),
    };
  }

  /** A removed node that has had time to hear of its removal must acknowledge nothing. */
  async checkRemoved({ id, storageNode }: SimulatedMachine): Promise<void> {
    const { world, bucket } = this.#parts;
    if (storageNode === undefined) return;
    // Its successor has taken over its address for clients.
    const clientAddress = `${id}/removed`;
    world.network.listen(clientAddress, storageNode.clientSessions);
    const value = { bucket: bucket.name, key: bytesOf("removed") };
    const put = this.#client.call({ case: "put", value }, "", [{ id, clientAddress }]);
    if ((await world.until(put, PATIENCE_MS)).case === "put")
      this.#harness.blame("identities", undefined, `${id} was removed, and acknowledges a write`);
  }

  async stop(): Promise<void> {
    await this.#harness.stop();
  }

  /** Call this when the nodes agree. */
  async judge(final: FinalState): Promise<Violation[]> {
    for (const key of KEYS) await this.#until(`${key} cannot be read`, () => this.#read(key));
    for (const consumer of this.#consumers) {
      await this.#until("a consumer does not catch up", () => this.#poll(consumer, LAST_PAGE_MS));
      for (const [key, [replica]] of final) {
        const stored = listOf(replica!.live);
        const values = consumer.copy.get(key) ?? stored;
        const detail = `the store has [${stored}], and a consumer in ${consumer.region} has [${values}]`;
        if (values !== stored) this.#harness.blame("feed", key, detail);
      }
    }
    this.#harness.close();
    return this.#harness.violations;
  }

  /** The fence keeps a write in doubt from taking effect after a later one. */
  async #count(key: string): Promise<void> {
    const { world, random } = this.#parts;
    for (let fence = 1; !this.#isAfterLoss; fence++) {
      const value = { bucket: LEDGER.name, key: bytesOf(key), value: bytesOf(`${fence}`), fence };
      const answer = await this.#client.call({ case: "put", value }, `${fence}`);
      if (answer.case === "put" && !this.#isAfterLoss) this.#owed.set(key, fence);
      await world.sleep(pick(random, [100, 500, 2_000, 15_000]));
    }
  }

  /** Returns whether the key could be read, or its bucket was dropped. */
  async #read(key: string): Promise<boolean> {
    const isDropped = (): boolean =>
      !this.#parts.cluster.ring.record.linearizable?.some(({ name }) => name === LEDGER.name);
    if (isDropped()) return true;
    const owed = this.#owed.get(key)!;
    const value = { bucket: LEDGER.name, key: bytesOf(key) };
    const answer = await this.#client.call({ case: "get", value });
    if (answer.case !== "get" || isDropped()) return false;
    const number = Number(answer.value.siblings.map(({ value }) => textOf(value))[0] ?? 0);
    if (number < Math.min(owed, this.#owed.get(key)!))
      this.#harness.blame("linearizable", key, `it went back from write ${owed} to ${number}`);
    return true;
  }

  /** Most consumers sleep from the loss to the end, and so never see that a region was away. */
  #follow(consumer: Consumer): void {
    const sleeps = below(this.#parts.random, 4) > 0;
    this.#harness.repeat(1_000, async () => {
      if (!sleeps || !this.#isAfterLoss) await this.#poll(consumer);
    });
  }

  /** Returns whether the consumer has caught up. If its cursor has expired, it begins anew. */
  async #poll(consumer: Consumer, timeoutMs?: number): Promise<boolean> {
    const { region, cursor, copy } = consumer;
    // Each call has a new process, like a job that is started again with its saved cursor.
    const { store } = new SdkProcess({ ...this.#parts, name: `consumer-${region}`, region });
    const bucket = store.rawBucket(this.#parts.bucket.name);
    const read = async (): Promise<boolean> => {
      await store.ready(READY_MS);
      consumer.cursor = cursor ?? (await bucket.feedCursor());
      const page = (await bucket.feed({ cursor: consumer.cursor, timeoutMs }).next()).value!;
      consumer.cursor = page.cursor;
      for (const { key, read } of page.entries)
        copy.set(key, listOf(read.siblings.map(({ bytes }) => textOf(bytes))));
      return page.caughtUp;
    };
    const result = await this.#harness.call(`feed in ${region}`, read());
    store.close();
    if (result instanceof CoterieError && result.code === "CURSOR_EXPIRED") {
      delete consumer.cursor;
      copy.clear();
    }
    return result === true;
  }

  async #until(fault: string, succeeds: () => Promise<boolean>): Promise<void> {
    await this.#harness.until(this.#harness.insist(undefined, fault, succeeds, LAST_TRIES));
  }
}

/** When a ring change has ended, the former replicas erase a linearizable key, whatever happens to the new ones. */
function hasHandedOver(node: NodeId, key: string, ring: RingView): boolean {
  if (ring.record.phase !== "stable") return false;
  const rowKey = encodeRowKey(LEDGER.name, bytesOf(key));
  const partition = partitionOfRow(rowKey, ring.record.partitions);
  return !homeRingOf(ring, rowKey).isPrimary(node, partition, LEDGER.n);
}

/** The number that a disk has for a key of the ledger, or 0. */
function numberOn(disk: MemorySnapshot, key: string): number {
  const stored = storedKeys(disk, () => LEDGER.name).find((each) => each.key === key);
  return Number(stored?.versions[0]?.operation ?? 0);
}

function listOf(values: readonly string[]): string {
  return [...new Set(values)].sort().join(" ");
}

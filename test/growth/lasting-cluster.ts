import { join } from "node:path";
import { Store } from "@coterie/client/core";
import { type NodeId, randomBytes, toHex } from "@coterie/core";
import { StorageNode } from "@coterie/node";
import { beginChange, type ChangeRequest } from "@coterie/rebalance";
import { parseRowKey, ShardEngine } from "@coterie/shard-engine";
import { CachedStore, CommittedRowCache, LocalMailbox } from "@coterie/shard-engine/local";
import { SqliteStore } from "@coterie/storage-sqlite";
import {
  MachineClock,
  SimulatedProcess,
} from "../../packages/simulator/src/cluster/simulated-process.ts";
import { World } from "../../packages/simulator/src/world/world.ts";

const FOUNDERS = ["n1", "n2", "n3"];
/** Small, so that the caches are full after a day. */
const CACHE_BYTES = 16 << 10;
/** Less than the number of keys, so that the tables of a program are full after a day, too. */
const TABLE_SIZE = 3;
const SPACES = ["rows", "linearizableKeys", "hints", "meta", "journal", "indexEntries"] as const;

interface Running {
  readonly process: SimulatedProcess;
  readonly node: StorageNode;
  readonly disk: SqliteStore;
  readonly listeners: readonly { close(): void }[];
}

/**
 * Real nodes with real SQLite files, on virtual time. Unlike the simulator's cluster it keeps no history, so whatever
 * grows in it belongs to the product.
 */
export class LastingCluster {
  readonly world = new World(1, { eventsMax: Number.POSITIVE_INFINITY });
  readonly #directory: string;
  readonly #running = new Map<NodeId, Running>();
  /** The files in which a transaction is open. */
  readonly #committing = new Set<SqliteStore>();
  readonly #programs = new Map<Store, SimulatedProcess>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  async start(id: NodeId): Promise<void> {
    const { time, network } = this.world;
    const process = new SimulatedProcess(time, new MachineClock(time));
    const random = this.world.random.fork();
    const disk = SqliteStore.open(join(this.#directory, `${id}.sqlite`), { durability: "normal" });
    const ports = { clock: process, timers: process, random };
    const engine = ShardEngine.open(new CachedStore(disk, CACHE_BYTES), {
      shard: 0,
      shards: 1,
      ...ports,
    });
    const mailbox = new LocalMailbox(engine, {
      timers: process,
      scrubRows: 256,
      commitMs: () => {
        this.#committing.add(disk);
        return 0;
      },
      answerMs: () => {
        this.#committing.delete(disk);
        return 0;
      },
    });
    const node = await StorageNode.open(
      {
        id,
        address: id,
        limits: { requestTimeoutMs: 1_000, requestTimeoutMsMax: 60_000, valueBytesMax: 1 << 20 },
      },
      {
        ...ports,
        dialer: process.dialer(network.dialer(id)),
        shards: [
          new CommittedRowCache(mailbox, { bytesMax: CACHE_BYTES, rangeBytesMax: CACHE_BYTES }),
        ],
        onEvent: () => {},
      },
    );
    const maintain = (): void => {
      process.after(1_000, maintain);
      if (this.#committing.has(disk)) return;
      disk.maintain();
      disk.shrink(process.monotonicMs());
    };
    maintain();
    const listeners = [
      network.listen(id, process.listener(node.sessions)),
      network.listen(`${id}/clients`, process.listener(node.clientSessions)),
    ];
    this.#running.set(id, { process, node, disk, listeners });
    const owners = FOUNDERS.map((each) => ({ id: each, weight: 1, zone: each }));
    await node.begin(
      id === "n1"
        ? { type: "init", owners, partitions: 8, listenMs: 0 }
        : { type: "join", seeds: ["n1"] },
    );
  }

  crash(id: NodeId): void {
    const { process, disk, listeners } = this.#running.get(id)!;
    this.#running.delete(id);
    process.die();
    disk.close();
    this.#committing.delete(disk);
    for (const listener of listeners) listener.close();
    for (const other of [...this.#running.keys(), "app"])
      for (const own of [id, `${id}/clients`]) this.world.network.break(own, other);
  }

  /** Starts a program with the SDK. All programs are at the address "app". */
  open(): Store {
    const { time, network, random } = this.world;
    const process = new SimulatedProcess(time, new MachineClock(time));
    const inner = process.dialer(network.dialer<never, never>("app"));
    const store = new Store(
      FOUNDERS,
      {
        dialer: { dial: (to, events) => inner.dial(`${to}/clients`, events) },
        clock: process,
        timers: process,
        random: random.fork(),
        tableSize: TABLE_SIZE,
      },
      { timeoutMs: 2_000, onWarning: () => {} },
    );
    this.#programs.set(store, process);
    return store;
  }

  close(store: Store): void {
    store.close();
    this.#programs.delete(store);
  }

  /** Orders a change of the ring, and waits for its end. */
  async changeRing(request: ChangeRequest): Promise<void> {
    const { node } = this.#running.get("n1")!;
    const id = toHex(randomBytes(this.world.random, 8));
    const members = new Map([...this.#running.keys()].map((each) => [each, true]));
    const ordered = await node.ringRegister.replaceRecord((record) =>
      beginChange(record, request, { id, acceptLoss: false, members }),
    );
    if (ordered.type !== "done") throw new Error(`the ring does not change: ${ordered.reason}`);
    do await this.world.sleep(500);
    while (node.ring!.record.phase !== "stable");
  }

  /** Lets a long time pass without any cost: all processes are frozen meanwhile. */
  async freeze(ms: number): Promise<void> {
    const all = [
      ...this.#programs.values(),
      ...[...this.#running.values()].map(({ process }) => process),
    ];
    for (const process of all) process.pause();
    await this.world.run(ms);
    for (const process of all) process.resume();
  }

  /** The bytes on all disks: of the files, of each space, and of the rows of each bucket. */
  async diskTables(): Promise<Map<string, number>> {
    while (this.#committing.size > 0) await this.world.run(1);
    const bytes = new Map<string, number>();
    const add = (name: string, more: number) => bytes.set(name, (bytes.get(name) ?? 0) + more);
    for (const { disk } of this.#running.values()) {
      add("database files", disk.stats().fileBytes);
      add("write-ahead logs", disk.stats().walBytes);
      const reading = disk.begin();
      for (const space of SPACES) {
        const hasBuckets = space === "rows" || space === "linearizableKeys";
        for (const { key, value } of reading.range(
          space as "rows",
          new Uint8Array(0),
          undefined,
          1e6,
        )) {
          const name = hasBuckets ? `bucket ${parseRowKey(key).bucket}` : `${space} on disk`;
          add(name, key.length + value.length);
        }
      }
      reading.rollback();
    }
    return bytes;
  }
}

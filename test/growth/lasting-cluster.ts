import { rmSync } from "node:fs";
import { join } from "node:path";
import { type DescMessage, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  BackupError,
  type Cluster,
  Directory,
  Follower,
  MEMORY_CODECS,
  MemoryDisk,
  MemoryVolume,
} from "@coterie/backup";
import { Store } from "@coterie/client/core";
import { type NodeId, randomBytes, toHex } from "@coterie/core";
import { isFailure, StorageNode, serveOperation } from "@coterie/node";
import type { CarriedFrame } from "@coterie/peer-session/testing";
import { beginChange, type ChangeRequest } from "@coterie/rebalance";
import { parseRowKey, ShardEngine } from "@coterie/shard-engine";
import { CachedStore, CommittedRowCache, LocalMailbox } from "@coterie/shard-engine/local";
import { SqliteStore } from "@coterie/storage-sqlite";
import { AdminService, create, Error_Code } from "@coterie/wire";
import {
  MachineClock,
  SimulatedProcess,
} from "../../packages/simulator/src/cluster/simulated-process.ts";
import { bytesOnWire } from "../../packages/simulator/src/world/through-wire.ts";
import { World } from "../../packages/simulator/src/world/world.ts";

export const FIRST_OWNERS = ["n1", "n2", "n3"];
/** Small, so that the caches are full after a day. */
const CACHE_BYTES = 16 << 10;
/** Less than the number of keys, so that the tables of a program are full after a day, too. */
const TABLE_SIZE = 3;
/** The same for the counters that a node remembers. */
const COUNTERS_MAX = 8;
/** The time of a pass over all partitions. So short that a morning has two. */
export const PASS_MS = 5_000;
/** Longer than a night, so that a key which is written each day never rests. */
const GRACE_MS = 30 * 3_600_000;
const SPACES = ["rows", "linearizableKeys", "hints", "meta", "journal", "indexEntries"] as const;

const OPERATOR = {
  caller: { identity: undefined, from: "backup" },
  leftMs: 5_000,
  traceparent: undefined,
  show: () => "",
};

/** Figures by their names. Each name begins with its kind, such as `rows: `. */
export class Figures extends Map<string, number> {
  add(name: string, more: number): void {
    this.set(name, (this.get(name) ?? 0) + more);
  }
}

type Frame = Partial<Record<"requests" | "responses", { body: { case: string } }[]>> & {
  hello?: object;
};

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
  readonly world = new World(1, {
    eventsMax: Number.POSITIVE_INFINITY,
    onFrame: (frame) => this.#countFrame(frame),
  });
  /** While this is set, all that is sent is counted in it. */
  traffic: Figures | undefined;
  /** How many moments the follower has saved. */
  marks = 0;
  readonly #volume = new MemoryVolume(this.world.time);
  #following: { readonly process: SimulatedProcess; readonly follower: Follower } | undefined;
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
    const dialer = process.dialer(network.dialer<never, never>(id));
    const node = await StorageNode.open(
      {
        id,
        address: id,
        limits: { requestTimeoutMs: 1_000, requestTimeoutMsMax: 60_000, valueBytesMax: 1 << 20 },
        collection: { intervalMs: PASS_MS, graceMs: GRACE_MS },
        antiEntropy: { intervalMs: PASS_MS },
        countersMax: COUNTERS_MAX,
      },
      {
        ...ports,
        dialer: {
          dial: (to, events) => {
            this.traffic?.add("count: dials of nodes", 1);
            return dialer.dial(to, events);
          },
        },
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
    const owners = FIRST_OWNERS.map((each) => ({ id: each, weight: 1, zone: each }));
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
    for (const other of [...this.#running.keys(), "app", "job"])
      for (const own of [id, `${id}/clients`]) this.world.network.break(own, other);
  }

  /** Switches a machine off for good. */
  scrap(id: NodeId): void {
    this.crash(id);
    rmSync(join(this.#directory, `${id}.sqlite`));
  }

  /** Starts a program with the SDK. */
  open(address: "app" | "job", name: string): Store {
    const { time, network, random } = this.world;
    const process = new SimulatedProcess(time, new MachineClock(time));
    const inner = process.dialer(network.dialer<never, never>(address));
    const store = new Store(
      FIRST_OWNERS,
      {
        dialer: { dial: (to, events) => inner.dial(`${to}/clients`, events) },
        clock: process,
        timers: process,
        random: random.fork(),
        tableSize: TABLE_SIZE,
      },
      { name, timeoutMs: 2_000, onWarning: () => {} },
    );
    this.#programs.set(store, process);
    return store;
  }

  /** Ends the program at the address "job" without a word. It releases nothing. */
  kill(job: Store): void {
    this.#programs.get(job)!.die();
    this.#programs.delete(job);
    for (const id of this.#running.keys()) this.world.network.break(`${id}/clients`, "job");
  }

  /** Starts a continuous backup into a directory in memory. If it fails, the process ends. */
  follow(keepMs: number): void {
    const { time, random } = this.world;
    const process = new SimulatedProcess(time, new MachineClock(time));
    const ask: Cluster["ask"] = async (method, fields) => {
      const { input, output }: Record<"input" | "output", DescMessage> =
        AdminService.method[method];
      const request = create(input, fields);
      const answer = await serveOperation(this.#running.get("n1")!.node, method, request, OPERATOR);
      if (isFailure(answer)) {
        const kind = answer.code === Error_Code.CURSOR_EXPIRED ? "expired" : "unavailable";
        throw new BackupError({ type: "cluster", kind, message: answer.message });
      }
      const bytes = toBinary(output, create(output, { ...answer }));
      this.#count(`follower's ${method}`, toBinary(input, request).length + bytes.length);
      return fromBinary(output, bytes) as never;
    };
    const disk = new MemoryDisk(this.#volume);
    const machine = {
      disk,
      clock: process,
      timers: process,
      random: random.fork(),
      codecs: MEMORY_CODECS,
    };
    const follower = new Follower({
      cluster: {
        ask,
        write: ask,
        tellAll: async (method) => void (await ask(method, {})),
        meet: () => {},
        passedMs: async () => (await ask("listBuckets", {})).passedMs ?? -Infinity,
      },
      directory: new Directory(machine, "/backup"),
      keepMs,
      onEvent: ({ event }) => {
        if (event === "mark") this.marks++;
      },
    });
    this.#following = { process, follower };
    void follower.run();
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
      this.#following!.process,
      ...[...this.#running.values()].map(({ process }) => process),
    ];
    for (const process of all) process.pause();
    await this.world.run(ms);
    for (const process of all) process.resume();
  }

  /** What all disks have: the files, each space, the rows of each bucket, and the follower's directory. */
  async stored(): Promise<Figures> {
    while (this.#committing.size > 0) await this.world.run(1);
    const figures = new Figures();
    figures.add("count: files of the follower", this.#volume.files.size);
    figures.add("files: of the follower", this.#volume.usedBytes);
    for (const { disk } of this.#running.values()) {
      figures.add("files: databases", disk.stats().fileBytes);
      figures.add("files: write-ahead logs", disk.stats().walBytes);
      const reading = disk.begin();
      for (const space of SPACES) {
        const hasBuckets = space === "rows" || space === "linearizableKeys";
        for (const { key, value } of reading.range(
          space as "rows",
          new Uint8Array(0),
          undefined,
          1e6,
        )) {
          const name = hasBuckets ? `bucket ${parseRowKey(key).bucket.replace(/\d+/, "N")}` : space;
          figures.add(`rows: ${name}`, 1);
          figures.add(`disk: ${name}`, key.length + value.length);
        }
      }
      reading.rollback();
    }
    return figures;
  }

  #countFrame({ frame }: CarriedFrame): void {
    if (this.traffic === undefined) return;
    const { hello, ...lists } = frame as Frame;
    if (hello !== undefined) this.#count("hello", bytesOnWire(frame));
    for (const list of ["requests", "responses"] as const)
      for (const message of lists[list] ?? [])
        this.#count(`${message.body.case} ${list}`, bytesOnWire({ [list]: [message] }));
  }

  #count(kind: string, bytes: number): void {
    const { traffic } = this;
    traffic?.add(`sent: ${kind}`, bytes);
    traffic?.set(`largest: ${kind}`, Math.max(bytes, traffic.get(`largest: ${kind}`) ?? 0));
  }
}

import {
  assert,
  fraction,
  type NodeId,
  type RowKey,
  type SeededRandom,
  toHex,
} from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { type Beginning, type CollectionOptions, type NodeEvent, StorageNode } from "@coterie/node";
import type { ChannelEvents, Listener } from "@coterie/peer-session";
import { Tick } from "@coterie/peer-session";
import type { Bucket } from "@coterie/quorum";
import {
  type MemorySnapshot,
  ShardEngine,
  type ShardMailbox,
  type ShardStats,
} from "@coterie/shard-engine";
import {
  CachedStore,
  CommittedRowCache,
  LocalMailbox,
  promisedRow,
} from "@coterie/shard-engine/local";
import { causalityOf, decodeVersions, live, operationsOf } from "@coterie/versions";
import type { ExchangeRequest, ExchangeResponse } from "@coterie/wire";
import type { World } from "../world/world.ts";
import type { ReplicaState } from "./final-state.ts";
import { leafFaults } from "./leaf-faults.ts";
import type { LoadWatch } from "./load-watch.ts";
import { logNodeEvent } from "./node-log.ts";
import type { ProcessorSpeed } from "./processor.ts";
import type { ShardWatch } from "./shard-watch.ts";
import { SimulatedDisk } from "./simulated-disk.ts";
import { type DeathMoment, MachineClock, SimulatedProcess } from "./simulated-process.ts";
import { refusing } from "./wrapped-shard.ts";

/**
 * Replicas are compared often, so that short runs include it. `settleMs` is shorter than by default, because the
 * deadline of a write is shorter as well.
 */
const ANTI_ENTROPY = { intervalMs: 8_000, settleMs: 1_500 };

/** What all machines of a cluster have in common. */
export interface MachineSettings {
  readonly world: World;
  readonly onEvent: (node: NodeId, event: NodeEvent) => void;
  readonly requestTimeoutMs: number;
  readonly collection: CollectionOptions;
  /** See `StorageNodeConfig`. */
  readonly countersMax?: number | undefined;
  /** The limit of each node. */
  readonly hintBytesMax: number;
  readonly replicasDefault?: number | undefined;
  /** The highest feature level that a new node knows. Default: the newest. */
  readonly featureLevel?: number;
}

export interface SimulatedMachineOptions extends MachineSettings {
  readonly id: NodeId;
  /** The address for clients. It belongs to the machine, whichever node runs there. */
  readonly clientAddress: string;
  readonly beginning: Beginning;
  /** Its name in the log, and its address for other nodes. Default: its id. */
  readonly address?: string;
  readonly watch: Pick<ShardWatch, "watch">;
  readonly load?: LoadWatch;
}

/** Size of the caches of rows. Some runs have more rows than fit, so that some are evicted. */
const ROWS_BYTES = 4 << 10;

/** Ignores everything on a connection that nobody accepts. */
const DEAF: ChannelEvents<never> = { frame: () => {}, closed: () => {} };

/** A machine. Its disk outlives its processes, its clock may be wrong, and one real `StorageNode` runs on it. */
export class SimulatedMachine {
  readonly id: NodeId;
  /** Where other nodes reach it. */
  address: string;
  readonly disk = new SimulatedDisk();
  readonly clock: MachineClock;
  /** See `RefusalFault`. */
  refusesWrites = false;
  /** Whether the disk is an older copy that nothing has marked yet. */
  isRolledBack = false;
  /** Sees each frame that its process has sent. */
  onSend: ((frame: unknown) => void) | undefined;
  /**
   * The release that is installed, by the highest feature level that it knows. A change counts from the next start on.
   */
  featureLevel: number;
  readonly #options: SimulatedMachineOptions;
  readonly #random: SeededRandom;
  /** How the settings of its service let it begin. */
  #beginning: Beginning;
  #listening: { close(): void }[] = [];
  #process: SimulatedProcess | undefined;
  #speed: ProcessorSpeed | undefined;
  #mailbox: ShardMailbox | undefined;
  #node: StorageNode | undefined;
  /** Without power nothing answers. Without a process the machine refuses connections. */
  #hasPower = true;
  #saysClockIsWrong = false;
  /** Holds from the next start on. */
  comparisonIntervalMs: number = ANTI_ENTROPY.intervalMs;
  /** Holds from the next start on. */
  collection: CollectionOptions;
  /** Holds from the next start on. Simulated connections have no certificates, so it cannot be required. */
  tls: "off" | "optional" = "off";

  constructor(options: SimulatedMachineOptions) {
    const { id, world } = options;
    this.id = id;
    this.clock = new MachineClock(world.time);
    this.#options = options;
    this.collection = options.collection;
    this.#random = world.random.fork();
    this.#beginning = options.beginning;
    this.featureLevel = options.featureLevel ?? FEATURE_LEVEL;
    this.address = options.address ?? id;
    this.#listen();
    this.#listening.push(
      world.network.listen(
        this.clientAddress,
        this.#listener(() => this.#node?.clientSessions),
      ),
    );
  }

  /** The machine is gone for good. */
  stopListening(): void {
    for (const listening of this.#listening.splice(0)) listening.close();
  }

  /** An operator changes the settings of its service. */
  beginWith(beginning: Beginning): void {
    this.#beginning = beginning;
  }

  /** From now on, work takes time, in the running process and in later ones. */
  useProcessor(speed: ProcessorSpeed): void {
    this.#speed = speed;
    this.#process?.useProcessor(speed);
  }

  get clientAddress(): string {
    return this.#options.clientAddress;
  }

  get region(): string | undefined {
    return this.#options.world.geography.regionOf(this.clientAddress);
  }

  get #name(): string {
    return this.#options.address ?? this.id;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get isPaused(): boolean {
    return this.#process?.isPaused ?? false;
  }

  /** The running process, for checkers. */
  get storageNode(): StorageNode | undefined {
    return this.#node;
  }

  /** Whether a process runs here that does not call its own clock wrong. */
  get tellsTime(): boolean {
    return this.#node !== undefined && !this.#saysClockIsWrong;
  }

  /** Starts a process on the disk as it is. If it cannot start, this rejects and nothing runs. */
  async start(): Promise<void> {
    this.#hasPower = true;
    const { world, load } = this.#options;
    const onSend = (frame: unknown): void => {
      load?.noteFrame(this.id, frame);
      this.onSend?.(frame);
    };
    const process = new SimulatedProcess(world.time, this.clock, onSend, load);
    this.#process = process;
    if (this.#speed !== undefined) process.useProcessor(this.#speed);
    try {
      await new Promise<void>((resolve, reject) => {
        let hasGoneBack = false;
        const onWentBack = (): void => {
          hasGoneBack = true;
          world.time.after(0, () => void this.#reclaim(process).then(resolve, reject));
        };
        this.#start(process, onWentBack).then(() => hasGoneBack || resolve(), reject);
      });
    } catch (error) {
      if (this.#process === process) this.crash();
      throw error;
    }
  }

  /** Does what `startStorageNode` does when the node has heard that its disk has gone back. */
  async #reclaim(process: SimulatedProcess): Promise<void> {
    if (this.#process !== process) return;
    this.crash();
    this.restoreCopy(this.disk.copy());
    await this.start();
  }

  async #start(process: SimulatedProcess, onWentBack: () => void): Promise<void> {
    const { world, id, watch, onEvent, requestTimeoutMs } = this.#options;
    const { hintBytesMax, replicasDefault } = this.#options;
    // Half of the seeds, odd and even ones, cache rows as real nodes do: in front of the shard and in its thread.
    const remembers = world.seed % 4 === 1 || world.seed % 4 === 2;
    world.log.add(this.#name, "starts");
    const random = this.#random.fork();
    const store = this.disk.open();
    const engine = ShardEngine.open(remembers ? new CachedStore(store, ROWS_BYTES) : store, {
      shard: 0,
      shards: 1,
      clock: process,
      random,
      hintBytesMax,
    });
    const timers = Tick.of(process);
    const mailbox = new LocalMailbox(engine, {
      timers,
      commitMs: (writes) => {
        process.chargeCommit(writes);
        return this.disk.begin(random);
      },
      answerMs: () => fraction(random) / 4,
      scrubRows: 64,
    });
    this.#mailbox = mailbox;
    const sizes = { bytesMax: ROWS_BYTES, rangeBytesMax: 8 * ROWS_BYTES };
    const rows = remembers ? new CommittedRowCache(mailbox, sizes) : mailbox;
    const node = await StorageNode.open(
      {
        id,
        address: this.address,
        antiEntropy: { ...ANTI_ENTROPY, intervalMs: this.comparisonIntervalMs },
        limits: { requestTimeoutMs, requestTimeoutMsMax: 60_000, valueBytesMax: 1 << 20 },
        collection: this.collection,
        tls: this.tls,
        ...(this.#options.countersMax && { countersMax: this.#options.countersMax }),
        featureLevel: this.featureLevel,
        ...(replicasDefault && { replicasDefault }),
      },
      {
        clock: process,
        timers,
        random,
        dialer: process.dialer(
          world.network.dialer<ExchangeRequest, ExchangeResponse>(this.address),
        ),
        shards: [refusing(watch.watch(id, rows), () => this.refusesWrites)],
        onEvent: (event) => {
          logNodeEvent(world.log, this.#name, event);
          if (event.type === "clock") this.#saysClockIsWrong = event.reason !== undefined;
          onEvent(id, event);
          if (event.type === "wentBack") onWentBack();
        },
      },
    );
    if (!process.isAlive) return;
    this.#node = node;
    await node.begin(this.#beginning);
  }

  /** Ends the process at the given moment, and then calls `died`. */
  dieAt(moment: DeathMoment & { readonly power: boolean }, died: () => void): void {
    this.#process?.dieAt(moment, () => {
      this.crash(moment.power);
      died();
    });
  }

  /** Cancels `dieAt`. */
  disarm(): void {
    this.#process?.disarm();
  }

  /** Ends the process at once. The other ends of its connections are told, unless the machine has lost its power. */
  crash(power = false): void {
    const { world } = this.#options;
    world.log.add(this.#name, power ? "loses its power" : "crashes");
    this.#saysClockIsWrong = false;
    this.#process?.die();
    this.#process = undefined;
    this.#node = undefined;
    this.#hasPower = !power;
    for (const other of world.endpoints) {
      for (const own of [this.address, this.clientAddress]) {
        if (power) world.network.hang(own, other);
        else world.network.break(own, other, `${this.#name} has stopped`);
      }
    }
    this.disk.crash();
  }

  /**
   * What this replica holds of a row. The read bypasses the network, and does not depend on the epochs of other nodes.
   */
  async replicaState(bucket: Bucket, rowKey: RowKey): Promise<ReplicaState> {
    const { versions } = (this.isRunning && (await this.held(bucket, rowKey))) || {};
    if (versions === undefined) {
      return { node: this.id, operations: undefined, live: [], causality: "" };
    }
    const set = decodeVersions(versions);
    return {
      node: this.id,
      operations: operationsOf(versions).present,
      live: live(set, this.#options.world.time.nowMs()).map((version) => version.operationId),
      causality: toHex(causalityOf(versions)),
    };
  }

  /**
   * The stored version set of a row, or no `versions` if there is no row. Undefined if the node does not own the key
   * now.
   */
  async held(
    bucket: Bucket,
    rowKey: RowKey,
  ): Promise<{ readonly versions: Uint8Array | undefined } | undefined> {
    assert(this.isRunning && this.#mailbox !== undefined, `${this.id} does not run`);
    const { epoch } = await this.#mailbox.stats();
    const read = await promisedRow(this.#mailbox, { epoch, rowKey, bucket, want: "versions" });
    return read.type === "row" ? read : undefined;
  }

  /** Sentences about leaves of the shard that do not match its rows, or that are still being computed. */
  async leafFaults(partitions: number, n: number): Promise<string[]> {
    if (!this.isRunning || this.#mailbox === undefined) return [`${this.id} does not run`];
    const sentences = await leafFaults(this.id, this.#mailbox, partitions, n);
    const { correctedPartitions } = await this.#mailbox.stats();
    // The scrub would hide leaves that went wrong by themselves. Only damaged rows may give it something to correct.
    if (correctedPartitions > 0 && !this.disk.everRotted) {
      sentences.push(`the scrub found the leaves of ${correctedPartitions} partitions wrong`);
    }
    return sentences;
  }

  stats(): Promise<ShardStats> {
    assert(this.#mailbox !== undefined, `${this.id} does not run`);
    return this.#mailbox.stats();
  }

  /** Gives the machine another address from its next start on. */
  move(address: string): void {
    assert(!this.isRunning, `${this.id} runs`);
    this.address = address;
    this.#listen();
  }

  wipe(): void {
    this.#options.world.log.add(this.id, "loses its disk");
    this.disk.wipe();
    this.isRolledBack = false;
  }

  /** Bits of stored rows flip. */
  rot(rows: readonly number[]): void {
    this.#options.world.log.add(this.id, `${this.disk.rot(rows)} of its rows rot`);
  }

  restoreCopy(copy: MemorySnapshot): void {
    this.#options.world.log.add(this.id, "gets an old copy of its disk back");
    this.disk.restore(copy);
    this.isRolledBack = false;
  }

  /** The volume is rolled back to a snapshot. Unlike `restoreCopy`, this marks nothing. */
  rollBack(copy: MemorySnapshot): void {
    this.#options.world.log.add(this.id, "has its disk rolled back");
    this.disk.copyFrom(copy);
    this.isRolledBack = true;
  }

  pause(): void {
    this.#options.world.log.add(this.id, "is paused");
    this.#process?.pause();
  }

  resume(): void {
    this.#options.world.log.add(this.id, "goes on");
    this.#process?.resume();
  }

  #listen(): void {
    const { world } = this.#options;
    world.endpoints.add(this.address);
    world.geography.place(this.address, this.region);
    this.#listening.push(
      world.network.listen(
        this.address,
        this.#listener(() => this.#node?.sessions),
      ),
    );
  }

  #listener<Out, In>(process: () => Listener<Out, In> | undefined): Listener<Out, In> {
    return {
      accept: (channel, from) => {
        const listener = process();
        if (listener !== undefined) return this.#process!.listener(listener).accept(channel, from);
        if (this.#hasPower) channel.close(`nothing listens at ${this.id}`);
        return DEAF;
      },
    };
  }
}

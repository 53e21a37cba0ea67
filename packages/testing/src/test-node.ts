import { type NodeId, systemRandom, systemTimers } from "@coterie/core";
import { type Beginning, StorageNode } from "@coterie/node";
import type { Dialer } from "@coterie/peer-session";
import type { MemoryNetwork } from "@coterie/peer-session/testing";
import { MemoryStore, ShardEngine } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import type { ExchangeRequest, ExchangeResponse } from "@coterie/wire";
import { MortalPorts } from "./mortal-ports.ts";
import type { TestTime } from "./test-time.ts";

const LIMITS = { requestTimeoutMs: 5_000, requestTimeoutMsMax: 60_000 };

interface NodeOptions {
  readonly time: TestTime;
  readonly valueBytesMax?: number | undefined;
  readonly replicasDefault?: number | undefined;
}

/** A machine of the test. Its disk outlives its processes, and one real `StorageNode` runs on it. */
export class TestNode {
  readonly id: NodeId;
  readonly #network: MemoryNetwork;
  readonly #beginning: Beginning;
  readonly #time: TestTime;
  readonly #valueBytesMax: number;
  readonly #replicasDefault: number;
  readonly #disk = new MemoryStore();
  #process: { readonly ports: MortalPorts; readonly listeners: { close(): void }[] } | undefined;
  #node: StorageNode | undefined;

  constructor(
    id: NodeId,
    network: MemoryNetwork,
    beginning: Beginning,
    { time, valueBytesMax = 1 << 20, replicasDefault = 3 }: NodeOptions,
  ) {
    this.#replicasDefault = replicasDefault;
    this.#valueBytesMax = valueBytesMax;
    this.#time = time;
    this.id = id;
    this.#network = network;
    this.#beginning = beginning;
  }

  /** The address for clients of a node. `address` is its address for other nodes. */
  static clientAddress(address: string): string {
    return `${address}/clients`;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Whether this node knows that so many owners vote on the ring, and no earlier set of them does. */
  knowsVoters(count: number): boolean {
    return this.#node?.register?.membership.sets.every((set) => set.length === count) ?? false;
  }

  /** Gives the owners that have started their votes on the ring now, and not in the node's next pass. */
  async giveVotes(): Promise<void> {
    const node = this.#node!;
    await node.ringRegister.renewAcceptors(node.register!.value);
  }

  /** Starts a process on the disk as it is. Resolves when it serves. */
  async start(): Promise<void> {
    const { clock } = this.#time;
    const ports = new MortalPorts(clock, systemTimers);
    const random = systemRandom;
    const engine = ShardEngine.open(this.#disk.reopen(), {
      shard: 0,
      shards: 1,
      clock,
      random,
      valueBytesMax: this.#valueBytesMax,
    });
    const listeners: { close(): void }[] = [];
    this.#process = { ports, listeners };
    const dialer: Dialer<ExchangeRequest, ExchangeResponse> = this.#network.dialer(this.id);
    const node = await StorageNode.open(
      {
        id: this.id,
        address: this.id,
        limits: { ...LIMITS, valueBytesMax: this.#valueBytesMax },
        replicasDefault: this.#replicasDefault,
      },
      {
        clock: ports,
        timers: ports,
        random,
        dialer: ports.dialer(dialer),
        shards: [new LocalMailbox(engine, { timers: ports, scrubRows: 256 })],
        onEvent: () => {},
        sharedClock: {
          onJump: (listener) => void listeners.push({ close: this.#time.onJump(listener) }),
        },
      },
    );
    this.#node = node;
    listeners.push(
      this.#network.listen(this.id, node.sessions),
      this.#network.listen(TestNode.clientAddress(this.id), node.clientSessions),
    );
    await node.begin(this.#beginning);
  }

  /** Ends the process at once. Nothing of it runs or answers any more. What it has acknowledged is on the disk. */
  crash(): void {
    this.#process?.ports.die();
    for (const listener of this.#process?.listeners ?? []) listener.close();
    this.#process = undefined;
    this.#node = undefined;
    this.#disk.crash();
  }

  /** Ends the process in order. */
  async stop(): Promise<void> {
    await this.#node?.stop();
    this.crash();
  }
}

import { type NodeId, SeededRandom, sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import {
  encodeRingRecord,
  MemoryStore,
  type PaxosReply,
  type PaxosRequest,
  partitionOfRow,
  RingView,
  rowKey,
  ShardEngine,
  stableRing,
} from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { LinearizableCoordinator } from "../src/linearizable/linearizable-coordinator.ts";
import type {
  LinearizableKey,
  LinearizableReplicas,
  NoAnswer,
  ReplicaCallOptions,
} from "../src/linearizable/linearizable-replicas.ts";
import type { LinearizableChange } from "../src/linearizable/linearizable-state.ts";

const NODES: readonly NodeId[] = ["a", "b", "c"];
const PARTITIONS = 16;
export const KEY: LinearizableKey = { row: rowKey("accounts", Uint8Array.of(1)), n: 3 };
/** One way of a message, and a commit. */
const HOP_MS = 1;

let operations = 0;

export function changeTo(
  value: string,
  fields: Partial<LinearizableChange> = {},
): LinearizableChange {
  const written = { encoding: "utf8", writtenAtMs: 0, expiresAtMs: undefined } as const;
  return {
    operationId: (++operations).toString(16).padStart(16, "0").padEnd(32, "0"),
    ...{ retry: false, sinceEpoch: 1, ifVersion: undefined, fence: undefined },
    content: { value: new TextEncoder().encode(value), ...written },
    ...fields,
  };
}

/** Three nodes with real shards in memory, each with a coordinator. Messages take a millisecond, on virtual time. */
export class LinearizableCluster {
  readonly time = new VirtualTime();
  readonly #shards = new Map<NodeId, LocalMailbox>();
  readonly #down = new Set<NodeId>();
  readonly #hanging = new Set<NodeId>();
  readonly #failingSyncs = new Set<NodeId>();
  #epoch = 1;
  /** The messages that were sent, such as "a prepare b". */
  sent: string[] = [];
  /** The answers that are on their way, such as "b prepare a". */
  readonly answered: string[] = [];

  constructor() {
    for (const id of NODES) {
      const options = { clock: this.time, random: new SeededRandom(1), shard: 0, shards: 1 };
      const engine = ShardEngine.open(new MemoryStore(), options);
      this.#shards.set(id, new LocalMailbox(engine, { timers: this.time, commitMs: () => HOP_MS }));
      this.#install(id);
    }
  }

  /** All nodes serve under the next epoch. */
  stepEpoch(): void {
    this.#epoch++;
    for (const id of NODES) this.#install(id);
  }

  stop(...nodes: readonly NodeId[]): void {
    for (const id of nodes) this.#down.add(id);
  }

  /** These nodes get messages, and never answer. */
  hang(...nodes: readonly NodeId[]): void {
    for (const id of nodes) this.#hanging.add(id);
  }

  /** These nodes store what they are sent, and then answer that the sync of their commit has failed. */
  failSyncs(...nodes: readonly NodeId[]): void {
    for (const id of nodes) this.#failingSyncs.add(id);
  }

  coordinator(self: NodeId): LinearizableCoordinator {
    const { time } = this;
    const random = new SeededRandom(self.charCodeAt(0));
    const ports = { clock: time, timers: time, random, replicas: this.#replicas(self) };
    return new LinearizableCoordinator(ports, { proposerId: self });
  }

  /** Lets time pass until the promise has settled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void promise.finally(() => {
      isSettled = true;
    });
    for (let steps = 0; !isSettled && steps < 100_000; steps++) await this.time.advance(HOP_MS);
    return promise;
  }

  #install(id: NodeId): void {
    const owners = NODES.map((each) => ({ id: each, weight: 1, zone: "" }));
    const record = encodeRingRecord(
      stableRing({ epoch: this.#epoch, partitions: PARTITIONS, owners }),
    );
    this.#shards.get(id)!.write({ type: "installRing", self: id, record });
  }

  #placement(key: LinearizableKey) {
    const owners = NODES.map((id) => ({ id, weight: 1, zone: "" }));
    const ring = new RingView(stableRing({ epoch: this.#epoch, partitions: PARTITIONS, owners }));
    const partition = partitionOfRow(key.row, PARTITIONS);
    const readGroups = ring.readGroups(partition, key.n);
    return { epoch: this.#epoch, readGroups, writeGroups: ring.writeGroups(partition, key.n) };
  }

  #replicas(self: NodeId): LinearizableReplicas {
    return {
      self,
      placement: (key) => this.#placement(key),
      vote: (to, key, request, { epoch, deadlineMs }) =>
        this.#hanging.has(to)
          ? this.#loseAt(deadlineMs)
          : this.#send<PaxosReply>(self, to, request.type, () =>
              this.#vote(to, key, request, epoch),
            ),
      readAccepted: (from, key, want, { epoch }: ReplicaCallOptions) =>
        this.#send(self, from, want, async () => {
          const read = await this.#shards.get(from)!.readLinearizableKey({ ...key, want, epoch });
          return read.type === "refused" ? read : { type: "accepted", accepted: read.accepted };
        }),
      rank: (nodes) => nodes,
      expectedLatencyMs: () => HOP_MS,
      isDown: () => false,
      agreeOnEpoch: async () => {},
      requestEpoch: () => {},
    };
  }

  async #vote(
    to: NodeId,
    { row, n }: LinearizableKey,
    request: PaxosRequest,
    epoch: number,
  ): Promise<PaxosReply | NoAnswer> {
    const proposal =
      request.type === "accept"
        ? request.proposal
        : { ballot: request.ballot, state: new Uint8Array() };
    const step = request.type;
    const write = this.#shards
      .get(to)!
      .write({ type: "linearizable", step, epoch, row, n, ...proposal });
    const staged = await write.staged;
    if (staged.type === "refused") return staged;
    await write.committed;
    if (this.#failingSyncs.has(to)) {
      return { type: "refused", reason: "storage", epoch, detail: "disk I/O error" };
    }
    return staged.type === "voted" ? staged.reply : { type: "lost", reason: staged.type };
  }

  async #loseAt(deadlineMs: number): Promise<NoAnswer> {
    await sleep(this.time, Math.max(0, deadlineMs - this.time.monotonicMs()));
    return { type: "lost", reason: "it has not answered in time" };
  }

  async #send<T>(
    from: NodeId,
    to: NodeId,
    what: string,
    answer: () => Promise<T | NoAnswer>,
  ): Promise<T | NoAnswer> {
    if (from !== to) this.sent.push(`${from} ${what} ${to}`);
    const hop = (): Promise<void> =>
      new Promise((resolve) => this.time.after(from === to ? 0 : HOP_MS, resolve));
    await hop();
    if (this.#down.has(to)) return { type: "notSent", reason: "it is down" };
    const answered = await answer();
    this.answered.push(`${to} ${what} ${from}`);
    await hop();
    return answered;
  }
}

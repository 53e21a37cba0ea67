import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { openStore, type Store, type StoreOptions } from "@coterie/client/core";
import { type NodeId, sleep, systemClock, systemTimers } from "@coterie/core";
import type { Beginning } from "@coterie/node";
import type { Dialer } from "@coterie/peer-session";
import { MemoryNetwork } from "@coterie/peer-session/testing";
import type { ConnectRequest, ConnectResponse } from "@coterie/wire";
import { TestNode } from "./test-node.ts";
import { TestTime } from "./test-time.ts";

/** Options of `testCluster`. */
export interface TestClusterOptions {
  /**
   * How many nodes, named `a`, `b`, `c` and so on, up to 26. Default 3. One node keeps one copy of each key, unless a
   * bucket's definition asks for more.
   */
  readonly nodes?: number;
  /** Number of partitions (Q). It is small, because a scan visits all of them. Default 32. */
  readonly partitions?: number;
  /** Limit for values, like a node's `--value-bytes-max`. At most 4 MiB. Default 1 MiB. */
  readonly valueBytesMax?: number;
  /** Options of `store`, and of the stores that `via` opens. */
  readonly store?: StoreOptions;
}

/** The longest time to live. Versions count microseconds, so the clock must stay far below the year 2255. */
const ADVANCE_MS_MAX = 3_155_760_000_000;

type ClientDialer = Dialer<ConnectRequest, ConnectResponse>;

/**
 * Starts a cluster in this process: real nodes with disks and a network in memory. Resolves when every
 * node serves.
 */
export async function testCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = new TestCluster(options);
  try {
    await cluster.open();
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

/** A cluster under test. It has a store to use it with, and methods that inject faults. `await using` closes it. */
export class TestCluster implements AsyncDisposable {
  readonly #network = new MemoryNetwork({ time: { ...systemClock, ...systemTimers } });
  readonly #time = new TestTime();
  readonly #nodes = new Map<NodeId, TestNode>();
  readonly #stores: Store[] = [];
  readonly #storeOptions: StoreOptions;
  #store: Store | undefined;

  /** Use `testCluster`. */
  constructor({ nodes = 3, partitions = 32, valueBytesMax, store = {} }: TestClusterOptions) {
    this.#storeOptions = store;
    const ids = Array.from({ length: nodes }, (_, i) => String.fromCharCode(97 + i));
    const owners = ids.map((id) => ({ id, weight: 1, zone: id }));
    // The same default as `coterie dev --nodes 1`.
    const options = {
      time: this.#time,
      valueBytesMax,
      replicasDefault: nodes === 1 ? 1 : undefined,
    };
    for (const id of ids) {
      const beginning: Beginning =
        id === ids[0]
          ? { type: "init", owners, partitions, listenMs: 0 }
          : { type: "join", seeds: [ids[0]!] };
      this.#nodes.set(id, new TestNode(id, this.#network, beginning, options));
    }
  }

  /** Starts all nodes. `testCluster` has done this already. */
  async open(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    for (const node of nodes) await node.start();
    // The owners get their votes on the ring after they have started. Until then, the first one is the whole majority.
    while (!nodes.every((node) => node.knowsVoters(nodes.length))) {
      await nodes[0]!.giveVotes();
      await sleep(systemTimers, 1);
    }
    this.#store = await this.#open(this.nodes, "test");
  }

  /** Ids of the nodes, running or not. */
  get nodes(): readonly NodeId[] {
    return [...this.#nodes.keys()];
  }

  /** A client that reaches every node. */
  get store(): Store {
    if (this.#store === undefined) throw new Error("the test cluster is not open");
    return this.#store;
  }

  /** A client that reaches only these nodes, such as one side of a network partition. It is closed with the cluster. */
  via(...nodes: NodeId[]): Promise<Store> {
    for (const id of nodes) this.#node(id);
    return this.#open(nodes, `via ${nodes.join(", ")}`);
  }

  /**
   * Nodes of different groups cannot reach one another until `heal`. What they send is delayed, as by a network that
   * drops and resends. A node in no group keeps its connections. Clients still reach every node.
   */
  partition(...groups: (readonly NodeId[])[]): void {
    this.#betweenGroups(groups, (from, to) => this.#network.hold(from, to));
  }

  /** All nodes reach one another again, and delayed messages arrive. */
  heal(): void {
    this.#betweenGroups(
      this.nodes.map((id) => [id]),
      (from, to) => this.#network.release(from, to),
    );
  }

  /** Ends a node's process at once. Its disk keeps what the node has acknowledged. */
  crash(id: NodeId): void {
    this.#node(id).crash();
  }

  /** Starts a crashed node on its disk. Resolves when it serves. */
  async restart(id: NodeId): Promise<void> {
    const node = this.#node(id);
    if (node.isRunning) node.crash();
    await node.start();
  }

  /** The time of the cluster, in milliseconds since the Unix epoch. After `advance`, use it in place of `Date.now`. */
  nowMs(): number {
    return this.#time.clock.nowMs();
  }

  /**
   * Skips this time at all nodes, and at the stores that this cluster has opened. Values expire, the windows of
   * counters turn, and locks end. The holder of a lock is like a process that stood still for so long: it loses the
   * lock if its `ttlMs` is over. The time does not count towards the `timeoutMs` of a call.
   *
   * @example
   * await sessions.put("ada", "signed in", { ttlMs: 3_600_000 });
   * await cluster.advance(3_600_000);
   * await sessions.get("ada"); // absent
   */
  async advance(ms: number): Promise<void> {
    const leftMs = systemClock.nowMs() + ADVANCE_MS_MAX - this.nowMs();
    if (!Number.isInteger(ms) || ms < 0 || ms > leftMs) {
      const allowed = "a whole number of milliseconds from 0 on, and at most 100 years in all";
      throw new RangeError(`advance takes ${allowed}, and got ${ms}`);
    }
    this.#time.advance(ms);
    await nextTurn();
  }

  /** Closes clients and nodes, and leaves nothing behind in this process. Can be called more than once. */
  async close(): Promise<void> {
    for (const store of this.#stores.splice(0)) store.close();
    this.heal();
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #open(reachable: readonly NodeId[], name: string): Promise<Store> {
    const dialer: ClientDialer = this.#network.dialer(name);
    const store = await openStore(
      reachable,
      {
        dialer: only(reachable, dialer),
        clock: this.#time.clock,
        lockTime: this.#time.ofLocks,
        asyncStorage: new AsyncLocalStorage(),
      },
      { ...this.#storeOptions, name },
    );
    this.#stores.push(store);
    return store;
  }

  #node(id: NodeId): TestNode {
    const node = this.#nodes.get(id);
    if (node === undefined)
      throw new Error(`there is no node ${id}; there are ${this.nodes.join(", ")}`);
    return node;
  }

  #betweenGroups(
    groups: readonly (readonly NodeId[])[],
    act: (from: NodeId, to: NodeId) => void,
  ): void {
    for (const group of groups) {
      for (const other of groups) {
        if (group === other) continue;
        for (const from of group)
          for (const to of other) act(this.#node(from).id, this.#node(to).id);
      }
    }
  }
}

/** Dials the client listeners of these nodes. The others are out of reach. */
function only(reachable: readonly NodeId[], dialer: ClientDialer): ClientDialer {
  return {
    dial: (address, events) =>
      dialer.dial(
        reachable.includes(address) ? TestNode.clientAddress(address) : "nowhere",
        events,
      ),
  };
}

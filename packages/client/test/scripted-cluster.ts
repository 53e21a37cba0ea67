import { AsyncLocalStorage } from "node:async_hooks";
import { create } from "@bufbuild/protobuf";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { SessionServer } from "@coterie/peer-session";
import { MemoryNetwork } from "@coterie/peer-session/testing";
import {
  type Bucket,
  BucketMode,
  BucketSchema,
  type ClientCall,
  type ClientHello,
  type ClientReply,
  ClientReplySchema,
  type ConnectRequest,
  type ConnectResponse,
  Error_Code,
  ErrorSchema,
  GetResponseSchema,
  type GetTopologyResponse,
  GetTopologyResponseSchema,
  PROTOCOL_VERSION,
  PutResponseSchema,
  ReceiptSchema,
  type ServerHello,
  ServerHelloSchema,
} from "@coterie/wire";
import { Store, type StoreOptions } from "../src/core.ts";

export type Answer = ClientReply["body"];
/** What a scripted node makes of a put or a get; `undefined` never answers. */
export type Script = (call: ClientCall, nth: number) => Answer | undefined | Promise<Answer>;

/** Three nodes that answer as the test says, and a store that reaches them, on virtual time. */
export class ScriptedCluster {
  readonly time = new VirtualTime();
  readonly network = new MemoryNetwork({ time: this.time });
  readonly scripts = new Map<string, Script>();
  /** Which node was asked what, in order, definitions, probes and topologies aside. */
  readonly asked: { readonly node: string; readonly call: ClientCall }[] = [];
  topologies = 0;
  greetings = 0;
  /** Whether the nodes belong to a cluster, and so can tell where keys are. */
  isFounded = true;
  epoch = 1;
  /** Nodes that have not heard of this epoch yet. */
  readonly behind = new Set<string>();
  /** Nodes that forbid new sessions. */
  readonly forbidding = new Set<string>();
  partitions = 8;
  /** Buckets besides those of `topology`. */
  readonly moreBuckets: Pick<Bucket, "name" | "n" | "r" | "w" | "mode">[] = [];
  /** What the nodes tell the client. Set it before `open`. */
  window: number | undefined;
  /** With it, linearizable writes may name a floor. Set it before `open`. */
  newestVersion: number | undefined;
  readonly store: Store;
  readonly #listeners = new Map<string, { close(): void }>();

  constructor(options: StoreOptions = {}, seeds: readonly string[] = ["a"]) {
    for (const id of NODES) this.start(id);
    const dialer = this.network.dialer<ConnectRequest, ConnectResponse>("client");
    const ports = {
      dialer,
      clock: this.time,
      timers: this.time,
      random: new SeededRandom(1),
      asyncStorage: new AsyncLocalStorage(),
    };
    this.store = new Store(seeds, ports, options);
  }

  start(id: string): void {
    const server = new SessionServer<ServerHello, ClientCall, ClientReply, ClientHello>({
      clock: this.time,
      timers: this.time,
      greet: () => {
        this.greetings++;
        return {
          hello: create(ServerHelloSchema, {
            protocolVersion: PROTOCOL_VERSION,
            nodeId: id,
            epoch: this.epoch,
            credits: this.window && 64,
            ...(this.forbidding.has(id) && {
              refused: { code: Error_Code.FORBIDDEN, message: "it is revoked" },
            }),
          }),
        };
      },
      handle: async (call) =>
        create(ClientReplySchema, {
          body: await this.#answer(id, call),
          epoch: this.behind.has(id) ? this.epoch - 1 : this.epoch,
        }),
      window: () => this.window,
      reject: () => {
        throw new Error("no call is rejected here");
      },
    });
    this.#listeners.set(id, this.network.listen(id, server));
  }

  stop(id: string): void {
    this.#listeners.get(id)?.close();
  }

  /** Opens the store, with every session up. */
  async open(): Promise<void> {
    const ready = this.store.ready(1_000);
    await this.time.run(50);
    await ready;
  }

  /** The result of a call, or its error, and how long it took; time runs until it ends. */
  async outcome<T>(call: Promise<T>): Promise<{ result: T | unknown; tookMs: number }> {
    const startMs = this.time.monotonicMs();
    let ended: { result: T | unknown; tookMs: number } | undefined;
    const end = (result: T | unknown): void => {
      ended = { result, tookMs: this.time.monotonicMs() - startMs };
    };
    call.then(end, end);
    for (let i = 0; i < 20_000 && ended === undefined; i++) await this.time.run(1);
    if (ended === undefined) throw new Error("the call never ended");
    return ended;
  }

  #answer(id: string, call: ClientCall): Answer | Promise<Answer> {
    if (call.body.case === "probe") return call.body;
    if (call.body.case === "topology") {
      this.topologies++;
      if (!this.isFounded) return refuse(Error_Code.NOT_READY);
      const value = { ...topology(this.epoch, this.partitions), wallMs: this.time.nowMs() };
      if (this.newestVersion !== undefined) value.newestVersion = this.newestVersion;
      value.buckets.push(...this.moreBuckets.map((bucket) => create(BucketSchema, bucket)));
      return { case: "topology", value };
    }
    if (call.body.case === "endWait") return call.body;
    const nth = this.asked.push({ node: id, call });
    const answer = (this.scripts.get(id) ?? obey)(call, nth);
    return answer ?? new Promise<never>(() => {});
  }
}

const NODES = ["a", "b", "c"];

/**
 * As nodes tell it: "notes" has three replicas of a key, "singles" has one, "carts" has data types, "scores" is
 * linearizable, and "quick" has reads that ask one replica unless they are strict.
 */
export function topology(epoch: number, partitions = 8): GetTopologyResponse {
  const notes = { name: "notes", n: 3, r: 2, w: 2, mode: BucketMode.SIBLINGS };
  const singles = { ...notes, name: "singles", n: 1, r: 1, w: 1 };
  const carts = { ...notes, name: "carts", mode: BucketMode.TYPES };
  const scores = { ...notes, name: "scores", mode: BucketMode.LINEARIZABLE };
  const quick = { ...notes, name: "quick", r: 1, w: 3, rMin: 2 };
  return create(GetTopologyResponseSchema, {
    clusterId: new Uint8Array(16),
    epoch,
    partitions,
    owners: NODES.map((id) => ({ id, weight: 1, zone: id })),
    addresses: NODES.map((id) => ({ id, address: id })),
    buckets: [notes, singles, carts, scores, quick].map((bucket) => create(BucketSchema, bucket)),
  });
}

const receipt = create(ReceiptSchema, { epoch: 1, required: 2 });

/** A put is done, a get finds nothing. */
export function obey(call: ClientCall): Answer {
  return call.body.case === "get"
    ? { case: "get", value: create(GetResponseSchema, { receipt }) }
    : { case: "put", value: create(PutResponseSchema, { receipt }) };
}

export function refuse(
  code: Error_Code,
  detail: { retryAfterMs?: number; message?: string } = {},
): Answer {
  return { case: "error", value: create(ErrorSchema, { code, message: "scripted", ...detail }) };
}

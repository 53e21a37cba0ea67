import { create } from "@bufbuild/protobuf";
import { Operation } from "@coterie/client/internal";
import { below, fraction, pick, randomBytes, type SeededRandom, toHex } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import type { Bucket } from "@coterie/quorum";
import {
  type Change,
  ClientCallSchema,
  type ClientReply,
  CommitKey_Action,
  Encoding,
  type ReadFeedResponse,
  Regions,
} from "@coterie/wire";
import type { CallOutcome, History, ReadRecord, WriteRecord } from "../history/history.ts";
import type { World } from "../world/world.ts";
import {
  acknowledgementOf,
  bytesOf,
  describe,
  errorOf,
  outcomeOf,
  reasonOf,
  receiptOf,
  textOf,
} from "./client-answer.ts";
import { type CallBody, ClientLinks } from "./client-links.ts";
import { NOTHING_SEEN, type Seen, SeenKeys } from "./seen-keys.ts";

export interface SimulatedClientOptions {
  readonly name: string;
  readonly world: World;
  readonly history: History;
  /** Addresses of the nodes' client listeners. */
  readonly nodes: readonly string[];
  readonly bucket: Bucket;
  readonly timeoutMs: number;
  /** The wall clock of the nodes, as far as a client can know it. */
  readonly nodesMs: () => number;
  /** Number of nodes that have committed an operation, as seen from outside. */
  readonly committersOf: (operationId: string, regions?: readonly string[]) => number;
}

export interface GetOptions {
  readonly strict: boolean;
  readonly regions?: "local" | "each";
  readonly monotonic?: boolean;
  /** Asks for all that this client has seen of the key, as a bookmark does. */
  readonly atLeastSeen?: boolean;
  /** 0 means the default of the bucket. */
  readonly r?: number;
  /** Address of the node to ask. Default: a random one. */
  readonly via?: string;
}

export interface WriteOptions {
  readonly strict: boolean;
  readonly regions?: "local" | "each";
  /** Ignores what the client has seen of the key. */
  readonly blind?: boolean;
  /** 0 means the default of the bucket. */
  readonly w?: number;
  readonly via?: string;
  /** Sends the context of this other key, as if by mistake. The write must be refused. */
  readonly contextOf?: string;
  /** Only for linearizable keys: the write is refused if one with a higher fence was there before. */
  readonly fence?: number;
  /** Makes a single attempt, whatever the answer is. */
  readonly once?: boolean;
  /**
   * Writes like a program that passes its own `operationId` to the SDK, so that it can repeat the write at any time.
   * Whoever replaces such a write names it, and a repeat does not bring it back.
   */
  readonly hasOwnId?: boolean;
  /** Sends this write again, under its operation id. */
  readonly retryOf?: WriteRecord;
  /** Gets the record of a new write before it is sent. */
  readonly begun?: (record: WriteRecord) => void;
}

/** An answer may be this many milliseconds late before the deadline counts as broken. */
const LATE_MS = 5;

/** This share of the acknowledged writes is sent again, as if the answer had been lost. */
const ECHO_SHARE = 0.04;

/**
 * A client as applications write them. It reads, and writes with the context that it last saw. It retries at other
 * nodes with the same operation id. Sometimes it vanishes between a read and its write. It records what it asked and
 * what it was told, and judges nothing.
 */
export class SimulatedClient {
  readonly #options: SimulatedClientOptions;
  readonly #links: ClientLinks;
  readonly #seen = new SeenKeys();
  /**
   * The SDK's record of each write, and what this client had seen when it began. A repeat must not cover what the
   * client has read since.
   */
  readonly #begun = new WeakMap<WriteRecord, { operation: Operation; seen: Seen }>();
  #lives = 1;
  readonly #random: SeededRandom;

  constructor(options: SimulatedClientOptions) {
    this.#options = options;
    const { world, name } = options;
    this.#random = world.random.fork();
    this.#links = new ClientLinks({ name, world, random: this.#random });
  }

  get name(): string {
    return this.#options.name;
  }

  close(): void {
    this.#links.close();
  }

  /** Forgets all contexts, like a process that died and came back. */
  vanish(): void {
    this.#seen.clear();
    this.#lives++;
  }

  /** The name in the history. A client that has forgotten everything counts as another one. */
  get #who(): string {
    return this.#lives === 1 ? this.name : `${this.name}, life ${this.#lives}`;
  }

  async get(
    key: string,
    { strict, regions, monotonic = false, r = 0, via, atLeastSeen }: GetOptions,
  ): Promise<ReadRecord> {
    const { world, history, bucket, timeoutMs } = this.#options;
    const record: ReadRecord = {
      kind: "get",
      client: this.#who,
      key,
      strict,
      ...(regions && { regions }),
      monotonic,
      startMs: world.time.monotonicMs(),
      endMs: Number.POSITIVE_INFINITY,
      outcome: "pending",
      returned: [],
      required: r === 0 ? bucket.r : r,
      receipts: [],
    };
    history.addRead(record);
    const request = { bucket: bucket.name, key: bytesOf(key), strict, monotonic, timeoutMs, r };
    const attemptedAgain = this.#seen.attemptedAgain(key);
    const value = {
      ...request,
      ...regionsToWire(record),
      attemptedAgain,
      ...(atLeastSeen && { atLeast: { context: this.#seen.of(key).context } }),
    };
    const { result, address } = await this.#call({ case: "get", value }, via);
    record.endMs = world.time.monotonicMs();
    record.outcome = outcomeOf(result);
    noteReason(record, reasonOf(result));
    if (result.type === "reply" && result.reply.body.case === "get") {
      const { siblings, context, receipt } = result.reply.body.value;
      record.returned = siblings.map(({ value }) => textOf(value));
      record.isBlank = context.length === 0;
      if (receipt !== undefined)
        record.receipts.push(receiptOf(receipt, undefined, placeOf(address)));
      this.#seen.read(key, context, record.returned);
    }
    this.#note(
      record,
      address,
      record.outcome,
      `[${record.returned.join(" ")}]${describe(result)}`,
    );
    return record;
  }

  /** Changes a key with a data type, in a single attempt that no history has. */
  async update(
    key: string,
    changes: Change[],
    via?: string,
  ): Promise<Pick<WriteRecord, "outcome" | "receipts" | "reason">> {
    const { bucket, timeoutMs } = this.#options;
    const value = { bucket: bucket.name, key: bytesOf(key), changes, timeoutMs };
    const { result } = await this.#call({ case: "update", value }, via);
    const reason = reasonOf(result);
    const reply = result.type === "reply" ? result.reply.body : undefined;
    const receipt = reply?.case === "update" ? reply.value.receipt : undefined;
    return {
      outcome: outcomeOf(result),
      receipts: receipt === undefined ? [] : [receiptOf(receipt)],
      ...(reason !== undefined && { reason }),
    };
  }

  /** Puts linearizable keys in one transaction, in a single attempt that no history has. `begun` learns each value. */
  async commit(
    names: readonly string[],
    begun: (key: string, operationId: string) => void,
    via?: string,
  ): Promise<Pick<WriteRecord, "outcome" | "receipts" | "reason">> {
    const { bucket, timeoutMs } = this.#options;
    const keys = names.map((key) => {
      const operationId = toHex(randomBytes(this.#random, 16));
      begun(key, operationId);
      const value = bytesOf(operationId);
      return { action: CommitKey_Action.PUT, key: bytesOf(key), value, encoding: Encoding.UTF8 };
    });
    const value = { bucket: bucket.name, keys, timeoutMs };
    const { result } = await this.#call({ case: "commit", value }, via);
    const reason = reasonOf(result);
    return { outcome: outcomeOf(result), receipts: [], ...(reason !== undefined && { reason }) };
  }

  /** Without a cursor, it enables the feed and begins now. Undefined if that fails. The history does not note it. */
  async readFeed(
    cursor: Uint8Array | undefined,
    via?: string,
  ): Promise<ReadFeedResponse | undefined> {
    const bucket = this.#options.bucket.name;
    if (cursor === undefined)
      await this.#call({ case: "setFeed", value: { bucket, enabled: true } }, via);
    const from = cursor === undefined ? { fromNow: true } : { cursor };
    const timeoutMs = Math.ceil(this.#options.timeoutMs * 0.9);
    const value = { bucket, timeoutMs, ...from };
    const { result } = await this.#call({ case: "readFeed", value }, via);
    const reply = result.type === "reply" ? result.reply.body : undefined;
    return reply?.case === "readFeed" ? reply.value : undefined;
  }

  put(key: string, options: WriteOptions): Promise<WriteRecord> {
    return this.#write("put", key, options);
  }

  delete(key: string, options: WriteOptions): Promise<WriteRecord> {
    return this.#write("delete", key, options);
  }

  async #write(
    kind: "put" | "delete",
    key: string,
    {
      strict,
      regions,
      blind = false,
      w = 0,
      via,
      contextOf = key,
      fence,
      once = false,
      hasOwnId = false,
      retryOf,
      begun,
    }: WriteOptions,
  ): Promise<WriteRecord> {
    const { world, history, bucket, timeoutMs, nodesMs } = this.#options;
    const { operation, seen } = (retryOf && this.#begun.get(retryOf)) ?? {
      operation: new Operation({ random: this.#random, nodesMs: 0 }),
      seen: blind ? NOTHING_SEEN : this.#seen.of(contextOf),
    };
    operation.isIdFromCaller = hasOwnId || retryOf !== undefined;
    const operationId = operation.id;
    const record: WriteRecord = retryOf ?? {
      kind,
      operationId,
      client: this.#who,
      key,
      strict,
      ...(regions && { regions }),
      startMs: world.time.monotonicMs(),
      endMs: Number.POSITIVE_INFINITY,
      outcome: "pending",
      covers: contextOf === key ? seen.operations : NOTHING_SEEN.operations,
      required: w === 0 ? bucket.w : w,
      receipts: [],
    };
    if (retryOf === undefined) {
      history.addWrite(record);
      this.#begun.set(record, { operation, seen });
      begun?.(record);
    }
    const common = {
      bucket: bucket.name,
      key: bytesOf(key),
      context: seen.context,
      strict,
      timeoutMs,
      w,
      operationId: operation.bytes,
      begunAtMs: operation.dateOfCall(nodesMs()),
      ...regionsToWire(record),
    };
    const content = {
      value: bytesOf(operationId),
      encoding: Encoding.UTF8,
      ...(fence !== undefined && { fence }),
    };
    const bodyOf = (retry: boolean): CallBody =>
      kind === "delete"
        ? { case: "delete", value: { ...common, retry } }
        : { case: "put", value: { ...common, ...content, retry } };
    for (let attempt = 0; ; attempt++) {
      const retry = attempt > 0 || operation.isIdFromCaller;
      if (retry) this.#seen.repeated(key, operationId);
      const { result, address } = await this.#call(bodyOf(retry), via);
      const outcome = outcomeOf(result);
      operation.noteEnd(errorOf(result));
      noteReason(record, reasonOf(result));
      record.repeatedMs = world.time.monotonicMs();
      this.#note(record, address, outcome, `${operationId}${describe(result)}`);
      if (outcome === "ok") {
        const before = this.#seen.of(key);
        this.#onAcknowledged(record, seen, { result, address }, retry);
        // The answer to a repeat lacks what the client has seen since the first call.
        if (retryOf !== undefined) this.#seen.add(key, before);
      } else if (record.outcome !== "ok") {
        record.endMs = world.time.monotonicMs();
        // Once an attempt is in doubt, a later refusal cannot take it back.
        record.outcome = operation.mayBeDone ? "inDoubt" : outcome;
      }
      if (once || outcome === "invalid" || attempt >= 2) return record;
      const again = record.outcome === "ok" ? ECHO_SHARE : 0.6;
      if (fraction(this.#random) >= again) return record;
      await world.sleep(below(this.#random, 200));
    }
  }

  #onAcknowledged(
    record: WriteRecord,
    seen: Seen,
    { result, address }: { result: CallResult<ClientReply>; address: string },
    retry: boolean,
  ): void {
    const { world, committersOf } = this.#options;
    const { operationId, key } = record;
    const { context, receipt, attemptedAgain } = acknowledgementOf(result);
    if (record.outcome !== "ok") record.endMs = world.time.monotonicMs();
    record.outcome = "ok";
    if (receipt !== undefined) {
      const holders = committersOf(operationId, receipt.regions?.names ?? []);
      record.receipts.push(receiptOf(receipt, holders, placeOf(address)));
    }
    this.#seen.acknowledged(key, operationId, seen, context, retry || attemptedAgain);
  }

  async #call(
    body: CallBody,
    via: string | undefined,
  ): Promise<{ result: CallResult<ClientReply>; address: string }> {
    const { world, nodes, timeoutMs, history, name } = this.#options;
    const address = via ?? pick(this.#random, nodes);
    const startMs = world.time.monotonicMs();
    const result = await this.#links.call(address, create(ClientCallSchema, { body }), timeoutMs);
    const tookMs = world.time.monotonicMs() - startMs;
    if (tookMs > timeoutMs + LATE_MS) {
      history.late.push({ client: name, address, byMs: tookMs - timeoutMs });
    }
    return { result, address };
  }

  #note(
    { kind, strict, regions, key }: ReadRecord | WriteRecord,
    address: string,
    outcome: CallOutcome,
    what: string,
  ): void {
    const { world, name } = this.#options;
    const call = `${strict ? "strict " : ""}${kind}${regions === "each" ? " in each region" : ""}`;
    world.log.add(name, `${call} at ${address}: ${outcome} ${what}`, key);
  }
}

function placeOf(clientAddress: string): string {
  return clientAddress.split("/")[0]!;
}

function regionsToWire({ regions }: ReadRecord | WriteRecord): { regions?: Regions } {
  if (regions === undefined) return {};
  return { regions: regions === "each" ? Regions.EACH : Regions.LOCAL };
}

function noteReason(record: ReadRecord | WriteRecord, reason: string | undefined): void {
  if (reason === undefined) delete record.reason;
  else record.reason = reason;
}

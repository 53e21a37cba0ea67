import { create } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8, type NodeId } from "@coterie/core";
import { type Change, ChangeSchema } from "@coterie/wire";
import { bytesOf } from "../clients/client-answer.ts";
import type { GetOptions, SimulatedClient, WriteOptions } from "../clients/simulated-client.ts";
import type { CallOutcome, WriteRecord } from "../history/history.ts";
import type { World } from "../world/world.ts";

/** What a client of a scenario was told. */
export interface Told {
  readonly outcome: CallOutcome | "pending";
  /** Nodes that answered. Empty unless the outcome is ok. */
  readonly acknowledged: readonly string[];
  /** How many of these nodes are primaries. */
  readonly primaries: number;
  /** Whether the answer's quorum intersects the quorums of the other kind, reads or writes. */
  readonly intersects: boolean;
  /** The regions whose quorum was met, if the cluster has regions. */
  readonly regions?: readonly string[];
  /** Why it is not ok, in the words of the node or of the client's connection. */
  readonly reason?: string;
}

export interface ToldValues extends Told {
  /** Sorted. A key with a data type has one, as JSON. */
  readonly values: readonly string[];
}

/** A change of a set, or of a counter. */
export type TypeChange =
  | { readonly type: "add" | "remove"; readonly item: string }
  | { readonly type: "increment"; readonly by: number };

type Reading = Partial<Omit<GetOptions, "via">>;
type Writing = Partial<Omit<WriteOptions, "via" | "once" | "retryOf" | "begun">>;

/** No call takes longer than this, whatever its own deadline is. */
const CALL_MS = 60_000;

/**
 * One client of a scenario. `via` chooses the node that it asks. Time passes until each call is answered, unless the
 * client is one of `inBackground`.
 */
export class ScenarioClient {
  readonly simulated: SimulatedClient;
  readonly #world: World;
  readonly #addressOf: (node: NodeId) => string;
  /** The values that were put, by operation id. */
  readonly #values: Map<string, string>;
  readonly #via: string | undefined;
  #isInBackground = false;
  #last: { readonly record: WriteRecord; readonly options: Writing } | undefined;

  constructor(
    world: World,
    simulated: SimulatedClient,
    addressOf: (node: NodeId) => string,
    values: Map<string, string>,
    via?: string,
  ) {
    this.#world = world;
    this.simulated = simulated;
    this.#addressOf = addressOf;
    this.#values = values;
    this.#via = via;
  }

  /** This client, with the same memory, but asking this node. */
  via(node: NodeId): ScenarioClient {
    return this.#asking(this.#addressOf(node));
  }

  /** This client, but its calls only begin. Their answers come while time passes elsewhere. */
  get inBackground(): ScenarioClient {
    const client = this.#asking(this.#via);
    client.#isInBackground = true;
    return client;
  }

  /** The id of the last put or delete of this object. */
  get lastOperation(): string | undefined {
    return this.#last?.record.operationId;
  }

  /** Writes in a single attempt. The write is based on what this client has seen of the key, unless it is `blind`. */
  async put(
    key: string,
    value: string,
    { strict = false, ...others }: Writing = {},
  ): Promise<Told> {
    const begun = (record: WriteRecord): void => {
      this.#values.set(record.operationId, value);
      this.#last = { record, options: others };
    };
    const written = this.simulated.put(key, { strict, ...others, ...this.#where, begun });
    return toldOf(await this.#wait(written));
  }

  async delete(key: string, { strict = false, ...others }: Writing = {}): Promise<Told> {
    const begun = (record: WriteRecord): void => {
      this.#last = { record, options: others };
    };
    const deleted = this.simulated.delete(key, { strict, ...others, ...this.#where, begun });
    return toldOf(await this.#wait(deleted));
  }

  /** Changes a key with a data type. */
  async update(key: string, change: TypeChange): Promise<Told> {
    return toldOf(await this.#wait(this.simulated.update(key, [changeOf(change)], this.#via)));
  }

  /** Puts these values into linearizable keys, in one transaction. It is decided in the first key. */
  async commit(values: Readonly<Record<string, string>>): Promise<Told> {
    const begun = (key: string, id: string): void => void this.#values.set(id, values[key]!);
    return toldOf(await this.#wait(this.simulated.commit(Object.keys(values), begun, this.#via)));
  }

  /** The keys that have changed since the cursor. See `SimulatedClient.readFeed`. */
  async readFeed(
    cursor: Uint8Array | undefined,
  ): Promise<{ keys: string[]; cursor: Uint8Array } | undefined> {
    const page = await this.#wait(this.simulated.readFeed(cursor, this.#via));
    return (
      page && { keys: page.entries.map(({ entry }) => decodeUtf8(entry!.key)), cursor: page.cursor }
    );
  }

  /** Sends the last write of this object again, with the same operation id and options, to `node`. */
  async retry(node: NodeId): Promise<Told> {
    const { record, options: first } = this.#last!;
    const { key, strict, kind } = record;
    const options = { ...first, strict, retryOf: record, once: true, via: this.#addressOf(node) };
    const again =
      kind === "put" ? this.simulated.put(key, options) : this.simulated.delete(key, options);
    const told = toldOf(await this.#wait(again));
    // The record of an acknowledged write stays ok. The SDK calls a repeat of it that fails "in doubt".
    const hasFailed = told.outcome === "ok" && told.reason !== undefined;
    return hasFailed ? toldOf({ ...record, outcome: "inDoubt", receipts: [] }) : told;
  }

  async get(key: string, { strict = false, ...others }: Reading = {}): Promise<ToldValues> {
    const read = await this.#wait(
      this.simulated.get(key, { strict, ...others, ...(this.#via && { via: this.#via }) }),
    );
    const values = read.returned
      // A value that no operation has put is that of a data type.
      .map((operation) => this.#values.get(operation) ?? decodeUtf8(bytesOf(operation)))
      .sort();
    return { ...toldOf(read), values };
  }

  #asking(via: string | undefined): ScenarioClient {
    return new ScenarioClient(this.#world, this.simulated, this.#addressOf, this.#values, via);
  }

  get #where(): { once: true; via?: string } {
    return this.#via === undefined ? { once: true } : { once: true, via: this.#via };
  }

  #wait<T>(call: Promise<T>): Promise<T> {
    return this.#isInBackground ? call : this.#world.until(call, CALL_MS);
  }
}

function changeOf(change: TypeChange): Change {
  if (change.type === "increment") {
    return create(ChangeSchema, { act: { case: "increment", value: change.by } });
  }
  const value = encodeUtf8(JSON.stringify(change.item));
  return create(ChangeSchema, { act: { case: change.type, value } });
}

function toldOf({
  outcome,
  receipts,
  reason,
}: Pick<WriteRecord, "outcome" | "receipts" | "reason">): Told {
  const receipt = receipts.at(-1);
  return {
    outcome,
    acknowledged: receipt?.acknowledged ?? [],
    primaries: receipt?.primaries ?? 0,
    intersects: receipt?.intersects ?? false,
    ...(receipt?.regions && { regions: receipt.regions }),
    ...(reason === undefined ? {} : { reason }),
  };
}

import type { MessageInitShape } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  AlterBucketRequestSchema,
  BucketMode,
  BucketSchema,
  create,
  DeleteRequestSchema,
  DropBucketRequestSchema,
  Encoding,
  Error_Code,
  type Error as Failure,
  GetRequestSchema,
  PutRequestSchema,
  QueryIndexRequestSchema,
  type QueryIndexResponse,
  ShowBucketRequestSchema,
} from "@coterie/wire";
import { expect } from "vitest";
import type { Scenario } from "../../../src/scenario/scenario.ts";

type Init<Schema extends Parameters<typeof create>[0]> = Omit<
  MessageInitShape<Schema>,
  "$typeName" | "$unknown"
>;
export type Query = Init<typeof QueryIndexRequestSchema>;
export type Indexes = Readonly<Record<string, string>>;

export const MODES = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  linearizable: BucketMode.LINEARIZABLE,
  types: BucketMode.TYPES,
};

function inWords({ code, message }: Failure): string {
  return `${Error_Code[code]}: ${message}`;
}

/** The keys of a page, each after its group. */
export function keysOf({ matches }: QueryIndexResponse): string[] {
  return matches.map(
    ({ group, entry }) =>
      `${group.length > 0 ? `${decodeUtf8(group)}/` : ""}${decodeUtf8(entry!.key)}`,
  );
}

/** `{ byAge: "city age" }` as nodes take it. */
export function indexesToWire(indexes: Indexes): { name: string; fields: string[] }[] {
  return Object.entries(indexes).map(([name, fields]) => ({ name, fields: fields.split(" ") }));
}

/** The bucket "people" of a scenario, as a client of plain gRPC uses it. Queries use the index "i". */
export class IndexedBucket {
  readonly name = "people";
  readonly #scenario: Scenario;
  readonly #mode: keyof typeof MODES;

  constructor(scenario: Scenario, mode: keyof typeof MODES) {
    this.#scenario = scenario;
    this.#mode = mode;
  }

  until<T>(work: Promise<T>): Promise<T> {
    return this.#scenario.world.until(work, 600_000);
  }

  at(node: NodeId) {
    return this.#scenario.machine(node).storageNode!;
  }

  /** Opens the bucket as a program does. Returns the names of its indexes, or the failure. */
  async open(
    node: NodeId,
    indexes: Indexes,
    more: Init<typeof BucketSchema> = {},
  ): Promise<string> {
    const asked = { name: this.name, mode: MODES[this.#mode], indexes: indexesToWire(indexes) };
    const answer = await this.until(
      this.at(node).clients.define(create(BucketSchema, { ...asked, ...more })),
    );
    return isFailure(answer) ? inWords(answer) : answer.indexes.map(({ name }) => name).join(" ");
  }

  /** "changed", "unchanged", or the failure. */
  async alter(node: NodeId, change: Init<typeof AlterBucketRequestSchema>): Promise<string> {
    const request = create(AlterBucketRequestSchema, { name: this.name, ...change });
    const answer = await this.until(this.at(node).operators.buckets.alter(request));
    if (isFailure(answer)) return inWords(answer);
    return answer.unchanged ? "unchanged" : "changed";
  }

  async drop(node: NodeId, keepSettings = false): Promise<void> {
    const request = create(DropBucketRequestSchema, { name: this.name, keepSettings });
    expect(isFailure(await this.until(this.at(node).operators.buckets.drop(request)))).toBe(false);
  }

  /** The indexes that a node knows, as `name(fields)`. */
  indexesAt(node: NodeId): string {
    const shown = this.at(node).operators.showBucket(
      create(ShowBucketRequestSchema, { name: this.name }),
    );
    if (isFailure(shown)) return inWords(shown);
    return shown.bucket!.indexes.map(({ name, fields }) => `${name}(${fields})`).join(" ");
  }

  /** Puts each value as JSON, without a context. A key "g/k" is in a group. */
  async put(
    node: NodeId,
    values: Readonly<Record<string, unknown>>,
    more: Init<typeof PutRequestSchema> = {},
  ): Promise<void> {
    const all = Object.entries(values).map(([key, value]) =>
      create(PutRequestSchema, {
        ...this.#placeOf(key),
        value: encodeUtf8(typeof value === "string" ? value : JSON.stringify(value)),
        encoding: Encoding.JSON,
        ...more,
      }),
    );
    while (all.length > 0) {
      const puts = all.splice(0, 32).map((put) => this.at(node).clients.serve("put", put));
      expect((await this.until(Promise.all(puts))).filter(isFailure).map(inWords)).toEqual([]);
    }
  }

  async delete(node: NodeId, key: string): Promise<void> {
    const { clients } = this.at(node);
    const read = await this.until(
      clients.serve("get", create(GetRequestSchema, this.#placeOf(key))),
    );
    const context = isFailure(read) ? new Uint8Array() : read.context;
    const request = create(DeleteRequestSchema, { ...this.#placeOf(key), context });
    expect(isFailure(await this.until(clients.serve("delete", request)))).toBe(false);
  }

  ask(node: NodeId, query: Query = {}): Promise<QueryIndexResponse | Failure> {
    const request = create(QueryIndexRequestSchema, { bucket: this.name, index: "i", ...query });
    return this.at(node).clients.queryIndex(request);
  }

  /** A page that must succeed. */
  async page(node: NodeId, query: Query = {}): Promise<QueryIndexResponse> {
    const answer = await this.until(this.ask(node, query));
    if (isFailure(answer)) throw new Error(inWords(answer));
    return answer;
  }

  /** The keys of all pages, or the failure. */
  async find(node: NodeId, query: Query = {}): Promise<string> {
    const keys: string[] = [];
    for (let pages = 0, after = query.after ?? new Uint8Array(); pages < 2_000; pages++) {
      const answer = await this.until(this.ask(node, { ...query, after }));
      if (isFailure(answer)) return inWords(answer);
      expect(answer.matches.length).toBeLessThanOrEqual(query.limit ?? 100);
      keys.push(...keysOf(answer));
      if (answer.next.length === 0) return keys.join(" ");
      after = answer.next;
    }
    throw new Error("the query does not end");
  }

  #placeOf(name: string): Pick<Init<typeof GetRequestSchema>, "bucket" | "key" | "groupedKey"> {
    const [key = new Uint8Array(), group] = name.split("/").reverse().map(encodeUtf8);
    return group ? { bucket: this.name, groupedKey: { group, key } } : { bucket: this.name, key };
  }
}

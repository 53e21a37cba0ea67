import { create } from "@bufbuild/protobuf";
import { encodeUtf8 } from "@coterie/core";
import { BucketMode, QueryIndexRequestSchema, type QueryIndexResponse } from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import { keyFieldsOf } from "../attempts/key-fields.ts";
import { CoterieError } from "../coterie-error.ts";
import { LIMITS, rangeFields } from "../messages/range-messages.ts";
import type { ReadOptions } from "../options/call-options.ts";
import type { IndexQuery } from "../options/index-types.ts";
import { checkBound, checkCallOptions } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { RangeOptions, RangePage } from "../ranges/group-range.ts";
import type { CountOptions } from "../ranges/key-range.ts";
import { type Match, readMatches, whenBuilt } from "../ranges/matches.ts";
import type { ScanParts } from "../ranges/pages.ts";
import { decodeCursor, encodeCursor } from "../ranges/range-cursor.ts";
import { type CallLimits, TIME_MS_MIN, waitInTime } from "../time/call-time.ts";
import { type LiveKey, namesOf } from "../values/key.ts";
import { printedWithValues } from "../values/printed.ts";
import type { RawRead } from "../values/raw-value.ts";
import type { ListOptions } from "../values/shown.ts";
import type { DeclaredIndexes } from "./declared-indexes.ts";
import { Selection } from "./selection.ts";

/** Options of `range` of an index, besides what it selects. */
type PageOptions = Omit<
  RangeOptions,
  "from" | "to" | "prefix" | "after" | "afterGroup" | "groupPrefix"
> &
  Pick<ReadOptions, "monotonic">;

/** Options of `entries` of an index, besides what it selects. */
type StreamOptions = Omit<PageOptions, "cursor" | "limit" | "bytesMax">;

export interface IndexParts extends ScanParts {
  readonly gate: OptionGate;
  readonly indexes: DeclaredIndexes;
}

/** How the kind of bucket shows what a query has found. */
export interface EntryMaker<E> {
  /** Undefined if `onUnreadable` has taken the key. */
  entryOf(
    read: RawRead,
    names: LiveKey,
    options: ListOptions,
  ): E | undefined | Promise<E | undefined>;
  readonly mayHaveDates: boolean;
}

/** Options of `count` of an index, besides what it selects. */
type IndexCountOptions = Omit<StreamOptions, "reverse" | "onUnreadable"> &
  Pick<CountOptions, "onProgress">;

type Options = IndexQuery & PageOptions & { readonly countOnly?: boolean };
type Without<No extends string> = { readonly [Name in No]?: never };

/**
 * `Query` as the argument of a call whose `equals` has `Count` values. Given the plain union, the compiler would
 * compare a wrong call with an arbitrary form, and blame `equals` for whatever is wrong.
 */
type QueryWith<Query, Count extends number> = {
  // The tuple makes the compiler count the values.
  readonly equals?: { readonly length: Count } | readonly [never] | undefined;
} & (number extends Count ? Query : FormWith<Query, Count>);

/** If the fields are unknown, a query has one form. It does not require `equals`, and fits every count. */
type FormWith<Form, Count, Query = Form> = Form extends {
  readonly equals: { readonly length: infer Length };
}
  ? Length extends Count
    ? Form
    : never
  : 0 extends Count
    ? Form
    : Extract<Query, { readonly equals: unknown }> extends never
      ? Form
      : Omit<Form, "equals"> & { readonly equals?: undefined };

/** What the entries of all kinds of buckets have in common. */
interface Shown {
  readonly value?: unknown;
  readonly siblings?: readonly { readonly value: unknown }[];
}

/**
 * Finds the keys of a bucket by fields of their values (docs/indexes.md). `E` is a key with its read, `Query` is what a
 * query can select, and `No` names the options that this kind of bucket lacks.
 */
export class BucketIndex<E, Query = IndexQuery, No extends string = never> {
  readonly name: string;
  readonly #parts: IndexParts;
  readonly #maker: EntryMaker<E>;

  /** Use `index` of a bucket. */
  constructor(parts: IndexParts, name: string, maker: EntryMaker<E>) {
    this.#parts = parts;
    this.name = name;
    this.#maker = maker;
  }

  /**
   * Reads one page of the keys that match, in the order of the fields. `timeoutMs` limits the whole call. While the
   * index is being built, the call waits until then, and fails with `UNAVAILABLE`.
   *
   * @example
   * const { entries, next } = await orders.index("byEmail").range({ equals: ["ada@example.org"], limit: 20 });
   */
  async range<Count extends number = number>(
    options: QueryWith<Query, Count> & PageOptions & Without<No> = {} as never,
  ): Promise<RangePage<E>> {
    const { bucket, gate, kvClient, view } = this.#parts;
    const taken = gate.take("index.range", options as Options);
    const selection = new Selection(taken, this.#maker.mayHaveDates);
    const { limit = LIMITS.usual, reverse } = rangeFields({
      limit: taken.limit,
      reverse: taken.reverse,
    });
    const { cursor, bytesMax = Number.POSITIVE_INFINITY } = taken;
    checkBound("bytesMax", bytesMax, 1);
    const query = encodeUtf8(JSON.stringify([this.name, selection.toWire()]));
    const scope = {
      clusterId: view.topology.clusterId,
      bucket,
      group: query,
      reverse,
      isQuery: true,
    };
    let after = cursor === undefined ? undefined : decodeCursor(cursor, scope).after;
    const entries: E[] = [];
    let bytes = 0;
    const left = kvClient.sender.timeLeft(taken);
    for (;;) {
      const page = await this.#page(selection, left, after, limit - entries.length);
      for (const { key, read } of page.found) {
        const showing = this.#maker.entryOf(read, namesOf(key), taken);
        const late = "the bucket's schema has not returned in time";
        const entry =
          showing instanceof Promise
            ? await waitInTime(showing, left(), kvClient.sender, late)
            : showing;
        if (entry !== undefined && this.#fitsDates(entry, read, selection, reverse))
          entries.push(entry);
        for (const sibling of read.siblings) bytes += sibling.bytes.length;
      }
      after = page.next;
      if (after === undefined || entries.length >= limit || bytes >= bytesMax) break;
      if (left().timeoutMs <= TIME_MS_MIN)
        throw new CoterieError(
          "UNAVAILABLE",
          `a query of index "${this.name}" had found ${entries.length} of ${limit} keys when its time ran out: raise timeoutMs, or lower the limit`,
        );
    }
    return printedWithValues({ entries, next: after && encodeCursor({ after }, scope) });
  }

  /** Every key that matches, in the order of the fields. It reads only as fast as the caller takes the entries. */
  entries<Count extends number = number>(
    options: QueryWith<Query, Count> & StreamOptions & Without<No> = {} as never,
  ): AsyncGenerator<E, void, undefined> {
    const given = options as Options;
    return this.#parts.gate.list("index.entries", given, (taken) => this.#entries(taken));
  }

  async *#entries(options: Options): AsyncGenerator<E, void, undefined> {
    const { kvClient } = this.#parts;
    const selection = new Selection(options, this.#maker.mayHaveDates);
    rangeFields({ reverse: options.reverse });
    let after: Uint8Array | undefined;
    // The first page is small, for callers that stop early.
    let limit = LIMITS.usual;
    const queue = this.#parts.newQueue(options);
    const read = () =>
      this.#page(selection, kvClient.sender.timeLeft(options), after, limit, options);
    do {
      const page = await queue.run(read);
      for (const { key, read } of page.found) {
        kvClient.sender.throwIfEnded(options.signal);
        const showing = this.#maker.entryOf(read, namesOf(key), options);
        const entry = await kvClient.sender.unlessEnded(showing, options.signal);
        if (entry !== undefined && this.#fitsDates(entry, read, selection, options.reverse))
          yield entry;
      }
      after = page.next;
      limit = LIMITS.max;
    } while (after !== undefined);
  }

  /** The number of keys that `entries` would yield. The nodes count them, and send no keys. */
  async count<Count extends number = number>(
    options: QueryWith<Query, Count> & IndexCountOptions & Without<No> = {} as never,
  ): Promise<number> {
    const { gate, kvClient, newQueue } = this.#parts;
    const { onProgress, ...taken } = gate.take(
      "index.count",
      options as Options & IndexCountOptions,
    );
    const selection = new Selection(taken, this.#maker.mayHaveDates);
    let keys = 0;
    // A schema may see other dates in a value than the index does, and only the values tell.
    if (selection.hasDates && this.#maker.mayHaveDates) {
      for await (const _ of this.#entries(taken)) if (++keys % LIMITS.max === 0) onProgress?.(keys);
      return keys;
    }
    const asked = { countOnly: true, ...taken };
    const queue = newQueue(asked);
    let after: Uint8Array | undefined;
    do {
      const page = await queue.run(() =>
        this.#page(selection, kvClient.sender.timeLeft(asked), after, LIMITS.max, taken),
      );
      keys += page.counted + page.found.length;
      onProgress?.(keys);
      after = page.next;
    } while (after !== undefined);
    return keys;
  }

  /**
   * Resolves when the index can answer queries, however long it takes to build. `timeoutMs` limits each request, and
   * `signal` the wait. It fails if the first request does, and outlasts later outages. `onProgress` gets the share that
   * is built, from 0 to 1.
   */
  async ready(
    options: CallLimits & { readonly onProgress?: ((builtShare: number) => void) | undefined } = {},
  ): Promise<void> {
    const { gate, kvClient } = this.#parts;
    const { onProgress, ...limits } = gate.take("index.ready", options);
    // Any query tells. This one finds next to nothing.
    const nothing = new Selection({ equals: ["\0"] }, false);
    const ask = () => this.#ask(nothing, kvClient.sender.timeLeft(limits), undefined, 1);
    let highest = 0;
    await whenBuilt(kvClient, ask, limits.signal, (builtShare) => {
      // Each answer may tell of another replica.
      highest = Math.max(highest, builtShare);
      onProgress?.(highest);
      return true;
    });
  }

  /** Whether the dates that the caller would see match the query. It warns if the index sees other ones. */
  #fitsDates(entry: E, { siblings }: RawRead, selection: Selection, reverse?: boolean): boolean {
    const { bucket, gate } = this.#parts;
    const shown = entry as Shown;
    const values = shown.siblings?.map(({ value }) => value) ?? [shown.value];
    const mixed = selection.whyMisordered(siblings[0], values[0], this.#fields, reverse);
    if (mixed !== undefined) gate.warn(`in index "${this.name}" of bucket "${bucket}", ${mixed}`);
    if (!selection.hasDates) return true;
    const why = selection.whyMisdated(siblings, values, this.#fields);
    if (why === undefined) return true;
    gate.warn(
      `index "${this.name}" of bucket "${bucket}" cannot order some dates, so its queries can miss keys: ${why}`,
    );
    return values.some((value) => selection.admitsDates(value, this.#fields));
  }

  /**
   * One answer of a node. It may be short or empty, and still have a `next`. With `ofGet`, each key that needs a get
   * has these limits, and not what is left for the page.
   */
  async #page(
    selection: Selection,
    left: () => Options & { timeoutMs: number },
    after: Uint8Array | undefined,
    limit: number,
    ofGet?: Options,
  ): Promise<{ found: Match[]; next: Uint8Array | undefined; counted: number }> {
    const { bucket, kvClient } = this.#parts;
    const ask = () => this.#ask(selection, left, after, limit);
    const hasTime = (_: number, pauseMs: number): boolean => left().timeoutMs > 2 * pauseMs;
    const answer = await whenBuilt(kvClient, ask, left().signal, hasTime);
    const isEmpty =
      after === undefined &&
      !answer.count?.keys &&
      answer.matches.length + answer.next.length === 0;
    if (isEmpty && selection.hasNumberAsText)
      this.#parts.gate.warn(
        `a query of index "${this.name}" has found nothing, and its bound is a number in a text. If the field is a number, convert the bound with Number()`,
      );
    const found = await readMatches(answer, {
      kvClient,
      bucket,
      options: () => ofGet ?? left(),
      fits: ({ siblings }) => siblings.some((value) => selection.matches(value, this.#fields)),
    });
    const next = answer.next.length > 0 ? answer.next : undefined;
    return { found, next, counted: answer.count?.keys ?? 0 };
  }

  /** Without any, every value matches. */
  get #fields(): readonly string[] {
    const { bucket, indexes, view } = this.#parts;
    const known = view.topology.buckets.get(bucket)?.indexes;
    return (
      indexes.fieldsOf(this.name) ?? known?.find(({ name }) => name === this.name)?.fields ?? []
    );
  }

  /** A refusal may mean that a declared index was dropped, alone or with its bucket. The query then adds it again. */
  async #ask(
    selection: Selection,
    left: () => Options & { timeoutMs: number },
    after: Uint8Array | undefined,
    limit: number,
  ): Promise<QueryIndexResponse> {
    const { indexes, kvClient } = this.#parts;
    try {
      return await this.#askOnce(selection, left, after, limit);
    } catch (error) {
      const isRefused = error instanceof CoterieError && error.refusal?.code === "INVALID";
      if (!isRefused || indexes.fieldsOf(this.name) === undefined) throw error;
      await waitInTime(indexes.addAgain(this.name), left(), kvClient.sender, error.message);
      return this.#askOnce(selection, left, after, limit);
    }
  }

  #askOnce(
    selection: Selection,
    left: () => Options & { timeoutMs: number },
    after: Uint8Array | undefined,
    limit: number,
  ): Promise<QueryIndexResponse> {
    const { bucket, indexes, kvClient, ready, view } = this.#parts;
    return ready(left(), async (options) => {
      checkCallOptions(options);
      const { level, strict, regions } = keyFieldsOf(bucket, "any", options);
      const { r = 0, monotonic = false, reverse = false, countOnly = false } = options;
      const declared = indexes.fieldsOf(this.name);
      if (!indexes.exists(this.name)) {
        const learning: Promise<unknown> = declared ? indexes.add() : view.refresh();
        const late = `no node has said in time whether bucket "${bucket}" has the index "${this.name}"`;
        await waitInTime(learning, left(), kvClient.sender, late);
      }
      const isLinearizable = view.generationOf(bucket).mode === BucketMode.LINEARIZABLE;
      const asked = { bucket, index: this.name, fields: [...(declared ?? [])], reverse, limit };
      const read = {
        ...{ level, strict, regions, r, monotonic },
        ...(after && { after }),
        ...(countOnly && { countOnly, keysOnly: true }),
      };
      const reach = view.topology.reachOf(bucket, options);
      return kvClient.sender.perform({
        call: kvClient.sender.beginAt({ bucket, reach }, left()),
        kind: "queryIndex",
        policy: POLICY.read,
        // A node that has not heard of a linearizable bucket may answer for an ordinary one of its name.
        accepts: (reply) =>
          !isLinearizable || (reply.case === "queryIndex" && reply.value.linearizable),
        message: (timeoutMs) =>
          create(QueryIndexRequestSchema, { timeoutMs, ...asked, ...read, ...selection.toWire() }),
        read: (answer) => answer,
      });
    });
  }
}

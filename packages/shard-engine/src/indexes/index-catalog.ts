import { compareBytes, decodeUtf8, encodeUtf8, fromHex, type RowKey, toHex } from "@coterie/core";
import type { RowChange } from "../changes/row-changer.ts";
import type { IndexDefinition } from "../commands/index-commands.ts";
import { deleteMeta, INDEX, listMeta, putMeta } from "../meta/meta-space.ts";
import { bucketIdOf, bucketIdsOf } from "../row-format/row-key.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { HiddenSpans } from "./hidden-spans.ts";
import { isKeyOrder } from "./key-order.ts";

/** The size of an index is stored again after this many changes, so that few commits write a further page. */
export const UNSAVED_MAX = 1_024;

/** What changes about an index. */
interface IndexState {
  /** The rows from this key on have no entries yet. Undefined when the index is built. */
  unbuiltFrom: RowKey | undefined;
  /** In the rows from this key on, values with several lists have no entries yet. Undefined if all have theirs. */
  incompleteFrom: RowKey | undefined;
  /** It was dropped or found damaged, and its entries are being deleted. */
  isDropped: boolean;
  entries: number;
  bytes: number;
  /** Rows with lists that clients may not write. */
  longLists: number;
  /** Changes since it was stored. */
  unsaved: number;
}

/** One index in one shard. */
export interface Index extends Readonly<IndexState> {
  /** The keys of its entries begin with it. No other index gets it while one of them is left. */
  readonly id: number;
  readonly definition: IndexDefinition;
  readonly space: RowChange["space"];
  readonly hiddenSpans: HiddenSpans;
}

/** The format of the entries. An index that is stored without a format has the first one, that of feature level 6. */
const FORMAT = 2;

interface Saved
  extends IndexDefinition,
    Omit<IndexState, "unbuiltFrom" | "incompleteFrom" | "unsaved"> {
  /** `incompleteFrom`, or null. Absent: the first row, as in all indexes below feature level 10. */
  readonly completeTo?: string | null;
  readonly from?: string;
  readonly format?: typeof FORMAT;
  /** The order of the keys is stored as dropped, and with this field, because feature level 9 does not keep it. */
  readonly isKept?: boolean;
}

/** The same text for all definitions of the same index. */
export function identityOf({ bucket, generation, linearizable, fields }: IndexDefinition): string {
  return JSON.stringify([bucket, generation, linearizable, fields]);
}

/** Whether building has come past this row, so that its entries must follow its changes. */
export function hasReached({ unbuiltFrom }: Index, rowKey: RowKey): boolean {
  return unbuiltFrom === undefined || compareBytes(rowKey, unbuiltFrom) < 0;
}

/**
 * The indexes of a shard, and how far each is built. They are stored with the entries, so a shard keeps them right
 * from its first write after a start, whatever its node knows. A change counts at once, and is undone if its
 * transaction does not commit.
 *
 * Nothing keeps the entries of the first format right. So such an index counts as dropped from the start, and the first
 * commit stores that. Its node then names the index again, and it is built anew from the rows. The same holds for the
 * order of the keys after an earlier release has run.
 */
export class IndexCatalog {
  /** Whether the feature level lets values with several lists have entries. */
  mayComplete: () => boolean = () => false;
  #all: readonly Index[] = [];
  #live: readonly Index[] = [];
  readonly #byBucketId = new Map<string, Index[]>();
  readonly #keyOrders = new Map<RowChange["space"], Index>();
  readonly #byIdentity = new Map<string, Index>();
  /** How things were before the open transaction. */
  #allBefore: readonly Index[] | undefined;
  readonly #statesBefore = new Map<Index, IndexState>();
  /** Outdated indexes whose drop is not stored yet. */
  #outdated: Index[] = [];

  constructor(transaction: OrderedTransaction, hasKeptKeyOrder: boolean) {
    this.#arrange(
      listMeta(transaction, INDEX).map(({ key, value }) => {
        const {
          from,
          format,
          isDropped,
          isKept,
          entries,
          bytes,
          longLists = 0,
          completeTo,
          ...definition
        }: Saved = JSON.parse(decodeUtf8(value));
        const unbuiltFrom = from === undefined ? undefined : fromHex(from);
        const state = { unbuiltFrom, isDropped, entries, bytes, longLists, unsaved: 0 };
        const isOutdated = isKept ? !hasKeptKeyOrder : format === undefined && !isDropped;
        if (isOutdated || isKept) state.isDropped = isOutdated;
        const incompleteFrom = completeTo === null ? undefined : fromHex(completeTo ?? "");
        const index = indexOf(Number(key.slice(INDEX.length)), definition, state, incompleteFrom);
        if (isOutdated) this.#outdated.push(index);
        return index;
      }),
    );
  }

  /** Those that are not dropped. */
  get live(): readonly Index[] {
    return this.#live;
  }

  get dropped(): readonly Index[] {
    return this.#all.filter(({ isDropped }) => isDropped);
  }

  find(definition: IndexDefinition): Index | undefined {
    if (isKeyOrder(definition)) return this.keyOrderOf(spaceOf(definition));
    return this.#byIdentity.get(identityOf(definition));
  }

  keyOrderOf(space: RowChange["space"]): Index | undefined {
    return this.#keyOrders.get(space);
  }

  /** The live indexes of fields of a row's bucket. Undefined if there are none. */
  ofRow(space: RowChange["space"], rowKey: RowKey): readonly Index[] | undefined {
    if (this.#byBucketId.size === 0) return undefined;
    const indexes = this.#byBucketId.get(bucketIdOf(rowKey));
    return indexes?.some((index) => index.space !== space)
      ? indexes.filter((index) => index.space === space)
      : indexes;
  }

  /** Drops some indexes and begins others. `unbuiltFrom` is where their building begins. */
  replace(dropped: readonly Index[], added: readonly IndexDefinition[], unbuiltFrom: RowKey): void {
    this.#allBefore ??= this.#all;
    for (const index of dropped) this.#change(index, UNSAVED_MAX).isDropped = true;
    let id = this.#all.reduce((highest, index) => Math.max(highest, index.id), 0);
    const empty = { isDropped: false, entries: 0, bytes: 0, longLists: 0, unsaved: 0 };
    const incompleteFrom = this.mayComplete() ? undefined : new Uint8Array(0);
    const begun = added.map((each) =>
      indexOf(++id, each, { unbuiltFrom, ...empty }, incompleteFrom),
    );
    for (const index of begun) this.#change(index, UNSAVED_MAX);
    this.#arrange([...this.#all, ...begun]);
  }

  /** Forgets a dropped index of which no entry is left. */
  forget(transaction: OrderedTransaction, index: Index): void {
    this.#allBefore ??= this.#all;
    this.#arrange(this.#all.filter((each) => each !== index));
    deleteMeta(transaction, INDEX + index.id);
  }

  advance(index: Index, unbuiltFrom: RowKey | undefined): void {
    this.#change(index, UNSAVED_MAX).unbuiltFrom = unbuiltFrom;
  }

  /** Notes that an entry was put (1) or deleted (-1). */
  count(index: Index, key: Uint8Array, sign: 1 | -1): void {
    const state = this.#change(index, 1);
    state.entries += sign;
    state.bytes += sign * key.length;
  }

  complete(index: Index, incompleteFrom: RowKey | undefined): void {
    this.#change(index, UNSAVED_MAX).incompleteFrom = incompleteFrom;
  }

  countLongLists(index: Index, change: number): void {
    this.#change(index, UNSAVED_MAX).longLists += change;
  }

  /** Sets the size that the scrub has counted, between transactions. */
  correctSize(index: Index, entries: number, bytes: number): void {
    if (entries !== index.entries || bytes !== index.bytes)
      Object.assign(index, { entries, bytes, unsaved: UNSAVED_MAX });
  }

  /** Stores all sizes with this transaction, because the shard closes. */
  saveAll(): void {
    for (const index of this.#all) if (index.unsaved > 0) this.#change(index, UNSAVED_MAX);
  }

  beforeCommit(transaction: OrderedTransaction): void {
    for (const index of this.#outdated) this.#change(index, UNSAVED_MAX);
    for (const index of this.#statesBefore.keys()) {
      if (index.unsaved < UNSAVED_MAX || !this.#all.includes(index)) continue;
      const { id, definition, unbuiltFrom, isDropped, entries, bytes, longLists } = index;
      const from = unbuiltFrom && { from: toHex(unbuiltFrom) };
      const saved: Saved = {
        format: FORMAT,
        ...completionOf(index),
        isDropped,
        entries,
        bytes,
        longLists,
        ...definition,
        ...from,
        ...(isKeyOrder(definition) && { isDropped: true, isKept: !isDropped }),
      };
      putMeta(transaction, INDEX + id, encodeUtf8(JSON.stringify(saved)));
      this.#change(index, 0).unsaved = 0;
    }
  }

  afterTransaction(committed: boolean): void {
    if (this.#statesBefore.size === 0 && this.#allBefore === undefined) return;
    if (!committed) {
      for (const [index, before] of this.#statesBefore) Object.assign(index, before);
      if (this.#allBefore !== undefined) this.#arrange(this.#allBefore);
    }
    if (committed) this.#outdated = [];
    this.#statesBefore.clear();
    this.#allBefore = undefined;
  }

  #change(index: Index, changes: number): IndexState {
    if (!this.#statesBefore.has(index)) {
      this.#statesBefore.set(index, { ...index });
    }
    const state: IndexState = index;
    state.unsaved += changes;
    return state;
  }

  #arrange(all: readonly Index[]): void {
    this.#all = all;
    this.#live = all.filter(({ isDropped }) => !isDropped);
    this.#byBucketId.clear();
    this.#byIdentity.clear();
    this.#keyOrders.clear();
    for (const index of this.#live) {
      const { definition } = index;
      if (isKeyOrder(definition)) {
        this.#keyOrders.set(index.space, index);
        continue;
      }
      this.#byIdentity.set(identityOf(definition), index);
      for (const id of bucketIdsOf(definition.bucket, definition.generation))
        this.#byBucketId.set(id, [...(this.#byBucketId.get(id) ?? []), index]);
    }
  }
}

/** Release 0.9.0 would take a further field for a part of the definition. So there is none below level 10. */
function completionOf({ incompleteFrom, definition }: Index): Pick<Saved, "completeTo"> {
  if (definition.fields.length < 2 || incompleteFrom?.length === 0) return {};
  return { completeTo: incompleteFrom ? toHex(incompleteFrom) : null };
}

function indexOf(
  id: number,
  definition: IndexDefinition,
  known: Omit<IndexState, "incompleteFrom">,
  from: RowKey | undefined,
): Index {
  const state = { ...known, incompleteFrom: definition.fields.length > 1 ? from : undefined };
  return { id, definition, space: spaceOf(definition), hiddenSpans: new HiddenSpans(), ...state };
}

export function spaceOf({ linearizable }: IndexDefinition): RowChange["space"] {
  return linearizable ? "linearizableKeys" : "rows";
}

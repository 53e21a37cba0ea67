// The indexes of a bucket. Each name has a history of its own, so nodes can add different indexes without hearing of
// one another, and a change of other settings leaves them alone.
import type { LinearizableBucket } from "@coterie/hash-ring";
import type { Index as WireIndex } from "@coterie/wire";

export type NamedIndex = NonNullable<LinearizableBucket["indexes"]>[number];

/** What a node knows under one name. Without fields, it is the mark of a drop, which stays for good. */
export interface KnownIndex extends NamedIndex {
  /** Counts the additions and drops. The ring record needs neither this nor marks, because all nodes agree on it. */
  readonly revision?: number;
}

export interface IndexChange {
  readonly add: readonly NamedIndex[];
  /** Carried out first. */
  readonly drop: readonly string[];
}

/** Each index adds to the work of every write. Both sides of a cut can add this many, and then all of them stay. */
const INDEXES_MAX = 8;
const FIELDS_MAX = 4;
const FIELD_LENGTH_MAX = 128;
const NAME = /^[A-Za-z0-9._-]{1,64}$/;
/** What other query languages write in a field. Here it would be part of a name, and the index would stay empty. */
const FOREIGN_SYNTAX: readonly (readonly [RegExp, string])[] = [
  [
    /\[(-?\d*|\*)\]|\.\*(\.|$)/,
    "a path leads through a list by itself, as in items.sku, and finds each item",
  ],
  [/,/, "give each field by itself, without a comma"],
  [/^[-+]/, "a field has no direction, and a query can read the index in reverse"],
  [/^\$\./, 'a path begins with the name of a field, without "$."'],
  [/^\s|\s$/, "it begins or ends with a space"],
];

/** The indexes that a bucket of any mode has now, sorted by name. */
export function indexesOf(bucket: {
  readonly name: string;
  readonly indexes?: readonly KnownIndex[] | undefined;
}): readonly NamedIndex[] {
  return bucket.indexes?.filter(isInForce) ?? [];
}

function isInForce({ fields }: KnownIndex): boolean {
  return fields.length > 0;
}

export function hasFields({ fields }: NamedIndex, wanted: readonly string[]): boolean {
  return fields.length === wanted.length && fields.every((field, i) => field === wanted[i]);
}

/** Those of `wanted` that are not among `known` with the same fields. */
export function missingIndexes(
  known: readonly NamedIndex[],
  wanted: readonly NamedIndex[],
): NamedIndex[] {
  return wanted.filter(
    ({ name, fields }) => !known.some((each) => each.name === name && hasFields(each, fields)),
  );
}

/** Says what is wrong with the indexes that a request names. Undefined if nothing is. */
export function whyInvalidIndexes(indexes: readonly NamedIndex[]): string | undefined {
  const names = new Set<string>();
  for (const { name, fields } of indexes) {
    if (!NAME.test(name))
      return `${JSON.stringify(name.slice(0, 80))} cannot name an index: use 1 to 64 characters of A-Z a-z 0-9 . _ -`;
    if (names.has(name)) return `index "${name}" is named twice`;
    names.add(name);
    if (fields.length < 1 || fields.length > FIELDS_MAX)
      return `an index has 1 to ${FIELDS_MAX} fields; "${name}" has ${fields.length}`;
    for (const field of fields) {
      const why = whyInvalidField(field);
      if (why !== undefined)
        return `${JSON.stringify(field.slice(0, 80))} cannot be a field of index "${name}": ${why}`;
    }
    if (new Set(fields).size < fields.length) return `index "${name}" names a field twice`;
  }
  return undefined;
}

function whyInvalidField(field: string): string | undefined {
  if (field.length > FIELD_LENGTH_MAX || field.split(".").includes(""))
    return `use a name or a path such as address.city, with at most ${FIELD_LENGTH_MAX} characters`;
  return FOREIGN_SYNTAX.find(([syntax]) => syntax.test(field))?.[1];
}

/** What is known after a change, or the sentence that refuses it. Repeating a change does nothing. */
export function withIndexChange(
  known: readonly KnownIndex[],
  { add, drop }: IndexChange,
): readonly KnownIndex[] | string {
  const byName = new Map(known.map((each) => [each.name, each]));
  const set = (name: string, fields: readonly string[]): void =>
    void byName.set(name, { name, fields, revision: (byName.get(name)?.revision ?? 0) + 1 });
  const missing = missingIndexes(known, add);
  for (const { name } of known.filter(isInForce)) {
    const isWanted = add.some((each) => each.name === name && !missing.includes(each));
    if (drop.includes(name) && !isWanted) set(name, []);
  }
  for (const { name, fields } of missing) {
    const old = byName.get(name);
    if (old !== undefined && isInForce(old))
      return `index "${name}" exists with the fields ${old.fields.join(", ")}, not ${fields.join(", ")}: choose another name, or drop it first`;
    set(name, fields);
  }
  const all = sortedByName(byName.values());
  const { length } = all.filter(isInForce);
  if (missing.length === 0 || length <= INDEXES_MAX) return all;
  return `a bucket has at most ${INDEXES_MAX} indexes, and this one would have ${length}: drop one that is not used`;
}

/** Joins what two nodes know. Under each name, the later revision stands. Undefined if both know nothing. */
export function joinIndexes(
  a: readonly KnownIndex[] = [],
  b: readonly KnownIndex[] = [],
): readonly KnownIndex[] | undefined {
  const byName = new Map<string, KnownIndex>();
  for (const each of [...a, ...b]) {
    const other = byName.get(each.name);
    if (other === undefined || standsOver(each, other)) byName.set(each.name, each);
  }
  return byName.size === 0 ? undefined : sortedByName(byName.values());
}

/** Of two changes at the same time, a drop stands. Between two additions, any fixed order will do. */
function standsOver(a: KnownIndex, b: KnownIndex): boolean {
  if (a.revision !== b.revision) return (a.revision ?? 0) > (b.revision ?? 0);
  return JSON.stringify(a.fields) > JSON.stringify(b.fields);
}

export function sameIndexes(a: readonly KnownIndex[] = [], b: readonly KnownIndex[] = []): boolean {
  const isInB = (each: KnownIndex, i: number): boolean =>
    each.name === b[i]!.name && each.revision === b[i]!.revision && hasFields(each, b[i]!.fields);
  return a.length === b.length && a.every(isInB);
}

export function indexFromWire({ name, fields, revision }: WireIndex): KnownIndex {
  return { name, fields, revision };
}

function sortedByName(indexes: Iterable<KnownIndex>): KnownIndex[] {
  return [...indexes].sort((a, b) => (a.name < b.name ? -1 : 1));
}

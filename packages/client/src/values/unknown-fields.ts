// Most schemas remove the fields that they do not know. If a program wrote back what its schema has made of a value, it
// would erase the fields that a newer program has added. So a change puts them back, as Protocol Buffers does.
import { CoterieError } from "../coterie-error.ts";
import { canonical } from "../merge/canonical.ts";

/** An object or a list. */
type Parent = Record<string, unknown>;

/** A field somewhere in a JSON value. */
interface Field {
  readonly parent: Parent;
  readonly name: string;
}

/** Returns what the schema makes of a JSON text, or undefined if it refuses the text. */
type ReadJson = (text: string) => Promise<unknown>;

/** Whether the schema has left out a field when it made `seen` of `stored`. */
export function hasDroppedField(stored: unknown, seen: unknown): boolean {
  return !droppedFields(stored, seen).next().done;
}

/**
 * Returns the JSON text `written`, with the fields of the text `replaced` that the schema does not know. A field
 * returns to the object at the same place, unless the change has removed that object.
 *
 * A schema also drops a field that it converts, such as the old name of a renamed one. Such a field must not return.
 * So a field counts as unknown only if the schema reads the same with it and without it, in both values.
 */
export async function withUnknownFields(
  written: string,
  replaced: string,
  read: ReadJson,
): Promise<string> {
  const [stored, seen] = [JSON.parse(replaced), await read(replaced)];
  const dropped = [...droppedFields(stored, seen)];
  const unknown = await withoutEffect(dropped, (gone) => textWithout(stored, gone), read);
  if (unknown.length === 0) return written;
  const result: unknown = JSON.parse(written);
  const copied = [...copyFields(byParent(unknown), stored, seen, result)];
  const textWith = (kept: readonly Field[]): string =>
    textWithout(result, [...new Set(copied).difference(new Set(kept))]);
  return textWith(await withoutEffect(copied, textWith, read));
}

function* droppedFields(stored: unknown, seen: unknown): Generator<Field> {
  if (!isParent(stored) || !isSameKind(stored, seen)) return;
  if (Array.isArray(stored) && stored.length !== seen["length"]) return;
  for (const name of Object.keys(stored)) {
    if (!Object.hasOwn(seen, name)) yield { parent: stored, name };
    else if (isParent(stored[name])) yield* droppedFields(stored[name], seen[name]);
  }
}

/** The fields that can be passed to `textOf` together, without a change of what the schema reads. */
async function withoutEffect(
  fields: readonly Field[],
  textOf: (chosen: readonly Field[]) => string,
  read: ReadJson,
): Promise<readonly Field[]> {
  const isHarmless = async (chosen: readonly Field[]): Promise<boolean> => {
    const [before, tried] = [await read(textOf([])), await read(textOf(chosen))];
    return tried !== undefined && !differs(tried, before, await read(textOf([])));
  };
  if (fields.length === 0 || (await isHarmless(fields))) return fields;
  let chosen: readonly Field[] = [];
  // The items of a long list have few names.
  for (const named of Map.groupBy(fields, ({ name }) => name).values()) {
    if (await isHarmless([...chosen, ...named])) chosen = [...chosen, ...named];
  }
  return chosen;
}

/** Whether `tried` differs where two other results agree. They disagree about a default such as the present time. */
function differs(tried: unknown, one: unknown, other: unknown): boolean {
  if (!isParent(one) || !isParent(other) || one instanceof Date)
    return Object.is(plain(one), plain(other)) && !Object.is(plain(one), plain(tried));
  if (!isParent(tried)) return true;
  const names = new Set([...Object.keys(one), ...Object.keys(tried)]);
  return names.values().some((name) => differs(tried[name], one[name], other[name]));
}

/** Copies the unknown fields of `stored` into `result`, and yields the copies. */
function* copyFields(
  unknown: ReadonlyMap<Parent, readonly Field[]>,
  stored: unknown,
  seen: unknown,
  result: unknown,
): Generator<Field> {
  if (!isParent(stored) || !isSameKind(stored, seen) || !isSameKind(stored, result)) return;
  if (Array.isArray(stored)) {
    const [before, after] = [Object.values(seen), Object.values(result)];
    const hasUnknown = (at: number): boolean => contains(stored[at], unknown);
    for (const [at, item] of sameItems(before, after, hasUnknown))
      yield* copyFields(unknown, stored[at], before[at], item);
    return;
  }
  for (const name of Object.keys(stored)) {
    if (Object.hasOwn(result, name))
      yield* copyFields(unknown, stored[name], seen[name], result[name]);
  }
  for (const { name } of unknown.get(stored) ?? []) {
    if (Object.hasOwn(result, name)) continue;
    // An assignment would not make a field of the name `__proto__`.
    Object.defineProperty(result, name, { value: stored[name], enumerable: true });
    yield { parent: result, name };
  }
}

/**
 * Finds the items that `matter` in the changed list, by their `id` or else by their content. Throws if an item without
 * an id is gone and another one is new, because that may be a change of the item or a replacement.
 */
function sameItems(
  before: readonly unknown[],
  after: readonly unknown[],
  matter: (at: number) => boolean,
): Map<number, unknown> {
  const found = new Map<number, unknown>();
  if (!before.some((_, at) => matter(at))) return found;
  const idOf = (item: unknown): unknown => (isParent(item) ? item["id"] : undefined);
  const nameOf = (item: unknown): string => canonical(idOf(item) ?? [item]);
  const left = Map.groupBy(after, nameOf);
  let isOneMissing = false;
  for (const [at, item] of before.entries()) {
    const same = left.get(nameOf(item))?.shift();
    if (same !== undefined) found.set(at, same);
    else isOneMissing ||= idOf(item) === undefined && matter(at);
  }
  if (!isOneMissing || left.values().every(({ length }) => length === 0)) return found;
  throw new CoterieError(
    "SCHEMA",
    'an item of a list has fields that the schema does not know, and this change would lose them (nothing was written): add them to the schema, let the schema keep unknown fields, or give each item an "id"',
  );
}

function contains(json: unknown, parents: ReadonlyMap<Parent, unknown>): boolean {
  if (!isParent(json)) return false;
  return parents.has(json) || Object.values(json).some((each) => contains(each, parents));
}

function textWithout(json: unknown, fields: readonly Field[]): string {
  const gone = byParent(fields);
  return JSON.stringify(json, function (this: Parent, key, value) {
    return gone.get(this)?.some(({ name }) => name === key) ? undefined : value;
  });
}

function byParent(fields: readonly Field[]): Map<Parent, Field[]> {
  return Map.groupBy(fields, ({ parent }) => parent);
}

function plain(value: unknown): unknown {
  return value instanceof Date ? value.getTime() : value;
}

function isParent(value: unknown): value is Parent {
  return typeof value === "object" && value !== null;
}

function isSameKind(parent: Parent, other: unknown): other is Parent {
  return isParent(other) && Array.isArray(parent) === Array.isArray(other);
}

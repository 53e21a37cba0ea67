// biome-ignore-all lint/style/noRestrictedGlobals: this file recognises a Date, and reads no clock.
import { VALUE_DEPTH_MAX } from "./json-depth.ts";

/**
 * A part of a value that JSON leaves out or changes. A read would then return something other than what was written.
 */
export interface JsonLoss {
  /** The fields and indexes that lead to the part. Empty: the value itself. */
  readonly path: readonly (string | number)[];
  readonly part: unknown;
  /** Half a sentence: what the part is, and what to do. */
  readonly what: string;
  /** Whether even a schema could not restore the part from JSON. */
  readonly isHopeless: boolean;
}

/**
 * Finds the parts of a value that JSON would lose, in their order. An `undefined` field is no loss, because reading it
 * returns `undefined`. Neither is `-0`, which is read as `0`: the two are equal, and sums often end in either. An
 * object with a `toJSON` decides itself how it is stored. Of other objects, data can be restored and methods cannot.
 */
export function jsonLosses(value: unknown, depthMax: number = VALUE_DEPTH_MAX): JsonLoss[] {
  const losses: JsonLoss[] = [];
  find(value, [], [], losses, depthMax);
  return losses;
}

/** Returns `value` as JSON text. Throws a `TypeError` that names the first part which JSON would lose. */
export function losslessJson(name: string, value: unknown): string {
  const [loss] = jsonLosses(value);
  if (loss === undefined) return JSON.stringify(value);
  throw new TypeError(`${name} must be JSON, but ${pathToText(loss.path)} ${loss.what}`);
}

/** Returns the same text for all JSON texts that differ only in the order of their fields. */
export function withSortedFields(json: string): string {
  if (!json.includes("{")) return json;
  return JSON.stringify(JSON.parse(json), (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
}

/** Writes the path as a program would: `cart.items[2].when`. */
export function pathToText(path: JsonLoss["path"]): string {
  const steps = path.map((step) => {
    if (typeof step === "number") return `[${step}]`;
    return /^[\p{L}_$][\p{L}\p{N}_$]*$/u.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`;
  });
  return steps.join("").replace(/^\./, "") || "the value";
}

/**
 * Whether a schema has restored the lost part from JSON. For an object of a class, the result must be of that class
 * again.
 */
export function isRestored({ path, part }: JsonLoss, read: unknown): boolean {
  const found = path.reduce<unknown>((at, step) => (at as Fields | null | undefined)?.[step], read);
  if (typeof part !== "object" || part === null) return Object.is(found, part);
  if (typeof found !== "object" || found === null) return false;
  if (Object.getPrototypeOf(found) !== Object.getPrototypeOf(part)) return false;
  if (part instanceof Date) return part.getTime() === (found as Date).getTime();
  // JSON has nothing of their contents.
  if (part instanceof Map || part instanceof Set) return part.size === (found as Set<unknown>).size;
  return !ArrayBuffer.isView(part) || JSON.stringify(part) === JSON.stringify(found);
}

type Fields = Readonly<Record<string | number, unknown>>;

function find(
  value: unknown,
  path: (string | number)[],
  around: unknown[],
  losses: JsonLoss[],
  depthMax: number,
): void {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return;
  if (Number.isFinite(value)) return;
  const isLoop = around.includes(value);
  const what = isLoop ? "contains itself" : lossOf(value);
  if (what !== undefined) {
    const isHopeless = isLoop || typeof value === "bigint";
    losses.push({ path: [...path], part: value, what, isHopeless });
    return;
  }
  if (typeof value !== "object" || hasToJson(value)) return;
  if (around.length === depthMax) {
    const tooDeep = `is nested more than ${depthMax} levels deep: flatten it, or store it as text`;
    losses.push({ path: [], part: value, what: tooDeep, isHopeless: true });
    return;
  }
  around.push(value);
  if (Array.isArray(value)) {
    // By index, because missing items count, too.
    for (let index = 0; index < value.length; index++) {
      path.push(index);
      find(value[index], path, around, losses, depthMax);
      path.pop();
    }
  } else {
    for (const name of Object.keys(value as object)) {
      const field = (value as Fields)[name];
      if (field === undefined) continue;
      path.push(name);
      find(field, path, around, losses, depthMax);
      path.pop();
    }
  }
  around.pop();
}

function lossOf(value: unknown): string | undefined {
  switch (typeof value) {
    case "number":
      return `is ${value}, which JSON turns into null: leave it out, or store text`;
    case "undefined":
      return "is undefined, which JSON turns into null or nothing: leave it out, or store null";
    case "bigint":
      return hasToJson(value) ? undefined : "is a bigint: store it as text";
    case "function":
      return hasToJson(value) ? undefined : "is a function: store data alone";
    case "symbol":
      return "is a symbol: store it as text";
    default:
      return lossOfObject(value as object);
  }
}

function lossOfObject(value: object): string | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  // Nearly all objects are plain ones and lists. They may come from another realm.
  if (Array.isArray(value) || prototype === null || prototype === Object.prototype) {
    return undefined;
  }
  if (value instanceof Date) return "is a Date: store it as text or a number";
  if (value instanceof Map) return "is a Map: store Object.fromEntries(it), or the list [...it]";
  if (value instanceof Set) return "is a Set: store the list [...it]";
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
    const name = value.constructor.name;
    return `is a${/^[AI]/.test(name) ? "n" : ""} ${name}: store it as base64 text`;
  }
  // biome-ignore lint/plugin: it only recognises a promise.
  if (value instanceof Promise) return "is a Promise: await it first";
  if (value instanceof Number && !Number.isFinite(value.valueOf())) return lossOf(value.valueOf());
  if (value instanceof String || value instanceof Number || value instanceof Boolean) {
    return undefined;
  }
  if (hasToJson(value) || !hasMethods(prototype as object)) return undefined;
  const { name } = value.constructor;
  return `is an object of class ${name || "without a name"}, whose methods would be lost: store its data as a plain object, or give the class a toJSON`;
}

/**
 * Whether the class or one of its base classes has methods. An object without methods can be restored from its data.
 */
export function hasMethods(prototype: object): boolean {
  for (let at = prototype; ;) {
    const next = Object.getPrototypeOf(at) as object | null;
    // An object without a prototype is `Object.prototype`, of this realm or another.
    if (next === null) return false;
    if (Object.getOwnPropertyNames(at).some((name) => name !== "constructor")) return true;
    at = next;
  }
}

function hasToJson(value: unknown): boolean {
  return typeof (value as { toJSON?: unknown }).toJSON === "function";
}

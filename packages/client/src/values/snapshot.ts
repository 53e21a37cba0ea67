import { hasMethods, VALUE_DEPTH_MAX } from "@coterie/core";

/**
 * Copies an argument that is used after its call has returned a promise, because the caller may change it by then.
 * It copies lists, dates, bytes and objects that are only data. An object of a class with methods stays the same one:
 * `structuredClone` would drop its class, and with it what `toJSON` or a schema makes of it.
 *
 * `copies` has the objects that are copied already. Each is copied once, also if it contains itself.
 */
export function snapshot<T>(value: T, copies?: Map<object, unknown>, depth = 0): T {
  // What is nested deeper is refused when it is encoded.
  if (typeof value !== "object" || value === null || depth > VALUE_DEPTH_MAX) return value;
  if (copies?.has(value)) return copies.get(value) as T;
  if (ArrayBuffer.isView(value) && "length" in value) {
    // A `Buffer` has a `slice` of its own, which makes a view.
    const bytes = Uint8Array.prototype.slice.call(value);
    copies?.set(value, bytes);
    return bytes as T;
  }
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Date.prototype) return new Date(Number(value)) as T;
  const isList = Array.isArray(value);
  if (!isList && prototype !== null && hasMethods(prototype)) return value;
  const copy = isList ? value.slice() : Object.setPrototypeOf({ ...value }, prototype);
  // A `toJSON` that is hidden, or belongs to a list, is not copied. The copy would be stored as something else.
  if ("toJSON" in value && !("toJSON" in copy)) return value;
  const known = (copies ?? new Map<object, unknown>()).set(value, copy);
  for (const name of isList ? value.keys() : Object.keys(copy)) {
    if (typeof copy[name] === "object") copy[name] = snapshot(copy[name], known, depth + 1);
  }
  return copy;
}

/**
 * What a path such as "address.city" leads to in an object. A path through a list gives the list of what each item has
 * there. A dot can also be a part of a name, unless names may have none. The shortest name that leads somewhere counts.
 */
export function fieldAt(value: unknown, path: string): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  let nothing: unknown;
  for (let dot = path.indexOf("."); dot >= 0; dot = path.indexOf(".", dot + 1)) {
    const [inner, rest] = [ownField(value, path.slice(0, dot)), path.slice(dot + 1)];
    const found = Array.isArray(inner)
      ? inner.flatMap((item) => fieldAt(item, rest))
      : fieldAt(inner, rest);
    const isFound = Array.isArray(found) ? found.some(isPresent) : isPresent(found);
    if (isFound) return found;
    nothing ??= found;
  }
  return Object.hasOwn(value, path) ? (value as Record<string, unknown>)[path] : nothing;
}

function ownField(value: object, name: string): unknown {
  return Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
}

function isPresent(value: unknown): boolean {
  return value !== undefined;
}

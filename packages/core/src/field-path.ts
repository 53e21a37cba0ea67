/**
 * What a path such as "address.city" leads to in an object. A path through a list gives the list of what each item has
 * there. A dot can also be a part of a name, unless names may have none. The shortest name that leads somewhere counts.
 */
export function fieldAt(value: unknown, path: string): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  let nothing: unknown;
  for (let dot = path.indexOf("."); dot >= 0; dot = path.indexOf(".", dot + 1)) {
    const found = fieldBehind(value, path, dot);
    if (isFound(found)) return found;
    nothing ??= found;
  }
  return Object.hasOwn(value, path) ? (value as Record<string, unknown>)[path] : nothing;
}

/** What a path leads to if its first name ends at this dot. */
function fieldBehind(value: object, path: string, dot: number): unknown {
  const [inner, rest] = [ownField(value, path.slice(0, dot)), path.slice(dot + 1)];
  return Array.isArray(inner) ? inner.flatMap((item) => fieldAt(item, rest)) : fieldAt(inner, rest);
}

/** Different lists of one value may have this many combinations. */
export const COMBINATIONS_MAX = 10_000;

/** What several paths lead to together. */
export interface FieldTuples {
  /** Each has one value for each path. */
  readonly tuples: readonly (readonly unknown[])[];
  /** The numbers of two paths that lead into different lists, so that each item goes with each other one. */
  readonly crossed?: readonly [number, number] | undefined;
  /** There are more than `COMBINATIONS_MAX` such combinations, and some are left out. */
  readonly isCut?: boolean;
}

/** The tuples of some of the paths, with holes for the others. `inList` is one of them that leads into a list. */
interface PartialTuples extends FieldTuples {
  readonly inList?: number | undefined;
}

/** What is left of path number `at`. Undefined at its end. */
interface Way {
  readonly at: number;
  readonly rest: string | undefined;
}

const NONE: PartialTuples = { tuples: [] };

/**
 * Follows paths as `fieldAt` does, but together: those that lead into the same list stay in the same item. So
 * "items.sku" and "items.n" give one tuple for each item that has both.
 */
export function tuplesAt(
  value: unknown,
  paths: readonly string[],
  isValue: (found: unknown) => boolean,
): FieldTuples {
  let combinations = 0;
  const join = (a: PartialTuples, b: PartialTuples): PartialTuples => {
    const areLists = a.inList !== undefined && b.inList !== undefined;
    if (areLists) combinations += a.tuples.length * b.tuples.length;
    const end = areLists && combinations > COMBINATIONS_MAX ? 1 : undefined;
    const others = b.tuples.slice(0, end);
    return {
      tuples: a.tuples
        .slice(0, end)
        .flatMap((one) => others.map((other) => Object.assign(one.slice(), other))),
      inList: a.inList ?? b.inList,
      crossed: areLists ? [a.inList, b.inList] : (a.crossed ?? b.crossed),
    };
  };
  const inItem = (item: unknown, ways: readonly Way[]): PartialTuples => {
    if (Array.isArray(item)) return NONE;
    if (ways.some(({ rest }) => rest === undefined)) {
      if (!isValue(item) || ways.some(({ rest }) => rest !== undefined)) return NONE;
      const tuple: unknown[] = [];
      for (const { at } of ways) tuple[at] = item;
      return { tuples: [tuple] };
    }
    if (typeof item !== "object" || item === null) return NONE;
    const steps = ways.map(({ at, rest }) => ({ at, ...firstStep(item, rest!) }));
    const parts = Array.from(
      Map.groupBy(steps, ({ name }) => name),
      ([name, same]) => inField(ownField(item, name), same),
    );
    return parts.every(({ tuples }) => tuples.length > 0) ? parts.reduce(join) : NONE;
  };
  const inField = (found: unknown, ways: readonly Way[]): PartialTuples => {
    if (!Array.isArray(found)) return inItem(found, ways);
    const items = found.map((item) => inItem(item, ways));
    const crossed = items.find((each) => each.crossed)?.crossed;
    return { tuples: items.flatMap(({ tuples }) => tuples), inList: ways[0]!.at, crossed };
  };
  const { tuples, crossed } = inItem(
    value,
    paths.map((rest, at) => ({ at, rest })),
  );
  return { tuples, crossed, isCut: crossed !== undefined && combinations > COMBINATIONS_MAX };
}

function firstStep(value: object, path: string): { name: string; rest: string | undefined } {
  for (let dot = path.indexOf("."); dot >= 0; dot = path.indexOf(".", dot + 1)) {
    if (isFound(fieldBehind(value, path, dot)))
      return { name: path.slice(0, dot), rest: path.slice(dot + 1) };
  }
  return { name: path, rest: undefined };
}

function ownField(value: object, name: string): unknown {
  return Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
}

function isFound(found: unknown): boolean {
  return Array.isArray(found) ? found.some((item) => item !== undefined) : found !== undefined;
}

// How `console.log` shows results. The hook is not enumerable, so copies, comparisons and JSON do not see it.
// `console.dir` ignores the hook, and shows all fields.

const INSPECT = Symbol.for("nodejs.util.inspect.custom");

type Inspect = (value: object, options: object) => string;

/** A value lies up to `levels` deep in the result. It is printed as deep as if it stood alone. */
function hook(levels: number): PropertyDescriptor {
  function value(
    this: Record<string, unknown>,
    depth: number | null,
    options: object,
    inspect?: Inspect,
  ): unknown {
    const { context: _, receipt: __, keyBytes: ___, groupBytes: ____, ...shown } = this;
    // Some libraries call this hook without Node's `inspect`.
    return inspect?.(shown, { ...options, depth: depth === null ? null : depth + levels }) ?? shown;
  }
  return { configurable: true, value };
}

const RESULT = hook(1);
/** The list and the entry. The entry's own hook adds the rest. */
const PAGE = hook(2);

/** Lets a read, an entry or the result of a write be printed without its context, its receipt and its key's bytes. */
export function printedBriefly<R>(result: R): R {
  return Object.defineProperty(result, INSPECT, RESULT);
}

/** Lets a page be printed so deep that its values show. */
export function printedWithValues<Page>(page: Page): Page {
  return Object.defineProperty(page, INSPECT, PAGE);
}

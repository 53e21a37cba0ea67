type Merge<T> = (a: T, b: T) => T;

/** What a key has after a put. It returns one of its arguments if it takes that one whole. */
export type PutRule<T> = (stored: T, written: T) => T;

/** The same in each copy of this package that a program has loaded. */
const PUT_RULE = Symbol.for("coterie.putRule");

/**
 * A put usually replaces what the key has. But a merge that promises the greatest value must hold in any order of the
 * puts, and not only if they happen to be concurrent. Such a merge has a rule.
 */
export function withPutRule<T>(merge: Merge<T>, rule: PutRule<T> | undefined): Merge<T> {
  return Object.assign(merge, { [PUT_RULE]: rule });
}

export function putRuleOf<T>(merge: Merge<T>): PutRule<T> | undefined {
  return (merge as { [PUT_RULE]?: PutRule<T> })[PUT_RULE];
}

/**
 * Says which part of `T` JSON would certainly lose. `never` if there is none. It looks only a few levels deep, because
 * types may contain themselves.
 */
export type LossIn<T, Levels extends readonly unknown[] = [1, 1, 1, 1, 1, 1]> = unknown extends T
  ? never
  : [NonNullable<T>] extends [never]
    ? never
    : [NonNullable<T>] extends [Lost]
      ? NameOf<NonNullable<T>>
      : [T] extends [Method]
        ? "a function: store data alone"
        : Levels extends readonly [unknown, ...infer Fewer]
          ? PartsOf<T, Fewer>
          : never;

/**
 * Types that JSON loses or turns into something else. If such a type is optional beside text, for example, the text may
 * be what the caller wants back.
 */
type Lost = Date | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | ArrayBufferView | bigint;
/** A function. If it is optional, the value may not need it. */
type Method = (...args: never) => unknown;

type NameOf<T> = T extends Date
  ? "a Date: store it as text or a number"
  : T extends bigint
    ? "a bigint: store it as text"
    : T extends ArrayBufferView
      ? `binary: store it as base64 text, or alone with { encoding: "bytes" }`
      : "a Map or a Set: store a list or a plain object";

type PartsOf<T, Levels extends readonly unknown[]> = T extends
  | string
  | number
  | boolean
  | null
  | undefined
  | Lost
  | Method
  | { toJSON(...args: never): unknown }
  ? never
  : T extends readonly (infer Item)[]
    ? LossIn<Item, Levels>
    : { [K in keyof T & (string | number)]: LossAt<K, LossIn<T[K], Levels>> }[keyof T &
        (string | number)];

/** Names the innermost field, because that one must be changed. */
type LossAt<K extends string | number, Loss> = Loss extends `${string} is ${string}`
  ? Loss
  : Loss extends string
    ? `${K} is ${Loss}`
    : never;

/**
 * The type of the bucket's name if JSON would lose a part of its values, else `never`. A `T` that is not known yet
 * counts as storable.
 */
export type NameOfUnstorable<T> = [LossIn<T>] extends [never] ? never : string;

/**
 * The result of `Store.bucket` if JSON would lose a part of the values. Nothing can be read or written with it.
 * `reason` tells the programmer what to change. A schema that restores the part also helps.
 */
export interface Unstorable<Reason> {
  readonly reason: Reason;
}

// What the compiler knows of indexes: which fields the type of a bucket's values has, and what a query may say of them.

/** What a query compares a field with. A `bigint` is a number with all its digits, and a `Date` is its JSON text. */
export type IndexValue = string | number | bigint | boolean | Date;

/** The indexes of a bucket by name, each with its fields. A dot leads into an object, as in `"address.city"`. */
export type IndexDefinitions = Readonly<Record<string, readonly string[]>>;

/** Indexes that fit values of type `T`. Each has one to four fields, of which at most one is a list or in a list. */
export type Indexes<T> = Readonly<Record<string, FieldList<PathIn<T, false>, PathIn<T, boolean>>>>;

type FieldList<One, Any> =
  | readonly [Any, One?, One?, One?]
  | readonly [One, Any, One?, One?]
  | readonly [One, One, Any, One?]
  | readonly [One, One, One, Any];

type Field<Path, Value, IsInList> = {
  readonly path: Path;
  readonly value: Value;
  readonly isInList: IsInList;
};

/** All fields of `T` that an index can have. It looks only some levels deep: types may contain themselves. */
type FieldIn<
  T,
  Path extends string = "",
  IsInList = false,
  Levels = [1, 1, 1, 1, 1, 1],
> = unknown extends T
  ? Field<Path | Below<Path, string>, IndexValue, IsInList>
  : T extends string | number | boolean | Date
    ? Path extends ""
      ? never
      : Field<Path, T extends number ? T | bigint : T, IsInList>
    : Levels extends [unknown, ...infer Fewer]
      ? T extends readonly (infer Item)[]
        ? FieldIn<Item, Path, true, Fewer>
        : T extends object
          ? { [K in keyof T & string]: FieldIn<T[K], Below<Path, K>, IsInList, Fewer> }[keyof T &
              string]
          : never
      : never;

type Below<Path extends string, Name extends string> = Path extends "" ? Name : `${Path}.${Name}`;

type PathIn<T, IsInList, F = FieldIn<T>> =
  F extends Field<infer Path extends string, unknown, IsInList> ? Path : never;

type ValueAt<F, Asked> =
  F extends Field<infer Path, infer Value, unknown> ? (Asked extends Path ? Value : never) : never;

type ValuesAt<T, Paths> = { -readonly [At in keyof Paths]: ValueAt<FieldIn<T>, Paths[At]> };

/**
 * For each index, the types of its fields. If a caller names `T` but not `I`, the compiler infers neither. Then a query
 * can have any value that some field of `T` can have.
 */
export type TermsOf<T, I> = string extends keyof I
  ? Record<string, ValueAt<FieldIn<T>, PathIn<T, boolean>>[]>
  : { [Name in keyof I]: ValuesAt<T, I[Name]> };

/** The terms of a bucket whose indexes the compiler does not know. Any bucket with indexes is also such a bucket. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` is assignable in both directions
export type AnyTerms = any;

/** What a query selects: values for the first fields of the index, and bounds for the next one. */
export type IndexQuery<Values = IndexValue[], Equal extends unknown[] = []> = Values extends [
  infer Next,
  ...infer Rest,
]
  ? (Equals<Equal> & Bounds<Next>) | IndexQuery<Rest, [...Equal, Next]>
  : Values extends []
    ? Equals<Equal> & Bounds<never>
    : Values extends (infer Value)[]
      ? { readonly equals?: readonly Value[] | undefined } & Bounds<Value>
      : never;

type Equals<Values extends unknown[]> = Values extends []
  ? { readonly equals?: readonly [] | undefined }
  : { readonly equals: Readonly<Values> };

/** Only values of the type of the bounds match. */
type Bounds<Value> = {
  /** This value and higher ones, in both directions. */
  readonly from?: Widened<Value> | undefined;
  /** Values below this one, in both directions. */
  readonly to?: Widened<Value> | undefined;
  /** Texts that begin with this. */
  readonly prefix?: (Value extends string | Date ? string : never) | undefined;
};

type Widened<Value> = Value extends string ? string : Value extends number ? number : Value;

// What the compiler knows of indexes: which fields the type of a bucket's values has, and what a query may say of them.

/**
 * The indexes of a bucket by name, each with its fields. A dot leads into an object, as in `"address.city"`, or is
 * a part of a name. With a type `T` of the values, each index has one to four of its fields. Those that are in a
 * list must be in the same one.
 */
export type Indexes<T = unknown> = Readonly<
  Record<string, unknown extends T ? readonly string[] : FieldList<T>>
>;

/**
 * What a query selects: values for the first `Fields` of an index, and bounds for the next one. Without `Fields`, a
 * query can have any value that some field of `T` can have.
 */
export type IndexQuery<T = unknown, Fields = undefined> = Fields extends readonly string[]
  ? Selecting<ValuesAt<T, Fields>>
  : Selecting<ValueAt<FieldIn<T>, PathIn<T, unknown>>[]>;

/** What a query compares a field with. A `Date` is a moment, in whichever ISO form the field has it. */
type Comparable = string | number | LongNumber | boolean | Date;

/** A number with all its digits, such as `{ decimal: "1767225600.123456789" }`. */
type LongNumber = bigint | { readonly decimal: string };

/** Up to four fields that are in no list, or in the same one. */
type FieldList<T, List = FieldIn<T>["list"]> = List extends unknown
  ? UpToFour<PathIn<T, false | List>>
  : never;

type UpToFour<Path> = readonly [Path, Path?, Path?, Path?];

/** `List` is the path of the outermost list that has the field, or false. */
type Field<Path, Value, List> = {
  readonly path: Path;
  readonly value: Value;
  readonly list: List;
};

/** All fields of `T` that an index can have. It looks only some levels deep: types may contain themselves. */
type FieldIn<
  T,
  Path extends string = "",
  List = false,
  Levels = [1, 1, 1, 1, 1, 1],
> = unknown extends T
  ? Field<Path | Below<Path, string>, Comparable, List>
  : T extends string | number | boolean | Date
    ? Path extends ""
      ? never
      : Field<Path, T extends number ? T | LongNumber : T, List>
    : Levels extends [unknown, ...infer Fewer]
      ? T extends readonly (infer Item)[]
        ? FieldIn<Item, Path, List extends false ? Path : List, Fewer>
        : T extends object
          ? { [K in keyof T & string]: FieldIn<T[K], Below<Path, K>, List, Fewer> }[keyof T &
              string]
          : never
      : never;

type Below<Path extends string, Name extends string> = Path extends "" ? Name : `${Path}.${Name}`;

type PathIn<T, List, F = FieldIn<T>> =
  F extends Field<infer Path extends string, unknown, List> ? Path : never;

type ValueAt<F, Asked> =
  F extends Field<infer Path, infer Value, unknown> ? (Asked extends Path ? Value : never) : never;

type ValuesAt<T, Paths> = { -readonly [At in keyof Paths]: ValueAt<FieldIn<T>, Paths[At]> };

type Selecting<Values, Equal extends unknown[] = []> = Values extends [infer Next, ...infer Rest]
  ? (Equals<Equal> & Bounds<Next>) | Selecting<Rest, [...Equal, Next]>
  : Values extends []
    ? Equals<Equal> & { readonly [Name in keyof Bounds<never>]?: BoundAdvice | undefined }
    : Values extends (infer Value)[]
      ? { readonly equals?: readonly Value[] | undefined } & Bounds<Value>
      : never;

/** No value has this type. It makes the compiler's message helpful when a query fits no form. */
type BoundAdvice = "A bound has the type of the first field for which `equals` has no value";

type Equals<Values extends unknown[]> = Values extends []
  ? { readonly equals?: readonly BoundAdvice[] | undefined }
  : { readonly equals: Readonly<Values> };

/** Only values of the type of the bounds match. */
type Bounds<Value> = {
  /** This value and higher ones, in both directions. */
  readonly from?: Widened<Value> | undefined;
  /** Values below this one, in both directions. */
  readonly to?: Widened<Value> | undefined;
  /** Texts that begin with this. */
  readonly prefix?:
    | (Value extends string | Date ? string : { readonly onlyTextHasAPrefix: never })
    | undefined;
};

type Widened<Value> = Value extends string ? string : Value extends number ? number : Value;

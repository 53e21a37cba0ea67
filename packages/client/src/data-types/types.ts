import { isWellFormed } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import type { LossIn } from "../values/storable.ts";
import {
  type CounterChanges,
  type DataType,
  type Fields,
  type FlagChanges,
  jsonOf,
  type MapChanges,
  type MapValue,
  type RecordChanges,
  type RegisterChanges,
  type SetChanges,
  unreadable,
} from "./data-type.ts";
import {
  CounterBucket,
  FlagBucket,
  MapBucket,
  RegisterBucket,
  SetBucket,
  TypedBucket,
} from "./typed-bucket.ts";

/** Nodes take no path with more names. */
const MAP_DEPTH_MAX = 32;

/** An argument that nobody can pass. It names the part of `T` that JSON would lose. */
type Storable<T> = [LossIn<T>] extends [never]
  ? []
  : [reason: LossIn<T> & { readonly never: never }];

/**
 * A whole number, which is 0 at first. An increment counts at most once. If it fails with `IN_DOUBT`, it may have
 * counted, and a new call would count again.
 */
export function counter(): DataType<number, CounterChanges, CounterBucket> {
  const type: DataType<number, CounterChanges, CounterBucket> = {
    read: (json = 0, path) => {
      if (typeof json === "number") return json;
      throw unreadable(path, "counter");
    },
    changes: (path, record) => {
      const add = (value: number): void => {
        if (!Number.isSafeInteger(value)) {
          throw new CoterieError("INVALID", `a counter takes whole numbers, not ${value}`);
        }
        record(path, { case: "increment", value });
      };
      return {
        increment: (by = 1) => add(by),
        decrement: (by = 1) => add(-by),
        clear: () => record(path, { case: "clear", value: true }),
      };
    },
    open: (calls) => new CounterBucket(calls, type),
  };
  return type;
}

/**
 * A set of JSON values. Two elements are the same if their JSON is, whatever the order of their fields. A reader gets
 * them as a list that is sorted by their JSON text, so 10 comes before 2.
 */
export function set<T>(..._: Storable<T>): DataType<readonly T[], SetChanges<T>, SetBucket<T>> {
  const type: DataType<readonly T[], SetChanges<T>, SetBucket<T>> = {
    read: (json = [], path) => {
      if (Array.isArray(json)) return json;
      throw unreadable(path, "set");
    },
    changes: (path, record) => ({
      add: (...elements) => {
        for (const each of elements) record(path, { case: "add", value: jsonOf(each) });
      },
      remove: (...elements) => {
        for (const each of elements) record(path, { case: "remove", value: jsonOf(each) });
      },
      clear: () => record(path, { case: "clear", value: true }),
    }),
    open: (calls) => new SetBucket(calls, type),
  };
  return type;
}

/** One JSON value. The last write wins. It is `undefined` until it is set. */
export function register<T>(
  ..._: Storable<T>
): DataType<T | undefined, RegisterChanges<T>, RegisterBucket<T>> {
  const type: DataType<T | undefined, RegisterChanges<T>, RegisterBucket<T>> = {
    read: (json) => json as T | undefined,
    changes: (path, record) => ({
      set: (value) => record(path, { case: "set", value: jsonOf(value) }),
      clear: () => record(path, { case: "clear", value: true }),
    }),
    open: (calls) => new RegisterBucket(calls, type),
  };
  return type;
}

/** Yes or no. It is `false` until somebody enables it. */
export function flag(): DataType<boolean, FlagChanges, FlagBucket> {
  const type: DataType<boolean, FlagChanges, FlagBucket> = {
    read: (json = false, path) => {
      if (typeof json === "boolean") return json;
      throw unreadable(path, "flag");
    },
    changes: (path, record) => ({
      enable: () => record(path, { case: "enable", value: true }),
      disable: () => record(path, { case: "enable", value: false }),
    }),
    open: (calls) => new FlagBucket(calls, type),
  };
  return type;
}

/**
 * An object whose fields merge one by one. They can be maps again.
 *
 * @example
 * const posts = store.bucket("posts", { type: map({ tags: set<string>(), title: register<string>() }) });
 * await posts.update("p1", (post) => {
 *   post.tags.add("new");
 *   post.title.set("Hello");
 * });
 */
export function map<F extends Fields>(
  fields: F,
): DataType<MapValue<F>, MapChanges<F>, MapBucket<F>> {
  const named = Object.entries(fields);
  for (const [name, type] of named) {
    checkType(type, `the field ${JSON.stringify(name)}`);
    checkName(name);
  }
  const each = <R>(
    path: readonly string[],
    make: (type: F[string], name: string) => R,
  ): Record<string, R> => {
    checkDepth(path);
    return Object.fromEntries(named.map(([name, type]) => [name, make(type as F[string], name)]));
  };
  const type: DataType<MapValue<F>, MapChanges<F>, MapBucket<F>> = {
    read: (json = {}, path) => {
      const known = new Map(fieldsOf(json, path));
      return each(path, (field, name) =>
        field.read(known.get(name), [...path, name]),
      ) as MapValue<F>;
    },
    changes: (path, record) =>
      each(path, (field, name) => field.changes([...path, name], record)) as MapChanges<F>,
    open: (calls) => new MapBucket<F>(calls, type),
  };
  return type;
}

/**
 * A map with any names, whose fields all have one type. Its value has no prototype, so a name such as "constructor" is
 * absent until somebody writes it.
 *
 * @example
 * const polls = store.bucket("polls", { type: record(counter()) });
 * await polls.update("lunch", (votes) => votes.at("pizza").increment());
 */
export function record<Value, Changes>(
  field: DataType<Value, Changes>,
): DataType<
  Readonly<Record<string, Value>>,
  RecordChanges<Changes>,
  TypedBucket<Readonly<Record<string, Value>>, RecordChanges<Changes>>
> {
  checkType(field, "a record");
  const type: ReturnType<typeof record<Value, Changes>> = {
    read: (json = {}, path) => {
      const value: Record<string, Value> = Object.create(null);
      for (const [name, each] of fieldsOf(json, path))
        value[name] = field.read(each, [...path, name]);
      return value;
    },
    changes: (path, note) => {
      checkDepth(path);
      const pathTo = (name: string): string[] => {
        checkName(name);
        return [...path, name];
      };
      return {
        at: (name) => field.changes(pathTo(name), note),
        remove: (...names) => {
          for (const name of names) note(pathTo(name), { case: "clear", value: true });
        },
        clear: () => note(path, { case: "clear", value: true }),
      };
    },
    open: (calls) => new TypedBucket(calls, type),
  };
  return type;
}

function fieldsOf(json: unknown, path: readonly string[]): [string, unknown][] {
  if (typeof json !== "object" || json === null || Array.isArray(json))
    throw unreadable(path, "map");
  return Object.entries(json);
}

function checkType(type: DataType<unknown, unknown> | undefined, user: string): void {
  if (typeof type?.read === "function") return;
  throw new CoterieError(
    "INVALID",
    `${user} needs a data type, such as set() or counter(), with the parentheses`,
  );
}

function checkName(name: unknown): void {
  if (typeof name !== "string") {
    throw new CoterieError(
      "INVALID",
      `the name of a field must be a string, not of type ${typeof name}`,
    );
  }
  if (isWellFormed(name)) return;
  throw new CoterieError(
    "INVALID",
    `the name of the field ${JSON.stringify(name)} has half of a character (a lone surrogate): it would be stored as another name`,
  );
}

function checkDepth(path: readonly string[]): void {
  if (path.length < MAP_DEPTH_MAX) return;
  throw new CoterieError(
    "INVALID",
    `maps are nested more than ${MAP_DEPTH_MAX} levels deep: flatten them`,
  );
}

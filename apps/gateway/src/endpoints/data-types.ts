// Changes of counters, sets, registers, flags and maps.
import {
  type CounterChanges,
  counter,
  type DataType,
  type FlagChanges,
  flag,
  type RawBucket,
  type RecordChanges,
  type RegisterChanges,
  record,
  register,
  type SetChanges,
  type Store,
  set,
  type TypedBucket,
} from "@coterie/client";
import { whyRounded } from "@coterie/core";
import * as z from "zod";
import { endpoint, json, listIn, notIdempotent, operationIdOf, parseBody } from "../endpoint.ts";
import { LIMITS } from "../limits.ts";
import { needsMode } from "../open-buckets.ts";
import { BOOKMARK, duration, IDEMPOTENCY_KEY, KEY, quorumOf, WRITE } from "../parameters.ts";
import { invalid } from "../problem.ts";
import { KEY_PATH } from "./keys.ts";

/** The type that each action changes. `clear` fits every type. */
const KINDS = {
  increment: "counter",
  add: "set",
  remove: "set",
  set: "register",
  enable: "flag",
} as const;
const ACTIONS = [...(Object.keys(KINDS) as (keyof typeof KINDS)[]), "clear"] as const;

const changeSchema = z
  .strictObject({
    // Only so many names are checked as the refusal of a long path needs.
    path: z
      .preprocess(
        (path) => (Array.isArray(path) ? path.slice(0, 33) : path),
        z.array(z.string()).max(32),
      )
      .optional()
      .describe("The names that lead to a field of a map."),
    increment: z.int().optional().describe("Adds to a counter."),
    add: z.unknown().optional().describe("Adds one item to a set."),
    remove: z.unknown().optional().describe("Removes one item from a set."),
    set: z.unknown().optional().describe("Sets a register."),
    enable: z.boolean().optional().describe("Sets a flag."),
    clear: z.literal(true).optional().describe("Removes all that is there."),
  })
  .overwrite((change) => {
    // A generated Java client sends null for each of these that is not set. Alone, null is an item or a value.
    if (ACTIONS.some((action) => (change[action] ?? null) !== null))
      for (const name of ["add", "remove", "set"] as const)
        if (change[name] === null) delete change[name];
    return change;
  })
  .refine(
    (change) => ACTIONS.filter((action) => change[action] !== undefined).length === 1,
    `needs exactly one of ${ACTIONS.join(", ")}`,
  )
  .meta({ id: "Change" });
const changesSchema = z.array(changeSchema).min(1).max(LIMITS.keys);
type Change = z.infer<typeof changeSchema>;

/** The changes that are possible at one path. */
interface ChangesAtPath {
  readonly counter?: CounterChanges;
  readonly set?: SetChanges<unknown>;
  readonly register?: RegisterChanges<unknown>;
  readonly flag?: FlagChanges;
  readonly map?: RecordChanges<ChangesAtPath>;
}
type Kind = keyof ChangesAtPath;

/** A field of a map, which can have any type. */
const FIELD: DataType<unknown, ChangesAtPath> = {
  read: (value) => value,
  changes: (path, note) => {
    const lazy = Object.entries(TYPES).map(([kind, type]) => [
      kind,
      { get: () => type.changes(path, note) },
    ]);
    return Object.defineProperties({}, Object.fromEntries(lazy));
  },
  open: () => undefined,
};

const TYPES: Readonly<Record<Kind, DataType<unknown, unknown, TypedBucket<unknown, unknown>>>> = {
  counter: counter(),
  set: set<unknown>(),
  register: register<unknown>(),
  flag: flag(),
  map: record(FIELD),
};

/** They last as long as `OpenBuckets` keeps their bucket. */
const opened = new WeakMap<RawBucket, Partial<Record<Kind, TypedBucket<unknown, unknown>>>>();

export const changeKey = endpoint({
  id: "change",
  method: "PATCH",
  path: KEY_PATH,
  summary:
    "Change a key with a data type. The first change creates the bucket, with the mode types",
  parameters: {
    ...KEY,
    ttl: duration("How long the entries of these changes live.").optional(),
    ...WRITE,
    ...BOOKMARK,
    ...IDEMPOTENCY_KEY,
  },
  body: changesSchema,
  answers: {
    200: {
      description: "All changes are on the disks of enough replicas.",
      body: z.object({
        value: z.unknown().optional().describe("After an increment: the whole key."),
        acknowledged: z.array(z.string()),
      }),
    },
  },
  async answer(asked, { store, buckets, caller, body, bookmark }) {
    const items = listIn(
      body,
      LIMITS.keys,
      '{"add": "milk"}',
      `a request has at most ${LIMITS.keys} changes: send several`,
    );
    const changes = parseBody(changesSchema, body, items, LIMITS.changeBytes);
    // Nodes compare the items of data types as JavaScript reads them, so they cannot keep more digits.
    const why = whyRounded(body.toString());
    if (why !== undefined) throw invalid(`in a data type, ${why}`);
    const { bucket: name, group, key, ttl: ttlMs, w } = asked;
    const operationId = operationIdOf(asked["Idempotency-Key"], [name, group, key, ttlMs], body);
    const isCounted = changes.some(({ increment }) => increment !== undefined);
    if (operationId !== undefined && isCounted)
      throw notIdempotent("a repeated increment counts twice. Use a linearizable key instead");
    if (operationId !== undefined && changes.some((change) => change.set !== undefined))
      throw notIdempotent("in a register, a repeat can replace a later write. Leave it out");
    const kind = changes.map(kindOf).find((each) => each !== undefined) ?? "register";
    return buckets.use({ ...asked, group: undefined }, caller, async (raw, mode) => {
      if (mode !== undefined && mode !== "types") throw needsMode("types", "PATCH", raw);
      const whole = open(store, raw, kind);
      const bucket = group === undefined ? whole : whole.group(group);
      const options = {
        w,
        ttlMs,
        bookmark,
        operationId,
        ...caller.limits(),
        ...quorumOf(asked, raw, "w"),
      };
      const work = (root: unknown): void => {
        for (const change of changes) apply(change, { [kind]: root });
      };
      // A copy has no `value` if the user may only write.
      const { value, receipt } = isCounted
        ? { ...(await bucket.updateAndGet(key, work, options)) }
        : { value: undefined, ...(await bucket.update(key, work, options)) };
      return json({ value, acknowledged: receipt.acknowledged });
    });
  },
});

function open(store: Store, raw: RawBucket, kind: Kind): TypedBucket<unknown, unknown> {
  const kinds = opened.get(raw) ?? {};
  opened.set(raw, kinds);
  kinds[kind] ??= store.bucket(raw.name, { type: TYPES[kind], recreate: false });
  return kinds[kind];
}

/** The type that a change takes the whole key for. */
function kindOf(change: Change): Kind | undefined {
  if (change.path?.length) return "map";
  const action = ACTIONS.find((each) => change[each] !== undefined)!;
  return action === "clear" ? undefined : KINDS[action];
}

function apply(change: Change, root: ChangesAtPath): void {
  const { path = [], increment, enable } = change;
  const needed = kindOf(change);
  if (needed !== undefined && root[needed] === undefined)
    throw invalid(`these changes take the key for a ${Object.keys(root)} and for a ${needed}`);
  const place = path.reduce((above, name) => above.map!.at(name), root);
  if (increment !== undefined) place.counter!.increment(increment);
  else if (change.add !== undefined) place.set!.add(change.add);
  else if (change.remove !== undefined) place.set!.remove(change.remove);
  else if (change.set !== undefined) place.register!.set(change.set);
  else if (enable) place.flag!.enable();
  else if (enable === false) place.flag!.disable();
  else {
    const clearable = place.register ?? place.counter ?? place.set ?? place.map;
    if (clearable === undefined) place.flag!.disable();
    else clearable.clear();
  }
}

// Every call of the SDK that writes, and how another program can count the times that it has taken effect.
import {
  type CoterieError,
  counter,
  flag,
  type ManyError,
  map,
  register,
  type Store,
  set,
} from "@coterie/client/core";

/** What a program passes to a call. */
export interface Given {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly operationId?: string | undefined;
  readonly firstAttempt?: boolean | undefined;
}

/** Where a call writes, and the program's own code that the call runs. */
export interface Site {
  readonly store: Store;
  readonly key: string;
  readonly group: string | undefined;
  /** Runs in the function of an update or a transaction. */
  readonly inFunction?: () => Promise<void>;
  /** Runs in the schema of the bucket. */
  readonly inSchema?: (() => Promise<void>) | undefined;
}

/** How a careful program sets the stage for a call, and observes it. */
interface Stage {
  /** Its result is passed to each call, for example as the basis. */
  readonly prepare: (site: Site) => Promise<unknown>;
  /** How often the call has taken effect since the last `overwrite`. */
  readonly count: (site: Site) => Promise<number>;
  /** Counts, and writes over the effect, so that another one would show. */
  readonly overwrite?: (site: Site) => Promise<number>;
  /** Whether no effect can hide behind a concurrent `overwrite`. */
  readonly isExact?: boolean;
}

export interface WritingCall {
  readonly stage: Stage;
  // biome-ignore lint/suspicious/noExplicitAny: each call knows what its stage has prepared.
  readonly call: (site: Site, given: Given, prepared: any) => Promise<unknown>;
  /** `own`: it also takes an id of the program. `errors`: only that of its error. Default: it takes none. */
  readonly ids?: "own" | "errors";
  /** Its timeout holds for each of this many steps. Default 1. */
  readonly steps?: number;
  readonly needsGroup?: boolean;
}

// A value has two bytes: how often it was overwritten, and how often the call has changed it since.
const CHANGED = () => Uint8Array.of(0, 1);
const later = (a: Uint8Array, b: Uint8Array) => ((a[0]! - b[0]! || a[1]! - b[1]!) > 0 ? a : b);
const effectsIn = (value: Uint8Array | undefined) => value?.[1] ?? 1;
const HOUR_MS = 3_600_000;

function inGroup<B extends { group(name: string): B }>(bucket: B, { group }: Site): B {
  return group === undefined ? bucket : bucket.group(group);
}

function bytesAt({ inSchema }: Site) {
  const validate = (value: unknown) => inSchema!().then(() => ({ value: value as Uint8Array }));
  const schema = { "~standard": { version: 1, vendor: "careless", validate } } as const;
  return { encoding: "bytes", ...(inSchema && { schema }) } as const;
}

const siblings = (at: Site) => inGroup(at.store.bucket("siblings", bytesAt(at)), at);
const merged = (at: Site) =>
  inGroup(at.store.bucket("siblings", { ...bytesAt(at), merge: later }), at);
const lww = (at: Site) => inGroup(at.store.bucket("lww", { ...bytesAt(at), mode: "lww" }), at);
const exact = (at: Site) =>
  inGroup(at.store.bucket("exact", { ...bytesAt(at), mode: "linearizable" }), at);
const raw = (name: string, at: Site) => inGroup(at.store.rawBucket(name), at);
const counters = (at: Site) => at.store.bucket("types", { type: counter() }).group(at.group ?? "-");
const sets = (at: Site) => inGroup(at.store.bucket("types", { type: set<string>() }), at);
const flags = (at: Site) => inGroup(at.store.bucket("types", { type: flag() }), at);
const registers = (at: Site) => inGroup(at.store.bucket("types", { type: register<number>() }), at);
const maps = (at: Site) => inGroup(at.store.bucket("types", { type: map({ n: counter() }) }), at);

function stageIn(open: typeof merged): Stage {
  const look = async (at: Site) => {
    const read = await open(at).get(at.key);
    return { read, effects: effectsIn(read.kind === "value" ? read.value : undefined) };
  };
  return {
    prepare: (at) => open(at).put(at.key, Uint8Array.of(0, 0), { ttlMs: HOUR_MS }),
    count: async (at) => (await look(at)).effects,
    overwrite: async (at) => {
      const { read, effects } = await look(at);
      const overwrites = read.kind === "value" ? read.value[0]! + 1 : 100;
      await open(at).put(at.key, Uint8Array.of(overwrites, 0), { basis: read });
      return effects;
    },
  };
}

const [SIBLINGS, LWW] = [stageIn(merged), stageIn(lww)];
const EXACT: Stage = {
  isExact: true,
  prepare: (at) => exact(at).put(at.key, Uint8Array.of(0, 0)),
  count: (at) => exact(at).transact(async (tx) => effectsIn(await tx.get(at.key))),
  overwrite: (at) =>
    exact(at).transact(async (tx) => {
      const effects = effectsIn(await tx.get(at.key));
      tx.put(at.key, Uint8Array.of(1, 0));
      return effects;
    }),
};
const TOUCHED: Stage = {
  prepare: LWW.prepare,
  count: async (at) => {
    const { siblings } = await raw("lww", at).get(at.key);
    return Number(siblings[0]!.expiresAtMs! - siblings[0]!.writtenAtMs > 2 * HOUR_MS);
  },
};

/** A stage on which the call makes `isThere` true, and `undo` makes it false. */
function stageOf(
  undo: (at: Site) => Promise<unknown>,
  isThere: (at: Site) => Promise<boolean | number>,
  mayOverwrite = false,
): Stage {
  const count = async (at: Site) => Number(await isThere(at));
  const overwrite = async (at: Site) => {
    const effects = await count(at);
    await undo(at);
    return effects;
  };
  return { prepare: undo, count, ...(mayOverwrite && { overwrite }) };
}

const nothing = async () => {};
const has = async (at: Site) => (await sets(at).get(at.key)).value.includes("item");
const isEnabled = async (at: Site) => (await flags(at).get(at.key)).value;
const REMOVED = stageOf(
  (at) => sets(at).add(at.key, "item"),
  async (at) => !(await has(at)),
  true,
);
// Nobody writes over these: a set or a flag cannot know that an addition which another client has removed was in doubt.
const ADDED = stageOf((at) => sets(at).remove(at.key, "item"), has);
const ENABLED = stageOf((at) => flags(at).disable(at.key), isEnabled);

const ownBucket = (at: Site) => at.store.bucket(at.key, { mode: "lww" });
const infoOf = async (at: Site) => (await at.store.buckets()).find(({ name }) => name === at.key);
const hasFeed = (at: Site) =>
  ownBucket(at)
    .feedCursor()
    .then(
      () => true,
      () => false,
    );
const lease = (at: Site) => at.store.lease(at.key);
const versionOfLock = async (at: Site, bucket = "locks") =>
  (await at.store.bucket(bucket, { mode: "linearizable" }).get(at.key)).version;
const TAKEN = stageOf(versionOfLock, async (at) => (await versionOfLock(at)) > 0);
const take = (at: Site) => lease(at).take({ ttlMs: HOUR_MS });

/** The function of an update. It changes what it has read in place. */
const change = (at: Site) => async (value: Uint8Array | undefined) => {
  const own = value ?? Uint8Array.of(0, 0);
  own[1]!++;
  await at.inFunction?.();
  return own;
};

/** Passes a value, and changes it as soon as the call has returned its promise. */
function scribbling<R>(call: (value: Uint8Array) => R): R {
  const value = CHANGED();
  const result = call(value);
  value.fill(9);
  return result;
}

/** The error of a list with one entry is that of the entry. */
const ofEntry = (list: Promise<unknown[]>) =>
  list.then(
    ([written]) => written,
    (error: CoterieError) => Promise.reject((error as ManyError).failures?.[0]?.error ?? error),
  );

/** A write of a list may wait for room for one timeout, before its own begins. */
const IN_LIST = 2;
const limits = ({ timeoutMs, signal }: Given) => ({ timeoutMs, signal });
const repeat = ({ firstAttempt: _, ...given }: Given) => given;
const rawOf = (bytes: Uint8Array) => ({ bytes, encoding: "bytes" }) as const;
const UNSEEN = { context: new Uint8Array() };
const own = (stage: Stage, call: WritingCall["call"], steps = 1): WritingCall => ({
  stage,
  call,
  steps,
  ids: "own",
});

function mergedCalls(name: string, open: typeof merged, stage: Stage): Record<string, WritingCall> {
  return {
    [`MergedBucket.put ${name}`]: own(stage, (at, given) =>
      scribbling((value) => open(at).put(at.key, value, given)),
    ),
    [`MergedBucket.delete ${name}`]: own(stage, (at, given) => open(at).delete(at.key, given)),
    [`MergedBucket.update ${name}`]: own(
      stage,
      (at, given) => open(at).update(at.key, change(at), given),
      4,
    ),
    [`MergedBucket.putMany ${name}`]: own(
      stage,
      (at, given) =>
        scribbling((value) => ofEntry(open(at).putMany([{ key: at.key, value, ...given }]))),
      4,
    ),
    [`MergedBucket.deleteMany ${name}`]: {
      stage,
      steps: IN_LIST,
      ids: "errors",
      call: (at, given) =>
        given.operationId
          ? open(at).delete(at.key, given)
          : ofEntry(open(at).deleteMany([at.key], limits(given))),
    },
  };
}

function clearing(stage: Stage, open: (at: Site) => Pick<ReturnType<typeof lww>, "clear">) {
  const call: WritingCall["call"] = (at, given) => open(at).clear(limits(given));
  return { stage, call, steps: 3, needsGroup: true };
}

/** By class and method. Words after the method tell several cases apart. */
export const WRITING_CALLS: Readonly<Record<string, WritingCall>> = {
  "SiblingBucket.put": own(SIBLINGS, (at, given, basis) =>
    scribbling((value) => siblings(at).put(at.key, value, basis, given)),
  ),
  "SiblingBucket.delete": own(SIBLINGS, (at, given, seen) =>
    siblings(at).delete(at.key, seen, given),
  ),
  "SiblingBucket.update": own(
    SIBLINGS,
    (at, given) =>
      siblings(at).update(
        at.key,
        (read) =>
          change(at)(
            read.kind === "siblings"
              ? read.siblings.reduce(later)
              : read.kind === "value"
                ? read.value
                : undefined,
          ),
        given,
      ),
    4,
  ),
  "SiblingBucket.putMany": own(
    SIBLINGS,
    (at, given, basis) =>
      ofEntry(siblings(at).putMany([{ key: at.key, value: CHANGED(), basis, ...given }])),
    IN_LIST,
  ),
  "SiblingBucket.deleteMany": {
    steps: IN_LIST,
    stage: SIBLINGS,
    ids: "errors",
    call: (at, given, { context }) =>
      given.operationId
        ? siblings(at).delete(at.key, { context }, given)
        : ofEntry(siblings(at).deleteMany([{ key: at.key, context }], limits(given))),
  },
  ...mergedCalls("with a merge", merged, SIBLINGS),
  ...mergedCalls("lww", lww, LWW),
  "MergedBucket.touch": {
    stage: TOUCHED,
    call: (at, given) => lww(at).touch(at.key, { ttlMs: 9 * HOUR_MS, ...limits(given) }),
  },

  "LinearizableBucket.put": own(EXACT, (at, given) =>
    scribbling((value) => exact(at).put(at.key, value, given)),
  ),
  "LinearizableBucket.put with a version": own(EXACT, (at, given, { version: ifVersion }) =>
    exact(at).put(at.key, CHANGED(), { ...given, ifVersion }),
  ),
  "LinearizableBucket.delete": own(EXACT, (at, given) => exact(at).delete(at.key, given)),
  "LinearizableBucket.putMany": own(
    EXACT,
    (at, given) =>
      scribbling((value) => ofEntry(exact(at).putMany([{ key: at.key, value, ...given }]))),
    IN_LIST,
  ),
  "LinearizableBucket.deleteMany": own(
    EXACT,
    (at, given) => ofEntry(exact(at).deleteMany([{ key: at.key, ...given }])),
    IN_LIST,
  ),
  "LinearizableBucket.update": {
    stage: EXACT,
    ids: "errors",
    call: (at, given) => exact(at).update(at.key, change(at), repeat(given)),
  },
  "LinearizableBucket.transact": {
    stage: EXACT,
    ids: "errors",
    call: (at, given) =>
      exact(at).transact(async (tx) => {
        (await tx.get(at.key))?.fill(9);
        tx.put(at.key, await change(at)(await tx.get(at.key)));
        (await tx.get(at.key))?.fill(9);
        tx.put(`${at.key} receipt`, CHANGED());
      }, repeat(given)),
  },
  "LinearizableBucket.atomic": own(EXACT, (at, given) =>
    scribbling((value) =>
      exact(at).atomic().put(at.key, value).put(`${at.key} receipt`, value).commit(given),
    ),
  ),
  "LinearizableBucket.atomic with a version": own(EXACT, (at, given, { version: ifVersion }) =>
    exact(at).atomic().delete(`${at.key} request`).delete(at.key, { ifVersion }).commit(given),
  ),

  "RawBucket.put": own(SIBLINGS, (at, given, basis) =>
    scribbling((value) => raw("siblings", at).put(at.key, rawOf(value), basis, given)),
  ),
  "RawBucket.put lww": own(LWW, (at, given) =>
    raw("lww", at).put(at.key, rawOf(CHANGED()), "unseen", given),
  ),
  "RawBucket.put linearizable": own(EXACT, (at, given) =>
    raw("exact", at).put(at.key, rawOf(CHANGED()), "unseen", given),
  ),
  "RawBucket.delete": own(SIBLINGS, (at, given, seen) =>
    raw("siblings", at).delete(at.key, seen, given),
  ),
  "RawBucket.delete of a set": own(REMOVED, (at, given) =>
    raw("types", at).delete(at.key, UNSEEN, given),
  ),
  "RawBucket.touch": {
    stage: TOUCHED,
    call: (at, given) => raw("lww", at).touch(at.key, { ttlMs: 9 * HOUR_MS, ...limits(given) }),
  },
  "RawBucket.atomic": own(EXACT, (at, given, { version: ifVersion }) =>
    raw("exact", at).atomic().put(at.key, rawOf(CHANGED()), { ifVersion }).commit(given),
  ),

  "TypedBucket.update": {
    stage: stageOf(nothing, async (at) => (await maps(at).get(at.key)).value.n ?? 0),
    call: (at, given) => maps(at).update(at.key, ({ n }) => n.increment(1), limits(given)),
  },
  "TypedBucket.updateAndGet": own(ADDED, (at, given) =>
    sets(at).updateAndGet(at.key, (items) => items.add("item"), given),
  ),
  "TypedBucket.delete": own(REMOVED, (at, given) => sets(at).delete(at.key, given)),
  "TypedBucket.deleteMany": {
    steps: IN_LIST,
    stage: REMOVED,
    call: (at, given) => ofEntry(sets(at).deleteMany([at.key], limits(given))),
  },
  "CounterBucket.increment": {
    stage: stageOf(nothing, async (at) => (await counters(at).get(at.key)).value),
    call: (at, given) => counters(at).increment(at.key, 1, limits(given)),
  },
  "SetBucket.add": own(ADDED, (at, given) => sets(at).add(at.key, "item", given)),
  "SetBucket.remove": own(REMOVED, (at, given) => sets(at).remove(at.key, "item", given)),
  "FlagBucket.enable": own(ENABLED, (at, given) => flags(at).enable(at.key, given)),
  "FlagBucket.disable": own(
    stageOf(
      (at) => flags(at).enable(at.key),
      async (at) => !(await isEnabled(at)),
      true,
    ),
    (at, given) => flags(at).disable(at.key, given),
  ),
  "RegisterBucket.set": own(
    stageOf(
      (at) => registers(at).set(at.key, 0),
      async (at) => (await registers(at).get(at.key)).value!,
      true,
    ),
    (at, given) => registers(at).set(at.key, 1, given),
  ),

  "ReadableBucket.clear": clearing(SIBLINGS, siblings),
  "ReadableBucket.clear linearizable": clearing(EXACT, exact),
  "ReadableBucket.clear of sets": clearing(REMOVED, sets),
  "ReadableBucket.enableFeed": {
    stage: stageOf((at) => ownBucket(at).get("k"), hasFeed),
    call: (at, given) => ownBucket(at).enableFeed(limits(given)),
  },
  "ReadableBucket.disableFeed": {
    stage: stageOf(
      (at) => ownBucket(at).enableFeed(),
      async (at) => !(await hasFeed(at)),
    ),
    call: (at, given) => ownBucket(at).disableFeed(limits(given)),
  },
  "Store.dropBucket": {
    stage: stageOf(
      (at) => ownBucket(at).get("k"),
      async (at) => (await infoOf(at)) === undefined,
    ),
    call: (at, given) => at.store.dropBucket(at.key, limits(given)),
  },
  "Store.alterBucket": {
    stage: stageOf(
      (at) => ownBucket(at).get("k"),
      async (at) => (await infoOf(at))!.ttlMs !== undefined,
    ),
    call: (at, given) => at.store.alterBucket(at.key, { ttlMs: HOUR_MS, ...limits(given) }),
  },

  // The timeout of these is for the first answer of the cluster. So only their signal is sure to end them.
  "Store.lock": {
    stage: TAKEN,
    steps: Number.POSITIVE_INFINITY,
    call: (at, given) => at.store.lock(at.key, limits(given)),
  },
  "Lease.take": {
    stage: TAKEN,
    steps: Number.POSITIVE_INFINITY,
    call: (at, given) => lease(at).take(limits(given)),
  },
  "Election.campaign": {
    stage: stageOf(
      (at) => versionOfLock(at, "elections"),
      async (at) => (await versionOfLock(at, "elections")) > 0,
    ),
    steps: Number.POSITIVE_INFINITY,
    call: (at, given) => at.store.election(at.key).campaign("careless", limits(given)),
  },
  "Lease.renew": {
    stage: stageOf(
      take,
      async (at) => (await versionOfLock(at)) > (await lease(at).holder())!.token,
    ),
    call: (at, given, { token }) => lease(at).renew(token, limits(given)),
  },
  "Lease.release": {
    stage: stageOf(take, async (at) => (await versionOfLock(at)) === 0),
    call: (at, given, { token }) => lease(at).release(token, limits(given)),
  },
};

const of = (name: string, methods: string) => methods.split(" ").map((each) => `${name}.${each}`);

/** The other methods of the same classes. */
export const OTHER_CALLS: readonly string[] = [
  ...of(
    "ReadableBucket",
    "get getMany range watch watchRange entries keys groups count size feed feedCursor consume index",
  ),
  ...of(
    "Store",
    "ready close bucket rawBucket buckets bucketInfo bookmark callQueue lease election",
  ),
  ...of("Election", "leader follow"),
  "Lease.holder",
  ...["Sibling", "Merged", "Raw", "Typed", "Linearizable"].map((kind) => `${kind}Bucket.group`),
  // These only throw an error that says what to use instead.
  ...of("ReadableBucket", "atomic transact"),
  ...["Sibling", "Typed", "Linearizable"].map((kind) => `${kind}Bucket.touch`),
];

/** One object of each class that a store hands out. */
export function objectsOf(store: Store): object[] {
  const at = { store, key: "k", group: undefined };
  const buckets = [siblings, merged, exact, counters, sets, flags, registers, maps];
  return [store, lease(at), store.election("k"), raw("k", at), ...buckets.map((open) => open(at))];
}

// Random programs use the SDK against simulated nodes, and a plain map says what they must find.
import { type CoterieError, type LiveKey, register, type Store } from "@coterie/client/core";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const KINDS = ["lww", "raw", "merged", "siblings", "typed", "linearizable"] as const;
const HOUR_MS = 3_600_000;
const RUNS = 5;
/** The second key is no UTF-8, so its text does not name it. */
const KEYS = [encodeUtf8("a"), Uint8Array.of(0xff)];
const NUMBERS = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: async (value: unknown) =>
      typeof value === "number" ? { value } : { issues: [{ message: "no number" }] },
  },
};

// biome-ignore lint/suspicious/noExplicitAny: one program calls all kinds of bucket, whose types differ on purpose
type Untyped = any;
type Drawn<A> = A extends fc.Arbitrary<infer T> ? T : never;
type Kind = (typeof KINDS)[number];

const oneOf = <const T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom<T>(...values);
const places = fc.record({ group: oneOf(undefined, "g"), key: oneOf(0, 1) });
const writes = fc.record({
  call: oneOf("put", "delete", "update", "touch", "putMany", "deleteMany"),
  place: places,
  hours: oneOf(undefined, 10, 20),
  reopens: fc.boolean(),
});
const reads = oneOf("get", "getMany", "watch", "range", "watchRange", "entries", "keys", "feed");
const STEPS = [
  fc.record({ step: oneOf("write"), writes: fc.array(writes, { minLength: 1, maxLength: 8 }) }),
  fc.record({ step: oneOf("read"), call: reads }),
  fc.record({ step: oneOf("copy", "clear", "deleteListed") }),
  fc.record({ step: oneOf("spoil"), place: places, call: reads, cure: oneOf("put", "delete") }),
  fc.record({ step: oneOf("expire"), place: places }),
  fc.record({ step: oneOf("alter"), hours: oneOf(undefined, 2), place: places }),
  fc.record({ step: oneOf("drop"), leaves: oneOf("nothing", "settings", "oneCopy"), call: reads }),
] as const;
const setups = fc.record({
  groups: fc.boolean(),
  schema: fc.boolean(),
  regions: fc.boolean(),
  hours: oneOf(undefined, 1),
});

type Place = Drawn<typeof places>;
type Write = Pick<Drawn<typeof writes>, "call" | "place"> & { hours: number | undefined };
type Step = Drawn<(typeof STEPS)[number]>;
type Setup = Drawn<typeof setups>;
/** A run takes seconds, so a life in whole hours is exact. */
type Model = Map<string, { value: unknown; hours: number | undefined }>;

const nameOf = ({ group, key }: Place): string => `${group}/${KEYS[key]![0]}`;
const inGroup = (bucket: Untyped, { group }: Place) => (group ? bucket.group(group) : bucket);
const json = (value: unknown) => ({ bytes: encodeUtf8(JSON.stringify(value)), encoding: "json" });

class Run {
  readonly #model: Model = new Map();
  readonly #kind: Kind;
  readonly #setup: Setup;
  readonly #scenario: Scenario;
  readonly #app: Store;
  readonly #other: Store;
  #bucket: Untyped;
  #bucketHours: number | undefined;
  #count = 0;

  constructor(kind: Kind, setup: Setup, scenario: Scenario, app: Store, other: Store) {
    this.#kind = kind;
    this.#setup = kind === "linearizable" ? { ...setup, groups: false, hours: undefined } : setup;
    this.#scenario = scenario;
    this.#app = app;
    this.#other = other;
    this.#bucketHours = this.#setup.hours;
  }

  async follow(steps: readonly Step[]): Promise<void> {
    await this.#create(this.#app, { ttlMs: (this.#bucketHours ?? 0) * HOUR_MS });
    this.#bucket = this.#open(this.#app);
    await this.#fill(this.#bucket);
    for (const step of steps) {
      await this.#settle();
      await this.#take(step);
      await this.#check("get");
    }
  }

  async #take(step: Step): Promise<void> {
    switch (step.step) {
      case "write":
        return this.#writeAtOnce(step.writes);
      case "read":
        return this.#check(step.call);
      case "copy":
        return this.#copy();
      case "clear":
      case "deleteListed":
        if (this.#kind === "linearizable") return;
        if (step.step === "deleteListed" && this.#kind === "siblings")
          await this.#bucket.deleteMany(this.#bucket.entries());
        else expect(await this.#bucket.clear()).toBe(this.#model.size);
        return this.#model.clear();
      case "spoil":
        return this.#spoil(this.#allowed(step.place), step.call, step.cure);
      case "expire":
        await this.#write(this.#bucket, { call: "put", place: step.place, hours: 1 / 3_600 });
        this.#model.delete(nameOf(this.#allowed(step.place)));
        return this.#scenario.world.sleep(1_500);
      case "alter":
        if (this.#kind === "linearizable") return;
        await this.#other.alterBucket("b", { ttlMs: step.hours ? step.hours * HOUR_MS : null });
        this.#bucketHours = step.hours;
        return this.#write(this.#bucket, { call: "update", place: step.place, hours: undefined });
      case "drop":
        await this.#drop(step.leaves);
        return this.#check(step.call);
    }
  }

  #open(store: Untyped, name = "b", definition = {}, kind = this.#kind): Untyped {
    if (kind === "raw") return store.rawBucket(name);
    if (kind === "typed") return store.bucket(name, { type: register(), definition });
    const needsHome = kind === "linearizable" && this.#setup.regions;
    return store.bucket(name, {
      definition: needsHome ? { ...definition, home: "eu" } : definition,
      schema: this.#setup.schema ? NUMBERS : undefined,
      mode: kind === "linearizable" ? kind : undefined,
      merge: { lww: "lww", merged: Math.max }[kind as string],
    });
  }

  async #create(store: Store, definition: object): Promise<void> {
    await this.#open(store, "b", definition, this.#kind === "raw" ? "lww" : this.#kind).get("a");
  }

  /** Lets copies reach the other region. */
  #settle(): Promise<void> {
    return this.#scenario.world.sleep(200);
  }

  #allowed({ group, key }: Place): Place {
    return { group: this.#setup.groups ? group : undefined, key };
  }

  get #places(): Place[] {
    const groups = this.#setup.groups ? ([undefined, "g"] as const) : [undefined];
    return groups.flatMap((group) => ([0, 1] as const).map((key) => ({ group, key })));
  }

  async #fill(bucket: Untyped): Promise<void> {
    for (const place of this.#places)
      await this.#write(bucket, { call: "put", place, hours: place.key ? undefined : 10 });
  }

  /** Only `lww` promises an order. In the other kinds, the program waits before it writes a key again. */
  async #writeAtOnce(all: readonly Drawn<typeof writes>[]): Promise<void> {
    const calls: Promise<void>[] = [];
    const last = new Map<string, Promise<void>>();
    for (const write of all) {
      const name = nameOf(this.#allowed(write.place));
      if (this.#kind !== "lww" && this.#kind !== "raw") await last.get(name);
      calls.push(this.#write(write.reopens ? this.#open(this.#app) : this.#bucket, write));
      last.set(name, calls.at(-1)!);
    }
    await Promise.all(calls);
  }

  /** Changes the model at once, and makes the call. A kind that lacks the call makes the nearest one. */
  async #write(whole: Untyped, { call, place: drawn, hours }: Write): Promise<void> {
    const kind = this.#kind;
    const place = this.#allowed(drawn);
    const [bucket, key, name] = [inGroup(whole, place), KEYS[place.key]!, nameOf(place)];
    const before = this.#model.get(name);
    const value = ++this.#count;
    const options = { ttlMs: hours && Math.round(hours * HOUR_MS) };
    if (call === "touch" && (kind === "lww" || kind === "raw")) {
      if (before?.hours) this.#model.set(name, { ...before, hours: Math.max(before.hours, 15) });
      expect(await bucket.touch(key, { ttlMs: 15 * HOUR_MS })).toBe(before !== undefined);
      return;
    }
    if (call === "update" && kind !== "raw" && kind !== "typed") {
      // An update never shortens an expiry unasked.
      const longest = Math.max(this.#bucketHours ?? 0, before?.hours ?? 0) || undefined;
      this.#model.set(name, { value, hours: hours ?? longest });
      const change = (found: Untyped): number => {
        expect(kind === "siblings" ? found.value : found).toBe(before?.value);
        return value;
      };
      return bucket.update(key, change, options);
    }
    const basis: Untyped[] = kind === "raw" ? [{ context: new Uint8Array(0) }] : [];
    if (kind === "siblings") basis.push(await inGroup(this.#app.rawBucket("b"), place).get(key));
    if (call === "delete" || call === "deleteMany") {
      this.#model.delete(name);
      if (call === "delete" || !bucket.deleteMany) return bucket.delete(key, ...basis);
      return bucket.deleteMany([kind === "siblings" ? { key, ...basis[0] } : key]);
    }
    this.#model.set(name, { value, hours: hours ?? this.#bucketHours });
    if (kind === "typed") return bucket.set(key, value, options);
    if (call === "putMany" && bucket.putMany)
      return bucket.putMany([{ key, value, basis: basis[0], ...options }]);
    return bucket.put(key, kind === "raw" ? json(value) : value, ...basis, options);
  }

  /** All keys with their reads, as this call tells them. */
  async *#read(call: string, bucket: Untyped): AsyncGenerator<[string, Untyped]> {
    const listed = ({ group, keyBytes }: LiveKey): string => `${group}/${keyBytes[0]}`;
    if ((call === "entries" || call === "keys") && bucket[call]) {
      for await (const entry of bucket[call]()) yield [listed(entry), entry];
      return;
    }
    if (call === "feed" && bucket.feed) {
      await bucket.enableFeed();
      const cursor = await bucket.feedCursor();
      await this.#fill(bucket);
      await this.#settle();
      for await (const { entries, caughtUp } of bucket.feed({ cursor })) {
        for (const entry of entries) yield [listed(entry), entry.read];
        if (caughtUp) return;
      }
    }
    for (const place of this.#places)
      yield [nameOf(place), await readOne(call, inGroup(bucket, place), place)];
  }

  async #check(call: string, bucket = this.#bucket): Promise<void> {
    const found: Model = new Map();
    for await (const [name, read] of this.#read(call, bucket)) {
      if (read === undefined || read.kind === "absent" || read.siblings?.length === 0) continue;
      const { bytes, value = bytes && Number(decodeUtf8(bytes)) } = read.siblings?.[0] ?? read;
      const { expiresAtMs } = read.siblings?.[0] ?? read;
      const leftMs = expiresAtMs - this.#scenario.world.time.nowMs();
      const hours = expiresAtMs && Math.round(leftMs / HOUR_MS);
      // The items of a data type expire one by one, and a read does not tell when.
      found.set(name, {
        value,
        hours: this.#kind === "typed" ? this.#model.get(name)?.hours : hours,
      });
    }
    if (call === "keys") expect(new Set(found.keys())).toEqual(new Set(this.#model.keys()));
    else expect(found).toEqual(this.#model);
  }

  async #copy(): Promise<void> {
    const copy = this.#open(this.#app, `copy-${++this.#count}`);
    if (!copy.putMany) return;
    const entries: object[] = [];
    const added = { siblings: { basis: "unseen" }, linearizable: { ifVersion: 0 } }[
      this.#kind as string
    ];
    for await (const entry of this.#bucket.entries()) entries.push({ ...entry, ...added });
    await copy.putMany(added ? entries : this.#bucket.entries());
    await this.#check("get", copy);
  }

  /** The other program stores what this one cannot read. */
  async #spoil(place: Place, call: string, cure: Write["call"]): Promise<void> {
    if (this.#kind === "raw" || this.#kind === "typed") return;
    await this.#other.buckets();
    const [raw, key] = [inGroup(this.#other.rawBucket("b"), place), KEYS[place.key]!];
    const bad = this.#setup.schema ? json("text") : { bytes: key, encoding: "bytes" };
    await raw.put(key, bad, await raw.get(key));
    await this.#settle();
    const decoding = call === "keys" || call === "feed" ? "entries" : call;
    const error: CoterieError = await this.#check(decoding).catch((thrown) => thrown);
    await this.#write(this.#bucket, { call: cure, place, hours: undefined });
    expect(error.code).toBe(this.#setup.schema ? "SCHEMA" : "UNREADABLE");
    for (const part of ['"b"', place.key ? "0xff" : '"a"', place.group ? '"g"' : ""])
      expect(error.message).toContain(part);
  }

  async #drop(leaves: "nothing" | "settings" | "oneCopy"): Promise<void> {
    await this.#other.dropBucket("b", { keepSettings: leaves === "settings" });
    this.#model.clear();
    if (leaves !== "settings") this.#bucketHours = undefined;
    if (leaves === "nothing" && this.#kind !== "raw") {
      this.#bucket = this.#open(this.#app);
    } else if (leaves !== "settings") {
      await this.#create(this.#other, { n: 1 });
      if (this.#kind !== "siblings") await this.#fill(this.#open(this.#other));
    }
    await this.#settle();
  }
}

async function readOne(call: string, bucket: Untyped, place: Place): Promise<Untyped> {
  const key = KEYS[place.key]!;
  if (call === "watch") for await (const read of bucket.watch(key)) return read;
  if (call === "getMany" && bucket.getMany) return (await bucket.getMany([key])).get(key);
  if (call === "range" && place.group) return (await bucket.range({ prefix: key })).entries[0];
  if (call === "watchRange" && place.group)
    for await (const { entries } of bucket.watchRange({ prefix: key })) return entries[0];
  return bucket.get(key);
}

it.each(KINDS)("a bucket of kind %s behaves like a map", async (kind) => {
  const steps = fc.array(fc.oneof(STEPS[0], ...STEPS), { maxLength: 20, size: "max" });
  const property = fc.property(setups, steps, async (setup, drawn) => {
    const scenario = await Scenario.begin(
      setup.regions ? { regions: { eu: 3, us: 3 } } : { nodes: 3 },
    );
    const { world, cluster } = scenario;
    const warnings: string[] = [];
    const storeOptions = { timeoutMs: 5_000, onWarning: (each: string) => warnings.push(each) };
    const start = async (name: string): Promise<Store> => {
      const where = { name, region: setup.regions ? name : undefined, world, cluster };
      return (await SdkProcess.start({ random: world.random, storeOptions, ...where })).store;
    };
    try {
      const run = new Run(kind, setup, scenario, await start("eu"), await start("us"));
      await world.until(run.follow(drawn), 600_000);
      expect(warnings).toEqual([]);
    } finally {
      await scenario.close();
    }
  });
  await fc.assert(property, { seed: 1 + KINDS.indexOf(kind), numRuns: RUNS });
});

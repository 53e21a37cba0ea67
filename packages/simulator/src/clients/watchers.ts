import { CoterieError, type RawRead, type Store, set } from "@coterie/client/core";
import { below } from "@coterie/core";
import { textOf } from "./client-answer.ts";
import type { Harness } from "./harness.ts";
import { SdkProcess } from "./sdk-process.ts";
import { orError } from "./single-writes.ts";
import type { Load, OptionalWorkload, RunFacts } from "./workload.ts";

type State = RawRead | { readonly entries: readonly RawRead[] };

/** A key or a page, with what its watcher has seen last. */
interface Subject {
  readonly name: string;
  readonly write: (value: number, options: { readonly ttlMs?: number }) => Promise<unknown>;
  readonly remove: () => Promise<unknown>;
  readonly read: (store: Store) => Promise<State>;
  readonly states: AsyncIterable<State>;
  seen?: string;
}

const MODES = ["siblings", "lww", "types", "linearizable"] as const;
/** One wait for a missed write, and one in which an older state is held back. */
const CATCH_UP_MS = 65_000;
/** Without faults. It is far less than a wait, so only a wake-up can achieve it. */
const PROMPT_MS = 3_000;
const TTL_MS = 2_000;
const STEP_MS = 100;
const EACH_NODE_MS = 1_000;

/** One process watches a key of each kind and a page, over unreliable connections. Another one writes them. */
export const watches: OptionalWorkload = {
  help: "more clients watch keys and a page while they change",
  stream: 101 * 2 ** 46,
  isJudgedLate: true,
  async begin(harness, facts) {
    const { regions } = harness.world.geography;
    for (const mode of MODES) await harness.createBucket(`watched-${mode}`, mode);
    const writer = await harness.startProcess("writer", { region: regions[0] });
    const watcher = await harness.startProcess("watcher", { region: regions.at(-1) });
    return new Watchers(harness, facts, writer, watcher);
  },
};

class Watchers implements Load {
  readonly #harness: Harness;
  readonly #facts: RunFacts;
  readonly #watcher: Store;
  readonly #subjects: Set<Subject>;
  #storesOfOneNode: Promise<Store[]> | undefined;
  #writes = 0;

  constructor(harness: Harness, facts: RunFacts, writer: SdkProcess, watcher: SdkProcess) {
    const subjects = subjectsOf(writer.store, watcher.store);
    this.#harness = harness;
    this.#facts = facts;
    this.#watcher = watcher.store;
    this.#subjects = new Set(subjects);
    for (const subject of subjects) void this.#follow(subject);
    harness.disturb(watcher);
    for (const subject of subjects) harness.loop(() => this.#write(subject));
  }

  async judge(): Promise<void> {
    await this.#harness.until(Promise.all([...this.#subjects].map((each) => this.#check(each))));
    this.#harness.close();
    await this.#harness.world.run(STEP_MS);
    for (const subject of this.#subjects) this.#blame(subject, "its watch outlives the store");
  }

  async #follow(subject: Subject): Promise<void> {
    let highest = 0;
    try {
      for await (const state of subject.states) {
        const version = ("version" in state && state.version) || undefined;
        if (version !== undefined && version <= highest)
          this.#blame(subject, `version ${version} comes after ${highest}`);
        highest = version ?? highest;
        subject.seen = inWords(state);
        this.#harness.count("watch", "ok");
        this.#harness.world.log.add("watcher", `sees ${subject.seen}`, subject.name);
      }
      if (!this.#harness.isOver) this.#blame(subject, "its watch has ended");
    } catch (error) {
      this.#blame(subject, `its watch has failed: ${error}`);
    }
    this.#subjects.delete(subject);
  }

  async #write({ write, remove }: Subject): Promise<void> {
    const { world, random } = this.#harness;
    const options = below(random, 4) === 0 ? { ttlMs: 1 + below(random, TTL_MS) } : {};
    await orError(below(random, 4) === 0 ? remove() : write(++this.#writes, options));
    // Pauses grow, so that a run of minutes stays cheap.
    await world.sleep(below(random, 400 + 10 * this.#writes));
  }

  async #check(subject: Subject): Promise<void> {
    const { world } = this.#harness;
    await this.#expectLatest(subject, CATCH_UP_MS, "the faults");
    await orError(subject.write(++this.#writes, {}));
    await this.#expectLatest(subject, PROMPT_MS, "a write");
    if (this.#facts.areClocksRight) {
      await orError(subject.write(++this.#writes, { ttlMs: TTL_MS }));
      await world.sleep(TTL_MS + 5 * STEP_MS);
      await this.#expectLatest(subject, PROMPT_MS, "an expiry");
    }
    await orError(subject.remove());
    await this.#expectLatest(subject, PROMPT_MS, "a delete");
  }

  async #expectLatest(subject: Subject, withinMs: number, after: string): Promise<void> {
    let latest = "";
    for (let waitedMs = STEP_MS; waitedMs <= withinMs; waitedMs += STEP_MS) {
      await this.#harness.world.sleep(STEP_MS);
      latest = await readInWords(subject, this.#watcher);
      if (latest === subject.seen) return;
      const asksEach = !this.#facts.areClocksRight && waitedMs % EACH_NODE_MS === 0;
      if (asksEach && (await this.#isLatestAtSomeNode(subject))) return;
    }
    this.#blame(
      subject,
      `${withinMs} ms after ${after}, its watcher has ${subject.seen}, and a read ${latest}`,
    );
  }

  /** A read's coordinator decides what has expired. So equal replicas give different results if clocks differ. */
  async #isLatestAtSomeNode(subject: Subject): Promise<boolean> {
    const { world, cluster, random } = this.#harness;
    this.#storesOfOneNode ??= Promise.all(
      cluster.ring.record.owners.map(async ({ id }) => {
        const { address, region } = cluster.node(id);
        const where = { name: `reader-${id}`, address, region, storeOptions: { discover: false } };
        const { store } = new SdkProcess({ world, cluster, random, ...where });
        this.#harness.own(store);
        await orError(store.ready(PROMPT_MS));
        return store;
      }),
    );
    const states = (await this.#storesOfOneNode).map((store) => readInWords(subject, store));
    return (await Promise.all(states)).some((state) => state === subject.seen);
  }

  #blame({ name }: Subject, detail: string): void {
    this.#harness.blame("watches", name, detail);
  }
}

function subjectsOf(writer: Store, watcher: Store): Subject[] {
  const siblings = writer.bucket<number>("watched-siblings");
  const room = writer.bucket<number>("watched-lww", { mode: "lww" }).group("room");
  const sets = writer.bucket("watched-types", { type: set<number>() });
  const register = writer.bucket<number>("watched-linearizable", { mode: "linearizable" });
  const rawRoom = (store: Store) => store.rawBucket(room.name).group("room");
  const page = { prefix: "p", limit: 3, reverse: true };
  const key = (
    name: string,
    bucket = (store: Store) => store.rawBucket(name),
  ): Omit<Subject, "write" | "remove"> => ({
    name,
    read: (store) => bucket(store).get("k"),
    states: bucket(watcher).watch("k"),
  });
  return [
    {
      ...key(siblings.name),
      write: (value, options) => siblings.put("k", value, "unseen", options),
      remove: () => siblings.update("k", () => undefined),
    },
    {
      ...key(room.name, rawRoom),
      write: (value, options) => room.put("k", value, options),
      remove: () => room.delete("k"),
    },
    {
      ...key(sets.name),
      write: (value, options) => sets.add("k", value, options),
      remove: () => sets.delete("k"),
    },
    {
      ...key(register.name),
      write: (value, options) => register.put("k", value, options),
      remove: () => register.delete("k"),
    },
    {
      name: "watched-page",
      read: (store) => rawRoom(store).range(page),
      states: rawRoom(watcher).watchRange(page),
      write: (value, options) => room.put(`p${value % 4}`, value, options),
      remove: () => room.delete("p3"),
    },
  ];
}

async function readInWords({ read }: Subject, store: Store): Promise<string> {
  const state = await orError(read(store));
  return state instanceof CoterieError ? state.message : inWords(state);
}

function inWords(state: State): string {
  return `[${"entries" in state ? state.entries.map(inWords) : state.siblings.map(({ bytes }) => textOf(bytes))}]`;
}

import { ByteReader, below, pick } from "@coterie/core";
import { isChangeOf, jsonOf } from "@coterie/data-types";
import type { Bucket } from "@coterie/quorum";
import type { MintCommand } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeVersions, EMPTY_VERSIONS } from "@coterie/versions";
import { checkConvergence } from "../checkers/convergence.ts";
import {
  faultOfCounter,
  faultOfOwnSet,
  faultOfRegister,
  faultsOfSet,
  type Increment,
  type TypedChange,
} from "../checkers/data-types.ts";
import type { Harness } from "./harness.ts";
import { TypedClient } from "./typed-client.ts";
import { TypedMap } from "./typed-map.ts";
import type { Load, LoadReport, OptionalWorkload, RunFacts } from "./workload.ts";

type MintedUpdate = Pick<MintCommand, "operationId" | "encodedContext" | "follows">;

const BUCKET: Bucket = { name: "typed", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "types" };
const KEYS = ["s0", "s1"];
/** Each client has a set that nobody else changes. */
const ownKeyOf = (client: number): string => `own${client}`;
const CLIENTS = 6;
const OWN_KEYS = Array.from({ length: CLIENTS }, (_, i) => ownKeyOf(i));
const REGISTER = "r0";
const COUNTER = "n0";
/** The value must stay exact. */
const INCREMENTS_MAX = 50;
const ELEMENTS = ["a", "b", "c"];
/** The longest pause of a client between two changes is one of these. */
const THINK_MS = [100, 300, 900];
const TIMEOUT_MS = 1_000;
/** Up to this long after a request, its copy to a second node arrives. */
const COPY_DELAY_MS = 3_000;
/** A client forgets what it has seen before one in this many changes. */
const FORGETS_IN = 40;
/** Number of rounds of waiting, each half a second longer than the last. */
const ROUNDS_MAX = 16;

/** Clients that change a few sets, a register, a counter and two maps, beside the other clients. */
export const types: OptionalWorkload = {
  help: "also let clients change sets, counters, registers and maps, which merge by themselves",
  stream: 13 * 2 ** 49,
  endsWithFaults: true,
  isJudgedLate: true,
  async begin(harness, facts) {
    await harness.createBucket(BUCKET.name, BUCKET.mode);
    return new TypedKeys(harness, facts);
  },
};

class TypedKeys implements Load {
  readonly #harness: Harness;
  readonly #facts: RunFacts;
  readonly #clients: readonly TypedClient[];
  readonly #changes = new Map<string, TypedChange[]>(
    [...KEYS, ...OWN_KEYS, REGISTER].map((key) => [key, []]),
  );
  readonly #dots = new Map<string, Map<string, { actor: string; counter: number }>>();
  readonly #increments: Increment[] = [];
  readonly #maps: readonly TypedMap[];

  constructor(harness: Harness, facts: RunFacts) {
    const { world, cluster, random } = harness;
    this.#harness = harness;
    this.#facts = facts;
    cluster.watch.onVersions = (key, versions, command) => {
      this.#noteDots(key, versions);
      if (!KEYS.includes(key)) return;
      for (const update of [command, ...(command.furtherUpdates ?? [])])
        this.#noteJoin(key, versions, update);
    };
    this.#clients = Array.from(
      { length: CLIENTS },
      (_, i) =>
        new TypedClient({
          name: `typed${i + 1}`,
          world,
          bucket: BUCKET.name,
          nodes: cluster.nodes.map(({ clientAddress }) => clientAddress),
          timeoutMs: TIMEOUT_MS,
          nodesMs: () => cluster.nodes[0]!.clock.nowMs(),
          copyDelayMs: facts.keepsDeletes ? COPY_DELAY_MS : 0,
          onChange: (key, change) => this.#changes.get(key)!.push(change),
        }),
    );
    this.#maps = [false, true].map(
      (isPlain, i) => new TypedMap({ key: `m${i}`, world, random, isPlain }),
    );
    const thinkMs = pick(random, THINK_MS);
    for (const [i, client] of this.#clients.entries()) {
      harness.own(client);
      harness.loop(() => this.#change(client, thinkMs, i));
    }
  }

  async #change(client: TypedClient, thinkMs: number, index: number): Promise<void> {
    const { world, random } = this.#harness;
    // Each client has an element that it changes more often than the others.
    const favourite = ELEMENTS[index % ELEMENTS.length]!;
    await world.sleep(below(random, thinkMs));
    const key = pick(random, KEYS);
    const one = below(random, 2) === 0 ? favourite : pick(random, ELEMENTS);
    const other = pick(random, ELEMENTS);
    const dice = below(random, 10);
    if (below(random, FORGETS_IN) === 0) client.vanish();
    if (below(random, 4) === 0) await this.#changeOwn(client, index);
    else if (below(random, 6) === 0) await pick(random, this.#maps).change(client);
    else if (below(random, 8) === 0) await client.set(REGISTER);
    else if (below(random, 20) === 0) await client.clear(key);
    else if (below(random, 5) === 0) await this.#increment(client);
    else if (dice < 1) await client.get(key);
    else if (dice < 3 && one !== other) await client.change(key, [other, one], []);
    else if (dice < 5) await client.change(key, [one], []);
    else if (dice < 8) await client.change(key, [], [one]);
    else if (one !== other) await client.change(key, [one], [other]);
  }

  /**
   * Makes some changes without a pause, so that earlier ones are still on their way. Strict reads see all that this
   * client has written, so one plain account says what must be there in the end. Every second client does this as
   * programs in other languages do.
   */
  async #changeOwn(client: TypedClient, index: number): Promise<void> {
    const { random } = this.#harness;
    const key = ownKeyOf(index);
    const options = { strict: true, limitedShare: 0, isPlain: index % 2 === 1 };
    for (let changes = 1 + below(random, 6); changes > 0; changes--) {
      const some = ELEMENTS.filter(() => below(random, 2) === 0);
      const others = ELEMENTS.filter((element) => !some.includes(element));
      const dice = below(random, 6);
      if (dice === 0) await client.clear(key, options);
      else if (some.length === 0) continue;
      else if (dice < 3) await client.change(key, some, [], options);
      else if (dice === 3) await client.change(key, some, others, options);
      else await client.change(key, [], some, options);
    }
  }

  async #increment(client: TypedClient): Promise<void> {
    if (this.#increments.length === INCREMENTS_MAX) return;
    const increment: Increment = { by: 2 ** this.#increments.length, outcome: "pending" };
    this.#increments.push(increment);
    increment.outcome = await client.increment(COUNTER, increment.by);
  }

  report(): LoadReport {
    const tally: Record<string, number> = {};
    const count = (kind: string, { outcome }: { readonly outcome: string }): void => {
      const name = `${kind} ${outcome}`;
      tally[name] = (tally[name] ?? 0) + 1;
    };
    for (const [key, changes] of this.#changes) {
      for (const each of changes) {
        count(key === REGISTER ? "set" : each.taken === undefined ? "add" : "remove", each);
      }
    }
    for (const each of this.#increments) count("increment", each);
    for (const each of this.#maps.flatMap(({ changes }) => changes))
      count(`map ${each.type}`, each);
    return { types: tally };
  }

  async judge(): Promise<void> {
    const { world, cluster } = this.#harness;
    const { areClocksRight, keepsDeletes } = this.#facts;
    const all = [...KEYS, ...OWN_KEYS, REGISTER, COUNTER, ...this.#maps.map(({ key }) => key)];
    let final = await cluster.finalState(BUCKET, all);
    for (let round = 1; round <= ROUNDS_MAX && checkConvergence(final).length > 0; round++) {
      await world.run(round * 500);
      final = await cluster.finalState(BUCKET, all);
    }
    const violations = checkConvergence(final);
    this.#harness.violations.push(...violations);
    const dotsOf = (id: string) => [...(this.#dots.get(id)?.values() ?? [])];
    const isCrowded = (key: string): boolean => cluster.watch.crowdedKeys.has(key);
    for (const key of violations.length > 0 ? [] : KEYS) {
      await this.#check("sets", key, (shown) =>
        faultsOfSet(this.#changes.get(key)!, final.get(key)![0]!, shown, dotsOf, isCrowded(key)),
      );
    }
    // If no delete is forgotten, a set that only one client has changed must be exact.
    for (const key of keepsDeletes ? OWN_KEYS : []) {
      await this.#check("sets", key, (shown) =>
        isCrowded(key) ? [] : [faultOfOwnSet(this.#changes.get(key)!, shown)],
      );
    }
    // If clocks differ, nobody can tell which value of a register is the last one.
    await this.#check("registers", REGISTER, (shown) =>
      areClocksRight ? [faultOfRegister(this.#changes.get(REGISTER)!, shown)] : [],
    );
    await this.#check("counters", COUNTER, ([sum = 0]) => [
      faultOfCounter(this.#increments, Number(sum)),
    ]);
    for (const map of this.#maps)
      await this.#check("maps", map.key, ([json]) => map.faultsOf(json));
  }

  async #check(
    checker: string,
    key: string,
    faultsOf: (shown: readonly string[]) => readonly (string | undefined)[],
  ): Promise<void> {
    const harness = this.#harness;
    const read = () => this.#clients[0]!.get(key);
    const shown = await harness.until(harness.insist(key, "it cannot be read", read));
    for (const fault of shown ? faultsOf(shown) : []) harness.blame(checker, key, fault);
  }

  #noteDots(key: string, versions: Uint8Array): void {
    if (!this.#changes.has(key)) return;
    for (const { operationId, dot, twins = [] } of decodeVersions(versions).siblings) {
      const dots = this.#dots.get(operationId) ?? new Map();
      this.#dots.set(operationId, dots);
      for (const each of [dot, ...twins.map((twin) => twin.dot)]) {
        dots.set(`${each.actor}:${each.counter}`, each);
      }
    }
  }

  /** A node joins the entries of a request's elements when there are many: it adds each of them once more by itself. */
  #noteJoin(
    key: string,
    versions: Uint8Array,
    { operationId, encodedContext: context, follows }: MintedUpdate,
  ): void {
    const changes = this.#changes.get(key)!;
    if (changes.some(({ id }) => id === operationId)) return;
    const { siblings } = decodeVersions(versions);
    for (const { operationId: id } of siblings) {
      if (!isChangeOf(id, operationId) || changes.some((each) => each.id === id)) continue;
      const joined = siblings.filter((version) => version.operationId === id);
      const [element] = JSON.parse(jsonOf({ ...EMPTY_VERSIONS, siblings: joined })!) as string[];
      changes.push({
        id,
        client: "nodes",
        element: element!,
        seen: { context: IntervalClock.decode(new ByteReader(context)), follows },
        strict: false,
        beganMs: this.#harness.world.time.monotonicMs(),
        endMs: Number.POSITIVE_INFINITY,
        outcome: "inDoubt",
      });
    }
  }
}

import { below, type NodeId, pick, SeededRandom } from "@coterie/core";
import { expect, it } from "vitest";
import { Scenario } from "../src/scenario/scenario.ts";

const KEYS = Array.from({ length: 6 }, (_, i) => `key-${i}`);
const STEPS = 7;
/** Time until the others know that a node is away, and until a node that is back has got what it missed. */
const NOTICED_MS = 15_000;
const BACK_MS = 12_000;
const HARM = ["crash", "wipe", "isolate", "ring", "part"] as const;

/** Harms a cluster that collects all the time, one fault at a time, and tries every node that is left. */
class Trial {
  readonly refused: string[] = [];
  readonly #random: SeededRandom;
  readonly #scenario: Scenario;
  readonly #ids: readonly NodeId[];
  readonly #story: string[] = [];

  constructor(seed: number, scenario: Scenario) {
    this.#random = new SeededRandom(seed);
    this.#scenario = scenario;
    this.#ids = scenario.cluster.nodes.map(({ id }) => id);
  }

  async step(): Promise<void> {
    const scenario = this.#scenario;
    const one = pick(this.#random, this.#ids);
    const harm = pick(this.#random, HARM);
    this.#story.push(`${harm} ${one}`);
    for (const key of KEYS) {
      if (below(this.#random, 2) === 0)
        await scenario.via(pick(this.#random, this.#ids)).delete(key);
    }
    if (harm === "ring") await this.#changeRing(one);
    else if (harm === "part") await this.#part(pick(this.#random, KEYS));
    else await this.#without(one, harm);
    scenario.heal();
    await scenario.run(BACK_MS);
  }

  async #without(one: NodeId, harm: "crash" | "wipe" | "isolate"): Promise<void> {
    const scenario = this.#scenario;
    if (harm === "isolate") scenario.isolate(one);
    else scenario.crash(one);
    if (harm === "wipe") scenario.machine(one).wipe();
    await scenario.run(NOTICED_MS);
    const others = this.#ids.filter((id) => id !== one);
    await this.#writeAt(others, KEYS);
    if (harm !== "isolate") await scenario.start(one);
  }

  /** Writes while the change goes on. */
  async #changeRing(one: NodeId): Promise<void> {
    const owners = this.#owners;
    const isOwner = owners.includes(one);
    if (isOwner && owners.length < 5) return;
    const joined = { kind: "join", nodes: [{ id: one, weight: 1, zone: "" }] } as const;
    const change = isOwner ? ({ kind: "leave", nodes: [one] } as const) : joined;
    void this.#scenario.cluster.changeRing(owners[0]!, change, false);
    await this.#scenario.run(below(this.#random, 1_500));
    await this.#writeAt(this.#ids, KEYS);
  }

  /** Cuts off all primaries of a key. At least two owners are left on this side. */
  async #part(key: string): Promise<void> {
    const scenario = this.#scenario;
    const primaries = scenario.nodesOf(key).slice(0, 3);
    const others = this.#ids.filter((id) => !primaries.includes(id));
    const able = others.filter((id) => this.#owners.includes(id));
    if (able.length < 2 || scenario.cluster.ring.record.phase !== "stable") return;
    scenario.splitNetwork(primaries, others);
    await scenario.run(NOTICED_MS);
    await this.#writeAt(others, [key]);
  }

  async #writeAt(nodes: readonly NodeId[], keys: readonly string[]): Promise<void> {
    for (const node of nodes) {
      for (const key of keys) {
        const value = `${this.#story.length} at ${node}`;
        const { outcome } = await this.#scenario.client("writer").via(node).put(key, value);
        if (outcome === "ok") continue;
        this.refused.push(`${this.#story.join(", ")}: ${key} at ${node} is ${outcome}`);
      }
    }
  }

  get #owners(): NodeId[] {
    return this.#scenario.cluster.ring.record.owners.map(({ id }) => id);
  }
}

/** The checkers judge the writes that were acknowledged. This test checks which writes must be acknowledged. */
it("any node takes every write while two owners are within its reach", async () => {
  const seed = 1;
  const collection = { graceMs: 0, intervalMs: 7_000 };
  const scenario = await Scenario.begin({ seed, nodes: 6, owners: 5, cell: "all", collection });
  const trial = new Trial(seed, scenario);
  for (let step = 0; step < STEPS; step++) await trial.step();
  expect(trial.refused).toEqual([]);
  expect(await scenario.settle()).toEqual([]);
});

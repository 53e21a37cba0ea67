import type { NodeId } from "@coterie/core";
import { expect, test } from "vitest";
import { testScenes } from "../../test/sample.ts";
import type { Act } from "../world/act.ts";
import { Experiment, type ShownCall } from "../world/experiment.ts";
import { opinionsOf } from "../world/opinions.ts";
import { Player } from "../world/player.ts";
import { get, hasTombstone, holdersOf, othersOf, part, put, valuesAt } from "./acts.ts";
import { scenes } from "./index.ts";
import { compareLogicalClocks } from "./logical-clocks.ts";
import type { Trial } from "./scene.ts";
import { recoverySeconds } from "./storm.ts";

/** A visitor who tries what a scene asks, after `steps` of its steps. */
class Visitor {
  readonly player: Player;

  private constructor(player: Player) {
    this.player = player;
  }

  static async after(id: string, steps = Number.POSITIVE_INFINITY): Promise<Visitor> {
    const scene = scenes.find((each) => each.id === id)!;
    const player = new Player(await Experiment.begin(scene.settings));
    for (const { beats } of scene.steps.slice(0, steps)) {
      player.begin(beats);
      await player.finish();
    }
    return new Visitor(player);
  }

  get experiment(): Experiment {
    return this.player.experiment;
  }

  async do(acts: readonly Act[], thenMs = 0): Promise<void> {
    for (const act of acts) this.experiment.do(act);
    await this.player.advance(thenMs);
  }

  /** What a client was told: "ok", what it read, or how it failed. */
  async ask(act: Act): Promise<string> {
    this.player.do(act);
    await this.player.finish();
    const { told } = this.last;
    return told?.outcome === "ok" && "values" in told ? told.values.join() : told!.outcome;
  }

  /** Uses a button beside the question of the scene. */
  async press({ beats }: Trial): Promise<void> {
    this.player.try(beats);
    await this.player.finish();
  }

  /** Uses all buttons beside the question of a scene, one after the other. */
  async try(id: string): Promise<void> {
    for (const trial of scenes.find((each) => each.id === id)!.trials!) await this.press(trial);
  }

  get last(): ShownCall {
    return this.experiment.calls.at(-1)!;
  }
}

const off = (node: NodeId): Act => ({ type: "kill", node });
const burn = (node: NodeId): Act => ({ type: "burn", node });

/** What each answer says, tried out. */
const TRIALS: Record<string, () => Promise<void>> = {
  async cells() {
    const visitor = await Visitor.after("cells");
    await visitor.try("cells");
    const { calls } = visitor.experiment;
    const unread = calls.filter(({ told }) => told?.outcome !== "ok").map(({ key }) => key);
    expect(unread).toEqual(visitor.experiment.keysOn("n3"));
    expect(unread.length).toBeGreaterThan(2);
  },
  async ocean() {
    const visitor = await Visitor.after("ocean");
    await visitor.try("ocean");
    expect(visitor.experiment.calls.slice(-2)).toMatchObject([
      { value: "Kyiv", told: { outcome: "ok" } },
      { client: "bob", told: { values: ["Lima", "Oslo"] } },
    ]);
  },
  async bookmark() {
    const visitor = await Visitor.after("bookmark");
    await visitor.try("bookmark");
    expect(visitor.experiment.calls.at(-1)!.told).toMatchObject({
      outcome: "failed",
      reason: expect.stringContaining("bookmark"),
    });
  },
  async hello() {
    const visitor = await Visitor.after("hello");
    await visitor.do([off("n1"), { type: "move", client: "alice", node: "n5" }]);
    expect(await visitor.ask(get("bob", "greeting", { r: 2 }))).toBe("hello");
    expect(await visitor.ask(put("alice", "greeting", "new", { w: 2 }))).toBe("ok");
    expect(visitor.last.told?.primaries).toBe(1);
  },
  async "did-it-happen"() {
    const visitor = await Visitor.after("did-it-happen");
    await visitor.do([off("n1")]);
    expect(await visitor.ask(put("alice", "milk", "more"))).toBe("failed");
  },
  async following() {
    const visitor = await Visitor.after("following", 1);
    const bob = visitor.experiment.followers.get("bob")!;
    await visitor.do([{ type: "cut", from: "bob", to: "n3" }, put("alice", "D", "D")], 3_000);
    expect(bob.keys.join("")).toBe("ABC");
    await visitor.do([{ type: "heal" }], 5_000);
    expect(bob.keys.join("")).toBe("ABCD");
  },
  async again() {
    const visitor = await Visitor.after("again", 1);
    expect(visitor.experiment.observed.mints.find(({ key }) => key === "table 4")?.node).toBe("n2");
    await visitor.do([off("n2")]);
    expect(await visitor.ask({ type: "retry", client: "alice" })).toBe("ok");
    expect(valuesAt(visitor.experiment, "n3", "table 4")).toEqual(["tea"]);
  },
  async suspicion() {
    const visitor = await Visitor.after("suspicion");
    const { experiment } = visitor;
    const [sleep, wake] = scenes.find(({ id }) => id === "suspicion")!.trials!;
    for (const restMs of [0, 300, 600, 900]) {
      const sinceMs = experiment.elapsedMs;
      const first = (wanted: string): number =>
        experiment.observed.news.find(
          ({ atMs, about, state }) => atMs >= sinceMs && about === "n4" && state === wanted,
        )!.atMs - sinceMs;
      for (let seconds = 0; seconds < 12; seconds++) await visitor.press(sleep!);
      expect(first("dead")).toBeGreaterThan(5_000);
      expect(first("dead")).toBeLessThan(12_000);
      expect(first("dead") - first("suspected")).toBeGreaterThan(3_990);
      await visitor.press(wake!);
      expect(opinionsOf(experiment, "n4").filter(({ state }) => state === "dead")).toEqual([]);
      await visitor.do([], 10_000 + restMs);
    }
  },
  async illness() {
    const visitor = await Visitor.after("illness");
    await visitor.do([{ type: "disk", node: "n2", ms: 1_200 }]);
    expect(visitor.experiment.homes.get("alice")).toBe("n2");
    expect(await visitor.ask(put("alice", "photo", "lake", { w: 2 }))).toBe("ok");
    expect(visitor.last.endMs! - visitor.last.beganMs).toBeGreaterThan(500);
  },
  async promise() {
    const visitor = await Visitor.after("promise");
    const { experiment } = visitor;
    const [burnt] = experiment.primaries("chapter 2");
    await visitor.do([{ type: "start", node: burnt! }], 10_000);
    expect(holdersOf(experiment, "chapter 2", "chapter 2")).toContain(burnt);
    const others = await Visitor.after("promise");
    await others.do(holdersOf(others.experiment, "chapter 2", "chapter 2").map(burn), 5_000);
    expect(holdersOf(others.experiment, "chapter 2", "chapter 2")).toEqual([]);
  },
  async distance() {
    const visitor = await Visitor.after("distance");
    await visitor.do([burn(visitor.experiment.primaries("letter")[2]!)], 8_000);
    const save = (w: number, strict: boolean) =>
      visitor.ask(put("alice", "letter", `${w}`, { w, strict }));
    expect([await save(1, true), await save(2, true), await save(3, true)]).toEqual([
      "ok",
      "ok",
      "failed",
    ]);
    expect(await save(3, false)).toBe("ok");
  },
  async quorums() {
    const visitor = await Visitor.after("quorums");
    await visitor.do([off(visitor.experiment.primaries("price")[2]!)], 300);
    const write = (strict: boolean) => visitor.ask(put("alice", "price", "50", { w: 3, strict }));
    expect(await write(true)).toBe("failed");
    expect(await write(false)).toBe("ok");
    expect(await visitor.ask(get("bob", "price", { r: 1, strict: true }))).toBe("50");
  },
  async cut() {
    const visitor = await Visitor.after("cut");
    const home = visitor.experiment.homes.get("alice")!;
    const others = visitor.experiment.nodes.filter((id) => id !== home);
    await visitor.do(part([home], others.slice(1)), 8_000);
    expect(await visitor.ask(put("alice", "seat 8", "Alice"))).toBe("ok");
    await visitor.do(part([home], others), 8_000);
    expect(await visitor.ask(put("alice", "seat 8", "Alice"))).toBe("failed");
  },
  async neighbour() {
    const visitor = await Visitor.after("neighbour");
    const [a, b, c] = visitor.experiment.primaries("party") as [NodeId, NodeId, NodeId];
    await visitor.do(part([a, ...othersOf(visitor.experiment, "party")], [b, c]), 8_000);
    expect(await visitor.ask(put("alice", "party", "at 9", { w: 2, strict: true }))).toBe("failed");
  },
  async comparing() {
    const visitor = await Visitor.after("comparing", 2);
    const [a, b, absent] = visitor.experiment.primaries("recipe") as [NodeId, NodeId, NodeId];
    await visitor.do([burn(a), burn(b), { type: "start", node: absent }], 15_000);
    expect(holdersOf(visitor.experiment, "recipe", "more salt")).toEqual([]);
    expect(valuesAt(visitor.experiment, absent, "recipe")).toEqual(["salt"]);
  },
  async carts() {
    const visitor = await Visitor.after("carts");
    const { experiment } = visitor;
    const [a, b] = experiment.primaries("cart") as [NodeId, NodeId];
    const [cut, mend] = scenes.find(({ id }) => id === "carts")!.trials!;
    await visitor.press(cut!);
    for (const value of ["jam", "tea"]) await visitor.ask(put("ann", "cart", value));
    for (const value of ["rice", "salt"]) await visitor.ask(put("ben", "cart", value));
    await visitor.do([{ type: "move", client: "ann", node: b }]);
    await visitor.ask(put("ann", "cart", "cake"));
    await visitor.press(mend!);
    expect(valuesAt(experiment, a, "cart").sort()).toEqual(["cake", "salt"]);

    await visitor.do([
      { type: "move", client: "ann", node: a },
      ...cut!.beats[0]!.acts(experiment),
    ]);
    expect(await visitor.ask(put("ann", "cart", "figs"))).toBe("inDoubt");
    await visitor.ask(put("ann", "cart", "nuts"));
    await visitor.press(mend!);
    expect(valuesAt(experiment, a, "cart")).toEqual(expect.arrayContaining(["figs", "nuts"]));
  },
  async "new-then-old"() {
    const visitor = await Visitor.after("new-then-old", 4);
    await visitor.try("new-then-old");
    expect(holdersOf(visitor.experiment, "score", "3:0").length).toBe(2);
    expect(await visitor.ask(get("ann", "score"))).toBe("3:0");
    expect(await visitor.ask(get("ben", "score"))).toBe("3:0");
  },
  async clocks() {
    const visitor = await Visitor.after("clocks");
    await visitor.ask(get("ann", "price"));
    await visitor.ask(put("ann", "price", "12"));
    expect(await visitor.ask(get("ben", "price"))).toBe("12");
  },
  async forgetting() {
    const visitor = await Visitor.after("forgetting", 2);
    const { experiment } = visitor;
    const absent = experiment.primaries("secret")[2]!;
    await visitor.do([burn(absent), { type: "start", node: absent }], 60_000);
    expect(experiment.nodes.filter((id) => hasTombstone(experiment, id, "secret"))).toEqual([]);
    expect(experiment.nodes.filter((id) => valuesAt(experiment, id, "secret").length > 0)).toEqual(
      [],
    );
  },
  async newcomer() {
    const visitor = await Visitor.after("newcomer", 1);
    const { experiment } = visitor;
    await visitor.do([off("n2"), { type: "join", node: "n6" }], 15_000);
    expect(experiment.keysOn("n6").length).toBeGreaterThan(5);
    expect(experiment.scenario.cluster.ring.record.phase).toBe("joining");
    await visitor.do([{ type: "start", node: "n2" }], 15_000);
    expect(experiment.scenario.cluster.ring.record.phase).toBe("stable");
  },
  async forum() {
    const visitor = await Visitor.after("forum");
    const far = visitor.experiment.homes.get("carol")!;
    await visitor.ask(put("ann", "question", "Coffee?"));
    await visitor.do([{ type: "move", client: "ann", node: far }]);
    expect(await visitor.ask(get("ann", "question"))).not.toBe("Coffee?");
    await visitor.do([{ type: "move", client: "ann", node: visitor.experiment.homes.get("ben")! }]);
    await visitor.ask(put("ann", "answer", "Milk?"));
    await visitor.do([{ type: "move", client: "ann", node: far }]);
    expect(await visitor.ask(get("ann", "answer", { r: 2 }))).toContain("Milk?");
  },
  async likes() {
    const visitor = await Visitor.after("likes", 5);
    await visitor.try("likes");
    expect(await visitor.ask(get("ann", "all tags"))).toBe("cats");
    await visitor.do([{ type: "heal" }], 5_000);
    expect(await visitor.ask(get("ann", "all tags"))).toBe("cats, fun, music");
  },
  async coins() {
    const visitor = await Visitor.after("coins");
    await visitor.do([{ type: "heal" }], 500);
    await visitor.ask(get("clerk", "Ann has"));
    await visitor.do([put("clerk", "Ann has", "90"), put("colleague", "Ann has", "90")], 500);
    const { experiment } = visitor;
    const held = experiment
      .primaries("Ann has")
      .flatMap((id) => valuesAt(experiment, id, "Ann has"));
    expect(new Set(held)).toEqual(new Set(["90"]));
  },
  async leader() {
    const visitor = await Visitor.after("leader");
    const { experiment } = visitor;
    await visitor.try("leader");
    expect(experiment.calls.slice(-2).map(({ told }) => told)).toMatchObject([
      { outcome: "failed", reason: expect.stringContaining("is decided in another key") },
      { outcome: "ok", values: ["30"] },
    ]);
    const write = experiment.calls.find((call) => call.value === "80")!;
    expect(write.endMs! - write.beganMs).toBeLessThan(900);
  },
  async crowd() {
    const visitor = await Visitor.after("crowd");
    await visitor.try("crowd");
    const { calls } = visitor.experiment;
    const write = calls.find(({ value }) => value === "it thaws")!;
    const { told, beganMs } = visitor.last;
    expect(beganMs).toBeGreaterThanOrEqual(write.endMs!);
    expect(told).toMatchObject({ outcome: "ok", values: ["it thaws"] });
  },
  async storm() {
    const visitor = await Visitor.after("storm");
    await visitor.try("storm");
    const [naive, , twice] = visitor.experiment.loads;
    expect(twice!.total("ok")).toBeGreaterThan(naive!.total("ok"));
    expect(recoverySeconds(twice!)).toBeLessThan(4);
    expect(twice!.total("inDoubt", 8)).toBe(0);
    expect(twice!.total("attempts", 8)).toBe(twice!.total("offered", 8));
  },
  async operators() {
    const visitor = await Visitor.after("operators", 1);
    await visitor.try("operators");
    expect(visitor.experiment.orders.slice(2).map(({ outcome }) => outcome)).toEqual([
      expect.stringContaining("too few owners answer"),
      expect.stringContaining("too few owners answer"),
    ]);
  },
  async sleeper() {
    const visitor = await Visitor.after("sleeper");
    expect(await visitor.ask(get("alice", "guarded record"))).toBe("101");
    await visitor.try("sleeper");
    expect(visitor.last.told).toMatchObject({ outcome: "ok", values: ["102"] });
  },
  async "nobody-wins"() {
    const visitor = await Visitor.after("nobody-wins", 0);
    await visitor.try("nobody-wins");
    const { orders, elapsedMs } = visitor.experiment;
    const outcomes = orders.map(({ outcome = "" }) => outcome.split(":")[0]);
    expect(outcomes.sort()).toEqual(["done", "refused"]);
    expect(elapsedMs).toBeLessThan(2_000);
  },
};

const answered = scenes.filter(({ steps }) => steps.length > 0);

test("Ten coins: the write that was stuck never arrives, so nothing is right before there is a note", async () => {
  const { player, experiment } = await Visitor.after("coins", 2);
  player.begin(scenes.find(({ id }) => id === "coins")!.steps[2]!.beats);
  while (holdersOf(experiment, "note", "90, 10").length === 0) {
    await player.advance(1);
    expect(holdersOf(experiment, "Ben has", "10")).toEqual([]);
  }
});

/** These play a load, or a long time of the cluster. */
const COSTLY = ["storm", "suspicion", "forgetting", "newcomer", "sleeper", "promise"];

testScenes(
  answered,
  "the answer to its question is true",
  ({ id }) => TRIALS[id]!(),
  (id) => !COSTLY.includes(id),
);

/** What the logical clocks say about the last puts of Ann and Ben, after steps of the scene on clocks and `acts`. */
async function logicalClocksAfter(steps: number, ...acts: Act[]): Promise<string[]> {
  const visitor = await Visitor.after("clocks", steps);
  for (const act of acts) await visitor.ask(act);
  const { calls } = visitor.experiment;
  const lastPut = (of: string) =>
    calls.findLast(({ client, kind }) => client === of && kind === "put")!;
  visitor.experiment.close();
  return compareLogicalClocks(calls, lastPut("ben"), lastPut("ann")).map(({ text }) =>
    text.replaceAll("\u00a0", " "),
  );
}

test("Lamport clocks order two concurrent writes, and vector clocks detect them", async () => {
  const [lamport, vector] = await logicalClocksAfter(3);
  expect(lamport).toContain(
    "Ann’s write gets 1, and Ben’s write gets 2. So Ben’s write is “last”.",
  );
  expect(vector).toMatch(/\[Ann 1, Ben 0\].*\[Ann 0, Ben 2\].*are concurrent/);
});

test("both logical clocks put a write after the value that its writer has read", async () => {
  const [lamport, vector] = await logicalClocksAfter(
    3,
    get("ann", "price"),
    put("ann", "price", "12"),
  );
  expect(lamport).toContain(
    "Ben’s write gets 2, and Ann’s write gets 4. So Ann’s write is “last”.",
  );
  expect(vector).toMatch(/\[Ann 0, Ben 2\].*\[Ann 3, Ben 2\].*No counter is lower in Ann’s write/);
});

test("names decide between equal Lamport clocks", async () => {
  const [lamport] = await logicalClocksAfter(2, put("ann", "price", "13"));
  expect(lamport).toContain("Ben’s write is “last”, by the order of the names");
});

// What a visitor does and reads, for the tests that need no browser.
import { decodeAddress, encodeAddress } from "../src/page/address.ts";
import { Visit } from "../src/page/visit.ts";
import { get, put } from "../src/scenes/acts.ts";
import { scenes } from "../src/scenes/index.ts";
import type { Finding, Scene } from "../src/scenes/scene.ts";
import type { VisitorAct } from "../src/world/act.ts";
import type { Experiment } from "../src/world/experiment.ts";

export const NEXT = { type: "next" } as const;

export function sceneOf(id: string): Scene {
  return scenes.find((scene) => scene.id === id)!;
}

export function enter(id: string): Promise<Visit> {
  return Visit.open({ scene: sceneOf(id), story: "first", clicks: [], endMs: 0 });
}

export function addressOf({ recording }: Visit): string {
  return encodeAddress({ ...recording, bet: 0 });
}

/** Leaves a visit, and opens its address. */
export function reload(visit: Visit): Promise<Visit> {
  visit.close();
  return Visit.open(decodeAddress(addressOf(visit))!);
}

/** Does one thing after the other, and waits after each until time stops. */
export async function play(visit: Visit, ...acts: readonly VisitorAct[]): Promise<void> {
  for (const act of acts) {
    await visit.do(act);
    await visit.finish();
  }
}

export async function playSteps(visit: Visit): Promise<void> {
  while (visit.allows(NEXT)) await play(visit, NEXT);
}

/** Plays a scene, goes back if its question asks for that, does the exercise, and plays the steps that are left. */
export async function afterExercise(id: string): Promise<Visit> {
  const visit = await Visit.unchanged(sceneOf(id), "first");
  const { triedBeforeStep } = visit.scene;
  if (triedBeforeStep !== undefined) await visit.goTo(visit.stepsMs[triedBeforeStep - 1]!);
  await play(visit, ...exerciseOf(visit));
  await playSteps(visit);
  return visit;
}

export function linesOf(findings: readonly Finding[] = []): string[] {
  return findings.map(({ subject, text }) => `${subject}: ${text}`);
}

/** What the question at the end of a scene asks for. Default: the buttons beside it, one after the other. */
export function exerciseOf({ scene, experiment }: Visit): readonly VisitorAct[] {
  return EXERCISES[scene.id]?.(experiment) ?? scene.trials!.map((_, index) => trial(index));
}

const trial = (index: number): VisitorAct => ({ type: "try", trial: index });
const off = (node: string): VisitorAct => ({ type: "kill", node });
const burn = (node: string): VisitorAct => ({ type: "burn", node });
const strict = true;

const EXERCISES: Readonly<Record<string, (experiment: Experiment) => readonly VisitorAct[]>> = {
  hello: () => [off("n1"), get("bob", "greeting")],
  "did-it-happen": () => [off("n1"), put("alice", "milk", "more")],
  again: () => [off("n2"), { type: "retry", client: "alice" }],
  suspicion: () => [...Array<VisitorAct>(12).fill(trial(0)), trial(1)],
  illness: () => [{ type: "disk", node: "n2", ms: 1_200 }, put("alice", "photo", "new", { w: 2 })],
  promise: (experiment) => experiment.primaries("chapter 2").slice(1).map(burn),
  distance: (experiment) => [
    burn(experiment.primaries("letter")[2]!),
    ...[1, 2, 3].map((w) => put("alice", "letter", `new ${w}`, { w, strict })),
  ],
  quorums: (experiment) => [
    off(experiment.primaries("price")[2]!),
    put("alice", "price", "50", { w: 3, strict }),
    get("bob", "price", { r: 1, strict }),
  ],
  cut({ nodes, homes }) {
    const from = homes.get("alice")!;
    const cuts = nodes
      .filter((to) => to !== from)
      .map((to) => ({ type: "cut", from, to }) as const);
    return [...cuts, put("alice", "seat 8", "new")];
  },
  neighbour: () => [trial(0), put("alice", "party", "at 9", { strict }), trial(1)],
  comparing: (experiment) => experiment.primaries("recipe").slice(0, 2).map(burn),
  carts: () => [trial(0), put("ann", "cart", "jam"), put("ben", "cart", "rice"), trial(1)],
  clocks: () => [get("ann", "price"), put("ann", "price", "12"), get("ben", "price")],
  forgetting: (experiment) => [burn(experiment.primaries("secret")[2]!)],
  "new-then-old": () => [trial(0), get("ann", "score"), get("ben", "score")],
  forum: ({ homes }) => [
    put("ann", "question", "Coffee?"),
    { type: "move", client: "ann", node: homes.get("carol")! },
    get("ann", "question", { r: 1 }),
  ],
  coins: () => [put("colleague", "Ann has", "90"), get("colleague", "Ann has")],
  newcomer: () => [off("n2")],
  following: () => [
    { type: "cut", from: "bob", to: "n3" },
    put("alice", "D", "D"),
    { type: "mend", from: "bob", to: "n3" },
  ],
};

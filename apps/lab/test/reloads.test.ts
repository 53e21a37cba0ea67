// A run and all that is said about it follow from its address. PROPERTY_SEED draws other moments and other acts.
import { below, pick, type Random, SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import { decodeAddress } from "../src/page/address.ts";
import { Visit } from "../src/page/visit.ts";
import { whoAnswered } from "../src/page/who-answered.ts";
import { get, put } from "../src/scenes/acts.ts";
import { scenes } from "../src/scenes/index.ts";
import type { Scene } from "../src/scenes/scene.ts";
import { captionsOfStep } from "../src/stage/captions.ts";
import { clusterPicture } from "../src/stage/picture.ts";
import type { VisitorAct } from "../src/world/act.ts";
import { newsInWords } from "../src/world/opinions.ts";
import { testScenes } from "./sample.ts";
import { addressOf, enter, exerciseOf, NEXT, playSteps, reload } from "./visitor.ts";

const SEED = Number(process.env["PROPERTY_SEED"] ?? 1);
/** Each one plays the run again from its beginning. */
const INTERRUPTIONS = 3;
/** A figure that is negative or no number, a gap in a sentence, or a sentence without words. */
const NONSENSE = /(^|[\s(“])-\d|Infinity|NaN|undefined|null|\[object|“”|^\W*$/;

/** All that the page can say now, by where it stands. */
function wordsOf(visit: Visit): Record<string, readonly string[]> {
  const { experiment, view, step, decision, findings = [], ending, tried, verdict } = visit;
  const { nodes, people } = clusterPicture(visit, 0);
  const lines = [...findings, ...(ending?.news ?? []), ...(ending?.same ?? [])];
  const answered = experiment.calls.filter(({ told }) => told !== undefined).slice(-3);
  return {
    step: step ? [`${step.number}: ${step.text}`] : [],
    bet: decision ? [decision.choice ?? "not decided"] : [],
    result: lines.flatMap(({ subject, text }) => [subject, text]),
    tried,
    verdict: verdict?.sentences ?? [],
    captions: captionsOfStep(experiment, view).map(({ text }) => text),
    news: newsInWords(experiment),
    answers: answered.map((call) => whoAnswered(experiment, call)),
    machines: nodes.map(
      ({ id, remark, heard, lines }) =>
        `${id} ${remark} ${heard?.label ?? ""} ${lines.map(({ text }) => text).join()}`,
    ),
    people: people.map(({ name }) => name),
  };
}

/** The words, the address, and the checksum of all that has happened in the cluster. */
function lookAt(visit: Visit): unknown {
  const words = wordsOf(visit);
  const sentences = Object.values(words).flat();
  expect(
    sentences.filter((sentence) => NONSENSE.test(sentence)),
    addressOf(visit),
  ).toEqual([]);
  return { words, address: addressOf(visit), log: visit.experiment.scenario.world.log.digest() };
}

function randomFor(scene: Scene): Random {
  return new SeededRandom(SEED * scenes.length + scenes.indexOf(scene));
}

/** One click of a tour, and what the visitor saw before the next one. */
interface Leg {
  readonly act: VisitorAct;
  readonly fromMs: number;
  readonly toMs: number;
  readonly seen: unknown;
}

/** A visit that is never interrupted, and a list of what happened in it. */
class Tour {
  readonly visit: Visit;
  readonly legs: Leg[] = [];

  constructor(visit: Visit) {
    this.visit = visit;
  }

  /** Clicks, and lets time pass until it stops, or for `ms`. */
  async click(act: VisitorAct, ms?: number): Promise<void> {
    const { visit } = this;
    const fromMs = visit.experiment.elapsedMs;
    await visit.do(act);
    await (ms === undefined ? visit.finish() : visit.advance(ms));
    this.legs.push({ act, fromMs, toMs: visit.experiment.elapsedMs, seen: lookAt(visit) });
  }

  async playSteps(): Promise<void> {
    while (this.visit.allows(NEXT)) await this.click(NEXT);
  }
}

/** Makes the same clicks in frames of random sizes, with reloads and moves of the slider, and expects the same. */
async function repeatInterrupted({ visit: first, legs }: Tour, random: Random): Promise<void> {
  first.close();
  const interrupted = Array.from({ length: INTERRUPTIONS }, () => pick(random, legs));
  let visit = await enter(first.scene.id);
  const playTo = async (toMs: number): Promise<void> => {
    while (visit.experiment.elapsedMs < toMs) {
      await visit.advance(Math.min(toMs - visit.experiment.elapsedMs, 1 + below(random, 300)));
    }
  };
  for (const leg of legs) {
    const { act, fromMs, toMs, seen } = leg;
    await visit.goTo(fromMs);
    await visit.do(act);
    for (const _ of interrupted.filter((each) => each === leg)) {
      await playTo(fromMs + below(random, toMs - fromMs + 1));
      const before = lookAt(visit);
      if (below(random, 2) === 0) visit = await reload(visit);
      else {
        const { endMs } = visit.recording;
        await visit.goTo(below(random, endMs + 1));
        lookAt(visit);
        await playTo(endMs);
      }
      expect(lookAt(visit)).toEqual(before);
    }
    await playTo(toMs);
    expect(lookAt(visit)).toEqual(seen);
  }
  visit = await reload(visit);
  expect(lookAt(visit)).toEqual(legs.at(-1)!.seen);
  visit.close();
}

testScenes(
  scenes.filter(({ steps }) => steps.length > 0),
  "the scene and its exercise say the same, whenever the visitor reloads or moves the slider",
  async (scene) => {
    const tour = new Tour(await enter(scene.id));
    const { visit } = tour;
    await tour.playSteps();
    const { findings, decision } = visit;
    expect(findings).toBeDefined();
    expect(decision?.choice).toBeDefined();
    if (scene.triedBeforeStep) await visit.goTo(visit.stepsMs[scene.triedBeforeStep - 1]!);
    for (const act of exerciseOf(visit)) await tour.click(act);
    await tour.playSteps();
    expect([visit.findings, visit.decision]).toEqual([findings, decision]);
    await repeatInterrupted(tour, randomFor(scene));
  },
);

/** Something that the page lets a visitor do. */
function anyAct({ experiment, view }: Visit, random: Random): VisitorAct {
  const [node, other] = [pick(random, experiment.nodes), pick(random, experiment.nodes)];
  const faults = ["kill", "unplug", "start", "pause", "resume", "burn"] as const;
  const key = view.keys[0];
  const calls = [...experiment.homes.keys()].flatMap((client): VisitorAct[] =>
    key === undefined
      ? [{ type: "order", client, node: experiment.nodes.at(-1)! }]
      : [get(client, key), { type: "delete", client, key }, put(client, key, "new")],
  );
  const isPlain = key === undefined || experiment.kindOf(key) === undefined;
  const cut = { type: "cut", from: node, to: other } as const;
  return pick(random, [
    ...faults.map((type) => ({ type, node })),
    ...(node === other ? [] : [cut]),
    ...(isPlain ? calls : []),
  ]);
}

// The scene with a load shows plots, and no machine or person to choose.
testScenes(
  scenes.filter(({ settings }) => settings.load === undefined),
  "a run with random acts in its steps says nothing senseless, and the same after a reload",
  async (scene) => {
    const random = randomFor(scene);
    const tour = new Tour(await enter(scene.id));
    const { visit } = tour;
    const meddle = async (): Promise<void> => {
      await tour.click(anyAct(visit, random), pick(random, [0, 20, 400]));
      await tour.click(anyAct(visit, random));
    };
    const meddledStep = below(random, Math.max(1, scene.steps.length));
    while (visit.allows(NEXT)) {
      if (visit.player.steps !== meddledStep) await tour.click(NEXT);
      else {
        await tour.click(NEXT, below(random, 200));
        await meddle();
      }
    }
    if (scene.steps.length === 0) {
      for (let round = 0; round < 4; round++) await meddle();
      await tour.click({ type: "judge" });
    }
    expect(visit.ending ?? visit.verdict ?? visit.findings).toBeDefined();
    const again = await reload(visit);
    expect(lookAt(again)).toEqual(tour.legs.at(-1)!.seen);
    again.close();
  },
);

test.each([
  [
    "the colleague cannot read the note",
    "#coins/0/0/0,next;79,put,colleague,Ann%20has,new,0,0,0;99,pause,n2",
  ],
  ["Ann cannot read the cart that she is to tidy up", "#carts/0/0/0,kill,n1"],
  ["somebody has written a word in place of the likes", "#likes/0/0/0,put,ann,tally,new,0,0,0"],
])("a scene says nothing senseless if %s", async (_, address) => {
  const visit = await Visit.open(decodeAddress(address)!);
  await visit.finish();
  await playSteps(visit);
  expect(visit.ending).toBeDefined();
  lookAt(visit);
  visit.close();
});

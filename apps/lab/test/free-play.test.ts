// Random free play. PROPERTY_SEED draws other games, and FREE_PLAY_GAMES sets their number.
import { below, pick, type Random, SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import type { Visit } from "../src/page/visit.ts";
import { get, put } from "../src/scenes/acts.ts";
import type { Act } from "../src/world/act.ts";
import type { Experiment } from "../src/world/experiment.ts";
import { addressOf, enter, play } from "./visitor.ts";

const FIRST_SEED = Number(process.env["PROPERTY_SEED"] ?? 1);
const GAMES = Number(process.env["FREE_PLAY_GAMES"] ?? 10);
const SEEDS = Array.from({ length: GAMES }, (_, index) => FIRST_SEED + index);
const CLICKS = [8, 16, 32];
/** Times between two clicks. After the short ones, the last call is still under way. */
const PAUSES_MS = [5, 40, 300, 300, 300, 300, 1_200, 4_000];

/** A click in the panel of a person. */
function call(random: Random, { nodes, calls }: Experiment): Act {
  const client = pick(random, ["alice", "alice", "bob"]);
  const copies = pick(random, [2, 2, 3]);
  const strict = below(random, 2) === 0;
  const usual: Act[] = [
    put(client, "note", `v${calls.length}`, { w: copies, strict }),
    get(client, "note", { r: copies, strict }),
    { type: "delete", client, key: "note" },
    { type: "retry", client },
  ];
  return pick(random, [...usual, ...usual, { type: "move", client, node: pick(random, nodes) }]);
}

/** A click on a wire, a machine or a message. Only the disk of `burnable` is burnt. */
function fault(random: Random, experiment: Experiment, burnable: string): Act {
  const { nodes, homes, observed } = experiment;
  const node = pick(random, nodes);
  const others = [...nodes.filter((id) => id !== node), ...homes.keys()];
  const messages = observed.messages.filter(({ key }) => key !== undefined).slice(-2);
  return pick<Act>(random, [
    ...(["kill", "unplug", "pause", "start", "start", "resume"] as const).map((type) => ({
      type,
      node,
    })),
    { type: "cut", from: node, to: pick(random, others) },
    { type: "cut", from: node, to: pick(random, others) },
    { type: "heal" },
    { type: "disk", node, ms: pick(random, [2, 1_200]) },
    { type: "clock", node, ms: pick(random, [0, -2_000]) },
    ...messages.map(({ number }): Act => ({ type: "catch", message: number })),
    { type: "burn", node: burnable },
  ]);
}

/** Plays a game, and asks the judge. */
async function judgedGame(seed: number): Promise<Visit> {
  const random = new SeededRandom(seed);
  const visit = await enter("break-it");
  const { experiment } = visit;
  const burnable = pick(random, experiment.nodes);
  const faultsInTen = pick(random, [0, 2, 4]);
  for (let left = pick(random, CLICKS); left > 0; left--) {
    const isFault = below(random, 10) < faultsInTen;
    await visit.do(isFault ? fault(random, experiment, burnable) : call(random, experiment));
    await visit.advance(pick(random, PAUSES_MS));
  }
  // No later delete hides what these repeats bring back.
  for (const client of experiment.homes.keys()) await play(visit, { type: "retry", client });
  await play(visit, { type: "judge" });
  return visit;
}

for (const seed of SEEDS) {
  const tags = seed < FIRST_SEED + 3 ? [] : ["long"];
  test(`game ${seed}, which burns one disk at most, breaks no promise`, { tags }, async () => {
    const visit = await judgedGame(seed);
    const { isBroken, sentences } = visit.verdict!;
    expect(isBroken, `${sentences.join("\n")}\n${addressOf(visit)}`).toBe(false);
  });
}

import { expect, test } from "vitest";
import { freePlay } from "../scenes/free-play.ts";
import type { Act } from "./act.ts";
import { Experiment } from "./experiment.ts";
import { Player } from "./player.ts";

const secret: Act = {
  type: "put",
  client: "alice",
  key: "note",
  value: "secret",
  w: 2,
  strict: false,
  isBlind: false,
};

async function begin(): Promise<Player> {
  return new Player(await Experiment.begin(freePlay.settings));
}

function burn(player: Player, nodes: readonly string[]): void {
  for (const node of nodes) player.do({ type: "burn", node });
}

test("one burnt disk breaks no promise", async () => {
  const player = await begin();
  player.ask([secret]);
  await player.finish();
  burn(player, player.experiment.primaries("note").slice(0, 1));
  await player.judge();
  expect(player.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("the judge says which disks were burnt, and how many the promise covers", async () => {
  const player = await begin();
  player.ask([secret]);
  await player.finish();
  const keepers = player.experiment.primaries("note").sort();
  burn(player, keepers);
  await player.judge();
  const [a, b, c] = keepers;
  expect(player.verdict).toEqual({
    isBroken: true,
    sentences: [
      `“secret” is gone, though Alice was told “ok”. After that, you burned the disks of ${a}, ${b} and ${c}. The promise covers the loss of one.`,
    ],
  });
});

test("a value that was lost without an “ok” is named, and breaks no promise", async () => {
  const player = await begin();
  player.do({ type: "unplug", node: "n1" });
  player.ask([secret]);
  await player.finish();
  await player.judge();
  expect(player.verdict?.isBroken).toBe(false);
  expect(player.verdict?.sentences).toEqual([
    "“secret” is on no machine. But Alice was told “refused”, not “ok”, so nobody had promised to keep it.",
  ]);
});

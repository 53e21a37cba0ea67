import { expect, test } from "vitest";
import { Experiment, type Settings } from "./experiment.ts";
import { type Beat, Player } from "./player.ts";

const SETTINGS: Settings = {
  seed: 9,
  nodes: 5,
  clients: { alice: "n1" },
  r: 2,
  timeoutMs: 1_000,
};

const put = (value: string): Beat => ({
  acts: () => [
    { type: "put", client: "alice", key: "k", value, w: 0, strict: false, isBlind: false },
  ],
});

const story = ({ experiment }: Player): string => experiment.scenario.world.log.digest();

async function played(frameMs: number): Promise<Player> {
  const player = new Player(await Experiment.begin(SETTINGS));
  player.begin([
    put("one"),
    { acts: () => [{ type: "unplug", node: "n2" }], restMs: 700 },
    put("two"),
  ]);
  while (player.running) await player.advance(frameMs);
  return player;
}

test("the size of the frames changes nothing, and a step ends when its last call is answered", async () => {
  const [smooth, rough] = [await played(1), await played(333)];
  expect(story(rough)).toBe(story(smooth));
  expect(rough.experiment.elapsedMs).toBe(smooth.experiment.elapsedMs);
  expect(smooth.experiment.calls.map(({ told }) => told?.outcome)).toEqual(["ok", "ok"]);
});

test("the part of a step that is over grows steadily, also while it waits for something", async () => {
  const player = new Player(await Experiment.begin(SETTINGS));
  player.begin([put("one"), { acts: () => [], until: () => false, restMs: 100 }]);
  const parts = [player.part];
  for (; player.running; await player.advance(500)) parts.push(player.part);
  expect(parts.length).toBeGreaterThan(25);
  expect(parts).toEqual([...parts].sort((a, b) => a - b));
  expect(parts.at(-1)).toBeGreaterThan(0.95);
});

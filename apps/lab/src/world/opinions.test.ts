import { expect, test } from "vitest";
import { suspicion } from "../scenes/suspicion.ts";
import { Experiment } from "./experiment.ts";
import { newsInWords, opinionsOf } from "./opinions.ts";
import { Player } from "./player.ts";

test("a cut wire makes nobody suspicious, and a sleeping machine is suspected by all others", async () => {
  const player = new Player(await Experiment.begin(suspicion.settings));
  const { experiment } = player;
  const opinions = (id: string): string[] => opinionsOf(experiment, id).map(({ state }) => state);
  player.begin(suspicion.steps[0]!.beats);
  await player.finish();
  expect([...new Set(experiment.nodes.flatMap(opinions))]).toEqual(["alive"]);
  expect(newsInWords(experiment).sort()).toEqual([
    expect.stringMatching(
      /^n2 gets no answer from n3\. So it asks n\d, n\d and n\d to try\. They can hear n3\.$/,
    ),
    expect.stringMatching(
      /^n3 gets no answer from n2\. So it asks n\d, n\d and n\d to try\. They can hear n2\.$/,
    ),
  ]);
  player.begin(suspicion.steps[1]!.beats);
  await player.finish();
  expect([...new Set(opinions("n4"))]).toEqual(["suspected"]);
  expect(newsInWords(experiment)).toEqual([
    expect.stringMatching(/^n\d gets no answer from n4\. So it asks n\d, n\d and n\d to try\.$/),
    expect.stringMatching(
      /^n\d suspected n4 \d\.\d s after it fell asleep\. Then all others did\.$/,
    ),
  ]);
});

test("others are asked only about the machine that does not answer", async () => {
  const player = new Player(await Experiment.begin(suspicion.settings));
  for (const { beats } of suspicion.steps) {
    player.begin(beats);
    await player.finish();
  }
  const { observed, timeline } = player.experiment;
  const offMs = timeline.find(({ act }) => act.type === "unplug")!.atMs;
  const about = observed.detours.all
    .filter(({ atMs }) => atMs > offMs)
    .map((detour) => detour.about);
  expect(about.length).toBeGreaterThan(1);
  expect([...new Set(about)]).toEqual(["n6"]);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Visit } from "../src/page/visit.ts";
import { scenes as all } from "../src/scenes/index.ts";
import type { Scene } from "../src/scenes/scene.ts";
import { recoverySeconds, storm } from "../src/scenes/storm.ts";
import { Experiment } from "../src/world/experiment.ts";
import { type Beat, Player } from "../src/world/player.ts";
import {
  type Browser,
  expectShown,
  isMissing,
  type Locator,
  launch,
  type Page,
  SKIPPED,
} from "./browser.ts";
import { testScenes } from "./sample.ts";
import { addressOf, enter, play, playSteps, sceneOf } from "./visitor.ts";

const scenes = all.filter(({ steps }) => steps.length > 0);

// On a busy machine, a browser needs several seconds for a scene.
vi.setConfig({ testTimeout: 180_000, hookTimeout: 60_000 });

const PAGE = join(import.meta.dirname, "../dist/page");

test("the page has no script but its own", () => {
  const html = readFileSync(join(PAGE, "index.html"), "utf8");
  expect(html.match(/(src|href)="[^"]*"/g)).toEqual([
    'href="data:,"',
    'src="./lab.js"',
    'href="./lab.css"',
  ]);
  expect(html).not.toContain("module");
});

test.each(all)("$title: docs/internals/theory.md links to the scene", ({ id, title }) => {
  const theory = readFileSync(
    join(import.meta.dirname, "../../../docs/internals/theory.md"),
    "utf8",
  );
  expect(theory).toContain(`[*${title}*][${id}]`);
  expect(theory).toContain(`[${id}]: http://127.0.0.1:7480/#${id}\n`);
});

const played = new Map<Scene, Visit>();

/** A scene after its last step. It is played only once. */
async function resultOf(scene: Scene): Promise<Visit> {
  if (!played.has(scene)) {
    const visit = await Visit.unchanged(scene, "first");
    visit.close();
    played.set(scene, visit);
  }
  return played.get(scene)!;
}

test.each(scenes)("$title: the surprise comes, and decides the bet", async (scene) => {
  const visit = await resultOf(scene);
  expect(visit.findings).toBeDefined();
  expect(visit.decision?.choice).toBeDefined();
});

test("in the scene on likes, the counter has the likes of both sides", async () => {
  const { findings } = await resultOf(sceneOf("likes"));
  const text = "The machines have counted 20 likes by themselves.";
  expect(findings).toContainEqual({ subject: "Counter", text });
});

test("the retry storm of naive programs outlasts the pause, and the same load from the SDK recovers", async () => {
  const { loads } = (await resultOf(storm)).experiment;
  const [naive, sdk] = [loads[0]!, loads[1]!];
  const { rate, seconds } = storm.settings.load!;
  const offered = rate * seconds;
  for (const load of loads) {
    expect(load.total("offered")).toBe(offered);
    expect(load.total("ok") + load.total("inDoubt") + load.total("refused")).toBe(offered);
    // Before the pause, the machines keep up.
    expect(load.total("attempts", 0, 3)).toBeLessThan(1.1 * load.total("ok", 0, 3) + rate / 2);
  }
  expect(recoverySeconds(naive)).toBeUndefined();
  expect(naive.total("attempts", seconds - 1, seconds)).toBeGreaterThan(3 * rate);
  expect(recoverySeconds(sdk)).toBeLessThanOrEqual(2);
  expect(sdk.total("ok")).toBeGreaterThan(0.95 * offered);
  expect(sdk.total("attempts")).toBeLessThan(1.3 * offered);
});

const twins = scenes.filter(({ twin }) => twin !== undefined);

testScenes(twins, "the same steps end otherwise in its twin world", async (scene) => {
  const told = [];
  for (const settings of [{}, scene.twin!.settings]) {
    const visit = await Visit.unchanged({ ...scene, twin: { ...scene.twin!, settings } }, "twin");
    visit.close();
    told.push(visit.findings![0]!.text);
  }
  expect(told[1]).not.toBe(told[0]);
});

testScenes(scenes, "without its cause there is no surprise", async (scene) => {
  const player = new Player(await Experiment.begin(scene.settings));
  const harmless = (beat: Beat): Beat => ({
    ...beat,
    acts: (experiment) => beat.acts(experiment).filter((act) => !scene.isCause(act)),
  });
  for (const { beats } of scene.steps) {
    player.begin(beats.map(harmless));
    await player.finish();
  }
  player.experiment.close();
  expect(scene.surprise(player.experiment)).toBeUndefined();
});

describe.skipIf(isMissing)(`in a browser${SKIPPED}`, () => {
  let browser: Browser;
  let page: Page;
  const url = pathToFileURL(join(PAGE, "index.html")).href;
  const errors: string[] = [];

  beforeAll(async () => {
    browser = await launch();
    // Without movement the page plays each step in a few pictures.
    page = await browser.newPage({ reducedMotion: "reduce" });
    page.on("pageerror", ({ message }) => errors.push(message));
    await page.goto(url);
  });
  afterAll(() => browser?.close());

  /** Plays a scene to its end, as a visitor does. */
  async function finish(scene: Scene): Promise<void> {
    await page.getByLabel("Scene", { exact: true }).selectOption(scene.id);
    await page.locator(".bet button").first().click();
    for (const { button } of scene.steps) {
      await page.getByRole("button", { name: button, exact: true }).click();
    }
    await page.locator(".outcome").waitFor();
  }

  testScenes(scenes, "a visitor sees the figures of the same cluster in Node", async (scene) => {
    await finish(scene);
    const figures = async (): Promise<string[]> =>
      (await page.locator(".outcome dd").allInnerTexts()).map((text) =>
        text.replace(/ Watch it$/, ""),
      );
    const visit = await resultOf(scene);
    await expectShown(figures).toEqual(visit.findings!.map(({ text }) => text));
    await expectShown(() => new URL(page.url()).hash).toBe(addressOf(visit));
    expect(errors).toEqual([]);
  });

  test.each([
    ["on a desk", { width: 1280, height: 720 }],
    ["on a phone", { width: 390, height: 844 }],
  ])(
    "beside the task, the picture stays in view with the buttons of what is chosen there, %s",
    async (_, size) => {
      await page.setViewportSize(size);
      await finish(scenes[0]!);
      await page.getByText("Show the answer").click();
      const person = page.getByRole("button", { name: /^Alice/ });
      for (const place of ["document.body.scrollHeight", "0"]) {
        await page.evaluate(`scrollTo(0, ${place})`);
        // A click of Playwright would scroll to it.
        await person.dispatchEvent("click");
        for (const control of [person, page.getByRole("button", { name: "Write", exact: true })]) {
          await expectShown(() => isUncovered(control)).toBe(true);
        }
        await person.dispatchEvent("click");
      }
      await page.setViewportSize({ width: 1280, height: 720 });
    },
  );

  /** Whether a click in the middle of a control hits it. */
  async function isUncovered(control: Locator): Promise<boolean> {
    const { x, y, width, height } = (await control.boundingBox())!;
    const there = `document.elementFromPoint(${x + width / 2}, ${y + height / 2})`;
    const hit = await page.evaluate(`${there}?.closest("button, [role=button]")?.textContent`);
    return hit === (await control.textContent());
  }

  test("a visitor is told who answered, and why nobody did", async () => {
    await finish(scenes[0]!);
    await page.getByRole("button", { name: /^Machine n1/ }).click();
    await page.getByRole("button", { name: "Switch it off", exact: true }).click();
    await page.getByRole("button", { name: /^Bob/ }).click();
    const read = page.getByRole("button", { name: "Read", exact: true });
    await read.waitFor();
    // What he was told before is no answer to anything that the visitor did.
    expect(await page.locator(".answered").count()).toBe(0);
    await read.click();
    await page.getByText("n3 and n4 answered. n4 answered in place of others").waitFor();
    await page.getByLabel("only the three machines").check();
    const why = page.getByText("Too few of n1, n2 and n3 could answer");
    // A machine that was switched off a moment ago is still asked. Then the read ends without an answer, as it should.
    for (let reads = 0; reads < 5 && !(await why.isVisible()); reads++) {
      await read.click();
      await why.waitFor({ timeout: 5_000 }).catch(() => {});
    }
    await expectShown(() => page.locator(".answered").allTextContents()).toMatchObject([
      expect.stringContaining("Too few of n1, n2 and n3 could answer"),
    ]);
  });

  test("the next scene begins at its top, and gives nothing away before the bet", async () => {
    const [scene, next] = scenes;
    await finish(scene!);
    await page.getByRole("button", { name: "Next:" }).click();
    await page.getByRole("heading", { name: next!.title }).waitFor();
    await expectShown(() => page.evaluate("scrollY")).toBe(0);
    await page.getByLabel("Scene", { exact: true }).selectOption(scene!.id);
    await page.locator(".node").first().waitFor();
    expect(await page.locator(".keeper").count()).toBe(0);
  });

  test("whoever changes the past keeps the result and the way on, and can return to it", async () => {
    const { steps } = scenes[0]!;
    await finish(scenes[0]!);
    const address = page.url();
    const slider = page.getByLabel("Time", { exact: true });
    await slider.press("Home");
    await page.getByText("This is the past.").waitFor();
    await page.getByRole("button", { name: /^Machine n2/ }).click();
    await page.getByRole("button", { name: "Burn the disk" }).click();
    for (const { button } of steps) {
      await page.getByRole("button", { name: button, exact: true }).click();
    }
    await page.getByText("Your story is over. At its end, this was different:").waitFor();
    await page.reload();
    await page.locator(".new-story").getByText("nothing on n1, n2 and n3.").waitFor();
    await expectShown(() => page.getByRole("button", { name: "Next:" }).count()).toBe(1);

    await page.getByRole("button", { name: "Return to the first result" }).click();
    await page.getByText("Your story is over.").waitFor({ state: "detached" });
    await expectShown(() => page.url()).toBe(address);
    const figure = page.locator(".outcome dd").first();
    await expectShown(() => figure.textContent()).toContain(
      (await resultOf(scenes[0]!)).findings![0]!.text,
    );
  });

  test("a moment that was watched again stands still, and gives way to the end when the visitor goes on", async () => {
    await finish(scenes[0]!);
    const slider = page.getByLabel("Time", { exact: true });
    const endMs = Number(await slider.getAttribute("max"));
    await page.getByRole("button", { name: "Watch it again: Alice" }).click();
    await page.getByText("That was the moment.").waitFor();
    await expectShown(async () => Number(await slider.inputValue())).toBeLessThan(endMs);
    await page.getByRole("button", { name: /^Machine n1/ }).click();
    await page.getByText("That was the moment.").waitFor({ state: "detached" });
    await expectShown(() => slider.inputValue()).toBe(String(endMs));
    await page.getByRole("button", { name: "Burn the disk" }).click();
    expect(await page.getByText("a new story").count()).toBe(0);
    await expectShown(() => page.getByRole("button", { name: "Next:" }).count()).toBe(1);
  });

  test("a set has buttons of its own, and keeps what was added while somebody took it out", async () => {
    await finish(scenes.find(({ id }) => id === "likes")!);
    await page.getByRole("button", { name: "Go back to step 6" }).click();
    await page.getByText("This is the past.").waitFor();
    const change = async (person: RegExp, item: string, button: string): Promise<void> => {
      await page.getByRole("button", { name: person }).click();
      await page.getByLabel("about").selectOption("all tags");
      await page.getByLabel("adds or takes out").fill(item);
      await page.getByRole("button", { name: button, exact: true }).click();
    };
    const hers = page.getByRole("button", { name: /^Machine n2/ });
    await hers.filter({ hasText: "cats" }).waitFor();
    await change(/^Ann/, "cats", "Take out");
    await hers.filter({ hasText: "empty" }).waitFor();
    await change(/^Ben/, "fun", "Add");
    await page.getByText("This “fun” is a new one").waitFor();
    await page.getByRole("button", { name: "Mend the wires, and read the tags" }).click();
    await page.getByRole("button", { name: /^Carol, reads “fun, music”/ }).waitFor();
    await page.getByText("Carol read “fun, music”.").waitFor();
  });

  test("the wires of the two carts are cut again with one button, and the page explains its remarks", async () => {
    await finish(scenes.find(({ id }) => id === "carts")!);
    await page.getByRole("button", { name: "Cut the same wires" }).click();
    await page.getByText("“silent?”: most other machines get no answer from n1 and n3").waitFor();
    await page.getByRole("button", { name: "Mend them, and let time run" }).click();
    await page.getByText("“silent?”: most").waitFor({ state: "detached" });
    expect(await page.getByRole("button", { name: /^Wire .*, cut/ }).count()).toBe(0);
  });

  test("a finger that misses a wire cuts it all the same, and the panel of a machine mends it", async () => {
    await page.getByLabel("Scene", { exact: true }).selectOption("break-it");
    await page.getByRole("button", { name: "I cannot" }).click();
    const middle = async (name: RegExp): Promise<{ x: number; y: number }> => {
      const { x, y, width, height } = (await page.getByRole("button", { name }).boundingBox())!;
      return { x: x + width / 2, y: y + height / 2 };
    };
    const [a, b] = [await middle(/^Machine n1/), await middle(/^Machine n2/)];
    await page.mouse.click((a.x + b.x) / 2 + 10, (a.y + b.y) / 2 - 18);
    await page.getByRole("button", { name: /^Wire between n1 and n2, cut/ }).waitFor();
    await page.getByRole("button", { name: /^Machine n1/ }).click();
    await page.getByRole("button", { name: "Mend the wire to n2" }).click();
    await page.getByRole("button", { name: /^Wire between n1 and n2, whole/ }).waitFor();
  });

  test("what a visitor has tried after the result is no part of the twin world", async () => {
    await finish(scenes.find(({ id }) => id === "clocks")!);
    await page.getByRole("button", { name: /^Ann/ }).click();
    await page.getByRole("button", { name: "Read", exact: true }).click();
    await page.getByRole("button", { name: /^Ann, reads “10”/ }).waitFor();
    await page.getByLabel("writes").fill("12");
    await page.getByRole("button", { name: "Write", exact: true }).click();
    await page.getByRole("button", { name: /^Ann, “ok”/ }).waitFor();
    await page.getByRole("button", { name: "Play the same in a twin world" }).click();
    await page.getByText("Every machine keeps 10 and 12.").waitFor();
  });

  test("the judge of a visitor who has written nothing says that there was no promise", async () => {
    await page.getByLabel("Scene", { exact: true }).selectOption("break-it");
    await page.getByRole("button", { name: "I cannot" }).click();
    await page.getByRole("button", { name: "Ask the judge" }).click();
    await page.getByText("There was no promise yet.").waitFor();
    expect(await page.getByText("Every write that was answered").count()).toBe(0);
  });

  test("a link shows what somebody else did, here a scene that they have changed", async () => {
    const visit = await enter("hello");
    await play(visit, { type: "kill", node: "n2" });
    await playSteps(visit);
    visit.close();
    // Only the part after "#" changes, so the page is not loaded again.
    await page.goto(`${url}${addressOf(visit)}`);
    await page.getByText("You changed the run on the way.").waitFor();
    await page.getByRole("heading", { name: "This run does not decide the bet." }).waitFor();
    await page.getByRole("button", { name: "See the result without your changes" }).click();
    await page.getByRole("heading", { name: "Three." }).waitFor();
    expect(errors).toEqual([]);
  });

  test("a step that has begun plays to its end after a reload", async () => {
    await page.goto(`${url}#carts/0/0/0,next`);
    await page.reload();
    const { stepsMs } = await resultOf(sceneOf("carts"));
    await expectShown(() => new URL(page.url()).hash).toBe(`#carts/0/${stepsMs[1]}/0,next`);
  });

  test("Back returns to the result of the scene before, and to a run that was discarded", async () => {
    await finish(scenes[0]!);
    await page.getByRole("button", { name: "Next:" }).click();
    await page.getByRole("heading", { name: scenes[1]!.title }).waitFor();
    await page.goBack();
    await page.getByRole("heading", { name: "Three." }).waitFor();
    await page.getByLabel("Time", { exact: true }).press("Home");
    await page.getByText("This is the past.").waitFor();
    await page.getByRole("button", { name: /^Wire between n1 and n2/ }).press("Enter");
    await page.locator(".new-story").waitFor();
    await page.goBack();
    await page.getByRole("button", { name: "Watch it again: Alice" }).waitFor();
    expect(new URL(page.url()).hash).toBe(addressOf(await resultOf(scenes[0]!)));
  });

  test("an arrow key moves the slider by a fiftieth of the run", async () => {
    await finish(scenes[0]!);
    const slider = page.getByLabel("Time", { exact: true });
    const { endMs } = (await resultOf(scenes[0]!)).recording;
    for (const key of ["ArrowLeft", "ArrowLeft", "ArrowLeft", "ArrowRight"])
      await slider.press(key);
    await page.getByText("This is the past.").waitFor();
    await expectShown(() => slider.inputValue()).toBe(String(endMs - 2 * Math.ceil(endMs / 50)));
  });

  test("the form of the exercise on the slow disk asks how many machines to wait for", async () => {
    await finish(sceneOf("illness"));
    await page.getByRole("button", { name: /^Alice/ }).click();
    await page.getByLabel("waits for").selectOption("2");
    await page.getByRole("button", { name: "Write", exact: true }).click();
    await page.getByText(/^Alice was told “ok” for “new”, after \d/).waitFor();
  });

  test("everything on the stage works with the keyboard, and texts stay texts", async () => {
    await page.getByLabel("Scene", { exact: true }).selectOption("break-it");
    await page.getByRole("button", { name: "I cannot" }).click();
    await page.getByRole("button", { name: /^Wire between n1 and n2, whole/ }).press("Enter");
    await page.getByRole("button", { name: /^Wire between n1 and n2, cut/ }).waitFor();
    await page.getByRole("button", { name: /^Alice/ }).press("Enter");
    await page.getByLabel("writes").fill("<b>hi</b>");
    await page.getByLabel("writes").press("Enter");
    await page.getByRole("button", { name: /^Alice, “ok”/ }).waitFor();
    await page.getByRole("button", { name: /^Machine n1.* It holds <b>hi<\/b>/ }).press(" ");
    await expectShown(() => page.locator("td").allInnerTexts()).toContain("<b>hi</b>");
    await page.getByRole("button", { name: "Burn the disk" }).press("Enter");
    await page.getByRole("button", { name: "Ask the judge" }).press("Enter");
    await page.getByText("No promise was broken.").waitFor();
    expect(errors).toEqual([]);
  });

  test("after a verdict, which a reload keeps, no button that would change the run is active", async () => {
    await page.goto(`${url}#break-it/1/0/0,judge`);
    await page.getByText("There was no promise yet.").waitFor();
    await page.reload();
    await page.getByText("There was no promise yet.").waitFor();
    await page.getByRole("button", { name: /^Machine n1/ }).click();
    expect(await page.getByRole("button", { name: "Burn the disk" }).isDisabled()).toBe(true);
    expect(await page.getByRole("button", { name: "Play" }).isDisabled()).toBe(true);
    expect(await page.getByRole("button", { name: /^Wire/ }).count()).toBe(0);
  });
});

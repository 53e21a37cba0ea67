import { expect, test } from "vitest";
import {
  addressOf,
  afterExercise,
  enter,
  linesOf,
  NEXT,
  play,
  playSteps,
  reload,
  sceneOf,
} from "../../test/visitor.ts";
import { get, holdersOf, put } from "../scenes/acts.ts";
import { clusterPicture } from "../stage/picture.ts";
import { decodeAddress } from "./address.ts";
import { Visit } from "./visit.ts";

const logOf = ({ experiment }: Visit): string => experiment.scenario.world.log.digest();

test("the end of a changed run names the stand-ins that hold a write", async () => {
  const clicks = "0,next;100,next;8491,burn,n2;11074,burn,n4;13858,kill,n1;24493,next;25493,next";
  const visit = await Visit.open(decodeAddress(`#neighbour/0/40594/${clicks}`)!);
  await visit.finish();
  const held = visit.ending!.news.find(({ subject }) => subject === "party");
  expect(held!.text).toContain("“at 8” as a hint on n3 and n5");
});

test("a new act in the past replaces what came after it, and the step of that moment goes on", async () => {
  const visit = await Visit.unchanged(sceneOf("hello"), "first");
  await visit.goTo(50);
  await visit.do({ type: "cut", from: "n4", to: "n5" });
  expect(addressOf(visit)).toBe("#hello/0/50/0,next;50,cut,n4,n5/new");
  await visit.finish();
  expect(holdersOf(visit.experiment, "greeting", "hello")).toHaveLength(3);
});

test("two clicks at one moment give the same run after a reload", async () => {
  const visit = await enter("break-it");
  await play(visit, put("alice", "note", "one"));
  await visit.do(put("alice", "note", "two"));
  await new Promise(setImmediate);
  await play(visit, { type: "kill", node: "n1" });
  const log = logOf(visit);
  expect(logOf(await reload(visit))).toBe(log);
});

test("a step says what the last one has left only if the visitor has changed nothing", async () => {
  const visit = await enter("promise");
  await play(visit, NEXT);
  expect(visit.step?.text).toContain("The two other copies are still on their way.");
  await play(visit, get("alice", "chapter 1"));
  expect(visit.step?.text).toMatch(/^You have changed the run/);
  expect(visit.step?.text).not.toContain("on their way");
});

test("before the second lightning, two disks have the chapter and one copy is on its way", async () => {
  const visit = await enter("promise");
  await play(visit, NEXT, NEXT, NEXT);
  expect(visit.step?.text).toContain("only one copy is still on its way");
  expect(holdersOf(visit.experiment, "chapter 2", "chapter 2")).toHaveLength(2);
  expect(clusterPicture(visit, 0).messages.filter(({ isMarked }) => isMarked)).toHaveLength(1);
});

test("a word that a neighbour keeps for a machine that is off wins the bet on three", async () => {
  const visit = await enter("hello");
  await play(visit, { type: "kill", node: "n1" }, NEXT);
  expect(visit.decision).toEqual({ choice: "Three" });
  await playSteps(visit);
  expect(visit.decision).toEqual({ choice: "Three" });
});

test("a run in which no choice comes true decides no bet, and tells what happened", async () => {
  const visit = await enter("hello");
  await play(visit, { type: "kill", node: "n2" });
  await playSteps(visit);
  expect([visit.decision, visit.findings]).toEqual([{ choice: undefined }, undefined]);
  expect(linesOf(visit.ending?.news)).toEqual([
    "Step 1: Alice was told “refused” for “hello”.",
    "Step 2: Bob read nothing in “greeting”.",
    "Step 3: Bob read nothing in “greeting”.",
    "Machines: Off: n2.",
    "greeting: nothing on n1, n2 and n3.",
  ]);
});

test("the exercise on the sixth machine ends with its share, and with a change that is not finished", async () => {
  const { ending } = await afterExercise("newcomer");
  expect(linesOf(ending?.news)).toContain("Ring: Its change is not finished.");
  expect(linesOf(ending?.same)).toContainEqual(expect.stringMatching(/^n6: It has (\w, ){7}\w\.$/));
});

test("the exercise on two operators ends without the seventh machine", async () => {
  const { ending } = await afterExercise("operators");
  expect(linesOf(ending?.news)).toEqual(
    expect.arrayContaining([
      "Step 2: Ben’s order to add n7 was not confirmed.",
      "Ring: n1, n2, n3, n4, n5 and n6 keep data.",
    ]),
  );
});

test("two orders that nobody holds back are told with their times", async () => {
  const { ending } = await afterExercise("nobody-wins");
  expect(linesOf(ending?.news).slice(0, 2)).toEqual([
    expect.stringMatching(/^Your try: Ann’s order to add n6 was done, after \d+ ms\.$/),
    expect.stringMatching(/^Your try: Ben’s order to add n7 was refused, after \d+ ms\.$/),
  ]);
});

test("the reads of an exercise are not taken for those of the steps", async () => {
  const { findings, ending } = await reload(await afterExercise("new-then-old"));
  const [, longer, shorter] = /took (\d+) ms instead of (\d+) ms/.exec(findings![1]!.text)!;
  expect(Number(longer)).toBeGreaterThan(Number(shorter));
  expect(linesOf(ending?.news)).toContainEqual(expect.stringMatching(/^Your try: Ben read “3:0”/));
});

test("the letters of a cell that has lost two machines are named as failed reads", async () => {
  const { tried } = await afterExercise("cells");
  expect(tried).toContain("Bob could not read “A”, “C”, “D” and “K”.");
});

test("after the scene on the slow disk, Alice's form is about the photo, and she sees how long she waits", async () => {
  const { view, tried } = await afterExercise("illness");
  expect(view.keys[0]).toBe("photo");
  expect(tried).toEqual([
    expect.stringMatching(/^Alice was told “ok” for “new”, after \d\.\d s\.$/),
  ]);
});

test("the address of a twin world opens that world, in which the visitor can only look", async () => {
  const visit = await reload(await Visit.unchanged(sceneOf("clocks"), "twin"));
  expect(visit.findings?.[0]?.text).toContain("Every machine keeps 10 and 12.");
  expect(visit.allows(get("ann", "price"))).toBe(false);
});

test("clicks of an address that the page would not allow are left out", async () => {
  const visit = await Visit.open(decodeAddress("#hello/0/9/0,next;1,next;2,try,7;3,judge")!);
  await visit.finish();
  expect([visit.player.steps, visit.verdict, visit.decision]).toEqual([
    1,
    undefined,
    { choice: "Three" },
  ]);
});

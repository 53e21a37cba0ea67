import { expect, test } from "vitest";
import { enter, play, reload } from "../../test/visitor.ts";
import { get, put, valuesAt } from "../scenes/acts.ts";
import type { Act } from "./act.ts";

const JUDGE = { type: "judge" } as const;
const RETRY: Act = { type: "retry", client: "alice" };
const secret = put("alice", "note", "secret", { w: 2 });
const burn = (node: string): Act => ({ type: "burn", node });

test("one burnt disk breaks no promise", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, burn(visit.experiment.primaries("note")[0]!), JUDGE);
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("the judge says which disks were burnt, and how many the promise covers", async () => {
  const visit = await enter("break-it");
  const [a, b, c] = visit.experiment.primaries("note").sort() as [string, string, string];
  await play(visit, secret, burn(a), burn(b), burn(c), JUDGE);
  expect(visit.verdict).toEqual({
    isBroken: true,
    sentences: [
      "The write of “secret” at 0.00 s is gone, though Alice was told “ok”.",
      `You burned the disks of ${a}, ${b} and ${c}. The promise covers the loss of one.`,
    ],
  });
});

test("a value that was lost without an “ok” is named, and breaks no promise", async () => {
  const visit = await enter("break-it");
  await play(visit, { type: "unplug", node: "n1" }, secret, JUDGE);
  expect(visit.verdict?.isBroken).toBe(false);
  expect(visit.verdict?.sentences).toEqual([
    "“secret” is on no machine. But Alice was told “refused”, not “ok”, so nobody had promised to keep it.",
  ]);
});

test("an old value that is back after several disks were burnt is no bug", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, { type: "kill", node: "n3" });
  const seconds = (visit.experiment.elapsedMs / 1_000).toFixed(2);
  await play(visit, secret);
  const others = visit.experiment.nodes.filter(
    (id) => id !== "n3" && visit.experiment.held(id, "note").length > 0,
  );
  await play(visit, ...others.map(burn), JUDGE);
  expect(visit.verdict?.sentences).toEqual([
    `The write of “secret” at ${seconds} s is gone, though Alice was told “ok”.`,
    expect.stringMatching(/^You burned the disks of .*\. The promise covers the loss of one\.$/),
  ]);
});

test("a write that is sent again waits for as many copies as at first, and is no bug", async () => {
  const visit = await enter("break-it");
  await play(visit, put("alice", "note", "secret", { w: 3 }), RETRY, JUDGE);
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("a write that is sent again does not replace what its client has read since", async () => {
  const visit = await enter("break-it");
  await play(visit, { type: "kill", node: "n1" }, secret, put("bob", "note", "his"));
  await play(
    visit,
    { type: "move", client: "alice", node: "n2" },
    get("alice", "note"),
    RETRY,
    JUDGE,
  );
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
  expect(valuesAt(visit.experiment, "n2", "note").sort()).toEqual(["his", "secret"]);
});

test("whoever goes back and asks the judge has discarded what came later, also in the address", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, ...visit.experiment.primaries("note").map(burn));
  await visit.goTo(visit.recording.clicks[2]!.atMs);
  await play(visit, JUDGE);
  const { verdict, recording } = await reload(visit);
  expect(recording.clicks.map(({ act }) => act.type)).toEqual(["put", "burn", "judge"]);
  expect([visit.verdict, verdict]).toEqual(Array(2).fill({ isBroken: false, sentences: [] }));
});

test("after a verdict nothing can be done and no time passes, until the visitor goes back", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, JUDGE);
  const { endMs } = visit.recording;
  await visit.advance(1_000);
  expect([visit.allows(secret), visit.experiment.elapsedMs]).toEqual([false, endMs]);
  await visit.goTo(10);
  expect([visit.allows(secret), visit.verdict]).toEqual([true, undefined]);
});

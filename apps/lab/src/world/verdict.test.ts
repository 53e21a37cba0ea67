import { expect, test } from "vitest";
import { enter, play, reload } from "../../test/visitor.ts";
import { get, put, valuesAt } from "../scenes/acts.ts";
import type { Act } from "./act.ts";

const JUDGE = { type: "judge" } as const;
const RETRY: Act = { type: "retry", client: "alice" };
const secret = put("alice", "note", "secret", { w: 2 });
const DELETE: Act = { type: "delete", client: "alice", key: "note" };
const burn = (node: string): Act => ({ type: "burn", node });

test("one burnt disk breaks no promise", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, burn(visit.experiment.primaries("note")[0]!), JUDGE);
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("the judge calls only the last of two writes lost, and says which disks were burnt and how many the promise covers", async () => {
  const visit = await enter("break-it");
  const [a, b, c] = visit.experiment.primaries("note").sort() as [string, string, string];
  await play(visit, secret);
  const seconds = (visit.experiment.elapsedMs / 1_000).toFixed(2);
  await play(visit, put("alice", "note", "second"), burn(a), burn(b), burn(c), JUDGE);
  expect(visit.verdict).toEqual({
    isBroken: true,
    sentences: [
      `The write of “second” at ${seconds} s is gone, though Alice was told “ok”.`,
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

test("a write that is sent again after its delete stays deleted, and the next write replaces the tombstone", async () => {
  const visit = await enter("break-it");
  const { experiment } = visit;
  const read = get("alice", "note", { r: 3 });
  await play(visit, secret, read, DELETE, RETRY);
  expect(valuesAt(experiment, "n2", "note")).toEqual([]);
  await play(visit, put("alice", "note", "next"), JUDGE);
  expect(experiment.held("n2", "note")[0]!.versions).toMatchObject([{ isDeleted: false }]);
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("a repeat that reaches no machine is in doubt, and the first “ok” still counts", async () => {
  const visit = await enter("break-it");
  await play(visit, secret, DELETE, { type: "kill", node: "n1" }, RETRY, JUDGE);
  expect(visit.experiment.calls.at(-1)!.told).toMatchObject({
    outcome: "inDoubt",
    acknowledged: [],
  });
  expect(visit.verdict).toEqual({ isBroken: false, sentences: [] });
});

test("a repeat waits for the first call, and is not refused if that call is in doubt", async () => {
  const visit = await enter("break-it");
  await play(visit, { type: "kill", node: "n4" }, get("alice", "note"));
  await visit.do({ type: "hold", from: "n1", to: "alice" });
  await visit.do(secret);
  await visit.do({ type: "move", client: "alice", node: "n4" });
  await play(visit, RETRY);
  visit.close();
  const outcomes = visit.experiment.calls.map(({ told }) => told?.outcome);
  expect(outcomes).toEqual(["ok", "inDoubt", "inDoubt"]);
});

test("what the checkers say has the values, the people and the clock of the page", async () => {
  const visit = await enter("break-it");
  await play(visit, put("alice", "note", "5 ms of bob"), { type: "kill", node: "n3" });
  await play(visit, DELETE);
  const { calls, nodes } = visit.experiment;
  const [began, ended] = [calls[1]!.beganMs, calls[1]!.endMs!].map((ms) => (ms / 1_000).toFixed(2));
  for (const node of nodes) if (node !== "n3") await visit.do(burn(node));
  await play(visit, JUDGE);
  expect(visit.verdict?.sentences[0]).toBe(
    `The checkers say: Alice’s write of “5 ms of bob” at 0.00 s is back, though Alice’s delete at ${began} s, acknowledged at ${ended} s, replaced it.`,
  );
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

import type { CollectableRow } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeCausality } from "@coterie/versions";
import { type CollectionCall, CollectionResultSchema, create } from "@coterie/wire";
import { expect, test } from "vitest";
import { runRound } from "./run-round.ts";

const rows: CollectableRow[] = Array.from({ length: 1_300 }, (_, i) => ({
  rowKey: Uint8Array.of(i >> 8, i & 0xff),
  causality: Uint8Array.of(7),
  folded: undefined,
}));

/** Nodes that have every row but the last one. */
function answerOf({ step }: CollectionCall, actor: string) {
  if (step.case === "vote") {
    const holds = step.value.rows.map(({ rowKey }) => rowKey[0]! * 256 + rowKey[1]! < 1_299);
    return create(CollectionResultSchema, { holds, actor });
  }
  const deleted = step.case === "end" ? step.value.rows.length : 0;
  return create(CollectionResultSchema, { deleted });
}

const round = {
  epoch: 1,
  partition: 0,
  roundId: "00000000000000aa",
  primaries: ["a", "b"],
  owners: ["a", "b", "c"],
  rows,
  sweptBefore: 0,
  onSweepRefused: () => {},
  isStopped: () => false,
};

test("one round takes many rows, and no message names more than 512 of them", async () => {
  const asked: string[] = [];
  const outcome = await runRound({
    ...round,
    ask: async (to, call) => {
      const { step } = call;
      const named = step.case === "vote" || step.case === "end" ? step.value.rows.length : 0;
      asked.push(`${to} ${step.case} ${named}`);
      return answerOf(call, to);
    },
  });
  expect(outcome).toMatchObject({ type: "collected", deleted: 1_299 });
  const ofA = asked.filter((each) => each.startsWith("a ")).map((each) => each.slice(2));
  const votes = ["vote 512", "vote 512", "vote 276"];
  expect(ofA).toEqual([...votes, "sweep 0", "end 0", "end 512", "end 512", "end 275"]);
});

test("a primary that restarts between two parts of its vote blocks the round", async () => {
  let votes = 0;
  const outcome = await runRound({
    ...round,
    ask: async (to, call) => answerOf(call, to === "b" && votes++ > 0 ? "another" : to),
  });
  expect(outcome).toMatchObject({ type: "blocked", at: "vote", by: [{ node: "b" }] });
});

test("a note stays if a primary votes against it after the close, and other rows do not wait for that", async () => {
  const dots = [1, 2].map((counter) => ({ actor: "a".repeat(16), counter }));
  const context = IntervalClock.of(dots);
  const causality = encodeCausality({ context, dots });
  const folded = encodeCausality({ context, dots: dots.slice(1) });
  let isClosed = false;
  const outcome = await runRound({
    ...round,
    rows: [rows[0]!, { rowKey: Uint8Array.of(0, 1), causality, folded }],
    ask: async (to, call) => {
      isClosed ||= call.step.case === "end";
      const refuses = isClosed && to === "b" && call.step.case === "vote";
      return { ...answerOf(call, to), ...(refuses && { holds: [false] }) };
    },
  });
  expect(outcome).toMatchObject({ type: "collected", deleted: 1 });
});

import { COUNTERS } from "@coterie/caspaxos/internal";
import { expect, test } from "vitest";
import { ROW, start } from "../../test/fixture.ts";
import type { MetaResult } from "../commands/shard-commands.ts";
import { LocalMailbox } from "./local-mailbox.ts";
import { shardOf } from "./shard.ts";

test("a question reaches the method of its name that a subclass has overridden", async () => {
  class Own extends LocalMailbox {
    override async meta(key: string): Promise<MetaResult> {
      return { type: "meta", entries: [{ key, value: ROW }] };
    }
  }
  const { engine, time } = start();
  const answer = await shardOf(new Own(engine, { timers: time })).ask("meta", "mine");
  expect(answer).toMatchObject({ entries: [{ key: "mine" }] });
});

test("a mailbox of 0.1.0 refuses linearizable keys, and says what it lacks", async () => {
  const { engine, time } = start();
  const {
    ask,
    readLinearizableKey: _,
    ...rest
  } = shardOf(new LocalMailbox(engine, { timers: time }));
  const shard = shardOf({
    ...rest,
    hints: (scan) => ask("hints", scan),
    merkle: (question) => ask("merkle", question),
    collection: (question) => ask("collection", question),
    meta: (prefix) => ask("meta", prefix),
  });
  const key = { epoch: 1, row: ROW, n: 3, want: "state" } as const;
  const ballot = { counter: COUNTERS + 2, proposer: "p" };
  const answers = await Promise.all([
    shard.write({ type: "linearizable", step: "accept", ballot, state: ROW, ...key }).staged,
    shard.readLinearizableKey(key),
    shard.ask("scanLinearizableKeys", { partition: 0, from: undefined, limit: 1, ...key }),
  ]);
  const refusal = { type: "refused", detail: expect.stringMatching(/lacks .*LinearizableKey/) };
  expect(answers).toMatchObject([refusal, refusal, refusal]);
});

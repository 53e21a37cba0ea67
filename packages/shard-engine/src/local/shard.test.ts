import { COUNTERS } from "@coterie/caspaxos";
import { expect, test } from "vitest";
import { ROW, start } from "../../test/fixture.ts";
import { shardOf } from "../commands/shard.ts";
import type { MetaResult, WriteCommand } from "../commands/shard-commands.ts";
import { PromisedWrite } from "../commands/shard-listeners.ts";
import type { ShardWrite } from "../commands/shard-mailbox.ts";
import { LocalMailbox } from "./local-mailbox.ts";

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

test("a write passes the method that a subclass has overridden, and its batch is watched", async () => {
  const seen: string[] = [];
  class Own extends LocalMailbox {
    override write(command: WriteCommand): ShardWrite {
      seen.push("write");
      return super.write(command);
    }
  }
  const { engine, time } = start();
  const shard = shardOf(new Own(engine, { timers: time }));
  shard.watchBatches({ onWrites: (writes) => seen.push(`batch of ${writes.length}`) });
  shard.writeFor(
    { type: "putMeta", key: "k", value: ROW },
    { onCommitted: ({ type }) => seen.push(type) },
  );
  await time.run(100);
  expect(seen).toEqual(["write", "batch of 1", "committed"]);
});

test("a mailbox of 0.1.0 refuses linearizable keys, and says what it lacks", async () => {
  const { engine, time } = start();
  const own = new LocalMailbox(engine, { timers: time });
  const { ask, scan, stats, close } = shardOf(own);
  const shard = shardOf({
    scan,
    stats,
    close,
    read: (command) => own.read(command),
    write: (command) => own.write(command),
    hints: (scan) => ask("hints", scan),
    merkle: (question) => ask("merkle", question),
    collection: (question) => ask("collection", question),
    meta: (prefix) => ask("meta", prefix),
  });
  const key = { epoch: 1, row: ROW, n: 3, want: "state" } as const;
  const ballot = { counter: COUNTERS + 2, proposer: "p" };
  const write = new PromisedWrite();
  shard.writeFor({ type: "linearizable", step: "accept", ballot, state: ROW, ...key }, write);
  const answers = await Promise.all([
    write.staged,
    shard.readKeyFor(key, { onRead: () => {} }),
    shard.ask("scanLinearizableKeys", { partition: 0, from: undefined, limit: 1, ...key }),
  ]);
  const refusal = { type: "refused", detail: expect.stringMatching(/lacks .*LinearizableKey/) };
  expect(answers).toMatchObject([refusal, refusal, refusal]);
});

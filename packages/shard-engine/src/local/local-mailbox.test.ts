import { VirtualTime } from "@coterie/core/testing";
import { describe, expect, test } from "vitest";
import { mintOf, ROW, restart, ringOf, start, values } from "../../test/fixture.ts";
import type { PromisedWrite } from "../commands/shard-listeners.ts";
import { promisedWrite } from "../commands/shard-listeners.ts";
import { LocalMailbox } from "./local-mailbox.ts";
import { promisedRow } from "./promised-reads.ts";

const READ = {
  epoch: 1,
  rowKey: ROW,
  bucket: { n: 3, mode: "siblings" },
  want: "versions",
} as const;

function open(commitMs = 10, answerMs = 1) {
  const time = new VirtualTime();
  const opened = start({ time });
  const mailbox = new LocalMailbox(opened.engine, {
    timers: time,
    commitMs: () => commitMs,
    answerMs: () => answerMs,
  });
  return { ...opened, time, mailbox };
}

/** Notes what happens to a write as it happens. */
function watch(log: string[], name: string, { staged, committed }: PromisedWrite): void {
  void staged.then(({ type }) => log.push(`${name} ${type}`));
  void committed.then(({ type }) => log.push(`${name} ${type}`));
}

describe("a shard in this process", () => {
  test("reports the result of a write at the end of the turn, and later that it is durable", async () => {
    const { mailbox, time } = open();
    const log: string[] = [];
    watch(log, "x", promisedWrite(mailbox, mintOf("x")));
    await time.run(0);
    expect(log).toEqual(["x minted"]);
    await time.run(10);
    expect(log).toEqual(["x minted"]);
    await time.run(1);
    expect(log).toEqual(["x minted", "x committed"]);
  });

  test("tells of the wait for its disk also if it has refused all writes of the batch", async () => {
    const { mailbox, time } = open();
    const log: string[] = [];
    const note = (what: string) => () => log.push(`${what} at ${time.monotonicMs() - beganMs}`);
    const beganMs = time.monotonicMs();
    mailbox.watchBatches({ onSyncBegan: note("began"), onSyncEnded: note("ended") });
    watch(log, "x", promisedWrite(mailbox, { ...mintOf("x"), epoch: 99 }));
    await time.run(20);
    expect(log).toEqual(["began at 0", "x refused", "x failed", "ended at 11"]);
  });

  test("gathers what arrives during a commit into the next batch", async () => {
    const { mailbox, time, engine } = open();
    const log: string[] = [];
    watch(log, "1", promisedWrite(mailbox, mintOf("1")));
    await time.run(5);
    watch(log, "2", promisedWrite(mailbox, mintOf("2")));
    watch(log, "3", promisedWrite(mailbox, mintOf("3")));
    await time.run(10);
    expect(log).toEqual(["1 minted", "1 committed", "2 minted", "3 minted"]);
    await time.run(20);
    expect(log.slice(4)).toEqual(["2 committed", "3 committed"]);
    expect(engine.stats().batches).toBe(3);
  });

  test("reads before it writes, within a batch and committed rows only", async () => {
    const { mailbox, time } = open();
    void promisedWrite(mailbox, mintOf("x"));
    const before = promisedRow(mailbox, READ);
    await time.run(50);
    expect(await before).toMatchObject({ type: "row", versions: undefined });
    const after = promisedRow(mailbox, READ);
    await time.run(50);
    const read = await after;
    expect(read.type === "row" && values(read.versions)).toEqual(["x"]);
  });

  test("a refused write is not durable", async () => {
    const { mailbox, time } = open();
    const { staged, committed } = promisedWrite(mailbox, mintOf("x", { epoch: 9 }));
    await time.run(50);
    expect(await staged).toMatchObject({ type: "refused", reason: "epoch" });
    expect(await committed).toMatchObject({ type: "failed", kind: "refused" });
  });

  test("a failed commit fails all that was staged in it", async () => {
    const { mailbox, time, store } = open();
    const writes = [promisedWrite(mailbox, mintOf("1")), promisedWrite(mailbox, mintOf("2"))];
    await time.run(0);
    store.failNextCommit("full");
    await time.run(50);
    const results = await Promise.all(writes.map(({ committed }) => committed));
    expect(results).toMatchObject([{ type: "failed", kind: "full" }, { kind: "full" }]);
  });

  test("a crash before the commit loses the batch and answers nobody", async () => {
    const opened = open();
    const log: string[] = [];
    watch(log, "x", promisedWrite(opened.mailbox, mintOf("x")));
    await opened.time.run(9);
    opened.mailbox.crash();
    opened.store.crash();
    await opened.time.run(100);
    expect(log).toEqual(["x minted"]);
    const read = restart(opened).engine.read(READ);
    expect(read).toMatchObject({ versions: undefined });
  });

  test("a crash between the commit and its answer leaves the write durable and in doubt", async () => {
    const opened = open();
    const log: string[] = [];
    watch(log, "x", promisedWrite(opened.mailbox, mintOf("x")));
    await opened.time.run(10);
    opened.mailbox.crash();
    opened.store.crash();
    await opened.time.run(100);
    expect(log).toEqual(["x minted"]);
    const read = restart(opened).engine.read(READ);
    expect(read.type === "row" && values(read.versions)).toEqual(["x"]);
  });

  test("closing carries out the commands that were accepted, and refuses later ones", async () => {
    const { mailbox, time } = open();
    const log: string[] = [];
    watch(log, "x", promisedWrite(mailbox, mintOf("x")));
    void mailbox.close().then(() => log.push("closed"));
    expect(await promisedRow(mailbox, READ)).toMatchObject({ reason: "closed" });
    watch(log, "late", promisedWrite(mailbox, mintOf("late")));
    await time.run(50);
    expect(log).toEqual(["late refused", "late failed", "x minted", "x committed", "closed"]);
  });

  test("scans, meta data and stats go the same way", async () => {
    const { mailbox, time } = open();
    void promisedWrite(mailbox, { type: "putMeta", key: "birth", value: Uint8Array.of(1) });
    void promisedWrite(mailbox, { type: "installRing", self: "a", record: ringOf(2, ["a"]) });
    await time.run(50);
    const meta = mailbox.ask("meta", "");
    const scan = mailbox.scan({
      epoch: 2,
      partition: 0,
      from: undefined,
      limit: 1,
      want: "versions",
    });
    await time.run(50);
    expect(await meta).toMatchObject({ entries: [{ key: "birth" }] });
    expect(await scan).toMatchObject({ type: "rows", rows: [], next: undefined });
    expect(await mailbox.stats()).toMatchObject({ epoch: 2 });
  });
});

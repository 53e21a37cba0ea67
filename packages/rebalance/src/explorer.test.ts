import { describe, expect, test } from "vitest";
import { Explorer } from "../explore/explorer.ts";
import type { Condition, Setting } from "../explore/setting.ts";
import {
  ABORTED,
  AGAIN,
  DELETED,
  FULL,
  LEAVE,
  LEAVER_LOST,
  LEFTOVER,
  LOST,
  LOST_IN_STEPS,
  SHRUNK,
} from "../explore/settings.ts";

describe("a ring change and a client's requests, in every order", () => {
  test("every read finds the acknowledged write, whichever nodes lag behind", () => {
    const verdict = new Explorer(LEAVE).run();
    expect(verdict.violation).toBeUndefined();
    expect(verdict.histories).toContain("stable → joining → switched → stable");
    expect(verdict.states).toBe(20_705);
  });

  test("every read after a delete finds the tombstone", () => {
    expect(new Explorer(DELETED).run().violation).toBeUndefined();
  });

  test("reads are right if the change is aborted at any moment", () => {
    const { violation, histories } = new Explorer(ABORTED).run();
    expect(violation).toBeUndefined();
    expect(histories).toContain("stable → joining → stable");
    expect(histories).toContain("stable → joining → switched → joining (aborting) → stable");
  });

  test("reads are right if a node loses its disk at any moment and recovers", () => {
    const { violation, histories } = new Explorer(LOST).run();
    expect(violation).toBeUndefined();
    expect(histories).toContain("stable → stable");
  });

  test("reads are right if the change ends without the copy of a gainer that has no room", () => {
    const { violation, histories } = new Explorer(FULL).run();
    expect(violation).toBeUndefined();
    expect(histories).toContain("stable → joining → switched → stable");
    expect(new Explorer({ ...LEFTOVER, fullAt: FULL.fullAt! }).run().violation).toBeUndefined();
  });

  test("a collected value that a gainer still had does not come back", () => {
    expect(new Explorer(LEFTOVER).run().violation).toBeUndefined();
  });
});

/** Leaves `alike` out, because it mixes up the names of the nodes in a reported run. */
const plainly = (setting: Setting): Setting => ({ ...setting, alike: undefined });

const BEGUN_AGAIN: Setting = { ...AGAIN, aborts: 1, already: ["begins", "aborts", "begins"] };

describe("each condition is needed: without it, a read is wrong in some run", () => {
  const expectWrongRead = (without: Condition, setting: Setting): void => {
    const { violation } = new Explorer({ ...setting, without }).run();
    expect(violation?.at(-1)).toMatch(/answers the read: (nothing|the value)$/);
  };

  test.each<[Condition, Setting]>([
    ["writes reach the new owners while joining", plainly(LEAVE)],
    ["writes reach the old owners while switched", plainly(LEAVE)],
    ["reads ask the old owners while joining", plainly(LEAVE)],
    ["every gainer scans, whether the change names it or not", plainly(LEAVE)],
    ["N - wMin + 1 sources are scanned", plainly(LEAVE)],
    ["a source is scanned in joining", plainly(LEAVE)],
    ["a gainer is told of collections as it copies", plainly(LEFTOVER)],
    ["the epoch is compared at all", plainly(LEAVE)],
    ["answers under another epoch do not count", LOST],
    ["a recovery waits for a new epoch", LOST],
  ])("%s", expectWrongRead);

  // These take seconds to find.
  test.each<[Condition, Setting]>([
    ["owners that stay scan when there are fewer than N", { ...SHRUNK, already: ["begins"] }],
    ["owners that stay scan when a gainer has no room", FULL],
    ["scans for another change do not count", BEGUN_AGAIN],
    ["N - rMin + 1 old owners know that the ring has switched", plainly(LEAVE)],
    ["N - rMin + 1 new owners know that the change was aborted", ABORTED],
    ["the epoch is compared when the row is written", LEAVE],
    ["a node that lost its disk hears of the newest ring before it confirms writes", LEAVER_LOST],
    ["the new epoch is later than any that a majority knows", plainly(LOST_IN_STEPS)],
    ["a phase is durable before a node serves under it", LEAVE],
    ["losers keep their rows until the ring is stable", ABORTED],
    ["the record is one register", { ...ABORTED, already: ["begins", "aborts"] }],
  ])("%s", { tags: "long" }, expectWrongRead);
});

describe("a gainer keeps the rows that it copied for a change that was aborted", {
  tags: "long",
}, () => {
  test.each<[Condition, Setting]>([
    ["a gainer scans in joining", LEAVE],
    ["answers under another epoch do not count", BEGUN_AGAIN],
  ])("so reads are right without this condition as well: %s", (without, setting) => {
    expect(new Explorer({ ...setting, without }).run().violation).toBeUndefined();
  });
});

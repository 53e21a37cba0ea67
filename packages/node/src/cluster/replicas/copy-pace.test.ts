import { sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import { expect, it } from "vitest";
import { CopyPace, type CopyPurpose } from "./copy-pace.ts";
import { PAGE_ROWS } from "./read-partition.ts";

type Change = Pick<NonNullable<RingRecord["change"]>, "kind" | "throttle">;

const PAGE_BYTES = 100_000;
const WORK_MS = 20;

/** A node that clients use. */
function open(change?: Change, { slownessMs = 0, throttleBytes = 0 } = {}) {
  const time = new VirtualTime();
  const pace = new CopyPace({
    self: "a",
    clock: time,
    timers: time,
    cluster: { ring: { record: { change } } as RingView },
    peers: { averageLatencyMs: () => 0, roundTripMs: () => 0, longestRoundTripMs: 0 },
    config: { throttleBytes },
    slownessMs: () => slownessMs,
    isQuiet: () => false,
  });
  /** Copies in four lanes for each purpose, all at once. Resolves to the pages per second of each purpose. */
  const ratesOf = async (...purposes: CopyPurpose[]): Promise<number[]> => {
    const endMs = time.monotonicMs() + 20_000;
    const mayGoOn = (): boolean => time.monotonicMs() < endMs;
    const pages = purposes.map(() => 0);
    const lane = async (purpose: CopyPurpose, at: number): Promise<void> => {
      while (mayGoOn()) {
        const beganMs = time.monotonicMs();
        await sleep(time, WORK_MS);
        pace.spend({ purpose }, PAGE_BYTES);
        if ((await pace.rest({ purpose, mayGoOn }, "b", beganMs, PAGE_ROWS)) === undefined)
          pages[at]!++;
      }
    };
    for (let lanes = 0; lanes < 4; lanes++) purposes.forEach(lane);
    await time.run(22_000);
    return pages.map((count) => Math.round(count / 20));
  };
  return { pace, ratesOf };
}

it("beside clients, a lost copy is faster than a planned change, and a slow node does not hold it back", async () => {
  const [planned] = await open().ratesOf("plannedChange");
  const [lost] = await open().ratesOf("lostCopy");
  expect(lost).toBeGreaterThan(2 * planned!);
  expect(await open(undefined, { slownessMs: 400 }).ratesOf("lostCopy")).toEqual([lost]);
});

it("a planned change gives way to a lost copy of its node, never stands still, and speeds up afterwards", async () => {
  const { ratesOf } = open({ kind: "join" });
  const [planned] = await ratesOf("plannedChange");
  const [lost] = await ratesOf("lostCopy");
  expect(await ratesOf("lostCopy", "plannedChange")).toEqual([lost, 2]);
  expect(await ratesOf("plannedChange")).toEqual([planned]);
});

it("the throttle of a planned change does not hold back a lost copy, and that of the node does", async () => {
  const join = { kind: "join", throttle: PAGE_BYTES } as const;
  const [lost] = await open().ratesOf("lostCopy");
  expect(await open(join).ratesOf("lostCopy", "plannedChange")).toEqual([lost, 1]);
  expect(await open(join, { throttleBytes: 3 * PAGE_BYTES }).ratesOf("lostCopy")).toEqual([3]);
});

it.each(["replace", "remove"] as const)(
  "the change %s restores a lost copy, and keeps to its own throttle",
  async (kind) => {
    const { pace, ratesOf } = open({ kind, throttle: 3 * PAGE_BYTES });
    expect(pace.purposeOfChange).toBe("lostCopy");
    expect(await ratesOf(pace.purposeOfChange)).toEqual([3]);
  },
);

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Call, call, inWords, type Reply } from "../test/fixture.ts";
import { type CallResult, CallTable } from "./call-table.ts";
import { LINK_LIMITS } from "./limits.ts";

const DEAF = { onResult: () => {} };

const step = fc.oneof(
  fc.record({ type: fc.constant("add" as const), timeoutMs: fc.nat(20), urgent: fc.boolean() }),
  fc.record({ type: fc.constant("take" as const) }),
  fc.record({ type: fc.constant("reply" as const), which: fc.nat(9) }),
  fc.record({ type: fc.constant("wait" as const), ms: fc.nat(15) }),
  fc.record({ type: fc.constant("lose" as const) }),
);

test("each call always gets one result, which tells whether the call was sent", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
      let monotonicMs = 0;
      let added = 0;
      const limits = {
        ...LINK_LIMITS,
        inFlightMax: 3,
        urgentMax: 2,
        queuedMax: 4,
        frameCallsMax: 2,
      };
      const table = new CallTable<Call, Reply>({
        limits: { ...limits, lateMs: 10 },
        weigh: () => 1,
        whyWaiting: () => "",
        onLate: () => {},
      });
      const sent = new Map<string, number>();
      const outcomes = new Map<string, string[]>();
      for (const it of steps) {
        if (it.type === "add") {
          const name = `call ${added++}`;
          outcomes.set(name, []);
          const onResult = (result: CallResult<Reply>) => outcomes.get(name)?.push(inWords(result));
          table.add(call(name), it.timeoutMs, monotonicMs, { onResult }, it.urgent);
        } else if (it.type === "take") {
          for (const { say, id, timeoutMs } of table.take(monotonicMs)) {
            expect(sent.has(say)).toBe(false);
            expect(timeoutMs).toBeGreaterThan(0);
            sent.set(say, id);
          }
        } else if (it.type === "reply") {
          const asked = [...sent][it.which];
          if (asked !== undefined) table.settle({ id: asked[1], say: asked[0] }, monotonicMs);
        } else if (it.type === "wait") {
          monotonicMs += it.ms;
          if (table.dueMs <= monotonicMs) table.expire(monotonicMs);
        } else {
          table.lose("broken");
        }
        expect(table.inFlight).toBeLessThanOrEqual(5);
        expect(table.queued).toBeLessThanOrEqual(6);
      }
      table.lose("the end");
      table.refuseAll("the end");
      expect([table.inFlight, table.queued]).toEqual([0, 0]);
      table.add(call("fits"), 1, monotonicMs, DEAF, false);
      expect(table.queued).toBe(1);
      table.tell();
      for (const [name, results] of outcomes) {
        expect(results).toHaveLength(1);
        expect(results[0]?.startsWith("notSent") ?? false).toBe(!sent.has(name));
        if (!results[0]?.includes(":")) expect(results[0]).toBe(name);
      }
    }),
    { numRuns: 300 },
  );
});

test("more calls are sent as soon as the limit of calls in flight rises", () => {
  let limit = 1;
  const table = new CallTable<Call, Reply>({
    limits: LINK_LIMITS,
    inFlightMax: () => limit,
    weigh: () => 1,
    whyWaiting: () => "",
    onLate: () => {},
  });
  for (const name of "abcd") table.add(call(name), 10, 0, DEAF, false);
  expect(table.take(0)).toHaveLength(1);
  limit = 3;
  expect(table.take(0)).toHaveLength(2);
});

test("a large call is not sent at the last moment, and a small one is", async () => {
  const table = new CallTable<Call, Reply>({
    limits: LINK_LIMITS,
    inFlightMax: () => 10,
    weigh: (each) => (JSON.stringify(each).includes("large") ? 1_000_000 : 1),
    whyWaiting: () => "",
    onLate: () => {},
  });
  const large = new Promise((onResult) => table.add(call("large"), 1_000, 0, { onResult }, false));
  table.add(call("small"), 1_000, 0, DEAF, false);
  expect(table.take(900)).toMatchObject([{ timeoutMs: 100 }]);
  expect(await large).toMatchObject({ type: "notSent" });
});

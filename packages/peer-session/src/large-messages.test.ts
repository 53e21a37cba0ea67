import { encodeUtf8, SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { LinkLimits } from "./limits.ts";
import { PeerLink } from "./peer-link.ts";
import type { Channel } from "./ports.ts";
import { SessionServer } from "./session-server.ts";

interface Message {
  id: number;
  timeoutMs: number;
  number: number;
  key: string;
  bytes: number;
  replyBytes: number;
}

const LARGE = 1_000_000;
/** The time that a large message takes on the wire. */
const LARGE_MS = 100;

/** One direction of a wire that carries one frame after the other. */
function wire<Frame extends { requests?: Message[]; responses?: Message[] }>(
  time: VirtualTime,
  deliver: (frame: Frame) => void,
): Channel<Frame> {
  let freeMs = 0;
  const send = (frame: Frame, written: () => void): void => {
    const bytes = (frame.requests ?? frame.responses!).reduce((sum, each) => sum + each.bytes, 100);
    freeMs = Math.max(freeMs, time.monotonicMs()) + (bytes / LARGE) * LARGE_MS;
    time.after(freeMs - time.monotonicMs(), () => {
      written();
      deliver(frame);
    });
  };
  return { send, pause: () => {}, resume: () => {}, close: () => {} };
}

function open(limits: Partial<LinkLimits> = {}, hasKeys = true) {
  const time = new VirtualTime();
  const arrived: Message[] = [];
  const server = new SessionServer<string, Message, Message>({
    clock: time,
    timers: time,
    greet: () => ({ hello: "b" }),
    handle: (call) => {
      arrived.push(call);
      return { ...call, bytes: call.replyBytes };
    },
    reject: (call) => call,
    weighReply: ({ bytes }) => bytes,
  });
  const link = new PeerLink<string, Message, Message>({
    address: "b",
    dialer: {
      dial: (_, events) => {
        const session = server.accept(wire(time, events.frame), "a");
        return wire(time, (frame) => session.frame(frame));
      },
    },
    clock: time,
    timers: time,
    random: new SeededRandom(1),
    hello: () => "a",
    check: () => undefined,
    weigh: ({ bytes }) => bytes,
    ...(hasKeys && { keyOf: ({ key }: Message) => encodeUtf8(key) }),
    limits,
  });
  let calls = 0;
  /** Resolves to the latency, or to how the call has failed. */
  const call = async (key: string, fields: Partial<Message> = {}, urgent = false) => {
    const usual = { id: 0, timeoutMs: 9000, number: calls++, key, bytes: 100, replyBytes: 100 };
    const message = { ...usual, ...fields };
    const result = await link.call(message, message.timeoutMs, urgent);
    return result.type === "reply" ? result.latencyMs : result.type;
  };
  return { time, link, arrived, call };
}

describe("on a slow link", () => {
  test.each([
    ["calls", { bytes: LARGE }],
    ["replies", { replyBytes: LARGE }],
  ])("small calls and probes wait for at most one of 16 large %s", async (_, fields) => {
    const { time, call } = open();
    const large = Array.from({ length: 16 }, (_, i) => call(`large ${i}`, fields));
    await time.run(10);
    const small = [call("small"), call("probe", {}, true)];
    await time.run(2000);
    for (const each of small) expect(await each).toBeLessThan(LARGE_MS);
    for (const each of large) expect(await each).toBeLessThan(17 * LARGE_MS);
  });

  test("a flood of small calls does not keep a large one waiting", async () => {
    const { time, call, arrived } = open({ inFlightMax: 4 });
    for (let i = 0; i < 100; i++) void call(`${i}`, i === 10 ? { bytes: LARGE } : {});
    await time.run(1000);
    expect(arrived.slice(0, 20).map(({ key }) => key)).toContain("10");
  });

  test("a large call that waits ends as not sent, at its deadline or when the link closes", async () => {
    const { time, call, link } = open();
    const [, late, , closed] = [9000, 20, 9000, 9000].map((timeoutMs, i) =>
      call(`${i}`, { bytes: LARGE, timeoutMs }),
    );
    await time.run(30);
    expect(await late).toBe("notSent");
    const sameKey = call("1");
    await time.run(LARGE_MS);
    link.close();
    expect(await sameKey).toBeLessThan(LARGE_MS);
    expect(await closed).toBe("notSent");
  });

  test("calls for one key keep their order, and without `keyOf` all calls do", async () => {
    const step = fc.tuple(
      fc.constantFrom("a", "b", "c"),
      fc.constantFrom(100, 40_000, LARGE),
      fc.constantFrom(0, 0, 60),
    );
    const limit = fc.integer({ min: 1, max: 8 });
    const limits = fc.record({ inFlightMax: limit, frameCallsMax: limit });
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 15 }),
        limits,
        fc.boolean(),
        async (steps, bounds, hasKeys) => {
          const { time, call, arrived } = open(bounds, hasKeys);
          for (const [key, bytes, pauseMs] of steps) {
            void call(key, { bytes });
            if (pauseMs > 0) await time.run(pauseMs);
          }
          await time.run(5000);
          expect(arrived).toHaveLength(steps.length);
          for (const key of "abc") {
            const calls = arrived.filter((each) => !hasKeys || each.key === key);
            expect(calls).toEqual(calls.toSorted((a, b) => a.number - b.number));
          }
        },
      ),
      { seed: 1, numRuns: 60 },
    );
  });
});

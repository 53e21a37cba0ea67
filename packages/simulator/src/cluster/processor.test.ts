import { create } from "@bufbuild/protobuf";
import { VirtualTime } from "@coterie/core/testing";
import { ClientCallSchema } from "@coterie/wire";
import { expect, it } from "vitest";
import type { ProcessorSpeed } from "./processor.ts";
import { MachineClock, SimulatedProcess } from "./simulated-process.ts";

const HEARTBEAT = { requests: [] };

function puts(count: number, bytes = 0): object {
  const body = { case: "put", value: { value: new Uint8Array(bytes) } } as const;
  return { requests: Array.from({ length: count }, () => create(ClientCallSchema, { body })) };
}

/** A process that notes each frame that it handles, and the end of that turn. */
function begin(speed?: ProcessorSpeed) {
  const time = new VirtualTime();
  const process = new SimulatedProcess(time, new MachineClock(time));
  if (speed !== undefined) process.useProcessor(speed);
  const handled: { frame: unknown; atMs: number }[] = [];
  const endsMs: number[] = [];
  const onFrame = (frame: unknown): void => {
    handled.push({ frame, atMs: time.monotonicMs() });
    process.endOfTurn(() => endsMs.push(time.monotonicMs()));
  };
  const channel = { send() {}, pause() {}, resume() {}, close() {} };
  const { frame: receive } = process
    .listener({ accept: () => ({ frame: onFrame, closed() {} }) })
    .accept(channel, "client");
  const costMs = (...frames: object[]): number => {
    const beganMs = time.monotonicMs();
    for (const frame of frames) receive(frame);
    time.advance(60_000);
    return endsMs.at(-1)! - beganMs;
  };
  return { time, process, receive, handled, endsMs, costMs };
}

it("work takes no time without a processor", () => {
  expect(begin().costMs(puts(100))).toBe(0);
});

it("heartbeats, messages and bytes take time, and one frame is cheaper than many", () => {
  const { costMs } = begin({ slowdown: 1 });
  expect(costMs(HEARTBEAT)).toBeGreaterThan(0);
  expect(costMs(puts(10))).toBeGreaterThan(1.2 * costMs(puts(1)));
  expect(costMs(puts(1, 100_000))).toBeGreaterThan(2 * costMs(puts(1)));
  expect(costMs(puts(1), puts(1), puts(1))).toBeGreaterThan(1.2 * costMs(puts(3)));
  expect(begin({ slowdown: 7 }).costMs(puts(3))).toBeCloseTo(7 * costMs(puts(3)));
});

it("what arrives while the thread is busy is handled in one later turn", () => {
  const { time, receive, handled, endsMs } = begin({ slowdown: 1_000 });
  for (const atMs of [0, 1, 2]) time.after(atMs, () => receive(HEARTBEAT));
  time.advance(60_000);
  const frameMs = endsMs[0]!;
  expect(handled.map(({ atMs }) => atMs)).toEqual([0, frameMs, frameMs]);
  expect(endsMs).toEqual([frameMs, 3 * frameMs, 3 * frameMs]);
});

it("a pause outlasts the work, keeps the order of frames, and its end does not free a busy thread", () => {
  const { time, process, receive, handled } = begin({ slowdown: 1_000 });
  const frames = [puts(1), puts(2), puts(3), puts(4)];
  for (const [i, atMs] of [0, 1, 3, 5_001].entries()) time.after(atMs, () => receive(frames[i]));
  for (const atMs of [2, 5_002]) time.after(atMs, () => process.pause());
  for (const atMs of [5_000, 5_003]) time.after(atMs, () => process.resume());
  time.advance(60_000);
  expect(handled.map(({ frame }) => frame)).toEqual(frames);
  expect(handled[1]!.atMs).toBe(5_000);
  expect(handled[3]!.atMs).toBeGreaterThan(5_010);
});

it("a cold processor gets faster by working", () => {
  const warmMs = begin({ slowdown: 1 }).costMs(HEARTBEAT);
  const { costMs } = begin({ slowdown: 1, warmUpMs: 10 });
  expect(costMs(HEARTBEAT)).toBeCloseTo(5 * warmMs);
  costMs(puts(10_000));
  expect(costMs(HEARTBEAT)).toBeCloseTo(warmMs);
});

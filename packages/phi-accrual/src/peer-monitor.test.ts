import { VirtualTime } from "@coterie/core/testing";
import { afterEach, expect, test, vi } from "vitest";
import { FailureDetector } from "./failure-detector.ts";
import { PeerMonitor } from "./peer-monitor.ts";
import { PhiAccrual } from "./phi-accrual.ts";

afterEach(() => vi.restoreAllMocks());

function watching() {
  const time = new VirtualTime();
  let pausedMs = 0;
  const clock = { monotonicMs: () => time.monotonicMs() + pausedMs };
  const monitor = new PeerMonitor({ heartbeatIntervalMs: 1000, clock, timers: time });
  const events: string[] = [];
  for (const event of ["up", "down"] as const)
    monitor.on(event, (peer) => events.push(`${peer} ${event}`));
  /** These peers send a heartbeat at the start of each second. */
  const run = (seconds: number, ...peers: string[]): void => {
    for (let second = 0; second < seconds; second++) {
      for (const peer of peers) monitor.heartbeat(peer);
      time.advance(1000);
    }
  };
  /** The clock goes on, and no timer fires. */
  const pause = (ms: number): void => {
    pausedMs += ms;
  };
  return { time, monitor, events, run, pause };
}

test("a peer is reported once when it comes up, goes down and comes back", () => {
  const { monitor, events, run } = watching();
  run(5, "a", "b");
  run(1, "a");
  expect(events).toEqual(["a up", "b up"]);
  run(5, "a");
  expect(monitor.up).toEqual(["a"]);
  run(2, "a", "b");
  expect(events).toEqual(["a up", "b up", "b down", "b up"]);
});

test.each(["a check", "a heartbeat"])(
  "a pause of the monitor blames nobody and delays no later report, if %s comes first after it",
  (first) => {
    const { time, events, run, pause } = watching();
    run(5, "a", "b");
    pause(60_000);
    if (first === "a check") time.step();
    run(2, "a", "b");
    expect(events).toEqual(["a up", "b up"]);
    run(2, "a");
    expect(events).toEqual(["a up", "b up", "b down"]);
  },
);

test("a monitor that is late for every check still reports a dead peer", () => {
  const { time, monitor, events, pause } = watching();
  monitor.heartbeat("a");
  for (let check = 0; check < 12; check++) {
    pause(5000);
    time.step();
  }
  expect(events).toEqual(["a up", "a down"]);
});

test("a watched peer that is never heard goes down, and a forgotten one does not", () => {
  const { monitor, events, run } = watching();
  for (const peer of ["silent", "heard", "forgotten"]) monitor.watch(peer);
  monitor.forget("forgotten");
  expect(monitor.isUp("heard")).toBe(false);
  run(5, "heard");
  expect(events).toEqual(["heard up", "silent down"]);
});

test("no timer is left when all peers are down, or a listener has closed the monitor", () => {
  const { time, monitor, events, run } = watching();
  run(1, "a");
  run(5);
  expect(time.step()).toBe(false);
  monitor.on("down", () => monitor.close());
  run(1, "b", "c");
  run(5);
  monitor.heartbeat("d");
  expect(events).toEqual(["a up", "a down", "b up", "c up", "b down"]);
  expect(time.step()).toBe(false);
});

test("the checks go on after a listener has thrown", () => {
  const { monitor, events, run } = watching();
  const broken = (): never => {
    throw new Error("broken listener");
  };
  monitor.on("down", broken);
  run(1, "a", "b");
  expect(() => run(5)).toThrow("broken listener");
  monitor.off("down", broken);
  run(1);
  expect(events.slice(2)).toEqual(["a down", "b down"]);
});

test("what would never report anybody is refused", () => {
  const { monitor } = watching();
  const options = { heartbeatIntervalMs: 100 };
  expect(() => monitor.on("dead" as never, () => {})).toThrow('use "up" or "down"');
  expect(() => monitor.heartbeat(Buffer.from("a") as never)).toThrow("must be a string");
  expect(() => new FailureDetector(options).heartbeat(Buffer.from("a") as never)).toThrow("string");
  expect(() => new PhiAccrual(options).heartbeat(undefined as never)).toThrow("pass the time");
  expect(() => new PeerMonitor({ ...options, acceptablePauseMs: "50" as never })).toThrow(
    'PeerMonitor: acceptablePauseMs is "50"; it must be a number',
  );
});

test("a misspelt option causes one warning, from the class that was called", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const options = { heartbeatIntervalMs: 100, treshold: 3, timers: new VirtualTime() };
  new PeerMonitor(options).heartbeat("a");
  expect(warn.mock.calls.map(([sentence]) => sentence)).toEqual([
    'PeerMonitor has no option "treshold", and ignores it. Did you mean "threshold"?',
  ]);
});

test("a peer's second outage is reported as soon as its first", () => {
  const { events, run } = watching();
  run(10, "a");
  run(15);
  run(5, "a");
  run(3);
  expect(events).toEqual(["a up", "a down", "a up", "a down"]);
});

import { VirtualTime } from "@coterie/core/testing";
import { describe, expect, test } from "vitest";
import type { Channel, ChannelEvents } from "../ports.ts";
import { copyMessage } from "./copy-message.ts";
import { MemoryNetwork } from "./memory-network.ts";
import type { CarriedFrame } from "./memory-pipe.ts";
import { type TransportHarness, transportContract } from "./transport-contract.ts";

async function harness(): Promise<TransportHarness<{ tag: number }, { tag: number }>> {
  const time = new VirtualTime();
  const network = new MemoryNetwork({ time, copy: encodable });
  return {
    dialer: network.dialer("near"),
    listen: async (listener) => {
      network.listen("far", listener);
      return "far";
    },
    deadAddress: "nowhere",
    outFrame: (tag) => ({ tag }),
    outTag: ({ tag }) => tag,
    inFrame: (tag) => ({ tag }),
    inTag: ({ tag }) => tag,
    unsendable: { out: { tag: -1 }, in: { tag: -1 } },
    until: async (condition, what) => {
      for (let ms = 0; ms < 1000 && !condition(); ms++) await time.run(1);
      if (!condition()) throw new Error(`waited in vain for ${what}`);
    },
    settle: () => time.run(10),
    close: async () => {},
  };
}

function encodable<T>(frame: T): T {
  if ((frame as { tag: number }).tag < 0) throw new RangeError("it cannot be encoded");
  return copyMessage(frame);
}

describe("the memory network keeps the promises of a transport", () => {
  for (const { title, run } of transportContract(harness)) test(title, run);
});

/** Opens one session from "a" to "b". `log` says what each end got, and when. */
function session() {
  const time = new VirtualTime();
  const network = new MemoryNetwork({ time });
  const log: string[] = [];
  const events = (end: string): ChannelEvents<unknown> => ({
    frame: (frame) => void log.push(`${time.monotonicMs()} ${end} ${JSON.stringify(frame)}`),
    closed: (reason) => void log.push(`${time.monotonicMs()} ${end} closed: ${reason}`),
  });
  let far: Channel<unknown> | undefined;
  const listening = network.listen("b", {
    accept: (channel) => {
      far = channel;
      return events("b");
    },
  });
  const near = network.dialer("a").dial("b", events("a"));
  time.advance(1);
  return { time, network, log, near, far: far!, listening };
}

describe("the verbs", () => {
  test("delay: each direction has its own, and order is kept when it shrinks", () => {
    const { time, network, log, near, far } = session();
    network.delay("a", "b", 50);
    near.send(1, () => {});
    network.delay("a", "b", 10);
    near.send(2, () => {});
    far.send(3, () => {});
    time.advance(100);
    expect(log).toEqual(["1 a 3", "51 b 1", "51 b 2"]);
  });

  test("hold and release: one direction waits, and arrives in order", () => {
    const { time, network, log, near, far } = session();
    network.hold("a", "b");
    near.send(1, () => {});
    near.send(2, () => {});
    far.send(3, () => {});
    time.advance(100);
    expect(log).toEqual(["1 a 3"]);
    network.release("a", "b");
    time.advance(1);
    expect(log.slice(1)).toEqual(["101 b 1", "101 b 2"]);
  });

  test("hold also delays the news that a session was closed", () => {
    const { time, network, log, near } = session();
    network.hold("a", "b");
    near.close("enough");
    time.advance(100);
    expect([log, network.sessions]).toEqual([[], 1]);
    network.release("a", "b");
    time.advance(1);
    expect([log, network.sessions]).toEqual([["101 b closed: enough"], 0]);
  });

  test("hang: the session carries nothing more and nobody is told; a new one works", () => {
    const { time, network, log, near, far } = session();
    network.hang("b", "a");
    near.send(1, () => {});
    far.send(2, () => {});
    near.close("gone");
    time.advance(10_000);
    expect(log).toEqual([]);
    const again = network.dialer("a").dial("b", { frame: () => {}, closed: () => {} });
    again.send("fresh", () => {});
    time.advance(1);
    expect(log).toEqual(['10001 b "fresh"']);
  });

  test("break: both ends are told, and what was under way is gone", () => {
    const { time, network, log, near } = session();
    network.delay("a", "b", 50);
    near.send(1, () => {});
    network.break("a", "b", "reset");
    time.advance(100);
    expect(log.sort()).toEqual(["1 a closed: reset", "1 b closed: reset"]);
    expect(network.sessions).toBe(0);
  });

  test("a listener that closes breaks its sessions, and later dials find nothing", () => {
    const { time, network, log, listening } = session();
    listening.close();
    time.advance(1);
    expect(log.sort()).toEqual(["1 a closed: b has stopped", "1 b closed: b has stopped"]);
    const told: string[] = [];
    network.dialer("a").dial("b", { frame: () => {}, closed: (reason) => void told.push(reason) });
    time.advance(1);
    expect(told).toEqual(["nothing listens at b"]);
  });

  test("a frame is copied when it is sent, so neither end can change the frame of the other", () => {
    const { time, log, near } = session();
    const frame = { bytes: new Uint8Array([1]), list: [{ n: 1 }] };
    near.send(frame, () => {});
    frame.bytes[0] = 9;
    frame.list[0]!.n = 9;
    time.advance(1);
    expect(log).toEqual(['1 b {"bytes":{"0":1},"list":[{"n":1}]}']);
  });
});

test("whoever watches the frames learns what becomes of them, and can hold one back", () => {
  const time = new VirtualTime();
  const frames: CarriedFrame[] = [];
  const network = new MemoryNetwork({ time, onFrame: (frame) => void frames.push(frame) });
  const got: unknown[] = [];
  network.listen("b", {
    accept: () => ({ frame: (frame) => void got.push(frame), closed: () => {} }),
  });
  network.delay("a", "b", 10);
  const near = network.dialer("a").dial("b", { frame: () => {}, closed: () => {} });
  for (const frame of ["one", "two", "three"]) near.send(frame, () => {});
  frames[1]!.hold();
  time.advance(20);
  const states = () => frames.map(({ state }) => state);
  expect([got, states()]).toEqual([["one"], ["delivered", "underWay", "underWay"]]);
  expect(frames[1]).toMatchObject({ from: "a", to: "b", frame: "two", sentMs: 0, dueMs: 10 });
  frames[1]!.release();
  time.advance(1);
  expect(got).toEqual(["one", "two", "three"]);
  near.send("four", () => {});
  network.break("a", "b");
  expect(states().at(-1)).toBe("lost");
});

describe("thin and long links", () => {
  const PACKET = 16 * 1024;
  const toB = (_: string, to: string): boolean => to === "b";

  /** Frames are their sizes in packets, and the thin link carries a packet in 10 ms. */
  function links() {
    const time = new VirtualTime();
    const network = new MemoryNetwork({ time });
    const log: string[] = [];
    const note = (what: string): void => void log.push(`${time.monotonicMs()} ${what}`);
    network.listen("b", {
      accept: (_, from) => ({
        frame: (packets) => note(`${packets} from ${from}`),
        receiving: () => note("receiving"),
        closed: () => {},
      }),
    });
    return {
      time,
      network,
      log,
      frames: () => log.filter((line) => line.includes("from")),
      narrow: () => network.narrow(toB, 100 * PACKET, (packets) => Number(packets) * PACKET),
      dial: (from: string) => network.dialer(from).dial("b", { frame() {}, closed() {} }),
    };
  }

  test("a small frame waits behind a large one of its session, and not behind one of another session", () => {
    const { time, frames, narrow, dial } = links();
    narrow();
    const busy = dial("a");
    for (const packets of [10, 1]) busy.send(packets, () => {});
    dial("c").send(1, () => {});
    time.advance(200);
    expect(frames()).toEqual(["20 1 from c", "110 10 from a", "120 1 from a"]);
  });

  test("the reader sees each packet of a large frame arrive, after the delay of the route", () => {
    const { time, network, log, narrow, dial } = links();
    const near = dial("a");
    narrow();
    network.lengthen(toB, 50);
    near.send(3, () => {});
    time.advance(200);
    expect(log).toEqual(["60 receiving", "70 receiving", "80 3 from a"]);
  });

  test("a large frame counts as written when the link needs 200 ms for its rest", async () => {
    const { time, narrow, dial } = links();
    narrow();
    const writtenMs: number[] = [];
    dial("a").send(24, () => void writtenMs.push(time.monotonicMs()));
    await time.run(200);
    expect(writtenMs).toEqual([40]);
  });

  test("when a limit is removed, the frames that wait cross at once and in order", () => {
    const { time, frames, narrow, dial } = links();
    const link = narrow();
    const near = dial("a");
    near.send(100, () => {});
    time.advance(15);
    link.remove();
    near.send(1, () => {});
    time.advance(100);
    expect(frames()).toEqual(["20 100 from a", "20 1 from a"]);
  });

  test("on a long link a new session needs its handshakes, until the distance is removed", () => {
    const { time, network, frames, dial } = links();
    const link = network.lengthen(toB, 10);
    dial("a").send(1, () => {});
    link.remove();
    dial("c").send(1, () => {});
    time.advance(100);
    expect(frames()).toEqual(["0 1 from c", "70 1 from a"]);
  });

  test("a session that becomes long does not stop its writer after a few frames", async () => {
    const { time, network, dial } = links();
    const near = dial("a");
    network.lengthen(toB, 50);
    let written = 0;
    for (let i = 0; i < 20; i++) near.send(1, () => void written++);
    await time.run(1);
    expect(written).toBe(20);
  });
});

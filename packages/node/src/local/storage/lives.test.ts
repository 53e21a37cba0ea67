import { VirtualTime } from "@coterie/core/testing";
import { create, type NodeHello, NodeHelloSchema } from "@coterie/wire";
import { beforeEach, expect, test } from "vitest";
import { Lives } from "./lives.ts";
import type { NodeStore } from "./node-store.ts";

/** What a directory keeps of its node. */
type Disk = Map<string, Uint8Array>;

let time: VirtualTime;
let starts = 0;

beforeEach(() => {
  time = new VirtualTime();
  starts = 0;
});

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A process starts on the disk. */
async function start(disk: Disk, address = "here", isNew = disk.size === 0): Promise<Lives> {
  const store: Pick<NodeStore, "meta" | "putMeta"> = {
    meta: async (prefix) =>
      [...disk].filter(([key]) => key.startsWith(prefix)).map(([key, value]) => ({ key, value })),
    putMeta: async (key, value) => {
      if (value === undefined) disk.delete(key);
      else disk.set(key, value);
    },
  };
  const startId = new Uint8Array(16).fill(++starts);
  const onEvent = (): void => {};
  return Lives.open({ store, timers: time, onEvent, address, startId, isNew });
}

const hello = (lives: Lives, address = "here"): NodeHello =>
  create(NodeHelloSchema, { nodeId: "n2", address, lineage: lives.lineage() });

/** The second process that a test has started lives on for so long that the peer hears of a later beat. */
async function beat(original: Lives, peer: Lives): Promise<void> {
  original.start();
  for (let i = 0; i < 7; i++) {
    time.advance(10_000);
    await settled();
  }
  peer.hear("n2", new Uint8Array(16).fill(2), original.toldBeat);
}

test("a node that has moved is the same one, whatever its peer has missed of its lives", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  peer.remember(hello(await start(disk)));
  for (let i = 0; i < 5; i++) await start(disk);
  expect(peer.addressOfLaterLife(hello(await start(disk, "there"), "there"))).toBeUndefined();
});

test("a copy that lacks the last life is older, however often it was started elsewhere", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  peer.remember(hello(await start(disk)));
  const copied: Disk = new Map(disk);
  peer.remember(hello(await start(disk)));
  for (let i = 0; i < 20; i++) {
    const copy = await start(copied, "there");
    expect(peer.addressOfLaterLife(hello(copy, "there"))).toBe("here");
    await copy.begin();
  }
});

test("a copy of the last life is older when it lacks a beat that the peer has heard", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  const original = await start(disk);
  peer.remember(hello(original));
  const copied: Disk = new Map(disk);
  await beat(original, peer);
  expect(peer.addressOfLaterLife(hello(await start(copied, "there"), "there"))).toBe("here");
  expect(peer.addressOfLaterLife(hello(await start(disk, "there"), "there"))).toBeUndefined();
});

test("a copy of the first life is older too, however many nodes have accepted the original", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  const original = await start(disk);
  const copied: Disk = new Map(disk);
  for (let i = 0; i < 3; i++) {
    peer.remember(hello(original));
    original.outbid(peer.numberOf("n2"));
  }
  await beat(original, peer);
  expect(peer.addressOfLaterLife(hello(await start(copied, "there"), "there"))).toBe("here");
  expect(peer.addressOfLaterLife(hello(await start(disk, "there"), "there"))).toBeUndefined();
});

test("a node remembers the lives of others after a restart", async () => {
  const disk: Disk = new Map();
  const peerDisk: Disk = new Map();
  const copied = await start(disk).then(() => new Map(disk));
  (await start(peerDisk)).remember(hello(await start(disk)));
  await settled();
  const peer = await start(peerDisk);
  expect(peer.addressOfLaterLife(hello(await start(copied, "there"), "there"))).toBe("here");
});

test("a node that has moved begins a new life only after the others agree", async () => {
  const disk: Disk = new Map();
  await start(disk);
  const before = new Map(disk);
  const moved = await start(disk, "there");
  expect([moved.mayBeCopy, new Map(disk)]).toEqual([true, before]);
  await moved.giveUp();
  expect(disk).toEqual(before);
});

test("an operator can let an older copy in, and then the process that ran before it is refused", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  await start(disk);
  const copied: Disk = new Map(disk).set("replaced", new Uint8Array());
  for (let i = 0; i < 3; i++) peer.remember(hello(await start(disk)));
  const copy = await start(copied, "there");
  expect(peer.addressOfLaterLife(hello(copy, "there"))).toBeUndefined();
  await copy.begin();
  copy.outbid(peer.numberOf("n2"));
  await settled();
  expect(copied.has("replaced")).toBe(false);
  peer.remember(hello(copy, "there"));
  expect(peer.addressOfLaterLife(hello(await start(disk)))).toBe("there");
  expect(
    peer.addressOfLaterLife(hello(await start(copied, "elsewhere"), "elsewhere")),
  ).toBeUndefined();
});

test("a replaced first life is refused, also by a node that has only met its successor, and by an address that both share", async () => {
  const [peer, disk]: [Lives, Disk] = [await start(new Map()), new Map()];
  const original = hello(await start(disk));
  peer.remember(original);
  expect(peer.addressOfLaterLife(original)).toBeUndefined();
  const successor = await start(disk, "here", true);
  successor.follow(peer.endedBefore(hello(successor)));
  await settled();
  const newcomerDisk: Disk = new Map();
  const newcomer = await start(newcomerDisk);
  for (const each of [peer, newcomer]) each.remember(hello(await start(disk)));
  await settled();
  for (const each of [peer, newcomer, await start(newcomerDisk)]) {
    expect(each.addressOfLaterLife(original)).toBe("here");
  }
});

test("what an earlier build has kept is read, and an earlier build can read what is kept now", async () => {
  const disk: Disk = new Map();
  const peer = await start(disk);
  const met = hello(await start(new Map()));
  peer.remember(met);
  await settled();
  const kept = disk.get("lives")!;
  // Without the numbers of ended lives: none of its own, and none of the one node that it has met.
  disk.set("lives", kept.subarray(0, kept.length - 2));
  expect((await start(disk)).numberOf("n2")).toBe(1);
});

test.each([1, 40])(
  "a disk at the known address that lacks %i lives has gone back, until it is a replacement",
  async (lives) => {
    const disk: Disk = new Map();
    const peer = await start(new Map());
    await start(disk);
    const rolledBack: Disk = new Map(disk);
    for (let i = 0; i < lives; i++) peer.remember(hello(await start(disk)));
    const old = await start(rolledBack);
    expect(peer.addressOfLaterLife(hello(old))).toBeUndefined();
    expect(old.confirmsWentBack(peer.wentBack(hello(old))!)).toBe(true);
    expect(peer.wentBack(hello(await start(disk)))).toBeUndefined();
    const marked = await start(rolledBack.set("replaced", new Uint8Array()));
    expect(peer.wentBack(hello(marked))).toBeUndefined();
    expect(marked.confirmsWentBack(peer.wentBack(hello(old))!)).toBe(false);
  },
);

test("a node that has missed the replacement of a disk does not say that the new one has gone back", async () => {
  const [lost, disk]: [Disk, Disk] = [new Map(), new Map()];
  const peer = await start(new Map());
  for (let i = 0; i < 5; i++) peer.remember(hello(await start(lost)));
  await start(disk);
  expect(peer.wentBack(hello(await start(disk)))).toBeUndefined();
});

test("a hello that a beat has overtaken shows no loss, unless the process itself lacks that beat", async () => {
  const peer = await start(new Map());
  const original = await start(new Map());
  const early = hello(original);
  peer.remember(early);
  await beat(original, peer);
  const verdict = peer.wentBack(early)!;
  expect(original.confirmsWentBack(verdict)).toBe(false);
  expect(original.confirmsWentBack({ ...verdict, beat: original.toldBeat + 1 })).toBe(true);
});

test("a write that begins during a beat does not take that beat off the disk", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  const original = await start(disk);
  peer.remember(hello(original));
  original.start();
  time.advance(10_000);
  original.remember(hello(peer));
  expect(original.toldBeat).toBe(0);
  await settled();
  peer.hear("n2", new Uint8Array(16).fill(2), original.toldBeat);
  expect(peer.lastKnownOf("n2")?.beat).toBe(1);
  expect(peer.wentBack(hello(await start(disk)))).toBeUndefined();
});

test("a hello that arrives after the stop writes nothing, because the store may be closed", async () => {
  const disk: Disk = new Map();
  const lives = await start(disk);
  const before = new Map(disk);
  lives.stop();
  lives.outbid(lives.number);
  lives.follow([new Uint8Array(8).fill(9)]);
  lives.remember(hello(await start(new Map())));
  await settled();
  expect(disk).toEqual(before);
});

test.each([1, 40])(
  "a hello of a dead process that is read after that of its successor is refused, after %i restarts",
  async (restarts) => {
    const disk: Disk = new Map();
    const peer = await start(new Map());
    for (let i = 0; i < restarts; i++) peer.remember(hello(await start(disk)));
    const late = hello(await start(disk));
    const running = hello(await start(disk));
    peer.remember(running);
    expect(peer.addressOfLaterLife(late)).toBe("here");
    expect(peer.addressOfLaterLife(running)).toBeUndefined();
  },
);

test("a process on a new directory is refused after the old directory has taken its address again", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  peer.remember(hello(await start(disk)));
  const displaced = hello(await start(new Map()));
  peer.remember(displaced);
  peer.remember(hello(await start(disk)));
  expect(peer.addressOfLaterLife(displaced)).toBe("here");
});

test("a late hello of a replacement that crashed before its first contact is refused", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  peer.remember(hello(await start(disk)));
  disk.set("replaced", new Uint8Array());
  const late = hello(await start(disk));
  peer.remember(hello(await start(disk)));
  expect(peer.addressOfLaterLife(late)).toBe("here");
});

test("a process is refused after an older copy has taken its address", async () => {
  const disk: Disk = new Map();
  const peer = await start(new Map());
  await start(disk);
  const copied: Disk = new Map(disk);
  const displaced = hello(await start(disk));
  peer.remember(displaced);
  peer.remember(hello(await start(copied)));
  expect(peer.addressOfLaterLife(displaced)).toBe("here");
});

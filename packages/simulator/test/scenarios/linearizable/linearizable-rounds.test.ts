// Which messages the coordinator of a linearizable key sends, and what it answers when a round does not succeed.
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { encodeUtf8, type NodeId } from "@coterie/core";
import { stepToEpoch } from "@coterie/rebalance";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ExchangeRequest,
  GetRequestSchema,
  LinearizableStep,
  PutRequestSchema,
  WriteEffect,
} from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Message } from "../../../src/recording/messages.ts";
import { Accounts, BUCKET, told } from "./accounts.ts";

const KEY = "alice";
/** The versions that are written in epoch e begin after e times this. */
const VERSIONS_PER_EPOCH = 2 ** 32;
/** In this time every replica has answered a message. */
const QUIET_MS = 100;
const FORWARDED = { receivedInEra: undefined, asFallback: false, traceparent: undefined };

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

let accounts: Accounts;
/** The primaries of the key. The first one coordinates its writes. */
let a: NodeId;
let b: NodeId;
let c: NodeId;
/** What the nodes have asked one another about the key, such as "n1 prepare n2". */
let sent: string[];
/** Holds back the calls for which it is true. */
let holds: (message: Message) => boolean;
let held: Message[];

/** The phase of a round, "ballot" for a read that leaves the value out, or else the work that the call belongs to. */
function whatIsAsked({ phase, work, carrier }: Message): string {
  const { requests } = carrier.frame as ExchangeRequest;
  const asksForBallot = requests.some(
    ({ body }) =>
      body.case === "linearizableKey" && body.value.step === LinearizableStep.READ_BALLOT,
  );
  return phase ?? (work === "read" && asksForBallot ? "ballot" : work);
}

function onMessage(message: Message): void {
  const { from, to, key, isReply } = message;
  if (key !== KEY || isReply) return;
  sent.push(`${from} ${whatIsAsked(message)} ${to}`);
  if (!holds(message)) return;
  message.carrier.hold();
  held.push(message);
}

beforeEach(async () => {
  [sent, held, holds] = [[], [], () => false];
  accounts = await Accounts.begin({ nodes: 3, onMessage });
  await accounts.scenario.run(1_000);
  const { ring } = nodeOf("n1");
  const partition = partitionOfRow(
    encodeRowKey(BUCKET.name, encodeUtf8(KEY)),
    ring!.record.partitions,
  );
  [a, b, c] = ring!.ownersRing(3).primaries(partition) as [NodeId, NodeId, NodeId];
});
afterEach(() => accounts.scenario.close());

function nodeOf(id: NodeId) {
  return accounts.scenario.machine(id).storageNode!;
}

function until<T>(promise: Promise<T>): Promise<T> {
  return accounts.scenario.world.until(promise, 60_000);
}

function epoch(): number {
  return nodeOf(a).ring!.record.epoch;
}

/** Gives the ring its next epoch, and waits until all nodes have it. */
async function nextEpoch(): Promise<void> {
  const next = epoch() + 1;
  await until(nodeOf(b).ringRegister.replaceRecord((record) => stepToEpoch(record, next)));
  await accounts.scenario.run(QUIET_MS);
  expect([a, b, c].map((id) => nodeOf(id).ring!.record.epoch)).toEqual([next, next, next]);
}

/** Writes "x", waits for all replicas, and forgets the messages. Returns the version. */
async function writeFirst(): Promise<number> {
  const { version } = await accounts.put(a, KEY, "x");
  await accounts.scenario.run(QUIET_MS);
  sent = [];
  return version!;
}

/** Sends a put to the coordinator, and returns its whole answer. */
function sendPut(fields: { value: Uint8Array; timeoutMs?: number; sinceEpoch?: number }) {
  const place = { bucket: BUCKET.name, key: encodeUtf8(KEY) };
  return nodeOf(a).clients.serve("put", create(PutRequestSchema, { ...place, ...fields }));
}

/** Has this node coordinate a put itself, as if another node had forwarded it. */
async function coordinateAt(id: NodeId, fields: { ifVersion?: number } = {}) {
  const put = { bucket: BUCKET.name, key: encodeUtf8(KEY), value: encodeUtf8(id), ...fields };
  const { clients } = nodeOf(id);
  return told(await clients.coordinateForwarded("put", create(PutRequestSchema, put), FORWARDED));
}

function timesSent(message: string): number {
  return sent.filter((each) => each === message).length;
}

describe("a write", () => {
  it("takes two round trips at first, and one as long as nobody else writes the key", async () => {
    const first = await until(sendPut({ value: encodeUtf8("x") }));
    expect(first).toMatchObject({ effect: WriteEffect.WRITTEN, receipt: { required: 2 } });
    const [prepares, accepts] = ["prepare", "accept"].map((phase) => [
      `${a} ${phase} ${b}`,
      `${a} ${phase} ${c}`,
    ]);
    expect(sent).toEqual([...prepares!, ...accepts!]);
    sent = [];
    await accounts.put(a, KEY, "y");
    expect(sent).toEqual(accepts);
  });

  it("is prepared again in a new epoch", async () => {
    await writeFirst();
    await nextEpoch();
    expect(await accounts.put(a, KEY, "y")).toEqual({ version: epoch() * VERSIONS_PER_EPOCH + 1 });
    expect(sent).toContain(`${a} prepare ${b}`);
  });

  it("is carried out if the epoch steps between its two phases", async () => {
    holds = ({ phase }) => phase === "accept";
    const written = accounts.send(a, KEY, "x", { timeoutMs: 10_000 });
    await accounts.scenario.run(QUIET_MS);
    expect(held).toHaveLength(2);
    holds = () => false;
    await nextEpoch();
    for (const { carrier } of held) carrier.release();
    // The write keeps its first version if the new round hears of the coordinator's own acceptance in time.
    const { version } = await until(written);
    expect([epoch() - 1, epoch()].map((each) => each * VERSIONS_PER_EPOCH + 1)).toContain(version);
    expect(timesSent(`${a} accept ${b}`)).toBe(2);
    expect(await accounts.get(c, KEY)).toBe("x");
    expect(await accounts.put(a, KEY, "y", { ifVersion: version! })).not.toHaveProperty("code");
  });

  it("that creates a key can be sent again in a later epoch, also if no replica has heard of it", async () => {
    const sinceEpoch = epoch();
    await nextEpoch();
    const again = { retry: true, ifVersion: sinceEpoch * VERSIONS_PER_EPOCH, sinceEpoch };
    const operationId = new Uint8Array(16).fill(7);
    expect(await accounts.put(a, KEY, "x", { ...again, operationId })).toEqual({
      version: epoch() * VERSIONS_PER_EPOCH + 1,
    });
    expect(await accounts.get(a, KEY)).toBe("x");
  });

  it("is refused in one round with all others that have lost the same race", async () => {
    const ifVersion = await writeFirst();
    const rivals = Array.from({ length: 200 }, (_, i) =>
      accounts.send(a, KEY, `${i}`, { ifVersion }),
    );
    const answers = await until(Promise.all(rivals));
    const lost = answers.filter(({ code }) => code === Error_Code.VERSION_MISMATCH);
    expect(lost).toHaveLength(199);
    expect(answers[0]).toEqual({ version: ifVersion + 1 });
    expect(sent.length).toBeLessThan(10);
  });

  it("goes into the next round together with others that wait for the key", async () => {
    const writes = Array.from({ length: 9 }, (_, i) => accounts.send(a, KEY, `${i}`));
    const versions = (await until(Promise.all(writes))).map(({ version }) => version);
    const first = epoch() * VERSIONS_PER_EPOCH + 1;
    expect(versions).toEqual(Array.from({ length: 9 }, (_, i) => first + i));
    expect(timesSent(`${a} accept ${b}`)).toBe(2);
  });

  it("of one version succeeds for one of several coordinators, and the others are told the new version", async () => {
    const writes = [a, b, c].map((id) => coordinateAt(id, { ifVersion: 0 }));
    const answers = await until(Promise.all(writes));
    expect(new Set(sent.map((message) => message.split(" ")[0]))).toEqual(new Set([a, b, c]));
    const [won, ...more] = answers.filter(({ code }) => code === undefined);
    expect(more).toEqual([]);
    const mismatch = { code: Error_Code.VERSION_MISMATCH, version: won!.version };
    expect(answers.filter((answer) => answer !== won)).toEqual([mismatch, mismatch]);
  });

  it("fails at once if no majority can be reached, and nothing is written", async () => {
    const { scenario } = accounts;
    scenario.crash(b, c);
    await scenario.run(5_000);
    const { clock } = scenario.machine(a);
    const beganMs = clock.monotonicMs();
    const answer = await until(sendPut({ value: encodeUtf8("x") }));
    expect(answer).toMatchObject({ code: Error_Code.UNAVAILABLE, required: 2 });
    expect(clock.monotonicMs() - beganMs).toBeLessThan(QUIET_MS);
    await scenario.start(b, c);
    await scenario.run(5_000);
    expect(await accounts.get(a, KEY)).toBeUndefined();
  });

  it("says what hindered its coordinator, and does not blame the replicas", async () => {
    const answer = await until(sendPut({ value: encodeUtf8("x"), sinceEpoch: 50 }));
    const message = `the client knows epoch 50 of the ring, and this node only ${epoch()}`;
    expect(answer).toMatchObject({ code: Error_Code.UNAVAILABLE, message });
  });

  it("of a client that knows a later ring does not hold up the others of its round", async () => {
    const writes = [{}, { sinceEpoch: 50 }, {}].map((options) =>
      accounts.send(a, KEY, "x", options),
    );
    const codes = (await until(Promise.all(writes))).map(({ code }) => code);
    expect(codes).toEqual([undefined, Error_Code.UNAVAILABLE, undefined]);
  });

  it("is in doubt if its proposal was sent and no majority answers", async () => {
    await writeFirst();
    accounts.scenario.isolate(a);
    expect(await accounts.put(a, KEY, "y")).toEqual({ code: Error_Code.IN_DOUBT });
  });

  it("is in doubt if the commit of its proposal has failed at every replica, because it may be there", async () => {
    await writeFirst();
    for (const id of [a, b, c]) {
      const { disk } = accounts.scenario.machine(id);
      // The disk is full afterwards, so that no further round succeeds.
      const onCommit = (afterMs: number): void => {
        accounts.scenario.world.time.after(afterMs, () => {
          disk.isFull = true;
        });
      };
      disk.failNextSync({ comesBack: true, onCommit });
    }
    expect(await accounts.put(a, KEY, "y")).toEqual({ code: Error_Code.IN_DOUBT });
  });

  it("has failed for certain if every replica has refused its proposal", async () => {
    await writeFirst();
    // All replicas promise a higher ballot than the one that a remembers. The next round of a gets no answer.
    await until(coordinateAt(b));
    await accounts.scenario.run(QUIET_MS);
    holds = ({ phase }) => phase === "prepare";
    expect(await accounts.put(a, KEY, "y")).toEqual({ code: Error_Code.UNAVAILABLE });
    expect(sent).toContain(`${a} accept ${b}`);
  });

  it("whose time is over gives its memory back, although an earlier one still waits", async () => {
    holds = () => true;
    void accounts.send(a, KEY, "long", { timeoutMs: 10_000 });
    const writes = ["1", "2", "3"].map(async (text) => {
      const value = encodeUtf8(text);
      expect(await sendPut({ value, timeoutMs: 100 })).toMatchObject({
        code: Error_Code.UNAVAILABLE,
        message: expect.stringContaining("the deadline passed"),
      });
      return new WeakRef(value);
    });
    const values = await until(Promise.all(writes));
    // What a `WeakRef` was made of lives until this turn of the event loop ends.
    await setImmediate();
    collectGarbage();
    expect(values.map((value) => value.deref())).toEqual([undefined, undefined, undefined]);
  });
});

describe("a read", () => {
  it("takes one round trip and writes nothing if the replicas agree", async () => {
    await writeFirst();
    expect(await accounts.get(b, KEY)).toBe("x");
    expect(sent).toEqual([expect.stringMatching(`^${b} ballot`)]);
  });

  it("that was forwarded to the coordinator takes no round either", async () => {
    await writeFirst();
    const get = create(GetRequestSchema, { bucket: BUCKET.name, key: encodeUtf8(KEY) });
    const answer = await until(nodeOf(a).clients.coordinateForwarded("get", get, FORWARDED));
    expect(answer).toMatchObject({ siblings: [{ value: encodeUtf8("x") }] });
    expect(sent).toEqual([expect.stringMatching(`^${a} ballot`)]);
  });

  it("in a new epoch has a value that one primary lacks chosen again, once, by the node that coordinates the key", async () => {
    const { disk } = accounts.scenario.machine(c);
    disk.isFull = true;
    await writeFirst();
    disk.heal();
    await nextEpoch();
    expect(await accounts.get(b, KEY)).toBe("x");
    expect(sent).toContain(`${a} accept ${b}`);
    expect(sent).not.toContain(`${b} prepare ${a}`);
    await accounts.scenario.run(QUIET_MS);
    sent = [];
    expect(await accounts.get(b, KEY)).toBe("x");
    expect(sent).toEqual([expect.stringMatching(`^${b} ballot`)]);
  });

  it("finds no value that has expired, and nobody finds it later", async () => {
    const clocks = [a, b, c].map((id) => accounts.scenario.machine(id).clock);
    await accounts.put(a, KEY, "x", { expiresAtMs: clocks[0]!.nowMs() + 500 });
    expect(await accounts.get(a, KEY)).toBe("x");
    await accounts.scenario.run(500);
    expect(await accounts.get(a, KEY)).toBeUndefined();
    for (const clock of clocks) clock.offsetMs -= 1_000;
    expect(await accounts.get(b, KEY)).toBeUndefined();
  });

  it("is shared by the gets of a hot key, but never with one that comes after it began", async () => {
    await writeFirst();
    const gets = Array.from({ length: 20 }, () => accounts.sendGet(b, KEY));
    expect(await until(Promise.all(gets))).toEqual(Array(20).fill("x"));
    // One read for the first get, and one for all that came while it was running.
    expect(sent).toHaveLength(2);
  });
});

import {
  answer,
  EMPTY_ACCEPTOR,
  LINEARIZABLE_RULES,
  type PaxosReply,
  type PaxosRequest,
} from "@coterie/caspaxos";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { LinearizableCoordinator } from "./linearizable-coordinator.ts";
import type { LinearizableReplicas, NoAnswer } from "./linearizable-replicas.ts";

const NODES = ["a", "b", "c"];
const KEY = { rowKey: Uint8Array.of(1), n: 3 };
const EPOCH = 5;
const LATE_MS = 1e9;
const CONTENT = {
  value: Uint8Array.of(7),
  encoding: "bytes",
  writtenAtMs: 1,
  expiresAtMs: undefined,
} as const;
const CHANGE = { operationId: "1".repeat(32), retry: false, sinceEpoch: EPOCH, fence: undefined };

/** Three acceptors of one key. A test decides which of them hear which phase. */
function acceptors(epoch = EPOCH) {
  const time = new VirtualTime();
  const states = new Map<string, Parameters<typeof answer>[0]>();
  const world = { time, droppedBefore: 0, reached: { prepare: NODES, accept: NODES } };
  const silence = { type: "lost", reason: "it is cut off" } as const;
  const vote = async (to: string, request: PaxosRequest): Promise<PaxosReply | NoAnswer> => {
    if (!world.reached[request.type as "prepare"].includes(to)) return silence;
    const effect = answer(states.get(to) ?? EMPTY_ACCEPTOR, request as never);
    if (effect.type === "reply") return { type: "outvoted", promised: effect.reply.promised };
    states.set(to, effect.state);
    return { ...effect.reply, droppedBefore: world.droppedBefore } as PaxosReply;
  };
  const replicas: Omit<LinearizableReplicas, "readAcceptedFor" | "requestEpoch" | "agreeOnEpoch"> =
    {
      self: "a",
      rank: (nodes) => nodes,
      expectedLatencyMs: () => 1,
      isDown: () => false,
      placement: () => ({ epoch, readGroups: [NODES], writeGroups: [NODES] }),
      roundTripMs: () => 0,
      voteFor: (to, _key, request, _options, onVote) => void vote(to, request).then(onVote),
    };
  const ports = {
    clock: time,
    timers: time,
    random: new SeededRandom(1),
    replicas: replicas as LinearizableReplicas,
  };
  const coordinator = new LinearizableCoordinator(ports, { proposerId: "a" });
  const until = async <T>(call: Promise<T>): Promise<T> => {
    let isOver = false;
    void call.then(() => (isOver = true));
    while (!isOver) await new Promise((resolve) => setImmediate(resolve, time.advance(10)));
    return call;
  };
  return { world, coordinator, until };
}

test("a retry that is refused because deleted keys were dropped meanwhile does not take effect later", async () => {
  const { world, coordinator, until } = acceptors();
  // The client has read the absent key in an earlier epoch.
  const create = { ...CHANGE, ifVersion: LINEARIZABLE_RULES.firstCounter(2), content: CONTENT };
  world.reached.accept = ["a"];
  expect(await until(coordinator.change(KEY, create, 50))).toMatchObject({ type: "inDoubt" });
  world.droppedBefore = 4;
  world.reached = { prepare: ["b", "c"], accept: ["b", "c"] };
  const retried = await until(coordinator.change(KEY, { ...create, retry: true }, LATE_MS));
  expect(retried).toMatchObject({ type: "versionMismatch" });
  world.reached = { prepare: ["a", "b"], accept: ["a", "b"] };
  const read = await until(coordinator.chooseAgain(KEY, 1, LATE_MS));
  expect(read).toMatchObject({ state: { content: undefined } });
});

test("a value that has outlived its time under an intent is gone in the round that removes the intent", async () => {
  const { world, coordinator, until } = acceptors();
  const content = { ...CONTENT, expiresAtMs: world.time.nowMs() + 1_000 };
  await until(coordinator.change(KEY, { ...CHANGE, ifVersion: undefined, content }, LATE_MS));
  const attempt = {
    id: "2".repeat(32),
    firstRow: undefined,
    ticket: { epoch: EPOCH, atUs: 0 },
    begunAtMs: 0,
  };
  const intent = { attempt, write: undefined };
  await until(
    coordinator.take(KEY, { type: "intend", intent, ifVersion: undefined, sinceEpoch: 0 }, LATE_MS),
  );
  world.time.advance(2_000);
  const kept = coordinator.chooseAgain(KEY, 0, LATE_MS);
  // These two wait for that round, and share the next one.
  void coordinator.take(KEY, { type: "finish", id: attempt.id, version: 0 }, LATE_MS);
  const gone = coordinator.read(KEY, LATE_MS);
  expect(await until(kept)).toMatchObject({ state: { content } });
  expect(await until(gone)).toMatchObject({ state: { content: undefined } });
});

test("a write in an epoch whose versions would not be exact is refused with advice", async () => {
  const put = ({ coordinator, until }: ReturnType<typeof acceptors>): Promise<unknown> =>
    until(coordinator.change(KEY, { ...CHANGE, ifVersion: undefined, content: CONTENT }, LATE_MS));
  expect(await put(acceptors(2 ** 21 - 1))).toMatchObject({ type: "ok" });
  expect(await put(acceptors(2 ** 21))).toMatchObject({
    type: "failed",
    detail: expect.stringContaining("move the data to a new cluster"),
  });
});

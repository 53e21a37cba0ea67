import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import type { CallResult } from "@coterie/peer-session";
import { encodeRowKey } from "@coterie/shard-engine";
import { FIRST_ERA } from "@coterie/versions";
import {
  create,
  Error_Code,
  PeerCallSchema,
  type PeerReply,
  PeerReplySchema,
  PutRequestSchema,
  PutResponseSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { NOBODY_LATE } from "../../../test/nobody-late.ts";
import { rejectedCall } from "../../api/peer-calls/peer-service.ts";
import { defaultBucket } from "../../cluster/buckets/bucket-definition.ts";
import { failure } from "../../local/wire/failure.ts";
import { RequestRouter } from "./request-router.ts";

type Answer = CallResult<PeerReply>;

const LOST: Answer = { type: "lost", reason: "the connection was reset" };
const refused = (code: Error_Code): Answer => ({
  type: "reply",
  latencyMs: 1,
  reply: create(PeerReplySchema, { body: { case: "error", value: failure(code, "scripted") } }),
});

function ringOf(ids: readonly string[]): RingView {
  const owners = ids.map((id) => ({ id, weight: 1, zone: "" }));
  return new RingView(stableRing({ epoch: 1, partitions: 8, owners }));
}

function notNeeded(): never {
  throw new Error("a write that has its era does not ask for one");
}

/** Puts through node `x`, whose peers give these answers. It learns of the second ring when it asks a peer for one. */
async function put(rings: readonly (readonly string[])[], answers: readonly Answer[]) {
  let calls = 0;
  const retries: boolean[] = [];
  const cluster = { ring: ringOf(rings[0]!) };
  const time = new VirtualTime();
  const router = new RequestRouter({
    self: "x",
    clock: time,
    timers: time,
    cluster,
    peers: {
      ...NOBODY_LATE,
      longestRoundTripMs: 0,
      averageLatencyMs: () => 1,
      rank: (nodes) => nodes,
      call: async () => answers[calls++]!,
    },
    ringGossip: {
      agreeWith: async () => {
        cluster.ring = ringOf(rings.at(-1)!);
      },
    },
    coordinate: async ({ message: request }) => {
      retries.push("retry" in request && request.retry);
      return failure(Error_Code.INVALID, "too many siblings");
    },
    replicas: { read: notNeeded },
    store: { eraOf: notNeeded },
    whyNotFallback: () => undefined,
    onHintKept: () => {},
  });
  const operationId = new Uint8Array(16);
  const request = create(PutRequestSchema, { bucket: "b", key: Uint8Array.of(1), operationId });
  const bucket = { ...defaultBucket("b"), n: 2, r: 1, w: 1 };
  const target = {
    bucket,
    rowKey: encodeRowKey("b", request.key),
    deadlineMs: 1_000,
    era: FIRST_ERA,
  };
  const answer = await router.route({
    kind: "put",
    message: request,
    ...target,
    isInDoubt: false,
  });
  return { answer, retries };
}

test("a write that was lost at one primary stays in doubt, whatever the next one refuses it for", async () => {
  for (const code of [Error_Code.INVALID, Error_Code.UNAVAILABLE, Error_Code.OVERLOADED]) {
    const { answer } = await put([["a", "b"]], [LOST, refused(code)]);
    expect(answer).toMatchObject({ code: Error_Code.IN_DOUBT });
  }
});

test("it also stays in doubt if this node became a primary meanwhile and refuses it itself", async () => {
  const { answer, retries } = await put(
    [["a", "b"], ["x"]],
    [LOST, refused(Error_Code.NOT_PRIMARY)],
  );
  expect(answer).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect(retries).toEqual([true]);
});

test("after an answer that this node does not understand, the write is in doubt", async () => {
  const reply = create(PeerReplySchema, { body: { case: "delete", value: {} } });
  const other: Answer = { type: "reply", latencyMs: 1, reply };
  const { answer } = await put([["a", "b"]], [other, refused(Error_Code.INVALID)]);
  expect(answer).toMatchObject({ code: Error_Code.IN_DOUBT });
});

test("a write that every primary refused was not done", async () => {
  const { answer } = await put(
    [["a", "b"]],
    [refused(Error_Code.UNAVAILABLE), refused(Error_Code.INVALID)],
  );
  expect(answer).toMatchObject({ code: Error_Code.INVALID });
});

test("a write that a stopping primary no longer takes goes to the next one", async () => {
  const rejection = { type: "draining", detail: "this node is stopping" } as const;
  const reply = rejectedCall(create(PeerCallSchema), rejection);
  const value = create(PutResponseSchema);
  const { answer } = await put(
    [["a", "b"]],
    [
      { type: "reply", latencyMs: 1, reply },
      {
        type: "reply",
        latencyMs: 1,
        reply: create(PeerReplySchema, { body: { case: "put", value } }),
      },
    ],
  );
  expect(answer).toEqual(value);
});

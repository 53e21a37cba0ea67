import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import {
  create,
  Error_Code,
  type PeerReply,
  PeerReplySchema,
  PutRequestSchema,
  PutResponseSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { NOBODY_LATE } from "../../../test/nobody-late.ts";
import { defaultBucket } from "../../cluster/buckets/bucket-definition.ts";
import type { Peers } from "../../cluster/peers/peers.ts";
import { failure } from "../../local/wire/failure.ts";
import { askFallbacks } from "./forward.ts";

const WRITTEN = { case: "put", value: create(PutResponseSchema) } as const;
const REQUEST = create(PutRequestSchema, { operationId: new Uint8Array(16) });
const LOCATED = {
  deadlineMs: 1_000,
  bucket: defaultBucket("carts"),
  rowKey: new Uint8Array(),
  era: undefined,
};
const ringOf = (epoch: number) => new RingView(stableRing({ epoch, partitions: 16, owners: [] }));

type Answer = PeerReply["body"] | "lost" | "notSent";

function refusal(code: Error_Code): Answer {
  return { case: "error", value: failure(code, "scripted") };
}

/** Node a asks the fallbacks b, c and d in turn to coordinate a put. They give these answers. */
async function asked(answers: Record<string, Answer>, { newerRing = false } = {}) {
  const time = new VirtualTime();
  const calls: { node: string; retry: boolean; asFallback: boolean }[] = [];
  const cluster = { ring: ringOf(1) };
  const call: Peers["call"] = async (node, body, _, options) => {
    const asFallback = options?.asFallback === true;
    calls.push({ node, retry: body.case === "put" && body.value.retry, asFallback });
    const scripted = answers[node] ?? "notSent";
    if (scripted === "lost" || scripted === "notSent")
      return { type: scripted, reason: "scripted" };
    return { type: "reply", reply: create(PeerReplySchema, { body: scripted }), latencyMs: 1 };
  };
  const agreeWith = async (): Promise<void> => {
    if (newerRing) cluster.ring = ringOf(2);
  };
  const { answer } = await askFallbacks(
    {
      self: "a",
      clock: time,
      timers: time,
      cluster,
      peers: { ...NOBODY_LATE, longestRoundTripMs: 0, averageLatencyMs: () => 1, call },
      ringGossip: { agreeWith },
    },
    {
      kind: "put",
      message: REQUEST,
      ...LOCATED,
      isInDoubt: false,
    },
    ["b", "c", "d"],
    () => Promise.reject(new Error("a has no turn")),
    failure(Error_Code.UNAVAILABLE, "no primary"),
  );
  return { answer, calls };
}

test("a fallback of an older version leads nothing, and the next one does", async () => {
  const { answer, calls } = await asked({ b: refusal(Error_Code.NOT_PRIMARY), c: WRITTEN });
  expect(answer).toBe(WRITTEN.value);
  expect(calls.map(({ node, asFallback }) => [node, asFallback])).toEqual([
    ["b", true],
    ["c", true],
  ]);
});

test("a fallback with a newer ring is the last to be asked, because other nodes may own the key now", async () => {
  const answers = { b: refusal(Error_Code.NOT_PRIMARY), c: WRITTEN };
  const { answer, calls } = await asked(answers, { newerRing: true });
  expect(answer).toMatchObject({ code: Error_Code.NOT_PRIMARY });
  expect(calls).toHaveLength(1);
});

test("after a lost attempt, the next one is a retry, and a refusal leaves the write in doubt", async () => {
  const { answer, calls } = await asked({ b: "lost", c: refusal(Error_Code.UNAVAILABLE) });
  expect(answer).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect(calls.map(({ retry }) => retry)).toEqual([false, true, true]);
});

test("if no fallback can coordinate, the answer has the last reason that one gave", async () => {
  const { answer } = await asked({ c: refusal(Error_Code.UNAVAILABLE) });
  expect(answer).toMatchObject({ code: Error_Code.UNAVAILABLE, message: "scripted" });
  expect((await asked({})).answer).toMatchObject({ message: "no primary" });
});

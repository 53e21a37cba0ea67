import { create } from "@bufbuild/protobuf";
import { encodeUtf8, type NodeId, SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import type { LinearizableCoordinator } from "@coterie/quorum";
import { encodeRowKey } from "@coterie/shard-engine";
import { PeerReplySchema, PutRequestSchema, PutResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { NOBODY_LATE } from "../../test/nobody-late.ts";
import type { Peers } from "../cluster/peers/peers.ts";
import { LinearizableRequests } from "./linearizable-requests.ts";

test("an answer without a version is of an ordinary bucket: the node is told of the newer ring, and another one is asked", async () => {
  const owners = ["n1", "n2", "n3"].map((id) => ({ id, weight: 1, zone: "" }));
  const ring = new RingView(stableRing({ epoch: 1, partitions: 16, owners }));
  const asked: NodeId[] = [];
  const told: NodeId[] = [];
  const peers: Pick<Peers, "call" | "refuses"> = {
    refuses: () => false,
    call: async (to) => {
      asked.push(to);
      const value = create(PutResponseSchema, asked.length === 1 ? {} : { version: 7 });
      const reply = create(PeerReplySchema, { body: { case: "put", value } });
      return { type: "reply", reply, latencyMs: 1 };
    },
  };
  const requests = new LinearizableRequests({
    self: "n4",
    clock: new VirtualTime(),
    timers: new VirtualTime(),
    random: new SeededRandom(1),
    cluster: { ring },
    ringGossip: {
      agreeWith: async (node) => {
        told.push(node);
      },
    },
    peers: {
      ...peers,
      ...NOBODY_LATE,
      longestRoundTripMs: 0,
      averageLatencyMs: () => 1,
      isThin: () => false,
    },
    // n4 is no primary, so it coordinates nothing.
    linearizableCoordinator: {} as LinearizableCoordinator,
    clockCheck: { clusterMs: 0, latestMs: 0, mayHaveExpired: () => false, unsureUntilMs: () => 0 },
    intents: {} as never,
    ranges: {} as never,
    leaseAges: { ageMsOf: () => undefined },
  });
  const request = create(PutRequestSchema, { bucket: "accounts", key: encodeUtf8("alice") });
  const key = { rowKey: encodeRowKey(request.bucket, request.key), n: 3 };
  const answer = await new Promise((finish, fail) => {
    const put = { kind: "put", message: request, deadlineMs: 1_000, finish, fail } as const;
    requests.write("coterie.v1.PutResponse", put, key, undefined);
  });
  expect(answer).toMatchObject({ version: 7 });
  expect(asked).toHaveLength(2);
  expect(told).toEqual([asked[0]]);
});

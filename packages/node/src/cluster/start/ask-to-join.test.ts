import { LOWEST_RUNNING_LEVEL } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { create, NodeHelloSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import type { NodeEvent } from "../../node-event.ts";
import { type AskToJoinParts, introduce } from "./ask-to-join.ts";

/** What a node reports that restarts while its only seed refuses it. */
async function told(seed: string, up: readonly string[]): Promise<string[]> {
  const time = new VirtualTime();
  const events: NodeEvent[] = [];
  const clusterId = new Uint8Array(16);
  const owners = [{ id: "n2", weight: 1, zone: "" }];
  const ring = new RingView(stableRing({ epoch: 1, partitions: 1, owners, removed: ["n1"] }));
  const parts: AskToJoinParts = {
    firstStart: { nodeId: "n2", directoryId: new Uint8Array(16) },
    address: "n2:7400",
    cluster: { clusterId, ring, memberAt: () => undefined },
    peers: {
      up: () => [...up],
      helloAt: async () =>
        create(NodeHelloSchema, { nodeId: seed, clusterId, featureLevel: LOWEST_RUNNING_LEVEL }),
      openLink: (_, onRefused) => {
        onRefused("it was removed");
        return { call: async () => ({ type: "notSent", reason: "refused" }), close: () => {} };
      },
    },
    timers: time,
    onEvent: (event) => events.push(event),
    isStopped: () => false,
  };
  const ended = introduce(["seed:7400"], parts);
  await time.run(60_000);
  await ended;
  return events.map(({ type }) => type).filter((type) => /barred|second/.test(type));
}

test("a member goes on if its seed was removed, or if other members speak with it", async () => {
  expect(await told("n1", [])).toEqual([]);
  expect(await told("n9", ["n3"])).toEqual([]);
  expect(await told("n9", [])).toEqual(["barred"]);
});

import { encodeUtf8 } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import type { Coordinator, Receipt, WriteRequest } from "@coterie/quorum";
import { encodeRowKey } from "@coterie/shard-engine";
import { predatesClosedRound } from "@coterie/versions";
import { create, TouchRequestSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { TOUCHED } from "../../test/touched-value.ts";
import { defaultBucket } from "../cluster/buckets/bucket-definition.ts";
import type { Core } from "../cluster/core/core.ts";
import { BatchingCoordinator } from "../cluster/overload/batching-coordinator.ts";
import type { ClusterReplicas } from "../cluster/replicas/cluster-replicas.ts";
import { CoordinatorAdapter } from "./coordinator-adapter.ts";
import { touch } from "./touch.ts";

test.each([
  [7, true],
  [8, false],
])(
  "after round 8, the touch of a value from a replica that has answered sweep %i is too old: %s",
  async (swept, isTooOld) => {
    const writes: WriteRequest[] = [];
    const coordinator: CoordinatorAdapter["coordinator"] = {
      beginGet: (_, answer) =>
        answer({
          type: "ok",
          versions: TOUCHED,
          era: { swept, lastClosed: 7 },
          receipt: {} as Receipt,
        }),
      beginWrite: (write) => writes.push(write),
      getRange: () => expect.fail("a touch reads no range"),
      widen: () => expect.fail("it has no bookmark"),
    };
    const time = new VirtualTime();
    const adapter = new CoordinatorAdapter(
      coordinator,
      new BatchingCoordinator({} as Coordinator, time, time),
      { startOfTtl: () => 0, unsureUntilMs: () => 0, clusterMs: 5, earliestMs: 5, agreedMs: 5 },
      {} as ClusterReplicas,
      {} as Core,
    );
    const era = { swept: 8, lastClosed: 8 };
    const target = {
      rowKey: encodeRowKey("b", encodeUtf8("k")),
      bucket: defaultBucket("b"),
      deadlineMs: 1,
      era,
    };
    const message = create(TouchRequestSchema, { expiresAtMs: 99 });
    const ends = { finish: () => {}, fail: () => {} };
    await touch.coordinate(
      { kind: "touch", message, isInDoubt: false, ...target, ...ends },
      adapter,
    );
    expect(predatesClosedRound(writes[0]!.era!, era)).toBe(isTooOld);
  },
);

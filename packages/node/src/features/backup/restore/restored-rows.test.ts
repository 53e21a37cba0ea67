import { encodeUtf8, type NodeId } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import type { ReplicaWrite } from "@coterie/quorum";
import { encodeRowKey } from "@coterie/shard-engine";
import type { Era } from "@coterie/versions";
import { expect, test } from "vitest";
import { TOUCHED } from "../../../../test/touched-value.ts";
import { defaultBucket } from "../../../cluster/buckets/bucket-definition.ts";
import { RestoredRows } from "./restored-rows.ts";

const ROW = encodeRowKey("carts", encodeUtf8("alice"));
const OWNERS = ["a", "b", "c", "d"].map((id) => ({ id, weight: 1, zone: "" }));
const DURABLE: ReplicaWrite = { type: "durable" };
const DOWN: ReplicaWrite = { type: "notSent", reason: "no connection" };
const AFTER_ROUND_8: Era = { swept: 8, lastClosed: 8 };

/** Restores one row with W = 2. `answer` is what a primary says to a copy of this era. */
async function restore(
  answer: (node: NodeId, era: Era | undefined, versions: Uint8Array) => ReplicaWrite,
  writeGroups = [["a", "b", "c"]],
) {
  const hinted: NodeId[] = [];
  const rows = new RestoredRows({
    clock: new VirtualTime(),
    cluster: { ring: new RingView(stableRing({ epoch: 1, partitions: 16, owners: OWNERS })) },
    store: { eraOf: () => ({ swept: 0, lastClosed: 0 }) },
    replicas: {
      placement: () => ({ epoch: 1, writeGroups, readGroups: writeGroups, fallbacks: [] }),
      mergePage: async (node, page, { era }) => answer(node, era, page[0]!.versions),
      read: async () => ({
        type: "row",
        versions: undefined,
        recovering: false,
        era: AFTER_ROUND_8,
      }),
      onMissed: async (node) => {
        hinted.push(node);
      },
      agreeOnEpoch: async () => {},
    },
  });
  const bucket = { ...defaultBucket("carts"), mode: "lww" as const };
  const obstacle = await rows.store(
    [{ rowKey: ROW, versions: TOUCHED, bucket }],
    Number.POSITIVE_INFINITY,
  );
  return { obstacle, hinted };
}

test("a row is restored when W primaries have it, and the others get a hint", async () => {
  const restored = await restore((node) => (node === "c" ? DOWN : DURABLE));
  expect(restored).toEqual({ obstacle: undefined, hinted: ["c"] });
});

test("a primary that has lost its disk and may have an old ring does not count", async () => {
  const { obstacle, hinted } = await restore((node) => {
    if (node === "b") return DOWN;
    return node === "c" ? { type: "durable", ringMayBeOld: true } : DURABLE;
  });
  expect(obstacle).toMatch(/^c: it has lost data/);
  expect(hinted).toEqual([]);
});

test("while the ring changes, W of the old primaries are not enough", async () => {
  const { obstacle } = await restore(
    (node) => (node === "a" || node === "b" ? DURABLE : DOWN),
    [
      ["a", "b", "c"],
      ["b", "c", "d"],
    ],
  );
  expect(obstacle).toBe("d: no connection");
});

test("a row that is refused as older than a collection round is sent again with the era of the primaries", async () => {
  const restored = await restore((_node, era) =>
    era?.swept === AFTER_ROUND_8.swept
      ? DURABLE
      : { type: "refused", reason: "wrongEra", epoch: 1, detail: "it is too old" },
  );
  expect(restored).toEqual({ obstacle: undefined, hinted: [] });
});

test("a touched value is restored as it was saved", async () => {
  let sent: Uint8Array | undefined;
  await restore((_node, _era, versions) => {
    sent = versions;
    return DURABLE;
  });
  expect(sent).toEqual(TOUCHED);
});

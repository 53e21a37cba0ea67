import { encodeUtf8 } from "@coterie/core";
import { applyChanges, encodeEntry } from "@coterie/data-types";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { encodeRowKey, partitionOfRow, tokenOf } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeContextToken, EMPTY_VERSIONS } from "@coterie/versions";
import {
  ChangeSchema,
  create,
  Error_Code,
  type GetRequest,
  GetRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { defaultBucket } from "../cluster/buckets/bucket-definition.ts";
import { absentAnswer } from "./absent-answer.ts";
import { lookUpRemovals } from "./data-types/data-type-changes.ts";

test("a removal limited to a read of a bucket that did not exist removes nothing", () => {
  const rowKey = encodeRowKey("carts", encodeUtf8("alice"));
  const token = tokenOf(rowKey);
  const ring = new RingView(
    stableRing({ epoch: 1, partitions: 8, owners: [{ id: "n1", weight: 1, zone: "" }] }),
  );
  const absent = { toldBy: ["n1"], wouldBe: defaultBucket("carts", 1) };
  const read = absentAnswer(create(GetRequestSchema), rowKey, absent, { self: "n1", ring });
  if (!("siblings" in read)) throw new Error("the read failed");
  expect(read.siblings).toEqual([]);

  const milk = { kind: "set", path: [], text: '"milk"' } as const;
  const added = applyChanges(
    { set: EMPTY_VERSIONS, lastOwnCounter: undefined },
    {
      changes: [{ type: "write", entry: encodeEntry(milk) }],
      seen: { context: IntervalClock.EMPTY, follows: [] },
      operationId: "1".repeat(32),
      repeated: false,
      nextDot: () => ({ actor: "1".repeat(16), counter: 1 }),
      timestampAbove: () => ({ wallMs: 1, logical: 0 }),
    },
  );
  if (added.type === "clash") throw new Error("the change clashes");
  const removedWith = (context: Uint8Array): boolean => {
    const clear = create(ChangeSchema, { act: { case: "clear", value: true } });
    const request = create(UpdateRequestSchema, { changes: [clear], context });
    const found = lookUpRemovals(request, added.set, token);
    if ("whyInvalid" in found) throw new Error(found.whyInvalid);
    const removed = decodeContextToken(found[0]!.removed, token);
    return removed.type !== "invalid" && !removed.context.isEmpty;
  };
  expect(removedWith(read.context)).toBe(false);
  expect(removedWith(new Uint8Array())).toBe(true);
});

test("the owners that know no such bucket count as replicas, and the read needs as many as of any other", () => {
  const rowKey = encodeRowKey("carts", encodeUtf8("alice"));
  const ids = ["n1", "n2", "n3", "n4", "n5"];
  const owners = ids.map((id) => ({ id, weight: 1, zone: "" }));
  const ring = new RingView(stableRing({ epoch: 1, partitions: 8, owners }));
  const [group] = ring.readGroups(partitionOfRow(rowKey, 8), 3);
  const [silent, ...present] = group!;
  const toldBy = ids.filter((id) => id !== silent);
  const read = (asked: Partial<Pick<GetRequest, "r" | "strict">>) => {
    const absent = { toldBy, wouldBe: defaultBucket("carts") };
    return absentAnswer(create(GetRequestSchema, asked), rowKey, absent, { self: "n1", ring });
  };
  const receipt = { acknowledged: expect.arrayContaining(present), primaries: 2 };
  expect(read({})).toMatchObject({ receipt: { ...receipt, required: 2, intersects: true } });
  expect(read({ r: 3 })).toMatchObject({ receipt: { ...receipt, required: 3 } });
  expect(read({ r: 3, strict: true })).toMatchObject({ code: Error_Code.UNAVAILABLE, received: 2 });
  expect(read({ r: 4 })).toMatchObject({ code: Error_Code.INVALID });
});

test("a cluster that is too small for the read says how to get more nodes or fewer copies", () => {
  const owners = [{ id: "n1", weight: 1, zone: "" }];
  const ring = new RingView(stableRing({ epoch: 1, partitions: 8, owners }));
  const absent = { toldBy: ["n1"], wouldBe: defaultBucket("carts") };
  const rowKey = encodeRowKey("carts", encodeUtf8("alice"));
  expect(
    absentAnswer(create(GetRequestSchema), rowKey, absent, { self: "n1", ring }),
  ).toMatchObject({
    code: Error_Code.UNAVAILABLE,
    message: expect.stringMatching(/only 1 node stores data: .*coterie ring join.*--n 1/),
  });
});

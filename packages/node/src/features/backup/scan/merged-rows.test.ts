import { decodeUtf8, encodeUtf8, type NodeId } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { encodeRowKey } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { causalityOf, decodeVersions, type Era, encodeVersions, mint } from "@coterie/versions";
import { create, RowClockSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { defaultBucket } from "../../../cluster/buckets/bucket-definition.ts";
import type { NoPage, Page, PageRequest } from "../common/replica-pages.ts";
import { isNotNow } from "../common/setback.ts";
import { MergedRows } from "./merged-rows.ts";

const ROW = encodeRowKey("carts", encodeUtf8("alice"));
const owners = ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" }));

/** The version set of a row with this value. */
function holding(value: string): Uint8Array {
  const { set } = mint("siblings", undefined, {
    dot: { actor: "1".padStart(16, "0"), counter: 1 },
    timestamp: { wallMs: 1, logical: 0 },
    requestContext: IntervalClock.EMPTY,
    follows: [],
    operationId: "1".padStart(32, "0"),
    repeated: false,
    tombstone: false,
    encoding: "utf8",
    expiresAtMs: undefined,
    value: encodeUtf8(value),
  });
  return encodeVersions(set);
}

function page(versions: Uint8Array | undefined, era: Era): Page {
  const rows =
    versions === undefined
      ? []
      : [create(RowClockSchema, { rowKey: ROW, versions, causality: causalityOf(versions) })];
  return { type: "page", rows, next: undefined, era, recovering: false };
}

/**
 * Reads a partition of the owners a, b and c through a. `answer` is what a node says in this attempt, the first being
 * 1.
 */
async function read(answer: (node: NodeId, attempt: number) => Page | NoPage) {
  const time = new VirtualTime();
  const attempts = new Map<NodeId, number>();
  const rows = new MergedRows({
    self: "a",
    timers: time,
    cluster: { ring: new RingView(stableRing({ epoch: 1, partitions: 16, owners })) },
    buckets: {
      get: defaultBucket,
      isDropped: () => false,
      list: () => [defaultBucket("carts")],
      exchangeWith: async () => true,
    },
    peers: { up: () => [] },
    pages: {
      read: async (node: NodeId, { hints = false }: PageRequest) => {
        if (hints) return page(undefined, NEVER);
        const attempt = 1 + (attempts.get(node) ?? 0);
        attempts.set(node, attempt);
        return answer(node, attempt);
      },
      versionsOf: async () => undefined,
    },
    emptyPartitions: { at: async () => new Set() },
  });
  const reading = rows.read(0, new Uint8Array());
  await time.run(10_000);
  const merged = await reading;
  if (isNotNow(merged)) throw new Error(merged.reason);
  const values = merged.rows.flatMap(({ versions }) => decodeVersions(versions).siblings);
  return { values: values.map(({ value }) => decodeUtf8(value)), gaps: [...merged.gaps] };
}

const NEVER: Era = { swept: 0, lastClosed: 0 };
const COLLECTED: Era = { swept: 1, lastClosed: 1 };

test("a row that one replica still has, and that was deleted and collected at the others, is read again", async () => {
  const merged = await read((node, attempt) =>
    node === "a" && attempt === 1 ? page(holding("milk"), NEVER) : page(undefined, COLLECTED),
  );
  expect(merged).toEqual({ values: [], gaps: [] });
});

test("an owner that never learns what was collected counts as not read", async () => {
  const merged = await read((node) =>
    node === "c" ? page(holding("milk"), NEVER) : page(undefined, COLLECTED),
  );
  expect(merged).toEqual({
    values: [],
    gaps: [["c", "its copy is older than the last removal of deleted keys"]],
  });
});

test("if the ring changes between two answers, the page is read again", async () => {
  const merged = await read((node, attempt) =>
    node === "b" && attempt < 3
      ? { type: "none", reason: "it has another ring", otherRing: true }
      : page(holding("milk"), NEVER),
  );
  expect(merged).toEqual({ values: ["milk"], gaps: [] });
});

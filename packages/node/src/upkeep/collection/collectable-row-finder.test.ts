import type { Token } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { type Candidate, encodeRowKey } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { defaultBucket } from "../../cluster/buckets/bucket-definition.ts";
import { CollectableRowFinder, type CollectableRowFinderParts } from "./collectable-row-finder.ts";

const ROW = encodeRowKey("cart", Uint8Array.of(1));
const DEAD: Candidate = {
  rowKey: ROW,
  causality: Uint8Array.of(7),
  folded: undefined,
  changedAtMs: 0,
};

/** A partition with a root, rows and a next expiry that the test sets. It counts how often it was read. */
function partition() {
  const time = new VirtualTime();
  const is = {
    root: { high: 1, low: 1 } as Token | undefined,
    rows: [] as Candidate[],
    expiryMs: undefined as number | undefined,
    wrongClock: undefined as string | undefined,
    reads: 0,
  };
  const store: CollectableRowFinderParts["store"] = {
    roots: async () => [is.root],
    ask: async () => {
      is.reads++;
      const { rows, expiryMs } = is;
      return { type: "candidates", rows, tombstones: rows.length, next: undefined, expiryMs };
    },
  };
  const known = new Set(["cart"]);
  const collectable = new CollectableRowFinder(
    {
      clock: time,
      clockCheck: {
        get whyUntrusted() {
          return is.wrongClock;
        },
        get clusterMs() {
          return time.nowMs();
        },
      },
      store,
      cluster: { ring: new RingView(stableRing({ epoch: 1, partitions: 16, owners: [] })) },
      buckets: {
        list: () => [],
        get: (name) => (known.has(name) ? defaultBucket(name, 3) : undefined),
      },
    },
    1_000,
  );
  const look = async (living: readonly string[] = ["a"]) => {
    const before = is.reads;
    let tombstones = 0;
    for (const scope of await collectable.changedScopes([{ partition: 3, n: 3 }], living)) {
      tombstones += (await collectable.findDue(scope, living))!.tombstones;
    }
    return { tombstones, read: is.reads > before };
  };
  return { is, time, known, look, collectable };
}

test("a partition without candidates is not read again while it does not change", async () => {
  const { is, look } = partition();
  expect(await look()).toEqual({ tombstones: 0, read: true });
  expect(await look()).toEqual({ tombstones: 0, read: false });
  is.root = { high: 1, low: 2 };
  is.rows = [DEAD];
  expect(await look()).toEqual({ tombstones: 1, read: true });
  expect(await look()).toEqual({ tombstones: 1, read: true });
});

test("it is read again when a version has expired, when an actor is gone, and while its leaves are not known", async () => {
  const { is, time, look } = partition();
  is.expiryMs = time.nowMs() + 100;
  await look();
  expect(await look()).toMatchObject({ read: false });
  time.advance(100);
  expect(await look()).toMatchObject({ read: true });
  expect(await look(["a", "b"])).toMatchObject({ read: true });
  is.root = undefined;
  expect(await look(["a", "b"])).toMatchObject({ read: true });
});

test("it is read again while it has rows of a bucket that is not known yet", async () => {
  const { is, known, look } = partition();
  known.clear();
  is.rows = [DEAD];
  expect(await look()).toEqual({ tombstones: 0, read: true });
  known.add("cart");
  expect(await look()).toEqual({ tombstones: 1, read: true });
});

test("a tombstone is due when its grace period has ended, and until then it is counted apart", async () => {
  const { is, time, collectable } = partition();
  const row = { ...DEAD, changedAtMs: time.nowMs() };
  is.rows = [row];
  const scope = { partition: 3, n: 3, root: is.root };
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [], tombstones: 1, inGrace: 1 });
  time.advance(1_000);
  is.wrongClock = "its clock is 90 s ahead of those of most nodes";
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [], tombstones: 1, inGrace: 1 });
  is.wrongClock = undefined;
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [row], tombstones: 1, inGrace: 0 });
});

test("however many rows are in their grace period, those whose period has ended are due", async () => {
  const { is, time, collectable } = partition();
  const rows = Array.from({ length: 200_000 }, (_, i) => ({
    ...DEAD,
    changedAtMs: i % 100 === 0 ? 0 : time.nowMs(),
  }));
  is.rows = rows;
  const found = await collectable.findDue({ partition: 3, n: 3, root: is.root }, []);
  expect(found).toMatchObject({ tombstones: 200_000, inGrace: 198_000 });
  expect(found!.due).toHaveLength(2_000);
});

test("a tombstone whose timestamp is ahead is due a grace period after it was first seen, not at once, and not years later", async () => {
  const { is, time, collectable } = partition();
  const row = { ...DEAD, changedAtMs: time.nowMs() + 365 * 86_400_000 };
  is.rows = [row];
  const scope = { partition: 3, n: 3, root: is.root };
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [], tombstones: 1, inGrace: 1 });
  time.advance(999);
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [], tombstones: 1, inGrace: 1 });
  // It was deleted again, with the same wall time.
  const later = { ...row, causality: Uint8Array.of(9, 9) };
  is.rows = [row, later];
  time.advance(1);
  expect(await collectable.findDue(scope, []))!.toEqual({ due: [row], tombstones: 2, inGrace: 1 });
});

test("a clock can be folded at once where a timestamp is ahead", async () => {
  const { is, time, collectable } = partition();
  const changedAtMs = time.nowMs() + 365 * 86_400_000;
  const row = { ...DEAD, folded: Uint8Array.of(1), changedAtMs };
  is.rows = [row];
  const found = await collectable.findDue({ partition: 3, n: 3, root: is.root }, []);
  expect(found).toEqual({ due: [row], tombstones: 0, inGrace: 0 });
});

import { assert, compareBytes, encodeUtf8, type NodeId, SeededRandom, toHex } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { Transactions } from "@coterie/quorum/internal";
import { encodeRowKey } from "@coterie/shard-engine";
import {
  BucketSchema,
  create,
  PeerReplySchema,
  type ScanLinearizableKeys,
  type ScanLinearizableKeysResult,
  ScanLinearizableKeysResultSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { isNotNow, notNow } from "../common/setback.ts";
import { LinearizableRows } from "./linearizable-rows.ts";

const NODES = ["a", "b", "c"];
const ring = stableRing({
  epoch: 1,
  partitions: 1,
  owners: NODES.map((id) => ({ id, weight: 1, zone: "" })),
});
/** As many keys as a replica names in one answer. */
const SCAN_KEYS = 256;
const RECEIPT = {
  epoch: 1,
  acknowledged: ["a", "b"],
  primaries: 2,
  required: 2,
  intersects: true,
  coordinator: "a",
};

/** The rows of `count` keys in the order of a partition. */
function rowsOf(count: number): readonly Uint8Array[] {
  const rows = Array.from({ length: count }, (_, at) =>
    encodeRowKey("accounts", encodeUtf8(`${at}`)),
  );
  return rows.sort(compareBytes);
}

/** A partition with these keys. Each one is missing at one of its three replicas, as after a write that two took. */
class Partition {
  /** How many keys the replicas have named. */
  listed = 0;
  readonly down = new Set<NodeId>();
  readonly rows: LinearizableRows;
  readonly #keys: readonly Uint8Array[];

  constructor(keys: readonly Uint8Array[], valueBytes: number) {
    this.#keys = keys;
    const content = {
      value: new Uint8Array(valueBytes),
      encoding: "bytes",
      writtenAtMs: 1,
      expiresAtMs: undefined,
    } as const;
    const state = { version: 1, content, fence: 0, changes: [], knownAbove: 0 };
    const bucket = { name: "accounts", n: 3 };
    const clock = new VirtualTime();
    const random = new SeededRandom(1);
    const none = () => Promise.reject(new Error("no key has an intent"));
    const registers = {
      epoch: 1,
      patienceMs: 0,
      readPatienceMs: 0,
      read: none,
      take: none,
      isLeaderLate: () => false,
    };
    this.rows = new LinearizableRows({
      self: "a",
      clock,
      random,
      transactions: new Transactions({ clock, timers: clock, random, registers }),
      registers,
      cluster: { ring: new RingView({ ...ring, linearizable: [bucket] }) },
      ringGossip: { agreeWith: async () => {} },
      peers: {
        call: async (node, asked) => {
          if (this.down.has(node)) return { type: "notSent", reason: "it is down" };
          assert(asked.case === "scanLinearizableKeys", "a backup asks peers for keys only");
          const body = { case: asked.case, value: this.#scan(node, asked.value) };
          return { type: "reply", reply: create(PeerReplySchema, { body }), latencyMs: 1 };
        },
      },
      linearizableBuckets: { get: () => bucket, list: () => [create(BucketSchema, bucket)] },
      transferCoordinator: {
        read: async () => ({ type: "ok", state, receipt: RECEIPT }),
        change: () => Promise.reject(new Error("a backup changes no key")),
      },
    });
  }

  #scan(node: NodeId, { from, ballots }: ScanLinearizableKeys): ScanLinearizableKeysResult {
    const has = (at: number): boolean => NODES[at % NODES.length] !== node;
    const held = this.#keys.filter((rowKey, at) => has(at) && compareBytes(rowKey, from) >= 0);
    const accepted = { ballot: { counter: 1, proposer: "a" }, state: ballots ? NOTHING : FENCED };
    const keys = held.slice(0, SCAN_KEYS).map((rowKey) => ({ rowKey, ...accepted }));
    this.listed += keys.length;
    return create(ScanLinearizableKeysResultSchema, {
      epoch: 1,
      keys,
      next: held[SCAN_KEYS] ?? NOTHING,
    });
  }
}

const NOTHING = new Uint8Array();
/** The stored state of a deleted key with the fence 7. */
const FENCED = Uint8Array.of(1, 0, 7, 0, 1, 3);
const NOBODY: ReadonlySet<NodeId> = new Set();

test("page by page, each key comes once, and keys are not listed again for every page", async () => {
  const keys = rowsOf(10_000);
  const partition = new Partition(keys, 1_000);
  const found: Uint8Array[] = [];
  let pages = 0;
  let next: Uint8Array | undefined = NOTHING;
  while (next !== undefined) {
    const page = await partition.rows.read(0, next, undefined, NOBODY);
    if (isNotNow(page)) throw new Error(page.reason);
    found.push(...page.rows.map(({ rowKey }) => rowKey));
    ({ next } = page);
    pages++;
  }
  expect(found.map(toHex)).toEqual(keys.map(toHex));
  expect(pages).toBeGreaterThan(5);
  expect(partition.listed).toBeLessThan(2 * keys.length);
});

test("an answer ends after some thousand keys, however small they are", async () => {
  const partition = new Partition(rowsOf(10_000), 1);
  const page = await partition.rows.read(0, NOTHING, undefined, NOBODY);
  expect(page).toMatchObject({ next: expect.any(Uint8Array) });
  expect(partition.listed).toBeLessThan(10_000);
});

test("no key is listed far behind the end of the page", async () => {
  const keys = rowsOf(10_000);
  const partition = new Partition(keys, 1);
  const page = await partition.rows.read(0, keys[10]!, keys[20], NOBODY);
  expect(page).toMatchObject({
    rows: keys.slice(10, 20).map((rowKey) => ({ rowKey })),
    next: undefined,
  });
  expect(partition.listed).toBeLessThanOrEqual(2 * SCAN_KEYS);
});

test("keys without a majority come from the replica that is left if it is known why, and otherwise they are an obstacle", async () => {
  const partition = new Partition(rowsOf(10), 1);
  for (const node of ["b", "c"]) partition.down.add(node);
  const read = (...unread: NodeId[]) => partition.rows.read(0, NOTHING, undefined, new Set(unread));
  expect(await read("b", "c")).toEqual({
    rows: Array(6).fill(expect.objectContaining({ fence: 7 })),
    next: undefined,
    incompleteBuckets: ["accounts"],
  });
  expect(await read("b")).toEqual(
    notNow(expect.stringMatching(/^too few replicas can list linearizable keys/)),
  );
  partition.down.delete("c");
  expect(await read("b")).toMatchObject({ rows: { length: 10 }, incompleteBuckets: [] });
});

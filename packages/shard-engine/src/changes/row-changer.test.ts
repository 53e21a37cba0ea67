import { COUNTERS } from "@coterie/caspaxos";
import { SeededRandom, toHex } from "@coterie/core";
import { expect, test } from "vitest";
import {
  candidates,
  collect,
  count,
  deleted,
  PARTITION,
  sweep,
  write,
} from "../../test/collection-fixture.ts";
import {
  merge,
  mintOf,
  type Opened,
  put,
  ROW,
  restart,
  ringOf,
  start,
} from "../../test/fixture.ts";
import type { WriteLinearizableCommand } from "../commands/linearizable-commands.ts";
import { encodeRow, type StoredRow } from "../row-format/row-codec.ts";
import { encodeRowKey, partitionOfRow } from "../row-format/row-key.ts";
import { MemoryStore } from "../store/memory-store.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { RowChange, RowObserver } from "./row-changer.ts";

/** Builds a second store from nothing but the changes that it observes. */
class Mirror implements RowObserver {
  readonly store = new MemoryStore();
  readonly causes: string[] = [];
  #transaction: OrderedTransaction | undefined;

  changed(_: OrderedTransaction, { space, rowKey, before, after, cause }: RowChange): void {
    const encode = ({ n, ownDot, versions }: StoredRow) => encodeRow(rowKey, n, ownDot, versions);
    this.#transaction ??= this.store.begin();
    if (before.state !== "damaged") {
      expect(before.stored && encode(before.stored)).toEqual(this.#transaction.get(space, rowKey));
    }
    if (after === undefined) this.#transaction.delete(space, rowKey);
    else this.#transaction.put(space, rowKey, encode(after));
    this.causes.push(`${space} ${cause}`);
  }

  afterTransaction(committed: boolean): void {
    if (committed) this.#transaction?.commit();
    else this.#transaction?.rollback();
    this.#transaction = undefined;
  }
}

function contents(store: MemoryStore): string[] {
  const transaction = store.begin();
  const lines = (["rows", "linearizableKeys"] as const).flatMap((space) =>
    transaction
      .range(space, new Uint8Array(), undefined, 1_000)
      .map(({ key, value }) => `${space} ${toHex(key)} ${toHex(value)}`),
  );
  transaction.rollback();
  return lines;
}

function observed(): Opened & { mirror: Mirror } {
  const mirror = new Mirror();
  return { ...start({ observers: [mirror] }), mirror };
}

function paxos(
  step: WriteLinearizableCommand["step"],
  counter: number,
  rowKey = ROW,
): WriteLinearizableCommand {
  const ballot = { counter: COUNTERS + counter, proposer: "p" };
  return {
    type: "linearizable",
    step,
    epoch: 1,
    rowKey,
    n: 3,
    ballot,
    state: Uint8Array.of(counter),
  };
}

test("a shard is rebuilt from the changes that were observed, through failed commits and a ring change", () => {
  const { engine, store, mirror } = observed();
  const other = start({ self: "b" }).engine;
  const random = new SeededRandom(1);
  const rows = Array.from({ length: 12 }, (_, key) => encodeRowKey("carts", Uint8Array.of(key)));
  for (let step = 1; step <= 150; step++) {
    const rowKey = rows[random.uint32() % rows.length]!;
    if (step % 7 === 0) store.failNextCommit("full");
    if (step % 4 === 0) merge(engine, put(other, `theirs ${step}`, { rowKey }).versions, rowKey);
    const vote = (["prepare", "accept", "copy"] as const)[step % 3]!;
    engine.stageAll([mintOf(`ours ${step}`, { rowKey }), paxos(vote, 2 * step, rowKey)]);
    engine.commit();
  }
  expect(contents(store)).toHaveLength(24);
  expect(contents(mirror.store)).toEqual(contents(store));

  write(engine, { type: "installRing", self: "a", record: ringOf(2, [..."abcdef"]) });
  for (const rowKey of rows) {
    const partition = partitionOfRow(rowKey, 16);
    write(engine, { type: "dropRow", epoch: 2, rowKey, n: 3 });
    write(engine, { type: "clearLinearizableKeys", epoch: 2, partition, which: "leftover" });
  }
  expect(contents(mirror.store)).toEqual(contents(store));
  expect([...new Set(mirror.causes)].sort()).toEqual([
    ...["bookkeeping", "merge", "moved", "write"].map((cause) => `linearizableKeys ${cause}`),
    ...["merge", "moved", "write"].map((cause) => `rows ${cause}`),
  ]);
});

const STORIES: [string, string, (shard: ReturnType<typeof observed>) => void][] = [
  [
    "a collected tombstone",
    "rows collected",
    ({ engine }) => {
      deleted(engine);
      sweep(engine);
      collect(engine, candidates(engine));
    },
  ],
  [
    "a shortened clock",
    "rows bookkeeping",
    (shard) => {
      let { engine } = shard;
      let last = put(engine, "milk");
      for (let starts = 0; starts < 40; starts++) {
        ({ engine } = restart(shard, { observers: [shard.mirror] }));
        last = put(engine, "tea", { encodedContext: last.encodedContext });
      }
      sweep(engine);
      collect(engine, candidates(engine, [last.dot.actor]));
    },
  ],
  [
    "a row from before a missed collection",
    "rows outdated",
    ({ engine }) => {
      put(engine, "milk");
      write(engine, { type: "adoptEra", partition: PARTITION, swept: 1, lastClosed: 1 });
    },
  ],
  [
    "a damaged row",
    "rows damaged",
    ({ engine, store }) => {
      put(engine, "milk");
      store.flipBit("rows", ROW, 80);
      count(engine);
      write(engine, { type: "dropDamaged", partition: PARTITION });
    },
  ],
  [
    "a row with a damaged key",
    "rows damaged",
    ({ engine, store, mirror }) => {
      put(engine, "milk");
      for (const each of [store, mirror.store]) each.flipKeyBit("rows", ROW, 8 * 12);
      count(engine);
    },
  ],
  [
    "a damaged linearizable key",
    "linearizableKeys damaged",
    ({ engine, store }) => {
      write(engine, paxos("accept", 2));
      store.flipBit("linearizableKeys", ROW, 80);
      write(engine, paxos("prepare", 4));
    },
  ],
  [
    "a dropped linearizable key",
    "linearizableKeys collected",
    ({ engine }) => {
      write(engine, paxos("accept", 2));
      write(engine, { type: "installRing", self: "a", record: ringOf(2, [..."abc"]) });
      write(engine, { ...paxos("drop", 2), epoch: 2, agreedIn: 1 });
    },
  ],
];

test.each(STORIES)("%s is observed as: %s", (_, cause, story) => {
  const shard = observed();
  story(shard);
  expect(shard.mirror.causes.at(-1)).toBe(cause);
  expect(contents(shard.mirror.store)).toEqual(contents(shard.store));
});

test("what an observer writes commits with the row, or not at all", () => {
  const note = Uint8Array.of(255);
  const observer: RowObserver = {
    changed: (transaction, { rowKey }) => transaction.put("meta", note, rowKey),
    afterTransaction: () => {},
  };
  const { engine, store } = start({ observers: [observer] });
  put(engine, "milk");
  store.failNextCommit("full");
  put(engine, "tea", { rowKey: encodeRowKey("carts", Uint8Array.of(2)) });
  expect(store.begin().get("meta", note)).toEqual(ROW);
});

import {
  type Change,
  countText,
  encodeChanges,
  encodeEntry,
  FoundEntries,
  jsonOf,
  type Kind,
  type Path,
  removedEntries,
} from "@coterie/data-types";
import { expect, test } from "vitest";
import {
  encodedClock,
  merge,
  mintOf,
  operationId,
  put,
  ROW,
  readRow,
  restart,
  ringOf,
  setOf,
  start,
} from "../../test/fixture.ts";
import type { MintCommand, Minted } from "../commands/shard-commands.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

const TYPES = { mode: "types", isUpdate: true } as const;
type Fields = Partial<MintCommand>;

function write(kind: Kind, value: unknown, path: Path = []): Change {
  return { type: "write", entry: encodeEntry({ kind, path, text: JSON.stringify(value) }) };
}

/** Removes what `seen` shows of the element. */
function remove(element: unknown, seen: Uint8Array | undefined, path: Path = []): Change {
  const entry = { kind: "set", path, text: JSON.stringify(element) } as const;
  return { type: "remove", removed: removedEntries(setOf(seen), { type: "entry", entry }) };
}

function change(engine: ShardEngine, changes: readonly Change[], fields: Fields = {}): Minted {
  return put(engine, "", { ...TYPES, value: encodeChanges(changes), ...fields });
}

function refusalOf(engine: ShardEngine, changes: readonly Change[], fields: Fields = {}): string {
  const command = mintOf("", { ...TYPES, value: encodeChanges(changes), ...fields });
  const staged = engine.stage(command);
  engine.commit();
  return staged.type === "refused" ? `${staged.reason}: ${staged.detail}` : staged.type;
}

const jsonIn = (versions: Uint8Array | undefined): unknown =>
  JSON.parse(jsonOf(setOf(versions)) ?? "null");

test("several changes are one row: a failed commit leaves none of them", () => {
  const { engine, store } = start();
  change(engine, [write("set", "a", ["tags"])]);
  const changes = [write("set", "b", ["tags"]), write("register", "Hello", ["title"])];
  store.failNextCommit("io");
  change(engine, changes);
  expect(jsonIn(readRow(engine).versions)).toEqual({ tags: ["a"] });
  change(engine, changes);
  expect(jsonIn(readRow(engine).versions)).toEqual({ tags: ["a", "b"], title: "Hello" });
});

test("a repeated request finds its changes, and marks them once", () => {
  const { engine } = start();
  const fields = { operationId: operationId() };
  const changes = [write("set", "a"), write("set", "b")];
  const first = change(engine, changes, fields);
  const again = change(engine, changes, { ...fields, retry: true });
  expect(again.wasStoredBefore).toBe(true);
  expect(setOf(again.versions).siblings).toMatchObject(
    setOf(first.versions).siblings.map(({ dot }) => ({ dot, twins: [{ repeated: true }] })),
  );
  const third = change(engine, changes, { ...fields, retry: true });
  expect(third).toMatchObject({ wasStoredBefore: true, versions: again.versions });
});

test("a removal takes what its reader has seen, also at a replica that has nothing yet", () => {
  const [a, b] = [start().engine, start({ self: "b" }).engine];
  const seen = change(a, [write("set", "milk"), write("set", "eggs")]).versions;
  const more = change(a, [write("set", "milk")]).versions;
  change(b, [remove("milk", seen)]);
  merge(b, seen, ROW, "types");
  expect(jsonIn(readRow(b).versions)).toEqual(["eggs"]);
  merge(b, more, ROW, "types");
  expect(jsonIn(readRow(b).versions)).toEqual(["eggs", "milk"]);
});

test("changes go on after a restart, with another actor", () => {
  const opened = start();
  change(opened.engine, [write("set", 1)]);
  const { engine } = restart(opened);
  change(engine, [write("set", 2)]);
  expect(jsonIn(readRow(engine).versions)).toEqual([1, 2]);
});

test("a register that is set late does not win over one that was set after it had begun", () => {
  const { engine, time } = start();
  const begunAtMs = time.nowMs();
  time.advance(500);
  change(engine, [write("register", "new")], { begunAtMs: time.nowMs() });
  time.advance(500);
  const late = change(engine, [write("register", "old")], { begunAtMs, retry: true });
  expect(late).toMatchObject({ wasStoredBefore: true, superseded: true });
  expect(jsonIn(readRow(engine).versions)).toBe("new");
});

test("a register is stamped above what its client has seen, though this node's clock is behind", () => {
  const fast = start({ self: "b" });
  fast.time.jumpWallMs(5_000);
  const { engine } = start();
  const first = change(fast.engine, [write("register", 1)]);
  const second = change(engine, [write("register", 2)], { contextTimestamp: first.timestamp });
  merge(fast.engine, second.versions, ROW, "types");
  expect(jsonIn(readRow(fast.engine).versions)).toBe(2);
});

test("a delete removes what its context covers, and what comes later stays", () => {
  const { engine } = start();
  const { context } = setOf(change(engine, [write("set", "a"), write("set", "b")]).versions);
  change(engine, [write("set", "c")]);
  const nothing = {
    value: new Uint8Array(),
    tombstone: true,
    encodedContext: encodedClock(context),
  };
  put(engine, "", { mode: "types", ...nothing });
  expect(jsonIn(readRow(engine).versions)).toEqual(["c"]);
});

test("a key that would become too large takes no more elements, but removals", () => {
  const { engine } = start({ valueBytesMax: 500 });
  const long = "x".repeat(300);
  const { versions } = change(engine, [write("set", long)]);
  expect(refusalOf(engine, [write("set", `${long}y`)])).toContain("valueLimit: the key would have");
  expect(refusalOf(engine, [remove(long, versions)])).toBe("minted");
  expect(refusalOf(engine, [write("set", `${long}y`)])).toBe("minted");
});

test("a full map of counters can be emptied, although what is noted of them takes more room", () => {
  const { engine } = start({ valueBytesMax: 2_000 });
  const tally = (i: number): Change => {
    const text = countText({
      type: "tally",
      tally: { series: `${i}`.padStart(16, "0"), number: 1, total: i },
    });
    return { type: "write", entry: encodeEntry({ kind: "counter", path: [`field ${i}`], text }) };
  };
  let full = 0;
  while (refusalOf(engine, [tally(full)]) === "minted") full++;
  expect(full).toBeGreaterThan(10);
  const found = new FoundEntries(setOf(readRow(engine).versions!));
  const all = { type: "all", path: [] } as const;
  const notes = found
    .talliesNotedBy(all)
    .map((entry): Change => ({ type: "write", entry: encodeEntry(entry) }));
  const clear = found.removedBy(all).map((removed): Change => ({ type: "remove", removed }));
  expect(refusalOf(engine, [...clear, ...notes])).toBe("minted");
  expect(jsonIn(readRow(engine).versions)).toBeNull();
});

test("refused is a change that takes a set for a flag, one from the future, and what is no change", () => {
  const { engine } = start();
  const { versions } = change(engine, [write("set", "a", ["t"])]);
  expect(refusalOf(engine, [write("flag", true, ["t"])])).toContain(
    "the field t is a set, not a flag",
  );
  const { context } = setOf(versions);
  const { actor } = context.entries[0]!;
  const removed = { context: context.add({ actor, counter: 99 }), follows: [] };
  expect(refusalOf(engine, [{ type: "remove", removed }])).toContain("contextFromFuture");
  expect(refusalOf(engine, [], { value: Uint8Array.of(9) })).toContain("invalid");
});

test("a fallback adds changes to its hint", () => {
  const { engine } = start({ self: "d", ring: ringOf(1, ["a", "b", "c", "d"]) });
  const rows = Array.from({ length: 99 }, (_, key) => encodeRowKey("carts", Uint8Array.of(key)));
  const asked = { epoch: 1, bucket: { n: 3, mode: "types" }, want: "versions" } as const;
  const rowKey = rows.find((each) => engine.read({ ...asked, rowKey: each }).type === "refused")!;
  change(engine, [write("set", "a")], { rowKey, asFallback: true });
  change(engine, [write("set", "b")], { rowKey, asFallback: true });
  const kept = engine.ask("hints", { from: undefined, limit: 2 });
  expect(kept.type === "hints" && kept.hints.map(({ versions }) => jsonIn(versions))).toEqual([
    ["a", "b"],
  ]);
});

test("an addition with a limit of time is not carried out later", () => {
  const { engine, time } = start();
  const add = { ...write("set", "a"), untilMs: time.nowMs() + 150 } as Change;
  change(engine, [add]);
  time.advance(150);
  expect(refusalOf(engine, [add])).toContain("the time for this change is over");
});

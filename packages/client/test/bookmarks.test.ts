import { ByteWriter, below, encodeUtf8, randomBytes, SeededRandom, xxh64 } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeContextToken, readContextToken } from "@coterie/versions";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { BookmarkEntries } from "../src/bookmarks/bookmark.ts";
import { bookmarkToText, type Entry } from "../src/bookmarks/bookmark-text.ts";
import { ScriptedCluster } from "./scripted-cluster.ts";

const START_MS = 1_800_000_000_000;
let nowMs: number;
beforeEach(() => {
  nowMs = START_MS;
});

function bookmarkOf(text = "", cluster = 1, bytesMax?: number): BookmarkEntries {
  const time = {
    get earliestMs() {
      return nowMs;
    },
    get latestMs() {
      return nowMs;
    },
  };
  const bookmark = new BookmarkEntries(new Uint8Array(16).fill(cluster), time, bytesMax);
  bookmark.merge(text);
  return bookmark;
}

function entry(name: string, counters = [1], others: Partial<Entry> = {}): Entry {
  const key = keyToken("notes", encodeUtf8(name));
  const clock = IntervalClock.of(
    counters.map((counter) => ({ actor: "00000000000000aa", counter })),
  );
  const timestamp = { wallMs: START_MS, logical: 0 };
  const context = encodeContextToken({ context: clock, timestamp, follows: [] }, key);
  return { key, context, epoch: 1, generation: 0, isWritten: false, atMs: nowMs, ...others };
}

function withEntries(...entries: Entry[]): BookmarkEntries {
  const bookmark = bookmarkOf();
  for (const each of entries) bookmark.join(each);
  return bookmark;
}

const has = (bookmark: BookmarkEntries, name: string): boolean =>
  bookmark.entryOf(entry(name).key) !== undefined;

test("a full bookmark fits a cookie, and drops the oldest reads before any write", () => {
  const reads = Array.from({ length: 99 }, (_, i) => entry(`r${i}`));
  const full = withEntries(entry("w", [1], { isWritten: true }), ...reads);
  expect(`${full}`).toMatch(/^[\w-]{980,1024}$/);
  expect(100 - full.dropped).toBe(21);
  expect(["w", "r0", "r98"].map((name) => has(bookmarkOf(`${full}`), name))).toEqual([
    true,
    false,
    true,
  ]);
});

test("an entry that is too large by itself pushes out no other", () => {
  const bookmark = withEntries(
    entry("a"),
    entry(
      "b",
      Array.from({ length: 500 }, (_, i) => 2 * i + 1),
    ),
  );
  expect([has(bookmark, "a"), has(bookmark, "b"), bookmark.dropped]).toEqual([true, false, 1]);
});

test("an entry goes after 15 minutes, also one from the future", () => {
  const bookmark = bookmarkOf(`${withEntries(entry("a"), entry("b", [1], { atMs: nowMs + 1e9 }))}`);
  nowMs += 15 * 60_000 - 1;
  expect(has(bookmark, "a")).toBe(true);
  nowMs++;
  expect([`${bookmark}`, bookmark.dropped]).toEqual([`${bookmarkOf()}`, 2]);
});

test("each write of a key stays for 15 to 20 minutes, also through the text", () => {
  let bookmark = bookmarkOf();
  for (let minute = 1; minute <= 60; minute++) {
    nowMs += 60_000;
    bookmark.join(entry("a", [minute]));
    bookmark = bookmarkOf(`${bookmark}`);
    const { context } = readContextToken(bookmark.entryOf(entry("a").key)!.context)!;
    const [kept, ...others] = context.intervals();
    expect([kept!.to, others]).toEqual([minute, []]);
    expect(kept!.from).toBeLessThanOrEqual(Math.max(1, minute - 14));
    expect(kept!.from).toBeGreaterThan(minute - 20);
  }
});

test("a merge joins clocks, and different epochs give none", () => {
  const bookmark = withEntries(entry("a", [1]));
  bookmark.merge(withEntries(entry("a", [3], { epoch: 2 })));
  expect(bookmark.entryOf(entry("a").key)).toEqual(entry("a", [1, 3], { epoch: 0 }));
});

test("a slow read does not take back a write that was noted meanwhile", () => {
  const bookmark = withEntries(entry("a"));
  const sent = bookmark.entryOf(entry("a").key)!;
  bookmark.join(entry("a", [3]));
  bookmark.replace(sent, entry("a"));
  expect(readContextToken(bookmark.entryOf(sent.key)!.context)!.context.intervals()).toHaveLength(
    2,
  );
});

test("bad text is refused with its cause", () => {
  const text = `${withEntries(entry("a"))}`;
  expect(() => bookmarkOf(text, 2)).toThrow("another cluster");
  expect(() => bookmarkOf(7 as never)).toThrow("no text");
  expect(() => bookmarkOf(text, 1, 0)).toThrow("bytesMax");
  for (let at = 1; at < text.length; at++) {
    expect(() => bookmarkOf(text.slice(0, at))).toThrow("cut short");
    expect(() =>
      bookmarkOf(text.slice(0, at) + (text[at] === "A" ? "B" : "A") + text.slice(at + 1)),
    ).toThrow("damaged");
  }
  expect(`${bookmarkOf(` ${text}\r\n`)}`).toBe(text);
});

test("a bookmark with a right checksum and an unknown flag is of a newer release", () => {
  const bytes = Buffer.from(`${withEntries(entry("a", [1]))}`, "base64url");
  const body = Uint8Array.from(bytes.subarray(0, -4)).with(5, 8);
  const later = new ByteWriter().raw(body).uint32(xxh64(body).low).finish();
  expect(() => bookmarkOf(Buffer.from(later).toString("base64url"))).toThrow("newer release");
});

test("random changes with a right checksum give INVALID or a bookmark that can be read again", () => {
  const random = new SeededRandom(1);
  const valid = withEntries(entry("a", [1, 3, 900]), entry("b", [2], { key: entry("c").key }));
  const outcomes = new Set<unknown>();
  for (let run = 0; run < 3_000; run++) {
    const bytes = [...Buffer.from(`${valid}`, "base64url").subarray(0, -4)];
    for (let edits = 1 + below(random, 3); edits > 0; edits--) {
      const added = randomBytes(random, below(random, 10));
      if (below(random, 4) === 0) added.fill(0xff);
      bytes.splice(
        below(random, bytes.length),
        below(random, 2) ? added.length : below(random, 4),
        ...added,
      );
    }
    const body = Uint8Array.from(bytes);
    const text = Buffer.from(new ByteWriter().raw(body).uint32(xxh64(body).low).finish()).toString(
      "base64url",
    );
    let taken = "";
    try {
      taken = `${bookmarkOf(text)}`;
    } catch (error) {
      outcomes.add((error as { code?: string }).code ?? error);
    }
    if (taken !== "") outcomes.add(`${bookmarkOf(taken)}` === taken ? "same" : text);
  }
  expect(outcomes).toEqual(new Set(["INVALID", "same"]));
});

describe("calls", () => {
  let cluster: ScriptedCluster;
  beforeEach(() => {
    cluster = new ScriptedCluster();
    return cluster.open();
  });
  afterEach(() => cluster.store.close());
  const result = async (call: Promise<unknown>): Promise<unknown> =>
    (await cluster.outcome(call)).result;

  test("that cannot honour a bookmark refuse it, and send nothing", async () => {
    const room = cluster.store.bucket("notes").group("g");
    const bookmark = cluster.store.bookmark();
    const options = { bookmark } as never;
    for (const call of [
      () => room.watchRange(options).next(),
      () => room.clear(options),
      () => room.keys(options).next(),
      () => room.entries(options).next(),
      () => room.watch("k", options).next(),
      () => room.watchRange(options).next(),
      () => room.get("k", bookmark as never),
      () => room.get("k", { bookmark: `${bookmark}` as never }),
      () => room.put("k", 1, options),
      () => room.put("k", 1, "unseen", { bookmark: bookmarkOf() }),
    ])
      expect(await result(call())).toMatchObject({
        code: "INVALID",
        message: expect.stringContaining("bookmark"),
      });
    expect(cluster.asked).toEqual([]);
  });
});

test("a write that an earlier release has dated by a slow clock ages from its timestamp", () => {
  const slow = bookmarkToText(0x01010101, [entry("a", [1], { atMs: START_MS - 3_600_000 })]);
  nowMs += 14 * 60_000;
  expect(has(bookmarkOf(slow), "a")).toBe(true);
  nowMs += 60_000;
  expect(has(bookmarkOf(slow), "a")).toBe(false);
});

test("a timestamp from the future does not keep an entry for ever", () => {
  nowMs = START_MS - 86_400_000;
  const text = `${withEntries(entry("a"))}`;
  nowMs += 15 * 60_000;
  expect(has(bookmarkOf(text), "a")).toBe(false);
});

test("an entry that was dated while the clock was far ahead ages from the next answer of a node", () => {
  nowMs += 1e10;
  const bookmark = withEntries(entry("a"));
  nowMs = START_MS;
  expect(has(bookmark, "a")).toBe(true);
  nowMs += 15 * 60_000;
  expect(has(bookmark, "a")).toBe(false);
});

import { execFileSync } from "node:child_process";
import { rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisedWrite, StorageError } from "@coterie/shard-engine";
import { openShards } from "@coterie/storage-sqlite";
import { describe, expect, onTestFinished, test } from "vitest";
import { SqliteStore } from "../src/sqlite-store.ts";
import { checkedLastCommit, commitNumber } from "./numbered-commits.ts";
import { installRing, put, putOf, read } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { mountTmpfs } from "./tmpfs.ts";

const mounted = join(temporaryDirectory(), "disk");
const isMounted = mountTmpfs(mounted, 24);
const ballast = join(mounted, "ballast");

/** Fills the disk until only this many bytes are free. */
function fillUp(leaveBytes: number): void {
  const { bavail, bsize } = statfsSync(mounted);
  writeFileSync(ballast, new Uint8Array(Math.max(0, bavail * bsize - leaveBytes)));
}

// Mounting a small file system needs root and Linux. Elsewhere these tests are reported as skipped.
describe.runIf(isMounted)("a full disk", () => {
  test("fails the commit as `full`, loses nothing, and works again when there is space", () => {
    const store = SqliteStore.open(join(mounted, "store.sqlite"));
    const write = (key: number, bytes: number): void => {
      const transaction = store.begin();
      transaction.put("rows", Uint8Array.of(key), new Uint8Array(bytes).fill(key));
      transaction.commit();
    };
    write(1, 1000);
    fillUp(64 << 10);
    expect(() => write(2, 1 << 20)).toThrow(StorageError);
    try {
      write(2, 1 << 20);
    } catch (error) {
      expect(error).toMatchObject({ kind: "full" });
      expect((error as Error).message).toContain("there is no space left for");
    }
    const reading = store.begin();
    expect(reading.get("rows", Uint8Array.of(1))).toHaveLength(1000);
    expect(reading.get("rows", Uint8Array.of(2))).toBeUndefined();
    reading.rollback();
    rmSync(ballast);
    write(2, 1 << 20);
    store.close();
    const reopened = SqliteStore.open(join(mounted, "store.sqlite"));
    const again = reopened.begin();
    expect(again.get("rows", Uint8Array.of(1))).toHaveLength(1000);
    expect(again.get("rows", Uint8Array.of(2))).toHaveLength(1 << 20);
    reopened.close();
  });

  test("loses nothing while a store is upgraded, converted and its rows move", () => {
    const file = join(mounted, "upgraded.sqlite");
    let store = SqliteStore.open(file);
    let last = 0;
    while (last < 20) commitNumber(store, ++last);
    const failed = new Set<string>();
    const steps = {
      upgrade: () => store.upgradeLayout(),
      commit: () => {
        commitNumber(store, last + 1);
        last++;
      },
      convert: () => store.maintain(),
      move: () => store.drainLog(),
    };
    for (const [name, step] of Object.entries(steps)) {
      for (const freeKiB of [0, 20, 100, 600, 6_000]) {
        // The next store has no WAL whose space it could use again, and the commit log stays.
        store.begin();
        store.close();
        store = SqliteStore.open(file);
        expect(checkedLastCommit(store)).toBe(last);
        fillUp(freeKiB << 10);
        try {
          step();
        } catch (error) {
          expect(error).toMatchObject({ kind: "full" });
          expect(freeKiB).toBeLessThan(6_000);
          failed.add(name);
        }
        expect(checkedLastCommit(store)).toBe(last);
        rmSync(ballast);
        steps.commit();
      }
    }
    // Background work throws nothing: it tries again later.
    expect([...failed]).toEqual(["upgrade", "commit", "move"]);
    store.checkPages();
    store.close();
    rmSync(file);
  });

  test.each(["log", "tree"])("needs 1 MB to delete 4 MB of rows from the %s", (place) => {
    const store = SqliteStore.open(join(mounted, "emptied.sqlite"));
    onTestFinished(() => {
      store.close();
      for (const file of [ballast, store.file]) rmSync(file);
    });
    store.upgradeLayout();
    const writeAll = (value?: Uint8Array): void => {
      for (let first = 0; first < 20_000; first += 20) {
        const transaction = store.begin();
        for (let i = first; i < first + 20; i++) {
          const key = Buffer.from(`${i}`.padStart(30));
          if (value === undefined) transaction.delete("rows", key);
          else transaction.put("rows", key, value);
        }
        transaction.commit();
      }
    };
    writeAll(new Uint8Array(200));
    if (place === "tree") store.drainLog();
    fillUp(1e6);
    writeAll();
    store.drainLog();
    expect(store.stats().reusableBytes).toBeGreaterThan(4e6);
  });

  test("makes a shard refuse writes with a sentence and go on reading", async () => {
    const directory = join(mounted, "node");
    const shards = await openShards({ directory, shards: 1 });
    const shard = shards.mailboxes[0]!;
    await installRing(shards.mailboxes);
    await put(shard, "before", "v");
    fillUp(32 << 10);
    const { staged, committed } = promisedWrite(shard, putOf("large", "x".repeat(1_000_000)));
    await staged;
    expect(await committed).toMatchObject({ type: "failed", kind: "full" });
    expect((await read(shard, "before")).values).toEqual(["v"]);
    expect((await read(shard, "large")).values).toEqual([]);
    expect((await shard.stats()).lastFault).toContain("there is no space left");
    rmSync(ballast);
    await put(shard, "large", "x".repeat(1_000_000));
    await shards.close();
  });

  test("mounted read-only is refused at the start as `readonly`, and opens when it can be written", async () => {
    const directory = join(mounted, "remounted");
    const shards = await openShards({ directory, shards: 1 });
    const shard = shards.mailboxes[0]!;
    await installRing(shards.mailboxes);
    await put(shard, "before", "v");
    await shards.close();
    execFileSync("mount", ["-o", "remount,ro", mounted]);
    try {
      await expect(openShards({ directory })).rejects.toMatchObject({ kind: "readonly" });
    } finally {
      execFileSync("mount", ["-o", "remount,rw", mounted]);
    }
    const again = await openShards({ directory });
    expect((await read(again.mailboxes[0]!, "before")).values).toEqual(["v"]);
    await again.close();
  });
});

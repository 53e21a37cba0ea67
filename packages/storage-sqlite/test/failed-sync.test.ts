import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { SqliteStore } from "../src/sqlite-store.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { ThinDisk } from "./thin-disk.ts";

const directory = temporaryDirectory();
const disk = ThinDisk.mount(directory);
const SCRIPT = fileURLToPath(new URL("./commit-process.ts", import.meta.url));

/** Commits in a process that is killed at once, and returns what it said about the commit. */
function commitAndDie(file: string, key: number, bytes: number): string {
  const args = [SCRIPT, file, String(key), String(bytes)];
  const { stdout } = spawnSync(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  return stdout.toString();
}

function put(store: SqliteStore, key: number, bytes: number): void {
  const transaction = store.begin();
  transaction.put("rows", Uint8Array.of(key), new Uint8Array(bytes));
  transaction.commit();
}

function lengths(store: SqliteStore, keys: readonly number[]): (number | undefined)[] {
  const transaction = store.begin();
  const found = keys.map((key) => transaction.get("rows", Uint8Array.of(key))?.length);
  transaction.rollback();
  return found;
}

describe.runIf(disk !== undefined)("a disk whose sync fails", () => {
  test("leaves the commit in doubt: a restart finds it, and what is acknowledged after that survives a power cut", {
    timeout: 60_000,
  }, () => {
    const file = join(disk!.path, "store.sqlite");
    expect(commitAndDie(file, 1, 1_000)).toBe("committed");
    disk!.exhaust();
    const failed = JSON.parse(commitAndDie(file, 2, 300_000));
    expect(failed).toMatchObject({ kind: "io", inDoubt: true });
    disk!.relieve();

    const restarted = SqliteStore.open(file);
    expect(lengths(restarted, [1, 2])).toEqual([1_000, 300_000]);
    put(restarted, 3, 2_000);
    const left = disk!.afterPowerCut(join(directory, "left"));
    const recovered = SqliteStore.open(join(left, "store.sqlite"));
    expect(lengths(recovered, [1, 2, 3])).toEqual([1_000, 300_000, 2_000]);
    recovered.close();
    restarted.close();
  });
});

import Database from "better-sqlite3";
import { describe, expect, test } from "vitest";
import { commitErrorOf, storageErrorOf } from "./sqlite-error.ts";

const errorOf = (code: string) => new Database.SqliteError("it failed", code);

describe("an error of COMMIT", () => {
  test.each(["SQLITE_FULL", "SQLITE_BUSY", "SQLITE_BUSY_SNAPSHOT", "SQLITE_READONLY_DBMOVED"])(
    "%s proves that nothing was written",
    (code) => {
      expect(commitErrorOf(errorOf(code), "x.sqlite").inDoubt).toBe(false);
    },
  );

  test.each([
    "SQLITE_IOERR_FSYNC",
    "SQLITE_IOERR_WRITE",
    "SQLITE_NOMEM",
    "SQLITE_UNKNOWN_TOMORROW",
  ])("%s leaves the commit in doubt, and says so", (code) => {
    const error = commitErrorOf(errorOf(code), "x.sqlite");
    expect(error).toMatchObject({ kind: "io", inDoubt: true });
    expect(error.message).toContain("may be there after a restart");
  });
});

test("an error of a statement before COMMIT proves that nothing was written", () => {
  expect(storageErrorOf(errorOf("SQLITE_IOERR_WRITE"), "x.sqlite").inDoubt).toBe(false);
});

test("an error of the disk itself comes with what an operator can do", () => {
  expect(storageErrorOf(errorOf("SQLITE_IOERR_READ"), "x.sqlite").message).toMatch(
    /^the disk failed under x\.sqlite \(.*\): .*start this node with its id on another disk/,
  );
});

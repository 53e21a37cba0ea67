import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@coterie/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MemoryCluster } from "../../support/memory-cluster.ts";

const folder = mkdtempSync(join(tmpdir(), "coterie-bookmark-"));
const file = join(folder, "seen");
let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
});
afterAll(() => {
  rmSync(folder, { recursive: true });
  return cluster.stop();
});

const run = (line: string, name = file) => cluster.run([...line.split(" "), "--bookmark", name]);

test("each command advances the file, also after an editor has saved it", async () => {
  await cluster.run(["bucket", "create", "last", "--mode", "lww"]);
  const lines = [
    "put last k v --ttl 1h",
    "touch last k --ttl 2h",
    "delete last k",
    "add sets k a b",
    "remove sets k a",
    "incr sets c",
  ];
  const texts = new Set<string>();
  for (const line of lines) {
    expect(await run(line)).toMatchObject({ code: 0 });
    texts.add(readFileSync(file, "utf8"));
  }
  expect(texts.size).toBe(lines.length);
  writeFileSync(file, `\ufeff${[...texts].at(-1)}\r\n`, "utf16le");
  expect(await run("get sets k --r 1")).toMatchObject({ code: 0, stdout: '["b"]' });
});

test("the text hides a key of a group, and a range of another store still reads that key", async () => {
  const name = join(folder, "grouped");
  expect(await run("put posts ada@example.com 1 --group g", name)).toMatchObject({ code: 0 });
  const text = readFileSync(name, "utf8");
  expect(Buffer.from(text, "base64url").includes("example")).toBe(false);
  await using store = await connect({ addresses: cluster.addresses });
  const group = store.bucket("posts").group("g");
  await group.update("ada@example.com", () => 2);
  const bookmark = store.bookmark(text);
  await group.range({ bookmark });
  // Only the get of a noted key advances the bookmark.
  expect(`${bookmark}`).not.toBe(text.trim());
});

test("an unfit file stays as it is, and nothing is stored", async () => {
  const notes = join(folder, "notes");
  writeFileSync(notes, "buy milk");
  for (const [name, cause] of [
    [notes, "no bookmark"],
    [folder, "no regular file"],
    [join(folder, "no/seen"), "does not exist"],
    ["", "empty"],
  ] as const)
    expect(await run("put b k v", name)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(cause),
    });
  expect(readFileSync(notes, "utf8")).toBe("buy milk");
  expect((await run("get b k")).stderr).toContain("has no");
  expect(await run("get b k --follow")).toMatchObject({ code: 2 });
});

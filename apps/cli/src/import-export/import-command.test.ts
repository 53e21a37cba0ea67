import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { runHere } from "../../test/run-here.ts";

const directory = mkdtempSync(join(tmpdir(), "coterie-import-"));
afterAll(() => rmSync(directory, { recursive: true }));

const tryOut = (file: string) => runHere(["import", "people", file, "--key", "id", "--dry-run"]);

test("a pipe is read like a file, because shells make one of the output of a program", async () => {
  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  const [{ code, stdout }] = await Promise.all([tryOut(pipe), writeFile(pipe, "id,name\n1,Ada\n")]);
  expect(stdout).toMatch(/^\{"key":"1".*\n1 record of csv would be written, 0 malformed\n$/);
  expect(code).toBe(0);
  expect((await tryOut(directory)).stderr).toContain("has no file to import");
});

test("a download that was cut off is told with the last line that was read", async () => {
  const file = join(directory, "cut.csv.gz");
  const rows = Array.from({ length: 50_000 }, (_, id) => `${id},${id ** 3}`);
  const whole = gzipSync(`id,name\n${rows.join("\n")}`);
  writeFileSync(file, whole.subarray(0, whole.length >> 1));
  const { code, stderr } = await tryOut(file);
  expect(stderr).toMatch(
    /line \d+ cannot be written: it cannot be unzipped: unexpected end of file/,
  );
  expect(stderr).toMatch(/nothing after line \d+ was read\n$/);
  expect(code).toBe(2);
});

test("a dry run names the first record that repeats a key, and counts all", async () => {
  const file = join(directory, "orders.csv");
  writeFileSync(file, "id,item\no1,tea\no2,rice\no1,milk\no1,salt\n");
  const { stdout, stderr } = await tryOut(file);
  expect(stderr).toMatch(/^line 4: it repeats the key "o1" .*\n$/);
  expect(stdout).toContain("2 with a repeated key");
});

import { execFileSync } from "node:child_process";
import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { writeUserFile } from "./user-file.ts";

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "coterie-file-"));
  file = join(directory, "carts.jsonl");
});
afterEach(() => rmSync(directory, { recursive: true }));

const write = (text: string, to = file) =>
  writeUserFile(to, async (output) => void output.write(text));

test("a file appears when it is complete, and an older one stays until then", async () => {
  writeFileSync(file, "old");
  const broken = writeUserFile(file, async (output) => {
    output.write("half");
    throw new Error("the cluster is gone");
  });
  await expect(broken).rejects.toThrow("the cluster is gone");
  expect(readFileSync(file, "utf8")).toBe("old");
  await write("new");
  expect(readFileSync(file, "utf8")).toBe("new");
  expect(readdirSync(directory)).toEqual(["carts.jsonl"]);
});

test("two exports to one file at the same time do not mix", async () => {
  let endFirst = (): void => {};
  const first = writeUserFile(file, async (output) => {
    output.write("first, and long\n");
    await new Promise<void>((resolve) => {
      endFirst = resolve;
    });
    output.write("its end\n");
  });
  await write("second\n");
  expect(readFileSync(file, "utf8")).toBe("second\n");
  endFirst();
  await first;
  expect(readFileSync(file, "utf8")).toBe("first, and long\nits end\n");
});

test("a file that only its owner can read stays so", async () => {
  writeFileSync(file, "old");
  chmodSync(file, 0o600);
  await write("new");
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test("a named pipe gets the text, and stays a pipe", async () => {
  execFileSync("mkfifo", [file]);
  const [text] = await Promise.all([readFile(file, "utf8"), write("a line\n")]);
  expect(text).toBe("a line\n");
  expect(lstatSync(file).isFIFO()).toBe(true);
  expect(readdirSync(directory)).toEqual(["carts.jsonl"]);
});

test("a link stays a link, and the file behind it is written, even if it is new", async () => {
  symlinkSync("real.jsonl", file);
  for (const text of ["first", "second"]) {
    await write(text);
    expect(readFileSync(join(directory, "real.jsonl"), "utf8")).toBe(text);
    expect(lstatSync(file).isSymbolicLink()).toBe(true);
  }
});

test("what the system refuses is told with the name of the file", async () => {
  await expect(write("x", directory)).rejects.toThrow(`cannot write ${directory}: EISDIR`);
  const nowhere = join(directory, "no", "file");
  await expect(write("x", nowhere)).rejects.toThrow(
    `cannot write ${nowhere}: its directory does not exist`,
  );
  symlinkSync("carts.jsonl", file);
  await expect(write("x")).rejects.toThrow(`cannot write ${file}: ELOOP`);
});

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { codeFingerprint } from "../proof/code-fingerprint.ts";
import { Progress, type ProgressOptions } from "../proof/progress.ts";

const folder = mkdtempSync(join(tmpdir(), "progress-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Saves 40 of 100, and returns the progress that the next piece gets with these changes. */
function nextPiece(changes: Partial<ProgressOptions> = {}): Progress<string[]> {
  const first = { file: join(folder, "a/proof.json"), code: "c1", options: { n: 5 }, total: 100 };
  new Progress<string[]>({ ...first, again: true }).save(40, ["seed 7"]);
  return new Progress({ ...first, ...changes });
}

test("the next piece of a proof goes on with what the last one has found", () => {
  expect(nextPiece()).toMatchObject({ findings: ["seed 7"], beginning: "goes on after 40" });
});

test.each([
  [{ code: "c2" }, "begins anew, because the code has changed"],
  [{ options: { n: 7 } }, "begins anew, because its options have changed"],
  [{ again: true }, "begins"],
])("with %j, a proof %s", (changes, beginning) => {
  expect(nextPiece(changes)).toMatchObject({ findings: undefined, beginning });
});

test("a progress file with a merge conflict is named, and not overwritten", () => {
  const file = join(folder, "conflict.json");
  writeFileSync(file, "<<<<<<< HEAD");
  expect(() => nextPiece({ file })).toThrow(/conflict\.json cannot be read.*--again/);
});

/** The fingerprint of a module that uses a second one with this text. */
function fingerprintWith(used: string, file = "used.mjs"): string {
  writeFileSync(join(folder, file), used);
  writeFileSync(join(folder, "main.mjs"), `export { isReached } from "./${file}";`);
  return codeFingerprint(join(folder, "main.mjs"));
}

const QUORUM = "export function isReached(count, required) { return count >= required; }";

test("the fingerprint changes with the behaviour of any module that is used", () => {
  expect(fingerprintWith(QUORUM.replace(">=", ">"))).not.toBe(fingerprintWith(QUORUM));
});

test("the fingerprint stays after changes of comments, layout, local names and names of files", () => {
  const tidied = `/** W of N. */\n${QUORUM.replaceAll("count", "durable").replace("{", "{\n")}`;
  expect(fingerprintWith(tidied, "quorum.mjs")).toBe(fingerprintWith(QUORUM));
});

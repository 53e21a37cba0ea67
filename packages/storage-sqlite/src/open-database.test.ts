import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

/** What opening says beside a version 13 without binaries. (A clone on Node 20 does not have the real one.) */
function messageWith(napi: string): string {
  const project = mkdtempSync(join(tmpdir(), "coterie-binary-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const library = join(project, "node_modules/better-sqlite3");
  mkdirSync(library, { recursive: true });
  writeFileSync(join(library, "package.json"), '{ "version": "13.2.0" }');
  writeFileSync(
    join(library, "index.js"),
    'module.exports = function () { require("./addon.node"); };',
  );
  symlinkSync(
    join(import.meta.dirname, "../node_modules/@coterie"),
    join(project, "node_modules/@coterie"),
  );
  cpSync(join(import.meta.dirname, "../dist/open-database.js"), join(project, "open.mjs"));
  const program = `Object.defineProperty(process.versions, "napi", { value: "${napi}" });
    import("./open.mjs").then((it) => it.openDatabase(":memory:")).catch((error) => console.log(error.message));`;
  return spawnSync(process.execPath, ["-e", program], { cwd: project, encoding: "utf8" }).stdout;
}

test("version 13 is not loaded by a Node that it would crash", () => {
  expect(messageWith("9")).toMatch(/^better-sqlite3 13.2.0 needs Node 22.14.*better-sqlite3@12/);
});

test("a machine for which version 13 has no binary is told how to get version 12", () => {
  expect(messageWith("10")).toMatch(/has no binary that runs on this machine.*better-sqlite3@12/);
});

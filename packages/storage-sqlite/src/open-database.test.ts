import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

test("a machine for which better-sqlite3 has no binary is told how to compile it", () => {
  const project = mkdtempSync(join(tmpdir(), "coterie-binary-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const library = join(project, "node_modules/better-sqlite3");
  mkdirSync(library, { recursive: true });
  writeFileSync(
    join(library, "index.js"),
    'module.exports = function () { require("./addon.node"); };',
  );
  symlinkSync(
    join(import.meta.dirname, "../node_modules/@coterie"),
    join(project, "node_modules/@coterie"),
  );
  cpSync(join(import.meta.dirname, "../dist/open-database.js"), join(project, "open.mjs"));
  const program = `import("./open.mjs").then((it) => it.openDatabase(":memory:")).catch((error) => console.log(error.message));`;
  const { stdout } = spawnSync(process.execPath, ["-e", program], {
    cwd: project,
    encoding: "utf8",
  });
  expect(stdout).toMatch(/has no binary that runs on this machine.*npm run build-release/);
});

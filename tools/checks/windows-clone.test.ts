import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../workspace.ts";

// People build the image from a clone that Git for Windows has made.

function git(...args: string[]): string {
  return execFileSync("git", args, { cwd: root, encoding: "utf8" });
}

test("with the settings of Git for Windows, scripts, sources and manifests are checked out with LF", () => {
  const clone = mkdtempSync(join(tmpdir(), "coterie-windows-"));
  onTestFinished(() => rmSync(clone, { recursive: true }));
  const files = ["apps/cli/bin/coterie", "apps/cli/src/main.ts", "Dockerfile", "compose.yaml"];
  const settings = ["-c", "core.autocrlf=true", "-c", "core.eol=crlf"];
  git(...settings, "checkout-index", `--prefix=${clone}/`, ...files);
  expect(files.filter((file) => readFileSync(join(clone, file)).includes("\r"))).toEqual([]);
});

test("Windows can hold every file: no link, no forbidden name, no names that differ only in case", () => {
  const entries = git("ls-files", "--stage", "-z").split("\0").slice(0, -1);
  expect(entries.filter((entry) => entry.startsWith("120000"))).toEqual([]);
  const paths = entries.map((entry) => entry.split("\t")[1]!.toLowerCase());
  const forbidden = /[<>:"\\|?*]|[. ](\/|$)|(^|\/)(con|prn|aux|nul|com\d|lpt\d)(\.|\/|$)/;
  expect(paths.filter((path) => forbidden.test(path))).toEqual([]);
  expect(new Set(paths).size).toBe(paths.length);
});

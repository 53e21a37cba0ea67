import { expect, test } from "vitest";
import { bytesToText, durationToText, table } from "./table.ts";
import type { Terminal } from "./terminal.ts";

const terminal = { stdout: { isTTY: false }, env: {} } as unknown as Terminal;

test("columns are aligned by what a terminal shows of colours, wide letters and several lines", () => {
  const red = "\u001b[31mdead\u001b[39m";
  const rows = [["李雷", red, "x"], ["Zoe\u0308", "a\nlonger", "y"], ["short"]];
  expect(table(terminal, ["name", "state", ""], rows).split("\n")).toEqual([
    "name   state",
    `李雷   ${red}    x`,
    "Zoe\u0308    a       y",
    "       longer",
    "short",
  ]);
});

test("a table may have more rows than a function can have arguments", () => {
  const rows = Array.from({ length: 150_000 }, (_, number) => [`tenant-${number}`, "lww"]);
  const lines = table(terminal, ["bucket", "mode"], rows).split("\n");
  expect([lines.length, lines[1]]).toEqual([150_001, "tenant-0       lww"]);
});

test("sizes and durations have their units after a space", () => {
  expect([0.4, 1_010, 1_536, 5 << 20].map(bytesToText)).toEqual([
    "0 B",
    "1010 B",
    "1.5 KiB",
    "5 MiB",
  ]);
  expect([999, 59_999, 3_723_000, 400 * 86_400_000].map(durationToText)).toEqual([
    "0 s",
    "59 s",
    "1 h 2 min",
    "400 d",
  ]);
});

import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { logOutput } from "./log-output.ts";

test("a pipe that nobody reads blocks nothing, and its reader later gets whole lines and the number of lost ones", () => {
  vi.useFakeTimers();
  const directory = mkdtempSync(join(tmpdir(), "coterie-log-"));
  execFileSync("mkfifo", [join(directory, "pipe")]);
  const fd = openSync(join(directory, "pipe"), constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => {
    vi.useRealTimers();
    closeSync(fd);
    rmSync(directory, { recursive: true });
  });
  const write = logOutput(fd, (dropped) => `${dropped}\n`);
  const line = "é".repeat(2_500);
  for (let i = 0; i < 1_000; i++) write(`${line}\n`);
  vi.advanceTimersByTime(5_000);

  const read = Buffer.alloc(2 << 20);
  let length = 0;
  for (let isLast = false; !isLast; vi.advanceTimersByTime(1_000)) {
    isLast = vi.getTimerCount() === 0;
    length += readSync(fd, read, length, read.length - length, null);
  }
  const lines = read.toString("utf8", 0, length).trimEnd().split("\n");
  const dropped = Number(lines.pop());
  expect(dropped).toBeGreaterThan(0);
  expect(lines).toEqual(Array(1_000 - dropped).fill(line));
});

test.runIf(process.platform === "linux")("a full disk throws nothing (needs Linux)", () => {
  vi.useFakeTimers();
  const fd = openSync("/dev/full", "w");
  onTestFinished(() => {
    vi.useRealTimers();
    closeSync(fd);
  });
  logOutput(fd, String)("one\n");
  vi.advanceTimersByTime(5_000);
  expect(vi.getTimerCount()).toBe(1);
});

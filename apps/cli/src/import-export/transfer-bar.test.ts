import { expect, onTestFinished, test, vi } from "vitest";
import type { Terminal } from "../output/terminal.ts";
import { transferBar } from "./transfer-bar.ts";

test.each([
  [false, ["15 %, 300 records so far\n", "30 %, 600 records so far\n"]],
  [true, []],
])(
  "without a terminal, a long transfer prints its progress, unless --json is set (%s)",
  (json, expected) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const lines: string[] = [];
    const terminal = {
      stderr: { write: (text: string) => lines.push(text) },
    } as unknown as Terminal;
    const bar = transferBar(terminal, 200, { json });
    for (let second = 1; second <= 70; second++) {
      vi.advanceTimersByTime(1_000);
      bar.update(second, 10 * second);
    }
    expect(lines).toEqual(expected);
  },
);

import type { BenchEvents, BenchPlan } from "@coterie/bench";
import { note, type Terminal } from "../../shared/output/terminal.ts";
import { terminalBar } from "../../shared/output/terminal-bar.ts";

/** Shows the progress of a run on stderr if that is a terminal. `end` can be called more than once. */
export function benchProgress(
  terminal: Terminal,
  { records, load, seconds }: BenchPlan,
): BenchEvents & { end(): void } {
  if (terminal.stderr.isTTY !== true) return { end: () => {} };
  const bar = terminalBar(terminal, "{bar} {percentage}%  {doing}");
  const loading = "loading";
  if (load) bar.start(records, 0, { doing: loading });
  let beganMs = 0;
  return {
    onLoading: (done) => bar.update(done, { doing: `${loading}, ${done} records` }),
    onMeasuring: () => {
      bar.stop();
      beganMs = performance.now();
      note(terminal, `measuring for ${seconds} s`);
      bar.start(seconds, 0, { doing: "" });
    },
    onProgress: (operations, errors) => {
      if (beganMs === 0) return;
      const passed = (performance.now() - beganMs) / 1000;
      const rate = Math.round(operations / Math.max(passed, 1));
      const wrong = errors === 0 ? "" : `, ${errors} errors`;
      bar.update(Math.min(seconds, passed), { doing: `${rate} operations/s${wrong}` });
    },
    end: () => bar.stop(),
  };
}

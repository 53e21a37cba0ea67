// A program that `GuardedJob` starts beside a command, in a session of its own. It stops the command's processes when
// the lease is over, or when `coterie lock` is gone. So that also happens if `coterie lock` is killed or stopped.
import process from "node:process";
import { JobProcesses } from "./job-processes.ts";
import { POLL_MS, systemMs, type WatchdogOrder } from "./watchdog-order.ts";

const job = new JobProcesses(process.argv[2]!);
let order: WatchdogOrder | undefined;
let isStopping = false;
let timer: NodeJS.Timeout | undefined;

function look(): void {
  clearTimeout(timer);
  if (order === undefined) return;
  if (!isStopping && (systemMs() >= order.stopAtMs || !process.connected)) {
    isStopping = true;
    if (process.connected) process.send?.("stopping", () => {});
    job.send("SIGTERM");
  }
  const leftMs = (isStopping ? order.killAtMs : order.stopAtMs) - systemMs();
  if (isStopping && leftMs <= 0) job.kill();
  else if (process.connected) timer = setTimeout(look, Math.max(0, Math.min(leftMs, 60_000)));
  else if (job.list().length > 0) timer = setTimeout(look, Math.max(0, Math.min(leftMs, POLL_MS)));
}

// A service manager sends these to all processes of a service. The job may outlive them.
for (const signal of ["SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP"]) process.on(signal, () => {});
process.on("message", (next: WatchdogOrder) => {
  if (next.pid !== undefined && order?.pid === undefined) job.startedAs(next.pid);
  order = next;
  look();
});
process.on("disconnect", look);
process.send?.("ready", () => {});

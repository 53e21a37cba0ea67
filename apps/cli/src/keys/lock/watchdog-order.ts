import process from "node:process";

/** What the watchdog of a job does unless a later order comes. The times are those of `systemMs`. */
export interface WatchdogOrder {
  /** Undefined until the command is started. */
  readonly pid: number | undefined;
  readonly stopAtMs: number;
  readonly killAtMs: number;
}

/** How often to look whether processes of a job still run. */
export const POLL_MS = 50;

/** The monotonic clock of the system. All processes share it, so an order that arrives late extends nothing. */
export function systemMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

import { versions } from "node:process";

/** Optimises functions later. From Node 22 on, V8 has no such flag. */
const LATE = Number.parseInt(versions.v8, 10) < 12 ? ["--interrupt-budget=600000"] : [];

/**
 * V8 flags for the tests of all packages, and for searches for planted bugs. They change no result. Unlike a long
 * simulation (src/engine-flags.ts), these run much code for a short time. By default, the optimising compiler then
 * takes a third of their CPU time, on a core that other tests need.
 */
export const TEST_FLAGS: readonly string[] = [
  "--min-semi-space-size=32",
  "--max-semi-space-size=64",
  ...LATE,
];

import { versions } from "node:process";
import { setFlagsFromString } from "node:v8";

/**
 * V8 flags for the threads that run simulations. They must be set before those threads start, and they change no
 * result. The time of a run is spread evenly over hundreds of functions, so by default most of them stay unoptimised
 * for dozens of seeds. And what a call allocates lives for many events, which is longer than a small young generation
 * lasts.
 */
const FLAGS = ["--min-semi-space-size=32", "--max-semi-space-size=64"];
/** Optimises functions sooner. From Node 22 on, V8 has no such flag, and needs none. */
const EARLY = "--interrupt-budget=20000";
const HAS_EARLY = Number.parseInt(versions.v8, 10) < 12;

const ENGINE_FLAGS: readonly string[] = HAS_EARLY ? [...FLAGS, EARLY] : FLAGS;

/** Sets the flags for all threads that this process starts from now on. */
export function setEngineFlags(): void {
  for (const flag of ENGINE_FLAGS) setFlagsFromString(flag);
}

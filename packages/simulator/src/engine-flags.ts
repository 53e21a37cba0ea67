import { setFlagsFromString } from "node:v8";

/**
 * V8 flags for the threads that run simulations. They must be set before those threads start, and they change no
 * result. What a call allocates lives for many events, which is longer than a small young generation lasts.
 */
const FLAGS = ["--min-semi-space-size=32", "--max-semi-space-size=64"];

/** Sets the flags for all threads that this process starts from now on. */
export function setEngineFlags(): void {
  for (const flag of FLAGS) setFlagsFromString(flag);
}

// Names of types in version 0.1.0. Programs of that version still compile with them. Our own code does not use them.
import type { BeginChangeOptions } from "./begin-change.ts";
import type { ChangeBlocker } from "./blockers.ts";
import type { ChangeStep } from "./next-step.ts";
import type { ReplaceOutcome } from "./ring-register.ts";

/** @deprecated Use `BeginChangeOptions`. */
export type ChangeScene = BeginChangeOptions;

/** @deprecated Use `ChangeBlocker`. */
export type Blocker = ChangeBlocker;

/** @deprecated Use `ChangeStep`. */
export type Step = ChangeStep;

/** @deprecated Use `ReplaceOutcome`. */
export type Amendment = ReplaceOutcome;

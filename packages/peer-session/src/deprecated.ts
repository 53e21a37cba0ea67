// Names of types in version 0.1.0. Programs of that version still compile with them. Our own code does not use them.
import type { RequestFrame, ResponseFrame } from "./ports.ts";

/** @deprecated Use `RequestFrame`. */
export type OutFrame<Hello, Call> = RequestFrame<Hello, Call>;

/** @deprecated Use `ResponseFrame`. */
export type InFrame<Hello, Reply> = ResponseFrame<Hello, Reply>;

// Names of types in version 0.1.0. Programs of that version still compile with them. Our own code does not use them.
import type { MintedSet } from "./mint.ts";

/** @deprecated Use `MintedSet`. */
export type Minted = MintedSet;

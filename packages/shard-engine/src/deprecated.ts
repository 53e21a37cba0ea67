// Names of types in version 0.1.0. Programs of that version still compile with them. Our own code does not use them.

import type { TreeId } from "@coterie/merkle-tree";
import type { CollectableRow } from "./commands/collection-commands.ts";

/** @deprecated Use `CollectableRow`. */
export type CollectedRow = CollectableRow;

/** @deprecated Use `TreeId` of `@coterie/merkle-tree`. */
export type TreeName = TreeId;

import type { IndexDefinition, TermRange, View } from "@coterie/shard-engine";

/** What all steps of a page have in common. */
export interface IndexRead {
  readonly name: string;
  readonly index: IndexDefinition;
  readonly n: number;
  /** Undefined: a majority. */
  readonly r: number | undefined;
  readonly reverse: boolean;
  readonly view: View;
  readonly expiredByMs: number;
  readonly deadlineMs: number;
  /** What the step needs of the rows. `heads`: all but their values. Undefined: nothing. */
  readonly rows?: "whole" | "heads" | undefined;
  /** As in `IndexScan`, like the next field. */
  readonly keys?: TermRange | undefined;
  readonly oneOfEachGroup?: boolean;
}

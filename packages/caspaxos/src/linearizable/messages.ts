import type { Ballot } from "../ballot.ts";

/**
 * A proposal for one linearizable key. Replicas never look into the state: see `LinearizableState` of
 * `@coterie/quorum`.
 */
export interface LinearizableProposal {
  readonly ballot: Ballot;
  readonly state: Uint8Array;
}

/** What a coordinator asks a replica in the two phases of a round. */
export type PaxosRequest =
  | { readonly type: "prepare"; readonly ballot: Ballot }
  | { readonly type: "accept"; readonly proposal: LinearizableProposal };

/** What a replica answers in a round. */
export type PaxosReply =
  | {
      readonly type: "promise";
      readonly accepted: LinearizableProposal | undefined;
      /** If nothing is accepted: the key may have been dropped, and its versions were below those of this epoch. */
      readonly droppedBefore?: number | undefined;
    }
  | { readonly type: "accepted" }
  /** The replica has promised this ballot, and votes for no lower one. */
  | { readonly type: "outvoted"; readonly promised: Ballot };

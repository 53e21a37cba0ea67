import type { AcceptorSets, Membership } from "./membership.ts";
import type { Shortfall } from "./quorum.ts";

/** The state of the register, as a change sees it. */
export interface Register {
  /** Undefined if nothing was ever written. */
  readonly value: Uint8Array | undefined;
  readonly membership: Membership;
}

/** What a change does to the register. */
type Next =
  /** `acceptors` changes the members that decide. Without it they stay the same. */
  | {
      readonly type: "write";
      readonly value: Uint8Array | undefined;
      readonly acceptors?: AcceptorSets;
    }
  /** Changes nothing. This is a linearizable read. */
  | { readonly type: "keep" }
  /** Like `keep`, with the reason why the register did not allow the change. */
  | { readonly type: "refuse"; readonly reason: string };

/**
 * A change function (Rystsov 2018, §2.2). It must be pure. It gets the state that its round has read. If the round
 * fails, the function is called again. By then another proposer may have completed the effect of the failed round. So a
 * change must recognise its own effect, and then return `keep`.
 */
export type Change = (current: Register) => Next;

export type Outcome =
  | {
      readonly type: "ok";
      readonly register: Register;
      /**
       * False if a change of membership was chosen, but its closing round was not. Until a later step is settled, the
       * removed acceptors must continue to answer.
       */
      readonly settled: boolean;
    }
  | { readonly type: "refused"; readonly reason: string; readonly register: Register }
  /** Nothing was written, and nothing will appear later. */
  | { readonly type: "failed"; readonly detail: string; readonly unmet: readonly Shortfall[] }
  /** A round has sent its write and got no confirmation. The change may take effect or not. */
  | { readonly type: "inDoubt"; readonly detail: string; readonly unmet: readonly Shortfall[] };

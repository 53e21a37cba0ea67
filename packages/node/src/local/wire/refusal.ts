import type { ReplicaRefusalReason, ReplicaRefused } from "@coterie/quorum";
import { Refusal } from "@coterie/wire";

/** Why this node refuses a call of another node. */
export interface PeerRefusal extends Pick<ReplicaRefused, "epoch" | "detail"> {
  /**
   * The reason of a replica, or one of these:
   * - `keepsNoHints`: it does not know yet which collection rounds were closed.
   * - `leftovers`: it has rows that a ring change took from it, so a collection round must wait.
   * - `unknownStep`: the call is of a newer release.
   */
  readonly reason: ReplicaRefusalReason | "keepsNoHints" | "leftovers" | "unknownStep";
}

/** The reasons that have a number of their own on the wire. */
const OWN_NUMBERS = {
  epoch: Refusal.EPOCH,
  notPrimary: Refusal.NOT_OWNER,
  overloaded: Refusal.OVERLOADED,
  storage: Refusal.STORAGE,
  bucket: Refusal.BUCKET,
  wrongEra: Refusal.COLLECTED,
  recovering: Refusal.RECOVERING,
  hints: Refusal.HINTS,
} as const;

/** Each other reason is sent with the number that makes the caller do the right thing. `detail` says what it is. */
const NUMBERS: Readonly<Record<PeerRefusal["reason"], Refusal>> = {
  ...OWN_NUMBERS,
  keepsNoHints: Refusal.RECOVERING,
  leftovers: Refusal.HINTS,
  unknownStep: Refusal.STORAGE,
  invalid: Refusal.STORAGE,
  contextFromFuture: Refusal.STORAGE,
  drift: Refusal.STORAGE,
  siblingLimit: Refusal.STORAGE,
  valueLimit: Refusal.STORAGE,
  closed: Refusal.STORAGE,
  clock: Refusal.STORAGE,
};

/** The reasons by their numbers. Newer nodes may send other numbers, which count as `storage`. */
const REASONS = new Map<Refusal, ReplicaRefusalReason>(
  Object.entries(OWN_NUMBERS).map(([reason, number]) => [number, reason as ReplicaRefusalReason]),
);

/** The fields of a result that say why nothing was done. */
interface WireRefusal {
  refusal: Refusal;
  epoch: number;
  detail: string;
}

export function refusalToWire({ reason, epoch, detail }: PeerRefusal): WireRefusal {
  return { refusal: NUMBERS[reason], epoch, detail };
}

/** Undefined if the result is no refusal. */
export function refusalFromWire({
  refusal,
  epoch,
  detail,
}: WireRefusal): ReplicaRefused | undefined {
  if (refusal === Refusal.UNSPECIFIED) return undefined;
  return { type: "refused", reason: REASONS.get(refusal) ?? "storage", epoch, detail };
}

/** The epoch of a refusal that has nothing to do with the ring. No ring has this epoch. */
export const NO_EPOCH = 0;

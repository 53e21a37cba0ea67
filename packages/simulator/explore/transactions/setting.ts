/** The keys of a search. At first, each has the value "0". */
export const KEYS = ["a", "b", "c"] as const;
export type Key = (typeof KEYS)[number];

/**
 * What a transaction does to a key. `swap` is a put that asks for the first version, and `check` only asks for it.
 * `create` is a put that asks for an absent key.
 */
export type Action = "check" | "swap" | "create" | "put" | "delete";
export type Actions = Readonly<Partial<Record<Key, Action>>>;

/** One call, at a node of its own. It writes its number, counted from 1. Later calls have higher tickets. */
export type Call =
  | { readonly commit: Actions }
  /** The client repeats the commit or put with this number, which may still run at any later moment. */
  | { readonly repeat: number }
  /** A put of a single key. `isExact`: it asks for the first version. `givesUp`: its store has given up this call. */
  | { readonly put: Key; readonly isExact?: true; readonly givesUp?: number }
  /** So many puts at one moment that the key forgets all earlier operations. */
  | { readonly burst: Key }
  /** A get, or with several keys a transaction that only reads. */
  | { readonly read: readonly Key[] }
  /** Upkeep takes all transactions for old. */
  | { readonly cleanUp: Key };

/** What may happen in a search. In each search, every leader may stop for good before each of its steps. */
export interface Setting {
  readonly calls: readonly Call[];
  /** How many steps may fail, or leave a copy that arrives at any later time. */
  readonly faults?: number;
  /** A new epoch may begin, in which a deleted key is dropped. */
  readonly drops?: boolean;
  /** The calls that give checked keys intents, as an attempt does that follows an undecided one. */
  readonly undecided?: readonly number[];
  /** All writes have a `knownVersion`, as those of the SDK. */
  readonly hasFloors?: boolean;
  /** Takes a rule away: a client believes the refusal of its first call, whatever its repeats have answered. */
  readonly believesFirstRefusal?: boolean;
}

/** What the call with this number asks for. Undefined if it does not write. */
export function actionsOf({ calls }: Setting, number: number): Actions | undefined {
  const call = calls[number - 1]!;
  if ("repeat" in call) return actionsOf({ calls }, call.repeat);
  if ("put" in call) return { [call.put]: call.isExact ? "swap" : "put" };
  if ("burst" in call) return { [call.burst]: "put" };
  return "commit" in call ? call.commit : undefined;
}

/** A repeat belongs to the operation of its first call. */
export function operationOf({ calls }: Setting, number: number): number {
  const call = calls[number - 1]!;
  return "repeat" in call ? call.repeat : number;
}

import { dateOfId, fromHex, newDatedId, type Random, toHex } from "@coterie/core";
import { readContextToken } from "@coterie/versions";
import type { Change } from "@coterie/wire";
import type { Entry } from "../bookmarks/bookmark-text.ts";
import { advisedError, CoterieError, type ErrorCode } from "../coterie-error.ts";
import type { FloorOrder } from "../links/write-floor.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import type { Basis } from "../result.ts";
import type { RawValue } from "../values/raw-value.ts";

/**
 * What a store knows of an operation.
 * - `unsent`: no call of it has been carried out, and none will be.
 * - `unknown`: the store has forgotten it, or never knew it. A call of another process may have been carried out.
 * - `inDoubt`: a call of this store may have been carried out, or may still be.
 * - `done`: a call of this store has been carried out.
 */
type Fate = "unsent" | "unknown" | "inDoubt" | "done";

/** What the nodes need to tell whether a linearizable write or a commit was carried out. */
export interface Conditions {
  /** Stands for the keys and versions that the caller has named. */
  readonly asked: string;
  /** One for each key. They are exact, also for an absent key: no two attempts can both find the same version. */
  readonly versions: readonly (number | undefined)[];
  /** The epoch that the client knew at the first attempt. Undefined: another process made that attempt. */
  readonly sinceEpoch: number | undefined;
  /** The floor of a write that names no exact version. The nodes carry out one of its attempts at most. */
  readonly sinceVersion?: number | undefined;
  /** Undefined: another process made the first attempt. */
  readonly order?: FloorOrder | undefined;
}

/** What a call reads or computes on its way. A repeat must not do that again, or it would be another write. */
interface Choices {
  /** By the clocks of the nodes, so that a repeat does not seem later than other writes (docs/decisions/0027). */
  begunAtMs: number;
  /** What the write replaces. */
  basis: Basis;
  /** What the bookmark had seen of the key. */
  bookmarked: { readonly sent: Entry | undefined };
  /** The changes of a data type, with the entries that they remove. */
  changes: readonly Change[];
  /** The result of the function of `update`. Without a value, it is a delete. */
  update: {
    readonly value: RawValue | undefined;
    readonly basis: Basis;
    readonly terms: Pick<LinearizablePutOptions, "ifVersion" | "fence" | "ttlMs" | "expiresAtMs">;
  };
  /** What a put has written in place of its own value, because a stored value has won against it. */
  winner: (Pick<Choices["update"], "terms"> & { readonly value: RawValue }) | undefined;
  /** The result of the function of `transact`. */
  transaction: object;
  conditions: Conditions;
  /** The result of a linearizable write or a commit. Its key remembers only the last few operations. */
  result: object;
}

/** What a new id is made of. */
export interface IdSource {
  readonly random: Random;
  /** The time of the nodes. 0 if it is not known. */
  readonly nodesMs: number;
}

/** Dates count whole milliseconds, and each clock may be a tick off. So they cannot order writes this close. */
const TIE_MS = 2;

/** With these, nodes say that no attempt of the operation was carried out or ever will be. */
const SETTLING: ReadonlySet<ErrorCode> = new Set([
  "VERSION_MISMATCH",
  "FENCED",
  "OUT_OF_RANGE",
  "NOT_A_NUMBER",
]);
/** These say that the write itself is wrong. So was that of any other call with its id. */
const TRUE_OF_ALL: ReadonlySet<ErrorCode> = new Set([
  "INVALID",
  "SCHEMA",
  "MODE_MISMATCH",
  ...SETTLING,
]);
const FIRST_ATTEMPT = "If no call has used this operationId before, pass { firstAttempt: true }";

/**
 * The record of one write, over all the calls that repeat it: its id, its fate, and what its first call has chosen.
 * `Operations` keeps these records.
 */
export class Operation {
  /** Whether the caller knows the id. It has given it, or an error has told it. */
  isIdFromCaller: boolean;
  /** How many calls of it have begun and not ended. */
  calls = 0;
  /** The size of the values among its choices. */
  bytesHeld = 0;
  readonly #source: IdSource;
  #id: string | undefined;
  #bytes: Uint8Array | undefined;
  #fate: Fate;
  #chosen: Partial<Choices> = {};
  /** The fate when the latest call began, if that call repeats the date of an earlier one. */
  #fateBeforeRepeat: Fate | undefined;

  /** Without `id`, it is a new operation. */
  constructor(source: IdSource, id?: string) {
    this.#source = source;
    this.#id = id;
    this.isIdFromCaller = id !== undefined;
    this.#fate = id === undefined ? "unsent" : "unknown";
  }

  /** 32 hexadecimal digits. A new id is drawn when it is first needed. */
  get id(): string {
    this.#id ??= toHex(this.bytes);
    return this.#id;
  }

  get bytes(): Uint8Array {
    return this.bytesAt(this.#source);
  }

  /** The same, for a caller that has just looked at the clocks. */
  bytesAt(now: Pick<IdSource, "nodesMs">): Uint8Array {
    this.#bytes ??=
      this.#id === undefined ? newDatedId(this.#source.random, now.nodesMs) : fromHex(this.#id)!;
    return this.#bytes;
  }

  /** Whether its id has the time of its first call. */
  get isDated(): boolean {
    return this.isIdFromCaller ? dateOfId(this.id) !== undefined : this.#source.nodesMs > 0;
  }

  get fate(): Fate {
    return this.#fate;
  }

  /** Whether an earlier call may have been carried out. */
  get mayBeDone(): boolean {
    return this.#fate !== "unsent";
  }

  /** When an unknown operation began, if its id tells. Whatever this store has seen since must not count for it. */
  get unknownSinceMs(): number | undefined {
    return this.#fate === "unknown" ? dateOfId(this.id) : undefined;
  }

  /** Whether this error names the id of this operation. */
  isNamedBy({ operationId }: CoterieError): boolean {
    return operationId !== undefined && operationId === this.#id;
  }

  /** What an earlier call has chosen, if that call may have been carried out. Otherwise the choice is open again. */
  recall<Name extends keyof Choices>(name: Name): Choices[Name] | undefined {
    return this.#fate === "inDoubt" || this.#fate === "done" ? this.#chosen[name] : undefined;
  }

  /** Notes a choice before the write is sent, and returns it. */
  choose<Name extends keyof Choices, Choice extends Choices[Name]>(
    name: Name,
    choice: Choice,
  ): Choice {
    this.#chosen[name] = choice;
    return choice;
  }

  /**
   * The date that a call sends, by the clocks of the nodes. 0 if that is not known. A repeat has the date of the first
   * call, and a little less, so that it loses against every write that may have followed that call.
   */
  dateOfCall(dateMs: number): number {
    const earlierMs = this.recall("begunAtMs") || this.unknownSinceMs;
    this.#fateBeforeRepeat = earlierMs ? this.#fate : undefined;
    const begunAtMs = this.choose("begunAtMs", earlierMs || dateMs);
    return earlierMs ? begunAtMs - TIE_MS : begunAtMs;
  }

  /**
   * For a call that has lost against another write by its date. Throws if that write may as well have come before the
   * first call, which may never have been carried out. `context` is that of the node's answer.
   */
  throwIfTied(sentDateMs: number, context: Uint8Array, of: "key" | "register"): void {
    const fate = this.#fateBeforeRepeat;
    if (fate === undefined || fate === "done") return;
    const winner = readContextToken(context);
    // A key names the operation only if it has its value, which has then expired. A register also names one that lost.
    if (winner === undefined || (of === "key" && winner.follows.includes(this.id))) return;
    const { wallMs } = winner.timestamp;
    if (wallMs <= sentDateMs || wallMs > sentDateMs + TIE_MS) return;
    this.#fate = fate;
    throw this.cannotTell(
      "another write of the key has the same time and stays, so read it and decide again",
      false,
    );
  }

  /** For a write that may have lost by a date that was too early. Nodes keep the first timestamp of an id. */
  renew(): void {
    if (!this.isIdFromCaller) this.#id = this.#bytes = undefined;
    this.#chosen.begunAtMs = 0;
    this.#fate = "inDoubt";
  }

  /** The caller says that no call has used the id. That counts unless this store knows better. */
  noteFirstAttempt(): void {
    if (this.#fate === "unknown") this.#fate = "unsent";
  }

  /** Notes how a request of this operation has ended. Without an error, it was carried out. */
  noteEnd(error?: CoterieError): void {
    if (error === undefined) this.#fate = "done";
    else if (this.#fate === "done") return;
    else if (error.inDoubt) {
      this.#fate = "inDoubt";
      // At once, because a caller who aborts may begin the next write before this one has rejected.
      this.#chosen.conditions?.order?.noteDoubt();
    } else if (SETTLING.has(error.code)) this.#fate = "unsent";
  }

  /** Frees the choices that no repeat needs. */
  release(): void {
    if (this.#fate === "inDoubt" || this.#fate === "done") return;
    this.#chosen = {};
    this.bytesHeld = 0;
  }

  /**
   * For a request of an unknown operation that has named no exact version. No node carries out such a request, so the
   * operation stays unknown.
   */
  stillUnknown(error: CoterieError): CoterieError {
    this.#fate = "unknown";
    const detail = { ...error, reason: error.reason, cause: error.cause };
    return new CoterieError(error.code, `${error.message}. ${FIRST_ATTEMPT}`, detail);
  }

  /** The error of a repeat that needs a choice which this store does not have. */
  cannotTell(advice: string, takesFirstAttempt = true): CoterieError {
    const mayBeNew = takesFirstAttempt && !this.isDated;
    return advisedError(
      "IN_DOUBT",
      this.#fate === "inDoubt"
        ? `this store cannot tell whether the call with operationId "${this.id}" was carried out`
        : `this store does not know the call with operationId "${this.id}", or no longer, and cannot tell whether it was carried out`,
      mayBeNew ? `${advice}. ${FIRST_ATTEMPT}` : advice,
      { operationId: this.id, retryable: false },
    );
  }

  /** Makes the error of one call true of the whole operation. Its other calls may have been carried out. */
  errorOf(error: CoterieError): CoterieError {
    const { code, message, refusal, required, received, retryAfterMs, retryable } = error;
    const isKnown = this.#fate === "inDoubt" || this.#fate === "done";
    // One replica may refuse because of what it holds.
    const isTrueOfAll = !isKnown && TRUE_OF_ALL.has(code) && !refusal?.byReplica;
    if (error.inDoubt || isTrueOfAll || (!this.mayBeDone && this.calls <= 1)) return error;
    const other = this.mayBeDone ? "an earlier call" : "another call";
    const fate = this.#fate === "done" ? "was" : "may have been";
    const facts = { refusal, required, received, retryAfterMs, retryable, cause: error };
    return advisedError(
      code === "UNAVAILABLE" ? "IN_DOUBT" : code,
      `${message}. But ${other} with operationId "${this.id}" ${fate} carried out`,
      retryable ? "call again, which is safe" : "read the key to see",
      { operationId: this.id, inDoubt: true, ...facts },
    );
  }
}

/**
 * For calls that take an operation id only to end a doubt. After any other failure they begin anew, so their error
 * needs no id.
 */
export function withoutOperationId(error: unknown): unknown {
  if (!(error instanceof CoterieError) || error.inDoubt || error.operationId === undefined)
    return error;
  const { reason, cause } = error;
  return new CoterieError(error.code, error.message, {
    ...error,
    reason,
    cause,
    operationId: undefined,
  });
}

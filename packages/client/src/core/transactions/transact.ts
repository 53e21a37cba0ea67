import { fraction, sleep } from "@coterie/core";
import type { Turns } from "../buckets/turns.ts";
import type { LinearizablePutOptions } from "../call-options.ts";
import { CoterieError, type KeyMismatch } from "../coterie-error.ts";
import { Recent } from "../recent.ts";
import { writeMsMin } from "../requests/call-time.ts";
import { OUTRUN_MS } from "../requests/linearizable-kv-client.ts";
import { withoutOperationId } from "../requests/repeated-call.ts";
import { type FullKey, idOfKey, type Key } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import {
  type CommitOptions,
  type Item,
  isWritten,
  KEYS_MAX,
  type Noted,
  namesOf,
  tooLate,
  tooManyKeys,
} from "./commits.ts";
import {
  type AtomicOptions,
  type Encoded,
  encodeFor,
  type Joinable,
  keyIn,
  type Member,
  memberOf,
} from "./members.ts";

/** Options of `transact`. `timeoutMs` is for all runs of the function together. */
export interface TransactOptions extends Omit<CommitOptions, "operationId" | "firstAttempt"> {
  /** Repeats a call of this store that ended in doubt: the `operationId` of its error. */
  readonly operationId?: string | undefined;
}

/** What one run of the function does to a key. */
interface Use {
  readonly key: FullKey;
  reading?: Promise<Noted>;
  /** Set when the function may have seen it. */
  read?: Noted;
  /** Without `put`, it is a delete. */
  write?: { readonly put: Promise<Encoded> | undefined };
}

/** One run of the function of `transact`. */
interface Run {
  readonly uses: Map<string, Use>;
  readonly read: (key: FullKey) => Promise<Noted>;
  /** The numbers that its reads have rounded. */
  readonly rounded: string[];
  isOver: boolean;
  /** Calls of `get` that have not returned. */
  gets: number;
}

/** What the function of `transact` reads and writes through. Its writes are sent when it has returned. */
export class Transaction<T> {
  readonly #member: Member<T>;
  readonly #run: Run;

  static {
    // For programs without types.
    for (const name of ["range", "entries", "keys"]) {
      const advice =
        "a key that is added to the range would go unnoticed. Read it before, or keep a key that counts its changes";
      const value = (): never => {
        throw new CoterieError("INVALID", `a transaction has no ${name}: ${advice}`);
      };
      Object.defineProperty(Transaction.prototype, name, { value });
    }
  }

  /** Use `transact` of a linearizable bucket. */
  constructor(member: Member<T>, run: Run) {
    this.#member = member;
    this.#run = run;
  }

  /** The value of a key, or undefined if it is absent. After a put or a delete of the key, this is what it wrote. */
  async get(key: Key, options: Pick<AtomicOptions, "group"> = {}): Promise<T | undefined> {
    const { bucket, gate, codec } = this.#member;
    const use = this.#use(key, gate.take("tx.get", options));
    this.#run.gets++;
    try {
      let stored: RawValue | undefined;
      if (use.write === undefined) {
        use.reading ??= this.#run.read(use.key);
        use.read = await use.reading;
        ({ stored } = use.read);
      } else stored = (await use.write.put)?.raw;
      return (
        stored &&
        (await shown(() => codec.decode(stored, this.#run.rounded), {} as RawRead, bucket, use.key))
      );
    } finally {
      this.#run.gets--;
    }
  }

  put(
    key: Key,
    value: T,
    options: Pick<AtomicOptions, "group"> &
      Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs"> = {},
  ): void {
    const { group, ...expiry } = this.#member.gate.take("tx.put", options);
    const use = this.#use(key, { group });
    use.write = { put: encodeFor(this.#member, use.key, value, expiry, this.#run.rounded) };
  }

  delete(key: Key, options: Pick<AtomicOptions, "group"> = {}): void {
    this.#use(key, this.#member.gate.take("tx.delete", options)).write = { put: undefined };
  }

  /** The same transaction, for the keys of another object of this bucket: with its type, its schema and its group. */
  in<U>(other: Joinable<U>): Transaction<U> {
    return new Transaction(memberOf(other, this.#member), this.#run);
  }

  #use(key: Key, { group }: Pick<AtomicOptions, "group">): Use {
    const { uses, isOver } = this.#run;
    if (isOver)
      throw new CoterieError(
        "INVALID",
        "the function of this transaction has returned: await all its work before",
      );
    const own = keyIn(this.#member, key, group);
    const name = idOfKey(own);
    if (!uses.has(name) && uses.size === KEYS_MAX) throw tooManyKeys();
    if (!uses.has(name)) uses.set(name, { key: own });
    return uses.get(name)!;
  }
}

/** What a run has decided. */
interface Decision {
  readonly items: readonly Item[];
  /** Returns what the function has returned, or throws what it has thrown. */
  readonly end: () => unknown;
}

/** Decisions have whole values. In a long outage, few callers repeat their transactions. */
const DOUBTS_MAX = 100;
/**
 * The longest pause after a conflict, in lengths of the run. Runs get longer under load, so rivals then thin out. It
 * does not grow with each conflict, which would favour the newest transaction.
 */
const PAUSE_RUNS_MAX = 8;
const TOO_SLOW =
  "the function of this transaction has left no time for its commit (nothing was done): do slow work before it, or raise timeoutMs";

/**
 * Runs the functions of `transact` with optimistic concurrency control. A run notes the versions that it reads, and its
 * commit checks them. If one has changed, the function runs again. It then waits its turn for that key, and so do
 * later writers of the key. Otherwise the calls of one store would keep defeating each other.
 */
export class Transactor {
  /** By bucket and operation id. A commit in doubt is never decided anew, because it could count twice. */
  readonly #doubts = new Recent<Decision>(DOUBTS_MAX);
  readonly #turns: Turns;

  constructor(turns: Turns) {
    this.#turns = turns;
  }

  async run<T, R>(
    member: Member<T>,
    work: (transaction: Transaction<T>) => R | Promise<R>,
    { operationId, ...options }: TransactOptions,
  ): Promise<R> {
    const { bucket, linearizableKvClient: keys } = member;
    const left = keys.timeLeft(options);
    const neededMs = writeMsMin(left().timeoutMs);
    let repeated = operationId === undefined ? undefined : this.#repeated(bucket, operationId);
    let wanted: readonly FullKey[] = [];
    let conflict: CoterieError | undefined;
    const turnOf = ({ group, key }: Omit<KeyMismatch, "version">): string =>
      `${bucket} ${group} ${key}`;
    const inTurn = (name: string): Promise<R> => this.#turns.take(name, () => runs(true), left());
    const runs = async (hasTurn: boolean): Promise<R> => {
      for (;;) {
        const hadMs = left().timeoutMs;
        if ((hasTurn || conflict) && hadMs <= neededMs) throw tooLate(conflict);
        const decision = repeated ?? (await decide(member, work, wanted, left));
        if (decision.items.length > 0 && !repeated && left().timeoutMs <= neededMs)
          throw conflict ? tooLate(conflict) : new CoterieError("UNAVAILABLE", TOO_SLOW);
        const written = decision.items.filter(isWritten).map(({ key }) => turnOf(namesOf(key)));
        const contested = written.find((name) => this.#turns.isTaken(name));
        if (contested !== undefined && !hasTurn && !repeated) return inTurn(contested);
        const limits = { ...options, ...left(), ...(repeated && { operationId }) };
        conflict = await this.#commit(member, decision, limits);
        if (conflict === undefined) return decision.end() as R;
        repeated = undefined;
        // A function that only reads needs no commit if its keys are read together. So writers cannot starve it.
        wanted = written.length === 0 ? decision.items.map(({ key }) => key) : [];
        if (written.length > 0) {
          const leftMs = left().timeoutMs;
          const runMs = Math.max(OUTRUN_MS.first, hadMs - leftMs);
          const pauseMs = Math.min(runMs * PAUSE_RUNS_MAX, leftMs / 4);
          await sleep(keys.timers, pauseMs * fraction(keys.random));
        }
        const [first] = conflict.mismatches ?? [];
        if (first !== undefined && written.length > 0 && !hasTurn) return inTurn(turnOf(first));
      }
    };
    return runs(false);
  }

  /** Returns the error if a key has changed. */
  async #commit(
    { bucket, commits, ready }: Pick<Member<unknown>, "bucket" | "commits" | "ready">,
    decision: Decision,
    options: CommitOptions,
  ): Promise<CoterieError | undefined> {
    const { items } = decision;
    try {
      await commits.track(bucket, items, options, () =>
        ready(options, (each) => commits.commit(bucket, items, each)),
      );
      return undefined;
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      if (error.inDoubt) this.#doubts.keep(`${bucket} ${error.operationId}`, decision);
      if (error.code !== "VERSION_MISMATCH") throw withoutOperationId(error);
      if (options.operationId)
        this.#doubts.forget(`${bucket} ${options.operationId.toLowerCase()}`);
      return error;
    }
  }

  #repeated(bucket: string, operationId: string): Decision {
    const decision = this.#doubts.get(`${bucket} ${operationId.toLowerCase()}`);
    if (decision !== undefined) return decision;
    throw new CoterieError(
      "INVALID",
      `this store has no transaction "${operationId}" in doubt, so the function would run a second time. To repeat a transaction in any process, let it put a key that names the job, and look for that key first`,
    );
  }
}

/** Runs the function once. The keys in `wanted` are read before, as they all were at one moment. */
async function decide<T>(
  member: Member<T>,
  work: (transaction: Transaction<T>) => unknown,
  wanted: readonly FullKey[],
  left: () => CommitOptions,
): Promise<Decision> {
  const { bucket, commits, ready, linearizableKvClient: keys } = member;
  const snapshot =
    wanted.length === 0 ? [] : await commits.snapshot(bucket, wanted, left()).catch(ifTooLarge);
  const known = new Map(snapshot.map((noted, i) => [idOfKey(wanted[i]!), noted]));
  const run: Run = {
    uses: new Map(),
    rounded: [],
    isOver: false,
    gets: 0,
    read: async (key) => {
      const noted = known.get(idOfKey(key));
      if (noted !== undefined) return noted;
      const { siblings, exact } = await ready(left(), (each) => keys.getExact(bucket, key, each));
      return { stored: siblings[0], exact };
    },
  };
  let end: Decision["end"];
  let writes = true;
  try {
    const result = await work(new Transaction(member, run));
    end = () => result;
  } catch (error) {
    if (
      error instanceof CoterieError &&
      (error.retryable || ["ABORTED", "CLOSED"].includes(error.code))
    )
      throw error;
    // The error may rest on reads that never held together. So it counts only if they did.
    writes = false;
    end = () => {
      throw error;
    };
  } finally {
    run.isOver = true;
  }
  if (writes && run.gets > 0) {
    const advice = "await each tx.get, also in forEach. Nothing was written";
    throw new CoterieError(
      "INVALID",
      `the function of a transaction has returned while it was still reading: ${advice}`,
    );
  }
  const uses = [...run.uses.values()].map(({ key, read, write }) => ({
    key,
    read,
    write: writes ? write : undefined,
  }));
  const used = uses.filter(({ read, write }) => read ?? write);
  const reads = used.filter(({ write }) => write === undefined);
  const isOneMoment = reads.length === 1 || reads.every(({ read }) => snapshot.includes(read!));
  if (reads.length === used.length && isOneMoment) return { items: [], end };
  const items = used.map(async ({ key, read, write }): Promise<Item> => {
    const content = (await write?.put)?.content;
    const action = write === undefined ? "check" : content === undefined ? "delete" : "put";
    return { action, key, ifVersion: read?.exact, content };
  });
  return { items: await Promise.all(items), end };
}

/** Values that do not fit into one answer are read one by one. */
function ifTooLarge(error: unknown): Noted[] {
  if (error instanceof CoterieError && error.code === "INVALID") return [];
  throw error;
}

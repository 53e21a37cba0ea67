import { fraction } from "@coterie/core";
import { type Operation, withoutOperationId } from "../attempts/operation.ts";
import { CoterieError, type KeyMismatch } from "../coterie-error.ts";
import { OUTRUN_MS } from "../messages/linearizable-kv-client.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import { hasTimeToWrite } from "../time/call-time.ts";
import { type FullKey, idOfKey, type Key } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import type { KeyQueues } from "../writes/key-queues.ts";
import { copyOf } from "../writes/last-seen.ts";
import type { RunningFunction, RunningFunctions } from "../writes/running-functions.ts";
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
import { Slips } from "./slips.ts";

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
      const stored = use.write ? (await use.write.put)?.raw : (await this.#read(use)).stored;
      if (stored === undefined) return undefined;
      // The function may change what it gets, and a bucket of bytes would hand out those that are kept here.
      const own = { bytes: copyOf(stored.bytes), encoding: stored.encoding };
      return await shown(() => codec.decode(own), {} as RawRead, bucket, use.key);
    } finally {
      this.#run.gets--;
    }
  }

  /**
   * When the value of a key expires, in milliseconds since the Unix epoch. Undefined if it never does, or is absent. It
   * reads the key as `get` does.
   */
  async expiresAtMs(
    key: Key,
    options: Pick<AtomicOptions, "group"> = {},
  ): Promise<number | undefined> {
    const use = this.#use(key, this.#member.gate.take("tx.expiresAtMs", options));
    this.#run.gets++;
    try {
      return (await this.#expiryOf(use))?.expiresAtMs || undefined;
    } finally {
      this.#run.gets--;
    }
  }

  /**
   * As with any put, the key loses its expiry. With `keepExpiry`, a key that has one keeps it, and the transaction
   * counts as having read the key.
   */
  put(
    key: Key,
    value: T,
    options: Pick<AtomicOptions, "group"> &
      Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs"> & {
        readonly keepExpiry?: boolean | undefined;
      } = {},
  ): void {
    const { group, keepExpiry, ...expiry } = this.#member.gate.take("tx.put", options);
    const use = this.#use(key, { group });
    const stored = use.read?.stored;
    const put = encodeFor(this.#member, use.key, value, expiry, stored && [stored]);
    use.write = { put: keepExpiry ? this.#withExpiryOf(use, put) : put };
  }

  /** The put, with the expiry that the key has at this point of the transaction, if it has one. */
  #withExpiryOf(use: Use, put: Promise<Encoded>): Promise<Encoded> {
    const kept = Promise.all([put, this.#expiryOf(use)]).then(([encoded, expiry]): Encoded => {
      const { expiresAtMs, ttlMs } = expiry ?? {};
      if (!expiresAtMs) return encoded;
      return { ...encoded, content: { ...encoded.content, expiresAtMs, ttlMs } };
    });
    kept.catch(() => {});
    return kept;
  }

  async #expiryOf(
    use: Use,
  ): Promise<Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs"> | undefined> {
    if (use.write) return (await use.write.put)?.content;
    return { expiresAtMs: (await this.#read(use)).stored?.expiresAtMs };
  }

  async #read(use: Use): Promise<Noted> {
    use.reading ??= this.#run.read(use.key);
    use.read = await use.reading;
    return use.read;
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

type Work<T> = (transaction: Transaction<T>) => unknown;

/** One call of `transact`. */
interface TransactCall<T> {
  readonly member: Member<T>;
  readonly work: Work<T>;
  readonly left: () => CommitOptions & { readonly timeoutMs: number };
  readonly fence: number | undefined;
  readonly running: RunningFunctions;
  /** The functions of other calls within which it was made. */
  readonly around: readonly RunningFunction[];
  readonly slips: Slips;
}

/** What a run has decided. */
interface Decision {
  readonly items: readonly Item[];
  /** Returns what the function has returned, or throws what it has thrown. */
  readonly end: () => unknown;
}

/**
 * The longest pause after a conflict, in lengths of the run. Runs get longer under load, so rivals then thin out. It
 * does not grow with each conflict, which would favour the newest transaction.
 */
const PAUSE_RUNS_MAX = 8;
const NO_TIME_TO_COMMIT =
  "the function of this call and its reads have left too little time to commit (nothing was done): raise timeoutMs";
const RECORD_THE_JOB =
  "it may still be. To repeat a transaction in any process, let it put a key that names the job, and look for that key first";

/**
 * Runs the functions of `transact` with optimistic concurrency control. A run notes the versions that it reads, and its
 * commit checks them. If one has changed, the function runs again. It then waits in the queue of that key, and so do
 * later writers of the key. Otherwise the calls of one store would keep defeating each other.
 */
export class Transactor {
  readonly #running: RunningFunctions;
  readonly #queues: KeyQueues;

  constructor(running: RunningFunctions, queues: KeyQueues) {
    this.#running = running;
    this.#queues = queues;
  }

  async run<T, R>(member: Member<T>, work: Work<T>, options: TransactOptions): Promise<R> {
    const { bucket, gate, operations, linearizableKvClient: keys } = member;
    const call: TransactCall<T> = {
      member,
      work,
      left: keys.sender.timeLeft({ signal: options.signal, timeoutMs: options.timeoutMs }),
      fence: options.fence,
      running: this.#running,
      around: this.#running.around,
      slips: new Slips("transact", bucket, gate.warn),
    };
    const transact = (operation: Operation): Promise<Decision> =>
      this.#transact(operation, call).catch((error) => Promise.reject(withoutOperationId(error)));
    const { end } = await operations
      .run({ bucket }, options, transact)
      .catch((error) => Promise.reject(call.slips.errorOf(error)));
    return end() as R;
  }

  /** Returns the decision that has committed. One in doubt is sent again as it was, because it could count twice. */
  async #transact<T>(operation: Operation, call: TransactCall<T>): Promise<Decision> {
    if (operation.fate === "unknown") throw operation.cannotTell(RECORD_THE_JOB, false);
    const { member, left } = call;
    const { sender } = member.linearizableKvClient;
    let wanted: readonly FullKey[] = [];
    let conflict: CoterieError | undefined;
    const queueOf = ({ group, key }: Omit<KeyMismatch, "version">): string =>
      `${member.bucket} ${group} ${key}`;
    const inQueue = (name: string): Promise<Decision> =>
      this.#queues.take(name, () => runs(true), left());
    const runs = async (holdsKey: boolean): Promise<Decision> => {
      // The caller of a nested call may hold the key, or wait for one that holds it.
      const mayWait = !holdsKey && call.around.length === 0;
      for (;;) {
        const repeated = operation.recall("transaction") as Decision | undefined;
        const hadMs = left().timeoutMs;
        if ((holdsKey || conflict) && !hasTimeToWrite(left())) throw tooLate(conflict);
        const decision = repeated ?? operation.choose("transaction", await decide(call, wanted));
        if (decision.items.length > 0 && !repeated && !hasTimeToWrite(left()))
          throw conflict ? tooLate(conflict) : new CoterieError("UNAVAILABLE", NO_TIME_TO_COMMIT);
        const written = decision.items.filter(isWritten).map(({ key }) => queueOf(namesOf(key)));
        const contested = written.find((name) => this.#queues.isTaken(name));
        if (contested !== undefined && mayWait && !repeated) return inQueue(contested);
        conflict = await commit(operation, call, decision);
        if (conflict === undefined) return decision;
        // A function that only reads needs no commit if its keys are read together. So writers cannot starve it.
        wanted = written.length === 0 ? decision.items.map(({ key }) => key) : [];
        if (written.length === 0) continue;
        const { timeoutMs: leftMs, signal } = left();
        const runMs = Math.max(OUTRUN_MS.first, hadMs - leftMs);
        const pauseMs = Math.min(runMs * PAUSE_RUNS_MAX, leftMs / 4);
        await sender.pause(pauseMs * fraction(sender.random), signal);
        const [first] = conflict.mismatches ?? [];
        if (first !== undefined && mayWait) return inQueue(queueOf(first));
      }
    };
    return runs(false);
  }
}

/** Returns the error if a key has changed. */
async function commit<T>(
  operation: Operation,
  { member: { bucket, commits, ready }, left, fence }: TransactCall<T>,
  { items }: Decision,
): Promise<CoterieError | undefined> {
  operation.bytesHeld = items.reduce((sum, { content }) => sum + (content?.value.length ?? 0), 0);
  try {
    await ready({ fence, ...left() }, (each) => commits.commit(operation, bucket, items, each));
    return undefined;
  } catch (error) {
    if (error instanceof CoterieError && error.code === "VERSION_MISMATCH") return error;
    throw error;
  }
}

/** Runs the function once. The keys in `wanted` are read before, as they all were at one moment. */
async function decide<T>(call: TransactCall<T>, wanted: readonly FullKey[]): Promise<Decision> {
  const { member, left, running, around, slips } = call;
  const { bucket, commits, ready, linearizableKvClient: keys } = member;
  const snapshot =
    wanted.length === 0 ? [] : await commits.snapshot(bucket, wanted, left()).catch(ifTooLarge);
  const known = new Map(snapshot.map((noted, i) => [idOfKey(wanted[i]!), noted]));
  const run: Run = {
    uses: new Map(),
    isOver: false,
    gets: 0,
    read: async (key) => {
      running.noteUse(bucket, key, undefined, around);
      const noted = known.get(idOfKey(key));
      if (noted !== undefined) return noted;
      const { siblings, exact } = await ready(left(), (each) =>
        keys.getExact(keys.sender.begin(bucket, key, each)),
      );
      return { stored: siblings[0], exact };
    },
  };
  const hasRead = (key: FullKey): boolean => run.uses.get(idOfKey(key))?.reading !== undefined;
  try {
    return await running.run(slips.begin(hasRead), () => runFunction(call, run, snapshot), left());
  } catch (error) {
    const isTooSlow = error instanceof CoterieError && error.code === "UNAVAILABLE" && !run.isOver;
    // If the function waits for a read, that read fails at the same moment, and knows the cause.
    if (isTooSlow && run.gets > 0) {
      run.isOver = true;
      await Promise.all([...run.uses.values()].map(({ reading }) => reading));
    }
    throw error;
  } finally {
    run.isOver = true;
  }
}

async function runFunction<T>(
  { member, work }: TransactCall<T>,
  run: Run,
  snapshot: readonly Noted[],
): Promise<Decision> {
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
  const uses = await Promise.all(
    [...run.uses.values()].map(async (use) => {
      const write = writes ? use.write : undefined;
      // A put that keeps the expiry reads its key.
      const content = (await write?.put)?.content;
      return { key: use.key, read: use.read, write, content };
    }),
  );
  const used = uses.filter(({ read, write }) => read ?? write);
  const reads = used.filter(({ write }) => write === undefined);
  const isOneMoment = reads.length === 1 || reads.every(({ read }) => snapshot.includes(read!));
  if (reads.length === used.length && isOneMoment) return { items: [], end };
  const items = used.map(({ key, read, write, content }): Item => {
    const action = write === undefined ? "check" : content === undefined ? "delete" : "put";
    return { action, key, ifVersion: read?.exact, content };
  });
  return { items, end };
}

/** Values that do not fit into one answer are read one by one. */
function ifTooLarge(error: unknown): Noted[] {
  if (error instanceof CoterieError && error.code === "INVALID") return [];
  throw error;
}

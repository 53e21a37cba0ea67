import { surplusKeys } from "@coterie/core";
import { Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import { nameOfKey } from "../messages/key-messages.ts";
import type { WriteOptions } from "../options/call-options.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import type { CallLimits } from "../time/call-time.ts";
import type { FullKey } from "../values/key.ts";
import { KeyQueues } from "./key-queues.ts";
import type { RunningFunctions } from "./running-functions.ts";

/** What an operation writes. A caller may use one id for several keys, and each is then an operation of its own. */
interface Subject {
  readonly bucket: string;
  /** For a commit, its first key. Undefined for `transact`, whose function chooses the keys. */
  readonly key?: FullKey | undefined;
  /** Whether the writes of the key already wait for each other. A second queue could deadlock with theirs. */
  readonly isOrdered?: boolean;
}

type RepeatOptions = Pick<WriteOptions, "operationId" | "firstAttempt"> & CallLimits;

const OPERATION_ID = /^[0-9a-fA-F]{32}$/;
/** Records may hold whole values. Beyond this size, a list keeps only its latest `RECORDS_MIN`. */
const BYTES_MAX = 32 << 20;
const RECORDS_MIN = 100;

/**
 * The operations of a store that a caller can repeat. Every write of a key goes through `run`. So one record says what
 * became of an operation, its repeats run one after the other, and each sends what the first call has sent.
 */
export class Operations {
  readonly #sender: RequestSender;
  readonly #running: RunningFunctions;
  readonly #queues: KeyQueues;
  /** These are never forgotten. */
  readonly #underWay = new Map<string, Operation>();
  // Two lists, so that no number of other writes makes the store forget a doubt.
  readonly #inDoubt: LatestRecords;
  readonly #others: LatestRecords;

  constructor(sender: RequestSender, running: RunningFunctions) {
    this.#sender = sender;
    this.#running = running;
    this.#queues = new KeyQueues(sender, running);
    this.#inDoubt = new LatestRecords(sender.tableSize);
    this.#others = new LatestRecords(sender.tableSize);
  }

  /** Runs a call that writes, with all that it does first, such as a read. */
  run<R>(
    subject: Subject,
    options: RepeatOptions,
    work: (operation: Operation) => Promise<R>,
  ): Promise<R> {
    if (options.operationId !== undefined) return this.#repeat(subject, options, work);
    const operation = new Operation(this.#sender);
    this.#noteWrite(subject, operation);
    return work(operation).catch((error) => {
      if (error instanceof CoterieError && operation.isNamedBy(error))
        this.#keep(nameOf(subject, operation.id), subject, operation);
      throw error;
    });
  }

  /** Whether these options repeat a call of this store that may have been carried out. */
  isRepeat(subject: Subject, { operationId, firstAttempt }: RepeatOptions): boolean {
    if (operationId === undefined || firstAttempt) return false;
    return this.#find(nameOf(subject, operationId.toLowerCase()), subject)?.mayBeDone ?? false;
  }

  /** Runs a call whose caller has given the id. */
  async #repeat<R>(
    subject: Subject,
    options: RepeatOptions,
    work: (operation: Operation) => Promise<R>,
  ): Promise<R> {
    const id = checkedId(options.operationId!);
    const name = nameOf(subject, id);
    const operation = this.#find(name, subject) ?? new Operation(this.#sender, id);
    this.#inDoubt.delete(name);
    this.#others.delete(name);
    this.#underWay.set(name, operation);
    if (options.firstAttempt) operation.noteFirstAttempt();
    operation.calls++;
    try {
      this.#noteWrite(subject, operation);
      if (subject.isOrdered) return await work(operation);
      const { signal, timeoutMs = this.#sender.timeoutMs } = options;
      checkCallOptions({ signal, timeoutMs });
      return await this.#queues.take(name, () => work(operation), { signal, timeoutMs });
    } catch (error) {
      throw error instanceof CoterieError ? operation.errorOf(error) : error;
    } finally {
      if (--operation.calls === 0) {
        this.#underWay.delete(name);
        this.#keep(name, subject, operation);
      }
    }
  }

  #noteWrite({ bucket, key }: Subject, operation: Operation): void {
    if (key !== undefined) this.#running.noteUse(bucket, key, operation);
  }

  #find(name: string, { bucket }: Subject): Operation | undefined {
    const settled = this.#others.get(name);
    // What was done before a drop says nothing about the new bucket.
    const isOfBucket = settled?.generation === this.#sender.generationOf(bucket);
    return (
      this.#underWay.get(name) ??
      this.#inDoubt.get(name)?.operation ??
      (isOfBucket || settled?.operation.fate === "unsent" ? settled.operation : undefined)
    );
  }

  #keep(name: string, { bucket }: Subject, operation: Operation): void {
    if (operation.fate === "unknown") return;
    operation.release();
    operation.isIdFromCaller = true;
    const list = operation.fate === "inDoubt" ? this.#inDoubt : this.#others;
    list.add(name, { operation, generation: this.#sender.generationOf(bucket) });
  }
}

interface Kept {
  readonly operation: Operation;
  /** Of its bucket. */
  readonly generation: number;
}

/** The latest records, by their names. The oldest is forgotten when there are too many, or they hold too many bytes. */
class LatestRecords {
  readonly #records = new Map<string, Kept>();
  readonly #max: number;
  #bytes = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get(name: string): Kept | undefined {
    return this.#records.get(name);
  }

  add(name: string, kept: Kept): void {
    const records = this.#records;
    records.set(name, kept);
    this.#bytes += kept.operation.bytesHeld;
    for (const oldest of surplusKeys(records, this.#max)) this.delete(oldest);
    while (this.#bytes > BYTES_MAX && records.size > RECORDS_MIN)
      this.delete(records.keys().next().value!);
  }

  delete(name: string): void {
    this.#bytes -= this.#records.get(name)?.operation.bytesHeld ?? 0;
    this.#records.delete(name);
  }
}

function nameOf({ bucket, key }: Subject, id: string): string {
  return `${id} ${key === undefined ? bucket : nameOfKey(bucket, key)}`;
}

function checkedId(given: string): string {
  if (OPERATION_ID.test(given)) return given.toLowerCase();
  throw new CoterieError("INVALID", `an operationId is 32 hexadecimal digits, not "${given}"`);
}

import { fraction, type Random, sleep, type Timers } from "@coterie/core";
import {
  type ClientReply,
  type DeleteRequest,
  type DeleteResponse,
  type GetResponse,
  Level,
  type PutResponse,
} from "@coterie/wire";
import type { LinearizableCallOptions, LinearizablePutOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import { checkLinearizableOptions } from "../option-checks.ts";
import { Recent } from "../recent.ts";
import type { Receipt } from "../result.ts";
import { type FullKey, showKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { timeLeft, writeMsMin } from "./call-time.ts";
import type { ClusterView } from "./cluster-view.ts";
import {
  type Clocks,
  type Content,
  contentOf,
  nameOfKey,
  nameOfWrite,
  receiptOf,
  siblingOf,
  unexpectedAnswer,
  wireKeyOf,
} from "./key-messages.ts";
import { type Operation, operationOf } from "./operation.ts";
import { errorOfUnknownId, type RepeatOptions } from "./repeated-call.ts";
import type { Place, Request } from "./request.ts";
import type { RequestSender } from "./request-sender.ts";
import type { Sender } from "./waiting-sender.ts";

/** A read of a linearizable key whose value is not decoded yet. Version 0: the key is absent. */
export interface RawVersionedRead extends RawRead {
  readonly version: number;
}

/** A write that a majority of the key's replicas has on disk. */
export interface VersionedWrite {
  readonly kind: "written";
  /** The version that the write has made. Versions of a key only grow, also when it is deleted and written again. */
  readonly version: number;
  readonly receipt: Receipt;
  /** 32 hexadecimal digits. */
  readonly operationId: string;
}

/** What a client knows of a key. */
interface Known {
  /** 0: the key is absent. */
  readonly version: number;
  /**
   * The version that a write can name. For an absent key, that of its delete, or the first one of the epoch. 0: not
   * known.
   */
  readonly exact: number;
}

/**
 * The parts of a write from which nodes conclude whether it was carried out. Each retry must repeat them. `ifVersion`
 * is exact, also for an absent key: no two attempts can both find the same version.
 */
interface Condition {
  readonly ifVersion: number | undefined;
  /** The epoch that the client knew at the first attempt. Undefined: another process made that attempt. */
  readonly sinceEpoch: number | undefined;
}

export interface LinearizableKeysParts {
  readonly sender: RequestSender;
  readonly view: ClusterView;
  readonly random: Random;
  readonly timers: Timers;
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  /** Whether these calls are sent however many others are under way. */
  readonly isUrgent: boolean;
}

const NOTHING = new Uint8Array(0);
const PUT = { $typeName: "coterie.v1.PutRequest" } as const;
const DELETE = { $typeName: "coterie.v1.DeleteRequest" } as const;
/** The longest pause after another write has come first. It doubles each time. */
export const OUTRUN_MS = { first: 4, max: 64 };
/** After another write has come first this often, a write that replaces any version no longer names one. */
export const OUTRUNS_MAX = 2;
/** The first writes go to any primary, so that a short program need not compute the ring. */
const FORWARDED_WRITES = 100;
/**
 * So do urgent writes, and those with less time than this. If the coordinator hangs, a node that forwards gives it up
 * in time. A client notices only when the session has been silent for 2.5 s.
 */
const DIRECT_MS_MIN = 4_000;

/**
 * The calls of `KvService` for keys of linearizable buckets, for which writes are compare-and-set: they name the
 * version that they replace. They are not hedged, because two coordinators of one key hold each other up. After a lost
 * answer, the same operation is sent again, and the nodes know whether it was carried out.
 */
export class LinearizableKvClient {
  readonly #parts: LinearizableKeysParts;
  readonly #versions = new Recent<Known>();
  /** Writes that ended in doubt, by `nameOfWrite`, with the `ifVersion` of the caller. */
  readonly #doubts = new Recent<Condition & { readonly asked: number | undefined }>();
  #writes = 0;

  constructor(parts: LinearizableKeysParts) {
    this.#parts = parts;
  }

  get timers(): Timers {
    return this.#parts.timers;
  }

  get random(): Random {
    return this.#parts.random;
  }

  get clocks(): Clocks {
    return this.#parts.sender;
  }

  /** Throws if a call with these options would be refused at present. The calls check it again themselves. */
  throwIfRefused(bucket: string, options: LinearizablePutOptions): void {
    checkLinearizableOptions(options);
    const { sender, timeoutMs: defaultMs, isUrgent } = this.#parts;
    const { timeoutMs = defaultMs, operationId, signal } = options;
    const refusal = sender.refusal({ timeoutMs, operationId, signal, isUrgent }, bucket);
    if (refusal !== undefined) throw refusal;
  }

  /** See `RequestSender`. */
  trackOperation<T>(place: Place, options: RepeatOptions, work: () => Promise<T>): Promise<T> {
    return this.#parts.sender.trackOperation(place, options, work);
  }

  async get(
    bucket: string,
    key: FullKey,
    options: LinearizableCallOptions,
    sender?: Sender,
  ): Promise<RawVersionedRead> {
    checkLinearizableOptions(options);
    const { answer, version } = await this.#read(bucket, key, options, sender);
    const siblings = answer.siblings.map(siblingOf);
    const read = { siblings, context: NOTHING, receipt: receiptOf(answer.receipt), version };
    return answer.ageMs === undefined ? read : { ...read, ageMs: answer.ageMs };
  }

  /** A read for a transaction, which checks the exact version later. */
  async getExact(
    bucket: string,
    key: FullKey,
    options: LinearizableCallOptions,
  ): Promise<Pick<RawRead, "siblings"> & Known> {
    checkLinearizableOptions(options);
    const { answer, version, exact } = await this.#read(bucket, key, options);
    return { siblings: answer.siblings.map(siblingOf), version, exact };
  }

  /**
   * The last version that this client has seen. It reads if that is not exact, or would refuse a write of `asked` 0.
   */
  async versionOf(
    bucket: string,
    key: FullKey,
    asked: number | undefined,
    left: LinearizableCallOptions,
  ): Promise<Known> {
    const known = this.#versions.get(nameOfKey(bucket, key));
    const isEnough = known !== undefined && known.exact > 0 && (known.version === 0 || asked !== 0);
    return isEnough ? known : this.#read(bucket, key, left);
  }

  noteVersion(bucket: string, key: FullKey, version: number, exact: number): void {
    this.#versions.keep(nameOfKey(bucket, key), { version, exact });
  }

  /** Whether the next write goes to the coordinator of its key. Any other node would forward it there. */
  goesDirect(timeoutMs: number): boolean {
    return ++this.#writes > FORWARDED_WRITES && timeoutMs >= DIRECT_MS_MIN && !this.#parts.isUrgent;
  }

  async #read(
    bucket: string,
    key: FullKey,
    options: LinearizableCallOptions,
    sender: Sender = this.#parts.sender,
  ): Promise<Known & { readonly answer: GetResponse }> {
    const { view, timeoutMs, isUrgent } = this.#parts;
    const wire = wireKeyOf(key);
    const { body } = await sender.perform({
      route: view.routeOf(bucket, wire, options),
      signal: options.signal,
      timeoutMs: options.timeoutMs ?? timeoutMs,
      isUrgent,
      accepts: hasVersion,
      writes: false,
      body: (leftMs) => ({
        case: "get",
        value: {
          $typeName: "coterie.v1.GetRequest",
          bucket,
          key: wire.key,
          groupedKey: wire.groupedKey,
          timeoutMs: leftMs,
          level: Level.UNSPECIFIED,
          strict: false,
          r: 0,
          monotonic: false,
          attemptedAgain: [],
        },
      }),
    });
    if (body.case !== "get") throw unexpectedAnswer("get", body);
    const { version = 0, lastVersion = 0 } = body.value;
    const exact = version || lastVersion;
    this.noteVersion(bucket, key, version, exact);
    return { version, exact, answer: body.value };
  }

  /**
   * Writes a value, or deletes the key if `value` is undefined. Without `ifVersion`, it names the last version that
   * this client has seen, and tries again with the present one if that has changed. So a lost answer leaves no doubt.
   * If others write the key all the time, it names none in the end.
   */
  async write(
    bucket: string,
    key: FullKey,
    value: RawValue | undefined,
    options: LinearizablePutOptions,
  ): Promise<VersionedWrite> {
    checkLinearizableOptions(options);
    const { sender, random } = this.#parts;
    const { fence, ifVersion: asked } = options;
    const content = value === undefined ? undefined : contentOf(value, options, sender);
    const operation = operationOf(options, random);
    let condition = operation.isIdFromCaller
      ? this.#repeated(nameOfWrite({ bucket, key }, operation.id), options)
      : undefined;
    let mayBeDone = condition !== undefined;
    let outruns = 0;
    const decide = async (left: () => LinearizableCallOptions) => {
      condition ??= await this.#conditionOf(bucket, key, asked, left());
      const change = { content, fence, operation, mayBeDone, asked, condition };
      return () => this.#attempt(bucket, key, change, left());
    };
    return this.untilFirst(key, options, decide, ({ version }) => {
      // No attempt was carried out, and none of them ever will be: versions only grow. So the same operation goes on
      // with another version. A caller who repeats it later hears whether it was carried out with any of them.
      mayBeDone = false;
      const isHopeless = asked === undefined && ++outruns >= OUTRUNS_MAX;
      condition = isHopeless ? { ifVersion: undefined, sinceEpoch: this.#epoch } : undefined;
      return asked === undefined || (asked === 0 && version === 0);
    });
  }

  /** Returns false if the key was written since it had this version. */
  async deleteVersion(
    bucket: string,
    key: FullKey,
    ifVersion: number | undefined,
    options: LinearizableCallOptions,
  ): Promise<boolean> {
    try {
      await this.write(bucket, key, undefined, { ...options, ifVersion });
      return true;
    } catch (error) {
      if (error instanceof CoterieError && error.code === "VERSION_MISMATCH") return false;
      throw error;
    }
  }

  /** Returns a function that gives the options of a call that begins now, with the time that is left of it. */
  timeLeft({
    signal,
    timeoutMs,
  }: LinearizableCallOptions): () => LinearizableCallOptions & { timeoutMs: number } {
    const { sender, timeoutMs: defaultMs } = this.#parts;
    return timeLeft(sender, { signal, timeoutMs }, defaultMs);
  }

  /**
   * Does the write that `decide` returns. If another write of the key comes first, it decides again, until the time of
   * the call is over. Only the write itself can find that: what `decide` throws ends the call, because the caller's own
   * code may write other keys there. `mayRepeat` says whether a write makes sense for the version that the key has now.
   */
  async untilFirst<R>(
    key: FullKey,
    options: LinearizableCallOptions,
    decide: (left: () => LinearizableCallOptions) => Promise<() => Promise<R>>,
    mayRepeat: (error: CoterieError) => boolean = () => true,
  ): Promise<R> {
    const { random, timers } = this.#parts;
    const timeLeft = this.timeLeft(options);
    const neededMs = writeMsMin(timeLeft().timeoutMs);
    for (let pauseMs = OUTRUN_MS.first; ; pauseMs = Math.min(2 * pauseMs, OUTRUN_MS.max)) {
      const write = await decide(timeLeft);
      try {
        return await write();
      } catch (error) {
        const isOutrun = error instanceof CoterieError && error.code === "VERSION_MISMATCH";
        if (!isOutrun || !mayRepeat(error)) throw error;
        await sleep(timers, pauseMs * fraction(random));
        if (timeLeft().timeoutMs <= neededMs) throw outrun(key, error);
      }
    }
  }

  get #epoch(): number {
    return this.#parts.view.topology.epoch;
  }

  /** The condition of a new write. If the exact version is not known, this takes a read. */
  async #conditionOf(
    bucket: string,
    key: FullKey,
    asked: number | undefined,
    left: LinearizableCallOptions,
  ): Promise<Condition> {
    const sinceEpoch = this.#epoch;
    if (asked !== undefined && asked > 0) return { ifVersion: asked, sinceEpoch };
    const { version, exact } = await this.versionOf(bucket, key, asked, left);
    if (asked === undefined || version === 0) return { ifVersion: exact, sinceEpoch };
    const message = `the key has version ${version}, and the write asked for an absent one: nothing was written. Read it, and decide again`;
    throw new CoterieError("VERSION_MISMATCH", message, { version });
  }

  /**
   * The condition of a write that the caller repeats. It must be that of the first attempt. Undefined: no earlier
   * attempt was carried out, so this one is like the first.
   */
  #repeated(
    write: string,
    { ifVersion: asked, firstAttempt = false }: LinearizablePutOptions,
  ): Condition | undefined {
    if (this.#parts.sender.wasNeverCarriedOut(write)) return undefined;
    const first = this.#doubts.get(write);
    if (first === undefined && firstAttempt) return undefined;
    if (first !== undefined && first.asked === asked) return first;
    if (first === undefined && asked !== undefined) {
      return { ifVersion: asked, sinceEpoch: undefined };
    }
    throw new CoterieError(
      "INVALID",
      first === undefined
        ? "an operationId repeats an earlier write: say with ifVersion which version that one was to replace. If no call has used this id before, pass { firstAttempt: true }"
        : "the first write with this operationId had another ifVersion: repeat it as it was, or leave out operationId",
    );
  }

  async #attempt(
    bucket: string,
    key: FullKey,
    { content, operation, mayBeDone, asked, fence, condition }: ConditionalWrite,
    options: LinearizableCallOptions,
  ): Promise<VersionedWrite> {
    const wire = wireKeyOf(key);
    const { ifVersion, sinceEpoch } = condition;
    const begunAtMs = this.#parts.view.nodesMs;
    const body: Request["body"] = (timeoutMs, again) => {
      const common: Omit<DeleteRequest, "$typeName"> = {
        bucket,
        key: wire.key,
        groupedKey: wire.groupedKey,
        level: Level.UNSPECIFIED,
        strict: false,
        w: 0,
        context: NOTHING,
        operationId: operation.bytes,
        begunAtMs,
        timeoutMs,
        retry: again || mayBeDone,
      };
      // Optional fields of a message are left out, not undefined.
      if (ifVersion !== undefined) common.ifVersion = ifVersion;
      if (sinceEpoch !== undefined) common.sinceEpoch = sinceEpoch;
      if (fence !== undefined) common.fence = fence;
      return content === undefined
        ? { case: "delete", value: Object.assign(common, DELETE) }
        : { case: "put", value: Object.assign(common, PUT, content) };
    };
    const { view, isUrgent } = this.#parts;
    const { signal, timeoutMs = this.#parts.timeoutMs } = options;
    try {
      const { body: answer } = await this.#parts.sender.perform({
        route: view.routeOf(bucket, wire, options),
        signal,
        timeoutMs,
        isUrgent,
        accepts: hasVersion,
        writes: true,
        prefersFirstPrimary: this.goesDirect(timeoutMs),
        hedges: false,
        place: { bucket, key },
        operationId: operation.id,
        body,
      });
      const kind = content === undefined ? "delete" : "put";
      if (answer.case !== kind) throw unexpectedAnswer(kind, answer, operation);
      const { version = 0, receipt } = answer.value as PutResponse | DeleteResponse;
      this.noteVersion(bucket, key, content === undefined ? 0 : version, version);
      const { id: operationId } = operation;
      return printedBriefly({
        kind: "written",
        version,
        operationId,
        receipt: receiptOf(receipt, operation),
      });
    } catch (error) {
      if (error instanceof CoterieError) {
        const { version } = error;
        if (version !== undefined) this.noteVersion(bucket, key, version, version);
        // No node carries out such a retry, so this call leaves no doubt of its own.
        if (error.inDoubt && ifVersion === 0 && sinceEpoch === undefined)
          throw errorOfUnknownId(error);
        if (error.inDoubt)
          this.#doubts.keep(nameOfWrite({ bucket, key }, operation.id), { ...condition, asked });
      }
      throw error;
    }
  }
}

/** Every answer for a linearizable key has its version. */
function hasVersion({ value }: ClientReply["body"]): boolean {
  return value !== undefined && "version" in value && value.version !== undefined;
}

/** One attempt at a write. */
interface ConditionalWrite {
  readonly condition: Condition;
  /** Undefined for a delete. */
  readonly content: Content | undefined;
  readonly fence: number | undefined;
  readonly operation: Operation;
  /** An earlier call of the operation may have been carried out. */
  readonly mayBeDone: boolean;
  /** The `ifVersion` of the caller. */
  readonly asked: number | undefined;
}

function outrun(key: FullKey, cause: CoterieError): CoterieError {
  return new CoterieError(
    "UNAVAILABLE",
    `others write ${showKey(key)} all the time, and this write came too late for each version (nothing was done): write it less often, or allow more time`,
    { cause, version: cause.version },
  );
}

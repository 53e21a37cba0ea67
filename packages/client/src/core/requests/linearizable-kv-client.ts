import { fraction } from "@coterie/core";
import {
  type ClientReply,
  type DeleteRequest,
  type DeleteResponse,
  type GetResponse,
  Level,
  type PutResponse,
} from "@coterie/wire";
import { CoterieError } from "../coterie-error.ts";
import type { LinearizableCallOptions, LinearizablePutOptions } from "../options/call-options.ts";
import { checkLinearizableOptions } from "../options/option-checks.ts";
import { Recent } from "../recent.ts";
import type { Receipt } from "../result.ts";
import { PROGRESS, progressOf, timeLeft, writeMsMin } from "../time/call-time.ts";
import { type FullKey, showKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { POLICY } from "./attempts.ts";
import type { ClusterView } from "./cluster-view.ts";
import {
  type Content,
  contentOf,
  nameOfKey,
  receiptOf,
  siblingOf,
  unexpectedAnswer,
  wireKeyOf,
} from "./key-messages.ts";
import type { Conditions, Operation } from "./operation.ts";
import type { Request } from "./request.ts";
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

export interface LinearizableKeysParts {
  readonly sender: RequestSender;
  readonly view: ClusterView;
  /** The default time limit of a call. */
  readonly timeoutMs: number;
  /** Whether these calls are sent however many others are under way. */
  readonly keepsLock: boolean;
}

const NOTHING = new Uint8Array(0);
const PUT = { $typeName: "coterie.v1.PutRequest" } as const;
const DELETE = { $typeName: "coterie.v1.DeleteRequest" } as const;
/** The longest pause after another write has come first. It doubles each time. */
export const OUTRUN_MS = { first: 4, max: 64 };
/** After another write has come first this often, a write that replaces any version no longer names one. */
export const OUTRUNS_MAX = 2;
/** The first writes go to any primary, so that a short program need not compute the ring. */
const FORWARDED_WRITES = 8;

/**
 * The calls of `KvService` for keys of linearizable buckets. A write names the version that it replaces, or a floor
 * for its own. Writes are not hedged, because two coordinators of one key hold each other up. After a lost
 * answer, or if its node is late, the same operation is sent again, and the nodes know whether it was carried out.
 */
export class LinearizableKvClient {
  readonly #parts: LinearizableKeysParts;
  readonly #versions: Recent<Known>;
  #writes = 0;

  constructor(parts: LinearizableKeysParts) {
    this.#parts = parts;
    this.#versions = new Recent(parts.sender.tableSize);
  }

  get sender(): RequestSender {
    return this.#parts.sender;
  }

  /** See `KvClient.throwIfRefused`. */
  throwIfRefused(bucket: string, options: LinearizablePutOptions): void {
    checkLinearizableOptions(options);
    const { sender, keepsLock } = this.#parts;
    const { operationId, signal } = options;
    if (operationId !== undefined) return;
    const refusal = sender.refusal({ signal, keepsLock }, bucket);
    if (refusal !== undefined) throw refusal;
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
    return answer.ageMs === undefined ? read : { ageMs: answer.ageMs, ...read };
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
   * The last version that this client has seen. It reads if that is not exact, or would refuse a write of `asked` 0,
   * or if the key could not tell that the operation is none of the changes since.
   * Undefined if the user may not read. A write works without it, but a lost answer can then leave doubt.
   */
  async versionOf(
    operation: Operation,
    bucket: string,
    key: FullKey,
    asked: number | undefined,
    left: LinearizableCallOptions,
  ): Promise<Known | undefined> {
    const known = this.#versions.get(nameOfKey(bucket, key));
    const isEnough = known !== undefined && known.exact > 0 && (known.version === 0 || asked !== 0);
    try {
      return isEnough && operation.isDated ? known : await this.#read(bucket, key, left);
    } catch (error) {
      if (error instanceof CoterieError && error.code === "FORBIDDEN") return undefined;
      throw error;
    }
  }

  /**
   * Whether a write should name the version of a read, and no floor or guess. A key tells by the date of an operation
   * that it has not applied it. But an id of the caller has no date, and keys of earlier releases have noted none.
   */
  needsRead(operation: Operation, bucket: string, key: FullKey): boolean {
    return !operation.isDated || (this.#parts.view.floor.isOld && !this.hasSeen(bucket, key));
  }

  hasSeen(bucket: string, key: FullKey): boolean {
    return this.#versions.get(nameOfKey(bucket, key)) !== undefined;
  }

  noteVersion(bucket: string, key: FullKey, version: number, exact: number): void {
    this.#versions.keep(nameOfKey(bucket, key), { version, exact });
    this.#parts.view.floor.raise(exact);
  }

  /** Whether the next write goes to the coordinator of its key. Any other node would forward it there. */
  goesDirect(): boolean {
    return ++this.#writes > FORWARDED_WRITES;
  }

  async #read(
    bucket: string,
    key: FullKey,
    options: LinearizableCallOptions,
    sender: Sender = this.#parts.sender,
  ): Promise<Known & { readonly answer: GetResponse }> {
    const { view, timeoutMs, keepsLock } = this.#parts;
    const wire = wireKeyOf(key);
    const { body } = await sender.perform({
      route: view.routeOf(bucket, wire, options),
      signal: options.signal,
      progress: progressOf(options),
      timeoutMs: options.timeoutMs ?? timeoutMs,
      keepsLock,
      // A reader that may not create the bucket can come before it.
      accepts: (answer) =>
        hasVersion(answer) || (hasNoBucket(answer) && view.generationOf(bucket).mode === undefined),
      policy: POLICY.read,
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
   * Writes a value, or deletes the key if `value` is undefined. Unless `ifVersion` is exact, it names a floor, so that
   * a lost answer leaves no doubt. If that is refused or there is none, it names the last version that this client has
   * seen. After a read, it tries the two in the other order. If others write the key all the time, it names nothing in
   * the end.
   */
  async write(
    operation: Operation,
    bucket: string,
    key: FullKey,
    value: RawValue | undefined,
    options: LinearizablePutOptions,
  ): Promise<VersionedWrite> {
    checkLinearizableOptions(options);
    const { fence, ifVersion } = options;
    const content = value === undefined ? undefined : contentOf(value, options, this.sender);
    const asked = `${ifVersion}`;
    let repeated = earlierConditions(operation, asked, [ifVersion], "another ifVersion");
    if (operation.fate === "unknown" && ifVersion === undefined)
      throw operation.cannotTell(
        "it may still be. Repeat it through the store that made it, or say with ifVersion which version it was to replace",
      );
    const done = operation.recall("result");
    if (done !== undefined) return done as VersionedWrite;
    const { view } = this.#parts;
    let outruns = 0;
    let mayNameFloor = view.floor.isTaken;
    const choose = async (left: () => LinearizableCallOptions): Promise<Conditions> => {
      const sinceEpoch = view.topology.epoch;
      const isChosen = ifVersion === undefined ? outruns < OUTRUNS_MAX : ifVersion === 0;
      const namesVersion =
        !mayNameFloor || (outruns === 0 && this.needsRead(operation, bucket, key));
      const version =
        isChosen && namesVersion
          ? await this.#exactVersion(operation, bucket, key, ifVersion, left())
          : ifVersion;
      const order = view.floor.order();
      const sinceVersion = isChosen && mayNameFloor && !version ? order.knownVersion : undefined;
      return { asked, versions: [version], sinceEpoch, sinceVersion, order };
    };
    const decide = async (left: () => LinearizableCallOptions) => {
      const conditions = operation.choose("conditions", repeated ?? (await choose(left)));
      mayNameFloor &&= conditions.sinceVersion === undefined;
      return () => this.#attempt(bucket, key, { content, fence, operation, conditions }, left());
    };
    return this.untilFirst(key, options, decide, ({ version }) => {
      // No attempt was carried out, and none of them ever will be: versions only grow. So the same operation goes on
      // with another version. A caller who repeats it later hears whether it was carried out with any of them.
      repeated = undefined;
      outruns++;
      return ifVersion === undefined || (ifVersion === 0 && version === 0);
    });
  }

  /** Returns false if the key was written since it had this version. */
  async deleteVersion(
    operation: Operation,
    bucket: string,
    key: FullKey,
    ifVersion: number | undefined,
    options: LinearizableCallOptions,
  ): Promise<boolean> {
    try {
      await this.write(operation, bucket, key, undefined, { ...options, ifVersion });
      return true;
    } catch (error) {
      if (error instanceof CoterieError && error.code === "VERSION_MISMATCH") return false;
      throw error;
    }
  }

  /** Returns a function that gives the options of a call that begins now, with the time that is left of it. */
  timeLeft(
    options: LinearizableCallOptions,
  ): () => LinearizableCallOptions & { timeoutMs: number } {
    const { sender, timeoutMs: defaultMs } = this.#parts;
    const { signal, timeoutMs } = options;
    return timeLeft(sender, { signal, timeoutMs, [PROGRESS]: progressOf(options) }, defaultMs);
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
    const { sender } = this.#parts;
    const timeLeft = this.timeLeft(options);
    const neededMs = writeMsMin(timeLeft().timeoutMs);
    for (let pauseMs = OUTRUN_MS.first; ; pauseMs = Math.min(2 * pauseMs, OUTRUN_MS.max)) {
      const write = await decide(timeLeft);
      try {
        return await write();
      } catch (error) {
        const isOutrun = error instanceof CoterieError && error.code === "VERSION_MISMATCH";
        if (!isOutrun || !mayRepeat(error)) throw error;
        await sender.pause(pauseMs * fraction(sender.random), options.signal);
        if (timeLeft().timeoutMs <= neededMs) throw outrun(key, error);
      }
    }
  }

  /** The version to name in a write that replaces any version, or only an absent key. This may take a read. */
  async #exactVersion(
    operation: Operation,
    bucket: string,
    key: FullKey,
    asked: number | undefined,
    left: LinearizableCallOptions,
  ): Promise<number | undefined> {
    const known = await this.versionOf(operation, bucket, key, asked, left);
    if (known === undefined) return asked;
    const { version, exact } = known;
    if (asked === undefined || version === 0) return exact;
    const message = `the key has version ${version}, and the write asked for an absent one: nothing was written. Read it, and decide again`;
    throw new CoterieError("VERSION_MISMATCH", message, { version });
  }

  async #attempt(
    bucket: string,
    key: FullKey,
    { content, operation, fence, conditions }: ConditionalWrite,
    options: LinearizableCallOptions,
  ): Promise<VersionedWrite> {
    const wire = wireKeyOf(key);
    const { versions, sinceEpoch, sinceVersion, order } = conditions;
    const [ifVersion] = versions;
    const { mayBeDone } = operation;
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
      if (sinceVersion !== undefined) common.sinceVersion = sinceVersion;
      if (order !== undefined) common.knownVersion = order.knownVersion;
      if (order?.voidBelow !== undefined) common.voidBelow = order.voidBelow;
      if (fence !== undefined) common.fence = fence;
      return content === undefined
        ? { case: "delete", value: Object.assign(common, DELETE) }
        : { case: "put", value: Object.assign(common, PUT, content) };
    };
    const { view, keepsLock } = this.#parts;
    const { signal, timeoutMs = this.#parts.timeoutMs } = options;
    try {
      const { body: answer } = await this.#parts.sender.perform({
        route: view.routeOf(bucket, wire, options),
        signal,
        timeoutMs,
        progress: progressOf(options),
        keepsLock,
        accepts: hasVersion,
        policy: ifVersion || sinceVersion !== undefined ? POLICY.exactWrite : POLICY.serialWrite,
        prefersFirstPrimary: this.goesDirect(),
        operation,
        body,
      });
      const kind = content === undefined ? "delete" : "put";
      if (answer.case !== kind) throw unexpectedAnswer(kind, answer, operation);
      const { version = 0, receipt } = answer.value as PutResponse | DeleteResponse;
      this.noteVersion(bucket, key, content === undefined ? 0 : version, version);
      view.floor.renew();
      const written: VersionedWrite = {
        kind: "written",
        version,
        operationId: operation.id,
        receipt: receiptOf(receipt, operation),
      };
      return operation.choose("result", printedBriefly(written));
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      const { version } = error;
      if (version !== undefined) this.noteVersion(bucket, key, version, version);
      view.floor.raise(error.refusal?.voidBelow);
      throw error.inDoubt && isUnanswerable(conditions) ? operation.stillUnknown(error) : error;
    }
  }
}

/**
 * The conditions with which a write or a commit is repeated. They must be those of the first attempt. If this store
 * does not know them, they are the `versions` of the caller. Undefined: no earlier attempt was carried out.
 */
export function earlierConditions(
  operation: Operation,
  asked: string,
  versions: Conditions["versions"],
  difference: string,
): Conditions | undefined {
  if (!operation.mayBeDone) return undefined;
  const first = operation.recall("conditions") ?? { asked, versions, sinceEpoch: undefined };
  if (first.asked === asked) return first;
  throw new CoterieError(
    "INVALID",
    `the first call with this operationId had ${difference}: repeat it as it was, or leave out operationId`,
  );
}

/** Whether the nodes can only look for an earlier attempt with these conditions, and never carry one out. */
export function isUnanswerable({ versions, sinceEpoch }: Conditions): boolean {
  return !versions[0] && sinceEpoch === undefined;
}

/** Every answer for a linearizable key has its version. */
export function hasVersion({ value }: ClientReply["body"]): boolean {
  return value !== undefined && "version" in value && value.version !== undefined;
}

/** Whether a get has found that the name has no bucket. A node gives that answer only after it has asked a majority. */
export function hasNoBucket({ case: kind, value }: ClientReply["body"]): boolean {
  return kind === "get" && value.siblings.length === 0 && value.bucketTtlMs === undefined;
}

/** One attempt at a write. */
interface ConditionalWrite {
  readonly conditions: Conditions;
  /** Undefined for a delete. */
  readonly content: Content | undefined;
  readonly fence: number | undefined;
  readonly operation: Operation;
}

function outrun(key: FullKey, cause: CoterieError): CoterieError {
  return new CoterieError(
    "UNAVAILABLE",
    `others write ${showKey(key)} all the time, and this write came too late for each version (nothing was done): write it less often, or allow more time`,
    { cause, version: cause.version },
  );
}

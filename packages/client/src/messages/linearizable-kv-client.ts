import { backoffMs, fraction } from "@coterie/core";
import type { ClientReply, GetResponse, PutRequest } from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { KeyCallRecord, Sender } from "../attempts/call.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import type { Conditions, Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError, type ErrorDetail } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import { checkConditions } from "../options/option-checks.ts";
import { Recent } from "../recent.ts";
import type { Receipt } from "../result.ts";
import { type CallLimits, hasTimeToWrite } from "../time/call-time.ts";
import type { Now } from "../time/nodes-clock.ts";
import { type FullKey, showKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead } from "../values/raw-value.ts";
import {
  type Content,
  contentOf,
  getMessage,
  receiptOf,
  siblingOf,
  writeMessage,
} from "./key-messages.ts";
import { Write } from "./write.ts";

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
  readonly sender: RequestSender;
  readonly view: ClusterView;
  readonly #keepsLock: boolean;
  /** By the name of the key. */
  readonly #versions: Recent<Known>;
  #writes = 0;

  /** With `keepsLock`, these calls are sent however many others are under way. */
  constructor(sender: RequestSender, view: ClusterView, keepsLock = false) {
    this.sender = sender;
    this.view = view;
    this.#keepsLock = keepsLock;
    this.#versions = new Recent(sender.tableSize);
  }

  /** Begins a write. Throws if it is wrong, or would be refused at present. */
  beginWrite(bucket: string, key: FullKey, options: LinearizablePutOptions): Write {
    checkConditions(options);
    const write = new Write(this.sender, bucket, key, options, "unseen");
    this.sender.throwIfRefused(bucket, options, this.#keepsLock);
    return write;
  }

  get(call: KeyCallRecord, sender?: Sender): Promise<RawVersionedRead> {
    return this.#read(call, sender, ({ version }, { siblings, receipt, ageMs }) => {
      const read = {
        siblings: siblings.map(siblingOf),
        context: NOTHING,
        receipt: receiptOf(receipt),
        version,
      };
      return ageMs === undefined ? read : { ageMs, ...read };
    });
  }

  /** A read for a transaction, which checks the exact version later. */
  getExact(call: KeyCallRecord): Promise<Pick<RawRead, "siblings"> & Known> {
    return this.#read(call, undefined, ({ version, exact }, { siblings }) => {
      return { siblings: siblings.map(siblingOf), version, exact };
    });
  }

  /**
   * The last version that this client has seen. It reads if that is not exact, or would refuse a write of `asked` 0,
   * or if the key could not tell that the operation is none of the changes since.
   * Undefined if the user may not read. A write works without it, but a lost answer can then leave doubt.
   */
  async versionOf(
    operation: Operation,
    call: KeyCallRecord,
    asked?: number,
  ): Promise<Known | undefined> {
    const known = this.#versions.get(call.name);
    const isEnough = known !== undefined && known.exact > 0 && (known.version === 0 || asked !== 0);
    try {
      return isEnough && operation.isDated ? known : await this.getExact(call);
    } catch (error) {
      if (error instanceof CoterieError && error.code === "FORBIDDEN") return undefined;
      throw error;
    }
  }

  /**
   * Whether a write should name the version of a read, and no floor or guess. A key tells by the date of an operation
   * that it has not applied it. But an id of the caller has no date, and keys of earlier releases have noted none.
   */
  needsRead(operation: Operation, name: string): boolean {
    return !operation.isDated || (this.view.floor.isOld && !this.hasSeen(name));
  }

  hasSeen(name: string): boolean {
    return this.#versions.get(name) !== undefined;
  }

  noteVersion(name: string, version: number, exact: number): Known {
    const known = { version, exact };
    this.#versions.keep(name, known);
    this.view.floor.raise(exact);
    return known;
  }

  /** Whether the next write goes to the coordinator of its key. Any other node would forward it there. */
  goesDirect(): boolean {
    return ++this.#writes > FORWARDED_WRITES;
  }

  #read<R>(
    call: KeyCallRecord,
    sender: Sender | undefined,
    result: (known: Known, answer: GetResponse) => R,
  ): Promise<R> {
    return (sender ?? this.sender).perform({
      call,
      kind: "get",
      policy: POLICY.read,
      keepsLock: this.#keepsLock,
      // A reader that may not create the bucket can come before it.
      accepts: (body) =>
        hasVersion(body) ||
        (hasNoBucket(body) && this.view.generationOf(call.bucket).mode === undefined),
      message: (leftMs) => getMessage(call.fields, call.options, leftMs, []),
      read: (answer) => {
        const { version = 0, lastVersion = 0 } = answer;
        return result(this.noteVersion(call.name, version, version || lastVersion), answer);
      },
    });
  }

  /**
   * Writes a value, or deletes the key if the write has none. Unless `ifVersion` is exact, it names a floor, so that
   * a lost answer leaves no doubt. If that is refused or there is none, it names the last version that this client has
   * seen. After a read, it tries the two in the other order. If others write the key all the time, it names nothing in
   * the end.
   */
  async send(write: Write): Promise<VersionedWrite> {
    const { operation, value } = write;
    const { ifVersion } = write.options;
    const { floor } = this.view;
    let now = this.sender.now();
    const content = value && contentOf(value, write.options, now);
    const asked = `${ifVersion}`;
    let conditions = earlierConditions(operation, asked, [ifVersion], "another ifVersion");
    if (operation.fate === "unknown" && ifVersion === undefined)
      throw operation.cannotTell(
        "it may still be. Repeat it through the store that made it, or say with ifVersion which version it was to replace",
      );
    const done = operation.recall("result");
    if (done !== undefined) return done as VersionedWrite;
    let mayNameFloor = floor.isTaken;
    for (let outruns = 0; ; outruns++) {
      if (conditions === undefined) {
        const sinceEpoch = this.view.topology.epoch;
        const isChosen = ifVersion === undefined ? outruns < OUTRUNS_MAX : ifVersion === 0;
        const namesVersion =
          isChosen && (!mayNameFloor || (outruns === 0 && this.needsRead(operation, write.name)));
        const version = namesVersion ? await this.#exactVersion(write) : ifVersion;
        if (namesVersion || outruns > 0) now = this.sender.now();
        const order = floor.order();
        const sinceVersion = isChosen && mayNameFloor && !version ? order.knownVersion : undefined;
        conditions = { asked, versions: [version], sinceEpoch, sinceVersion, order };
      }
      operation.choose("conditions", conditions);
      mayNameFloor &&= conditions.sinceVersion === undefined;
      try {
        return await this.#attempt(write, content, conditions, now);
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        if (error.inDoubt && isUnanswerable(conditions)) throw operation.stillUnknown(error);
        if (error.code !== "VERSION_MISMATCH") throw error;
        // The node's message would name the version that this client has put in place of the 0.
        if (ifVersion === 0 && error.version) throw notAbsent(error);
        if (ifVersion !== undefined && (ifVersion !== 0 || error.version !== 0)) throw error;
        // No attempt was carried out, and none of them ever will be: versions only grow. So the same operation goes on
        // with another version. A caller who repeats it later hears whether it was carried out with any of them.
        conditions = undefined;
        if (!(await this.giveWay(outruns, () => write.left()))) throw outrun(write.key, error);
      }
    }
  }

  /** Returns false if the key was written since it had this version. */
  async deleteVersion(write: Write, ifVersion: number | undefined): Promise<boolean> {
    const { bucket, key, operation } = write;
    const options = { ...write.left(), ifVersion };
    checkConditions(options);
    try {
      await this.send(new Write(this.sender, bucket, key, options, "unseen").partOf(operation));
      return true;
    } catch (error) {
      if (error instanceof CoterieError && error.code === "VERSION_MISMATCH") return false;
      throw error;
    }
  }

  /** Pauses after another write has come first. Returns whether the call has time to try again. */
  async giveWay(outruns: number, left: () => CallLimits & { timeoutMs: number }): Promise<boolean> {
    const { sender } = this;
    await sender.pause(backoffMs(OUTRUN_MS, outruns) * fraction(sender.random), left().signal);
    return hasTimeToWrite(left());
  }

  /** The version to name in a write that replaces any version, or only an absent key. This may take a read. */
  async #exactVersion(write: Write): Promise<number | undefined> {
    const asked = write.options.ifVersion;
    const known = await this.versionOf(write.operation, write, asked);
    if (known === undefined) return asked;
    const { version, exact } = known;
    if (asked === undefined || version === 0) return exact;
    throw notAbsent({ version });
  }

  #attempt(
    write: Write,
    content: Content | undefined,
    conditions: Conditions,
    now: Now,
  ): Promise<VersionedWrite> {
    const { versions, sinceVersion } = conditions;
    const { floor } = this.view;
    const { operation } = write;
    const { mayBeDone } = operation;
    const operationId = operation.bytesAt(now);
    const fields = { w: 0, context: NOTHING, operationId, begunAtMs: now.nodesMs, content };
    return this.sender.perform({
      call: write,
      kind: content ? "put" : "delete",
      policy: versions[0] || sinceVersion !== undefined ? POLICY.exactWrite : POLICY.serialWrite,
      operation,
      keepsLock: this.#keepsLock,
      prefersFirstPrimary: this.goesDirect(),
      accepts: hasVersion,
      message: (leftMs, again) => {
        const message = writeMessage(write.fields, fields, leftMs, again || mayBeDone);
        nameConditions(message, conditions, write.options.fence);
        return message;
      },
      onError: ({ version, refusal }) => {
        if (version !== undefined) this.noteVersion(write.name, version, version);
        floor.raise(refusal?.voidBelow);
      },
      read: ({ version = 0, receipt }) => {
        this.noteVersion(write.name, content ? version : 0, version);
        floor.renew();
        const written: VersionedWrite = {
          kind: "written",
          version,
          operationId: operation.id,
          receipt: receiptOf(receipt, operation),
        };
        return operation.choose("result", printedBriefly(written));
      },
    });
  }
}

/** Adds the conditions to the message of a write. Its optional fields are left out, not undefined. */
export function nameConditions(
  message: Partial<Omit<PutRequest, "$typeName">>,
  { versions: [ifVersion], sinceEpoch, sinceVersion, order }: Conditions,
  fence: number | undefined,
): void {
  if (ifVersion !== undefined) message.ifVersion = ifVersion;
  if (sinceEpoch !== undefined) message.sinceEpoch = sinceEpoch;
  if (sinceVersion !== undefined) message.sinceVersion = sinceVersion;
  if (order !== undefined) message.knownVersion = order.knownVersion;
  if (order?.voidBelow !== undefined) message.voidBelow = order.voidBelow;
  if (fence !== undefined) message.fence = fence;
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

/** The error of a write that others have come before until its time was over. */
export function outrun(key: FullKey, cause: CoterieError): CoterieError {
  return new CoterieError(
    "UNAVAILABLE",
    `others write ${showKey(key)} all the time, and this write came too late for each version (nothing was done): write it less often, or allow more time`,
    { cause, version: cause.version },
  );
}

function notAbsent({ version, refusal, operationId, inDoubt }: ErrorDetail): CoterieError {
  const message = `the key has version ${version}, and the write asked for an absent one: nothing was written. Read it, and decide again`;
  return new CoterieError("VERSION_MISMATCH", message, { version, refusal, operationId, inDoubt });
}

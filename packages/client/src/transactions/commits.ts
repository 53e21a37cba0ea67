import { create } from "@bufbuild/protobuf";
import { encodeUtf8, xxh64 } from "@coterie/core";
import {
  CommitKey_Action as Action,
  BucketMode,
  type CommitKey,
  CommitRequestSchema,
  type CommitResponse,
  Encoding,
} from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import type { Conditions, Operation } from "../attempts/operation.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError, type KeyMismatch } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import { type Content, nameOfKey, siblingOf } from "../messages/key-messages.ts";
import {
  earlierConditions,
  isUnanswerable,
  type LinearizableKvClient,
  OUTRUNS_MAX,
} from "../messages/linearizable-kv-client.ts";
import type { LinearizableWriteOptions } from "../options/call-options.ts";
import { checkLinearizableOptions } from "../options/option-checks.ts";
import { waitInTime } from "../time/call-time.ts";
import { type FullKey, idOfKey, KeyInGroup, keyBytes, showKey, textOfKey } from "../values/key.ts";
import type { RawSibling } from "../values/raw-value.ts";
import type { RunningFunctions } from "../writes/running-functions.ts";

/** Options of `commit`. `fence` holds for every key that is put or deleted. */
export type CommitOptions = Omit<LinearizableWriteOptions, "ifVersion">;

/** A transaction that has taken effect. */
export interface Committed {
  readonly kind: "committed";
  /** The new version of every key that it has put or deleted. 0 if it has only checked keys. */
  readonly version: number;
  /** 32 hexadecimal digits. */
  readonly operationId: string;
}

/** One key of a commit. */
export interface Item {
  readonly action: "check" | "put" | "delete" | "read";
  readonly key: FullKey;
  readonly ifVersion?: number | undefined;
  readonly content?: Content | undefined;
}

/** What a transaction has read of a key. `exact` is a version that only this state has, also if the key is absent. */
export interface Noted {
  readonly stored: RawSibling | undefined;
  readonly exact: number;
}

interface CommitsParts {
  readonly sender: RequestSender;
  readonly view: ClusterView;
  readonly running: RunningFunctions;
}

export const KEYS_MAX = 100;
const BYTES_MAX = 4 << 20;
/** Part of the protocol: a key that was never written has the first version of the present epoch. */
const VERSIONS_IN_EPOCH = 2 ** 32;
const ACTIONS = { check: Action.CHECK, put: Action.PUT, delete: Action.DELETE, read: Action.READ };

/**
 * Sends the commits of transactions. As with a single write, a lost answer leaves no doubt if versions are exact. So
 * this finds the exact versions of absent keys, and that of the *first key*, in which the nodes decide.
 */
export class Commits {
  readonly #parts: CommitsParts;
  readonly #keys: LinearizableKvClient;

  constructor(parts: CommitsParts, keys: LinearizableKvClient) {
    this.#parts = parts;
    this.#keys = keys;
  }

  /** Throws `VERSION_MISMATCH` if a condition of the caller does not hold. */
  async commit(
    operation: Operation,
    bucket: string,
    given: readonly Item[],
    options: CommitOptions,
  ): Promise<Committed> {
    checkLinearizableOptions(options);
    checkLimits(given);
    const { running } = this.#parts;
    const { around } = running;
    for (const item of given)
      running.noteUse(bucket, item.key, isWritten(item) ? operation : undefined, around);
    const items = withFirstKeyFirst(given);
    if (items.some(isWritten)) return this.#write(bucket, items, operation, options);
    const versions = items.map(({ ifVersion }) => ifVersion);
    if (items.length > 0)
      await this.#send(bucket, items, { versions, sinceEpoch: undefined }, options);
    return { kind: "committed", version: 0, operationId: operation.id };
  }

  /** Reads the keys as they all were at one moment. */
  async snapshot(
    bucket: string,
    keys: readonly FullKey[],
    options: CommitOptions,
  ): Promise<Noted[]> {
    const items = keys.map((key) => ({ action: "read", key }) as const);
    const { reads } = await this.#send(
      bucket,
      items,
      { versions: [], sinceEpoch: undefined },
      options,
    );
    return reads.map(({ siblings: [stored], lastVersion = 0 }) => ({
      stored: stored && siblingOf(stored),
      exact: lastVersion,
    }));
  }

  async #write(
    bucket: string,
    items: readonly Item[],
    operation: Operation,
    options: CommitOptions,
  ): Promise<Committed> {
    const { sender, view } = this.#parts;
    const left = sender.timeLeft(options);
    const asked = checksumOf(items);
    const versions = items.map(({ ifVersion }) => ifVersion);
    let repeated = earlierConditions(operation, asked, versions, "other keys or versions");
    const done = operation.recall("result");
    if (done !== undefined) return done as Committed;
    for (let outruns = 0; ; outruns++) {
      const conditions = operation.choose(
        "conditions",
        repeated ?? {
          asked,
          ...(await this.#conditionsOf(operation, bucket, items, outruns, left())),
        },
      );
      try {
        const { version } = await this.#send(bucket, items, conditions, left(), operation);
        for (const { action, key } of items.filter(isWritten))
          this.#keys.noteVersion(nameOfKey(bucket, key), action === "put" ? version : 0, version);
        view.floor.renew();
        const committed = { kind: "committed", version, operationId: operation.id } as const;
        return operation.choose("result", committed);
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        if (error.inDoubt && isUnanswerable(conditions)) throw operation.stillUnknown(error);
        // Only a version that this client has chosen was outdated. No attempt with it ever commits.
        if (error.code !== "VERSION_MISMATCH" || error.mismatches!.length > 0) throw error;
        if (!(await this.#keys.giveWay(outruns, left))) throw tooLate(error);
        repeated = undefined;
      }
    }
  }

  /** If others write the first key all the time, the commit names no version of it in the end. */
  async #conditionsOf(
    operation: Operation,
    bucket: string,
    items: readonly Item[],
    outruns: number,
    left: CommitOptions,
  ): Promise<Omit<Conditions, "asked">> {
    const { view, sender } = this.#parts;
    const isLinearizable = (): boolean =>
      view.generationOf(bucket).mode === BucketMode.LINEARIZABLE;
    const late = `no node has said in time whether bucket "${bucket}" is linearizable: nothing was done`;
    if (!isLinearizable()) await waitInTime(view.refreshAnew(), left, sender, late);
    const sinceEpoch = view.topology.epoch;
    // The node says what is wrong with such a bucket.
    if (!isLinearizable())
      return {
        versions: items.map(({ ifVersion }) => ifVersion),
        sinceEpoch,
        order: view.floor.order(),
      };
    const present: [Item, number][] = [];
    const exactOf = async (item: Item, i: number): Promise<number | undefined> => {
      const { key, ifVersion } = item;
      const isChosen = ifVersion === undefined ? i === 0 && outruns < OUTRUNS_MAX : ifVersion === 0;
      if (!isChosen) return ifVersion;
      const call = sender.begin(bucket, key, left);
      // A key that is to be absent was probably never written. Then its exact version needs no read.
      const mayGuess = outruns === 0 && !(i === 0 && this.#keys.needsRead(operation, call.name));
      if (ifVersion === 0 && mayGuess && !this.#keys.hasSeen(call.name))
        return sinceEpoch * VERSIONS_IN_EPOCH;
      const known = await this.#keys.versionOf(operation, call, ifVersion);
      if (ifVersion === 0 && known?.version) present.push([item, known.version]);
      return known?.exact ?? ifVersion;
    };
    const versions = await Promise.all(items.map(exactOf));
    if (present.length > 0) throw mismatchError(present);
    return { versions, sinceEpoch, order: view.floor.order() };
  }

  /** `VERSION_MISMATCH` names only the keys whose condition by the caller does not hold. */
  async #send(
    bucket: string,
    items: readonly Item[],
    { versions, sinceEpoch, order }: Omit<Conditions, "asked">,
    options: CommitOptions,
    operation?: Operation,
  ): Promise<CommitResponse> {
    const { sender, view } = this.#parts;
    const call = sender.begin(bucket, items[0]!.key, options);
    const now = sender.now();
    const mayBeDone = operation?.mayBeDone ?? false;
    const keys = items.map((item, i) => toWire(item, versions[i]));
    const fields = {
      bucket,
      keys,
      fence: options.fence,
      sinceEpoch,
      knownVersion: order?.knownVersion,
      voidBelow: order?.voidBelow,
      operationId: operation?.bytesAt(now) ?? NOTHING,
      begunAtMs: now.nodesMs,
      clientWallMs: Math.floor(now.wallMs),
    };
    const writePolicy = versions[0] ? POLICY.exactWrite : POLICY.serialWrite;
    try {
      return await sender.perform({
        call,
        kind: "commit",
        policy: operation === undefined ? POLICY.unhedgedRead : writePolicy,
        // The coordinator of the first key takes two of the steps without a message.
        prefersFirstPrimary: this.#keys.goesDirect(),
        operation,
        message: (timeoutMs, again) =>
          create(CommitRequestSchema, { timeoutMs, retry: again || mayBeDone, ...fields }),
        read: (answer) => answer,
      });
    } catch (error) {
      if (!(error instanceof CoterieError) || error.code !== "VERSION_MISMATCH") throw error;
      const found = (error.refusal?.mismatches ?? []).map(({ index, version }): [Item, number] => [
        items[index]!,
        version,
      ]);
      for (const [{ key }, version] of found)
        this.#keys.noteVersion(nameOfKey(bucket, key), version, version);
      view.floor.raise(error.refusal?.voidBelow);
      const broken = found.filter(([{ ifVersion }, version]) => (ifVersion ?? version) !== version);
      throw mismatchError(broken, error);
    }
  }
}

export function isWritten({ action }: Item): boolean {
  return action === "put" || action === "delete";
}

/** Every process that repeats the commit must choose the same first key, so only the caller's conditions count. */
export function withFirstKeyFirst(items: readonly Item[]): readonly Item[] {
  const written = items.filter(isWritten);
  const first =
    written.find(({ ifVersion }) => ifVersion) ??
    written.find(({ ifVersion }) => ifVersion === 0) ??
    written[0];
  return first === undefined ? items : [first, ...items.filter((item) => item !== first)];
}

/** Tells a repeat from a commit with other keys, actions or versions. The keys themselves can take 100 KiB. */
function checksumOf(items: readonly Item[]): string {
  const asked = items.map(({ action, key, ifVersion }) => [action, idOfKey(key), ifVersion]);
  const { high, low } = xxh64(encodeUtf8(JSON.stringify(asked)));
  return `${high} ${low}`;
}

function toWire({ action, key, content }: Item, ifVersion: number | undefined): CommitKey {
  return {
    $typeName: "coterie.v1.CommitKey",
    action: ACTIONS[action],
    key: key instanceof KeyInGroup ? key.key : keyBytes(key),
    group: key instanceof KeyInGroup ? key.group : NOTHING,
    ifVersion,
    value: content?.value ?? NOTHING,
    encoding: content?.encoding ?? Encoding.UNSPECIFIED,
    expiresAtMs: content?.expiresAtMs ?? 0,
    ttlMs: content?.ttlMs,
  };
}

/** Nodes check this too. But they could not name the key, and the request might not fit into a message. */
function checkLimits(items: readonly Item[]): void {
  if (items.length > KEYS_MAX) throw tooManyKeys();
  const names = new Set<string>();
  let bytes = 0;
  for (const item of items) {
    const name = idOfKey(item.key);
    if (names.has(name)) {
      const advice = "name each key once. To check a key that you write, pass { ifVersion }";
      throw new CoterieError("INVALID", `a transaction has ${showKey(item.key)} twice: ${advice}`);
    }
    names.add(name);
    bytes += name.length + (item.content?.value.length ?? 0);
  }
  if (bytes <= BYTES_MAX) return;
  throw new CoterieError(
    "INVALID",
    `the keys and values of a transaction have at most ${BYTES_MAX} bytes; these have ${bytes}. Nothing was written`,
  );
}

export function tooManyKeys(): CoterieError {
  const advice = "nothing was written. Split the work";
  return new CoterieError("INVALID", `a transaction has at most ${KEYS_MAX} keys: ${advice}`);
}

export function namesOf(key: FullKey): Omit<KeyMismatch, "version"> {
  if (!(key instanceof KeyInGroup)) return { key: textOfKey(keyBytes(key)) };
  return { key: textOfKey(key.key), group: textOfKey(key.group) };
}

function mismatchError(found: readonly [Item, number][], cause?: CoterieError): CoterieError {
  const facts = found.map(([{ key, ifVersion }, version]) => {
    const has = version === 0 ? "is absent" : `has version ${version}`;
    return `${showKey(key)} ${has}, and was to ${ifVersion ? `have version ${ifVersion}` : "be absent"}`;
  });
  const mismatches = found.map(([{ key }, version]) => ({ ...namesOf(key), version }));
  const message = `${facts.join("; ")}: nothing was written. Read again, and decide again`;
  const { refusal, operationId } = cause ?? {};
  return new CoterieError("VERSION_MISMATCH", message, { mismatches, refusal, operationId });
}

/** The error of a transaction that others have come before until its time was over. */
export function tooLate(cause: CoterieError | undefined): CoterieError {
  const { mismatches = [] } = cause ?? {};
  const keys = mismatches.map(({ key }) => showKey(key)).join(", ") || "its keys";
  return new CoterieError(
    "UNAVAILABLE",
    `others write ${keys} too, and no time was left to try this transaction again (nothing was done): allow more time, or let fewer transactions share a key`,
    { cause },
  );
}

import { CoterieError } from "../coterie-error.ts";
import type { Readiness } from "../definitions/bucket-guard.ts";
import { type Content, contentOf } from "../messages/key-messages.ts";
import type { LinearizableKvClient } from "../messages/linearizable-kv-client.ts";
import type { LinearizablePutOptions } from "../options/call-options.ts";
import { checkLinearizableOptions } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import type { CallLimits } from "../time/call-time.ts";
import { type FullKey, groupBytes, type Key, ownKey } from "../values/key.ts";
import type { RawValue } from "../values/raw-value.ts";
import type { Replaced } from "../values/value-codec.ts";
import type { Operations } from "../writes/operations.ts";
import type { Commits } from "./commits.ts";

/** Options of a put or a delete in `atomic`. */
export interface AtomicOptions {
  /** The group of the key. Default: that of the object that has begun or joined the transaction, or none. */
  readonly group?: Key | undefined;
  /** The transaction commits only if the key has this version. 0: only if it is absent. Default: whatever it has. */
  readonly ifVersion?: number | undefined;
}

/** What a transaction needs of a bucket's object. Several objects of one bucket may have different types. */
export interface Member<T> {
  readonly bucket: string;
  readonly group?: Uint8Array | undefined;
  readonly gate: OptionGate;
  readonly ready: Readiness;
  readonly commits: Commits;
  readonly operations: Operations;
  readonly linearizableKvClient: LinearizableKvClient;
  readonly codec: {
    readonly dropsFields?: boolean;
    encode(value: T, key: FullKey, replaced?: Replaced): Promise<RawValue>;
    decode(stored: RawValue): Promise<T>;
  };
}

/** An object of a linearizable bucket, or of one of its groups, whose values have the type `T`. */
export interface Joinable<T> {
  readonly name: string;
  put(key: Key, value: T, ...rest: never[]): unknown;
}

const MEMBERS = new WeakMap<object, Member<unknown>>();

export function makeJoinable<T>(bucket: object, member: Member<T>): void {
  MEMBERS.set(bucket, member);
}

/** Throws unless `other` can join a transaction that `own` has begun. */
export function memberOf<T>(
  other: Joinable<T>,
  own: Pick<Member<unknown>, "bucket" | "commits">,
): Member<T> {
  const member = MEMBERS.get(other) as Member<T> | undefined;
  if (member?.bucket === own.bucket && member.commits === own.commits) return member;
  const what =
    other?.name === own.bucket
      ? "this object is of another store, or not linearizable"
      : `"${other?.name}" is another one`;
  throw new CoterieError(
    "INVALID",
    `a transaction stays in one bucket, here "${own.bucket}", and ${what}: nothing was written. Keep such keys in one bucket, in groups or with prefixes`,
  );
}

/** A copy of the caller's key, in its group. */
export function keyIn(
  { group }: Pick<Member<unknown>, "group">,
  key: Key,
  named: Key | undefined,
): FullKey {
  return ownKey(key, named === undefined ? group : groupBytes(named));
}

/**
 * What a put with `ifVersion` replaces, if the schema may have hidden a part of it from the caller. Only then is the
 * key read again. If it has another version by now, the put fails anyway.
 */
export function replacedAt(
  { bucket, codec, linearizableKvClient: keys }: Member<unknown>,
  key: FullKey,
  ifVersion: number | undefined,
  { signal, timeoutMs }: CallLimits = {},
): Replaced | undefined {
  if (!ifVersion || !codec.dropsFields) return undefined;
  const replaced = keys
    .get(keys.sender.begin(bucket, key, { signal, timeoutMs }))
    .then(({ version, siblings }) => (version === ifVersion ? siblings : []));
  replaced.catch(() => {});
  return replaced;
}

/** A value as it is stored, and as it is sent. */
export interface Encoded {
  readonly raw: RawValue;
  readonly content: Content;
}

/** Encodes what the value is now. If that fails, the commit rejects. */
export function encodeFor<T>(
  member: Member<T>,
  key: FullKey,
  value: T,
  expiry: Pick<LinearizablePutOptions, "ttlMs" | "expiresAtMs">,
  replaced?: Replaced,
): Promise<Encoded> {
  checkLinearizableOptions(expiry);
  const encoded = member.codec.encode(value, key, replaced).then((raw) => ({
    raw,
    content: contentOf(raw, expiry, member.linearizableKvClient.sender.now()),
  }));
  encoded.catch(() => {});
  return encoded;
}

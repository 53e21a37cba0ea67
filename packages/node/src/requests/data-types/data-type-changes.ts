// Translates the changes of an `UpdateRequest` for the shard that carries them out.

import { create } from "@bufbuild/protobuf";
import { CodecError, encodeUtf8, type Token, toHex } from "@coterie/core";
import {
  CHANGES_MAX,
  type Change,
  type CoveredEntries,
  countOf,
  decodeConcerned,
  type Entry,
  encodeEntry,
  FoundEntries,
  isRemovedBy,
  jsonTextOf,
  type Kind,
  type Path,
  type Removal,
  type RemovalOptions,
  removedBefore,
} from "@coterie/data-types";
import {
  decodeContextToken,
  EMPTY_VERSIONS,
  encodeContextToken,
  highestTimestamp,
  type Version,
  type VersionSet,
} from "@coterie/versions";
import { ChangeSchema, type UpdateRequest, type Change as WireChange } from "@coterie/wire";
import { TTL_MS_MAX } from "../../cluster/buckets/bucket-settings.ts";

/** A change as its client means it. */
type Intent =
  | { readonly type: "increment" }
  | { readonly type: "write"; readonly entry: Entry }
  | { readonly type: "remove"; readonly removal: Removal };

interface Invalid {
  /** A sentence for the client. */
  readonly whyInvalid: string;
}

/** The time that a shard takes for an update grows with the square of its changes. */
const LOOKED_UP_CHANGES_MAX = 3 * CHANGES_MAX;
const NAMES_MAX = 32;
const NAME_BYTES_MAX = 256;

/** Whether a request has removals that nobody has looked up yet: see `lookUpRemovals`. */
export function mustLookUp({ changes }: UpdateRequest): boolean {
  return changes.some((change) => change.removed.length === 0 && isRemoval(change));
}

export function isRemoval({ act }: WireChange): boolean {
  return act.case === "remove" || act.case === "clear" || (act.case === "enable" && !act.value);
}

/** Says what is wrong with the changes of a request. Undefined if nothing is. */
export function whyInvalidChanges(request: UpdateRequest): string | undefined {
  const { ttlMs = 1, countedBy } = request;
  if (!(Number.isInteger(ttlMs) && ttlMs > 0 && ttlMs <= TTL_MS_MAX)) {
    return `ttl_ms=${ttlMs} is not a whole number of milliseconds from 1 to ${TTL_MS_MAX}`;
  }
  if (countedBy && !(request.operationId.length > 0 && Number.isFinite(countedBy.monotonicMs))) {
    return "counted_by needs an operation_id and a finite monotonic_ms";
  }
  const { changes } = request;
  if (changes.length === 0) return "the update has no changes";
  // A removal that was looked up may have become several, and may note any number of counters behind all other changes.
  const applied = changes.slice(0, changes.findLastIndex((change) => !isNoted(change)) + 1);
  if (applied.length > LOOKED_UP_CHANGES_MAX) {
    return `the update has ${applied.length} changes; the limit is ${CHANGES_MAX}, or ${LOOKED_UP_CHANGES_MAX} after a look-up. Send several`;
  }
  const asked = applied.filter((each) => each.removed.length === 0 || !isRemoval(each)).length;
  if (asked > CHANGES_MAX) {
    return `the update has ${asked} changes; the limit is ${CHANGES_MAX}. Send several`;
  }
  for (const change of changes) {
    const intent = intentOf(change);
    if ("whyInvalid" in intent) return intent.whyInvalid;
    const { expiresAtMs } = change;
    if (expiresAtMs === undefined) continue;
    if (!(isNoted(change) && Number.isSafeInteger(expiresAtMs) && expiresAtMs > 0))
      return "only nodes set expires_at_ms of a change: use ttl_ms of the request";
  }
  return undefined;
}

/**
 * Returns the changes with what each removal takes out of `set`, which a read has returned. From then on, every attempt
 * of the request removes exactly that.
 */
export function lookUpRemovals(
  request: UpdateRequest,
  set: VersionSet,
  token: Token,
  takesTombstones = true,
): WireChange[] | Invalid {
  const { changes, context, attemptedAgain } = request;
  const seen = context.length === 0 ? undefined : decodeContextToken(context, token);
  if (seen?.type === "invalid") return { whyInvalid: seen.reason };
  const isRepeat = wasCarriedOut(request, set);
  const options: RemovalOptions = { seen, repeated: attemptedAgain.map(toHex) };
  const { timestamp } = factsOf(set);
  const entries = new FoundEntries(set, takesTombstones);
  const counts: WireChange[] = [];
  const found: WireChange[] = [];
  for (const change of changes) {
    const intent = intentOf(change);
    if ("whyInvalid" in intent) return intent;
    if (change.removed.length > 0 || intent.type !== "remove") {
      found.push(change);
      continue;
    }
    const { removal } = intent;
    // A context cannot say how far a counter was. If it has gone on, the counts that were seen would stay.
    if (!isRepeat && seen && entries.talliesNotedBy(removal).length > 0)
      return {
        whyInvalid:
          "a counter cannot be cleared or deleted with `seen` or a context: leave that out",
      };
    const noted = isRepeat ? [] : entries.talliesNotedBy(removal, options);
    for (const { path, text: value, expiresAtMs } of noted) {
      const act = { case: "count", value } as const;
      counts.push(create(ChangeSchema, { path: [...path], act, expiresAtMs }));
    }
    const parts = isRepeat ? [removedBefore(set)] : entries.removedBy(removal, options);
    for (const removed of parts) {
      found.push({ ...change, removed: encodeContextToken({ timestamp, ...removed }, token) });
    }
  }
  return [...found, ...counts];
}

/**
 * The part of an encoded key that `lookUpRemovals` needs for a request that only removes single items: those items, the
 * tombstones, and the traces of the request itself. Undefined if it needs the whole key.
 */
export function partToLookUp(request: UpdateRequest, versions: Uint8Array): VersionSet | undefined {
  const changes: Change[] = [];
  for (const intent of request.changes.filter(isRemoval).map(intentOf)) {
    if (!("removal" in intent) || intent.removal.type === "all") return undefined;
    changes.push({ type: "write", entry: encodeEntry(intent.removal.entry) });
  }
  if (changes.length === 0 || request.atLeast !== undefined) return undefined;
  const seen = { context: EMPTY_VERSIONS.context, follows: [] };
  const operationId = toHex(request.operationId);
  const { set } = decodeConcerned(versions, [{ changes, seen, operationId }]);
  return wasCarriedOut(request, set) ? undefined : set;
}

/** Whether a request was carried out, as far as a read shows. One that only asks may have no operation id. */
export function wasCarriedOut(request: UpdateRequest, set: VersionSet): boolean {
  const operationId = toHex(request.operationId);
  if (operationId === "") return false;
  const facts = factsOf(set);
  facts.operations ??= operationsShownBy(set.siblings);
  return facts.operations.has(operationId);
}

function operationsShownBy(versions: readonly Version[], shown = new Set<string>()): Set<string> {
  for (const { operationId, follows, twins } of versions) {
    shown.add(operationId);
    for (const each of follows ?? []) shown.add(each);
    if (twins !== undefined) operationsShownBy(twins, shown);
  }
  return shown;
}

/** What the look-ups that share a read compute only once, because it takes time for every entry of the key. */
interface ReadFacts {
  readonly timestamp: Version["timestamp"];
  operations?: ReadonlySet<string>;
}

const readFacts = new WeakMap<VersionSet, ReadFacts>();

function factsOf(set: VersionSet): ReadFacts {
  const facts = readFacts.get(set) ?? { timestamp: highestTimestamp(set) };
  readFacts.set(set, facts);
  return facts;
}

/**
 * The changes for the shard. A removal also undoes what the same request has added before it. Of several values for one
 * register only the last is left: a late attempt would take the one before for a later write of somebody else.
 */
export function shardChangesOf(
  { changes }: UpdateRequest,
  token: Token,
): readonly Change[] | Invalid {
  const shard: (
    | Extract<Change, { type: "remove" }>
    | { type: "write"; entry: Entry; untilMs: number; expiresAtMs: number | undefined }
  )[] = [];
  const lastSets = new Map(
    changes.flatMap((each) => (each.act.case === "set" ? [[nameOf(each.path), each]] : [])),
  );
  for (const change of changes) {
    const intent = intentOf(change);
    if ("whyInvalid" in intent) return intent;
    if (change.act.case === "set" && lastSets.get(nameOf(change.path)) !== change) continue;
    if (intent.type === "write") {
      shard.push({ untilMs: change.untilMs, expiresAtMs: change.expiresAtMs, ...intent });
      continue;
    }
    if (intent.type === "increment") return { whyInvalid: "an increment was not counted" };
    const removed = decodeContextToken(change.removed, token);
    if (removed.type === "invalid") return { whyInvalid: removed.reason };
    const { removal } = intent;
    const undone = shard.filter(
      (each) => each.type === "write" && isRemovedBy(removal, each.entry),
    );
    for (const each of undone) shard.splice(shard.indexOf(each), 1);
    shard.push({
      type: "remove",
      removed: { context: removed.context, follows: removed.follows } satisfies CoveredEntries,
    });
  }
  return shard.map((each) => {
    if (each.type === "remove") return each;
    const { untilMs, expiresAtMs } = each;
    const entry = encodeEntry(each.entry);
    return { type: "write", entry, expiresAtMs, ...(untilMs !== 0 && { untilMs }) };
  });
}

function nameOf(path: Path): string {
  return JSON.stringify(path);
}

function intentOf({ path, act }: WireChange): Intent | Invalid {
  const why = whyInvalidPath(path);
  if (why !== undefined) return { whyInvalid: why };
  switch (act.case) {
    case "set":
      return withValue("register", path, act.value, (entry) => ({ type: "write", entry }));
    case "add":
      return withValue("set", path, act.value, (entry) => ({ type: "write", entry }));
    case "remove":
      return withValue("set", path, act.value, (entry) => ({
        type: "remove",
        removal: { type: "entry", entry },
      }));
    case "increment":
      return Number.isSafeInteger(act.value)
        ? { type: "increment" }
        : { whyInvalid: `a counter takes whole numbers up to 2^53, not ${act.value}` };
    case "count":
      return isCount(act.value)
        ? { type: "write", entry: { kind: "counter", path, text: act.value } }
        : {
            whyInvalid: "a count is damaged: send the changes that a node has returned, unchanged",
          };
    case "enable": {
      const entry: Entry = { kind: "flag", path, text: "" };
      return act.value
        ? { type: "write", entry }
        : { type: "remove", removal: { type: "entry", entry } };
    }
    case "clear":
      if (!act.value)
        return { whyInvalid: "clear is false: set it to true, or leave out the change" };
      return { type: "remove", removal: { type: "all", path } };
    case undefined:
      return {
        whyInvalid: "this node does not know what a change is to do: the client may be newer",
      };
  }
}

function isNoted({ act }: WireChange): boolean {
  return act.case === "count" && isCount(act.value) && countOf(act.value).type === "noted";
}

function isCount(text: string): boolean {
  try {
    countOf(text);
    return true;
  } catch (error) {
    if (error instanceof CodecError) return false;
    throw error;
  }
}

function withValue(
  kind: Kind,
  path: Path,
  bytes: Uint8Array,
  then: (entry: Entry) => Intent,
): Intent | Invalid {
  const json = jsonTextOf(bytes);
  if ("text" in json) return then({ kind, path, text: json.text });
  const what = kind === "set" ? "an element of a set" : "the value of a register";
  return { whyInvalid: `${what} is refused: ${json.fault}` };
}

function whyInvalidPath(path: Path): string | undefined {
  if (path.length > NAMES_MAX) {
    return `a path has ${path.length} names; the limit is ${NAMES_MAX}`;
  }
  for (const name of path) {
    if (name === "") return "a path has an empty name";
    const { length } = encodeUtf8(name);
    if (length > NAME_BYTES_MAX) {
      return `a name in a path has ${length} bytes; the limit is ${NAME_BYTES_MAX}`;
    }
  }
  return undefined;
}

// The commit of a transaction. It names many keys, so no key's coordinator serves it: the node that gets it leads it.
import { randomBytes, toHex } from "@coterie/core";
import {
  type CommitOutcome,
  type TransactionKey,
  type Transactions,
  VALUES_BYTES_MAX,
} from "@coterie/quorum/internal";
import {
  CommitKey_Action as Action,
  type CommitKey,
  type CommitRequest,
  type CommitResponse,
  CommitResponseSchema,
  create,
  DeleteRequestSchema,
  Error_Code,
  MismatchSchema,
  weighCommit,
} from "@coterie/wire";
import { rowOf } from "../cluster/buckets/bucket-of-row.ts";
import type { Origin } from "../cluster/overload/fair-queue.ts";
import { keySlotOf } from "../cluster/overload/key-slot.ts";
import { permitsFor } from "../cluster/overload/permits.ts";
import { entryOf, failureOf } from "../linearizable/linearizable-messages.ts";
import { contentOf } from "../local/wire/content.ts";
import { type Failure, failure, isFailure, WHY_FENCED } from "../local/wire/failure.ts";
import {
  whyInvalidEncoding,
  whyInvalidExpiry,
  whyInvalidKey,
  whyInvalidOperationId,
  whyInvalidValue,
  whyInvalidVersions,
  whyValueTooLarge,
} from "../local/wire/request-checks.ts";
import { fixExpiry } from "./expiry.ts";
import { whyListTooLong } from "./list-limit.ts";
import type { RequestPath, RequestPathParts } from "./serve.ts";

export interface CommitParts extends RequestPathParts {
  readonly transactions: Transactions;
}

const KEYS_MAX = 100;
/** For the keys and values of a request together, and for those of its answer. */
const BYTES_MAX = 4 << 20;
const NO_KEY = new Uint8Array(0);

export function isWritten({ action }: CommitKey): boolean {
  return action === Action.PUT || action === Action.DELETE;
}

export function commit(
  parts: CommitParts,
  path: RequestPath,
  request: CommitRequest,
  origin: Origin | undefined,
): Promise<CommitResponse | Failure> {
  const why = whyInvalid(request, parts.limits.valueBytesMax);
  if (why !== undefined) return Promise.resolve(refusal(why));
  const deadlineMs = parts.clock.monotonicMs() + path.timeoutMs(request);
  // Each step and each read also moves the value that the key has.
  const bytes = request.keys.reduce(
    (sum, { key, group }) =>
      sum +
      path.answerSizes.expected(
        keySlotOf(request.bucket, key, group.length === 0 ? undefined : group),
      ),
    weighCommit(request.keys),
  );
  // Each key takes two rounds.
  const permits = 2 * request.keys.length + permitsFor(0, bytes) - 1;
  const cost = {
    bucketName: request.bucket,
    bytes: Math.min(bytes, 2 * BYTES_MAX),
    deadlineMs,
    permits,
    origin,
  };
  return path.gateFor(request).pass(cost, async () => {
    const keys = await resolve(parts, path, request);
    if (isFailure(keys)) return keys;
    return request.keys.some(isWritten)
      ? write(parts, request, keys, deadlineMs)
      : read(parts, request, keys, deadlineMs);
  });
}

function whyInvalid(request: CommitRequest, valueBytesMax: number): string | undefined {
  const { bucket, keys, operationId, clientWallMs } = request;
  if (keys.length < 1 || keys.length > KEYS_MAX)
    return `a transaction has 1 to ${KEYS_MAX} keys; this one has ${keys.length}`;
  const writes = keys.some(isWritten);
  const names = new Map<string, number>();
  let bytes = 0;
  for (const [i, each] of keys.entries()) {
    const { key, group, action, value, encoding, ifVersion } = each;
    const name = `${toHex(group)}/${toHex(key)}`;
    const why =
      whyInvalidKey(bucket, namesOf(each)) ??
      whyInvalidVersions({ ifVersion }) ??
      whyInvalidAction(each, writes) ??
      (action === Action.PUT
        ? (whyValueTooLarge(value, valueBytesMax) ??
          whyInvalidEncoding(encoding) ??
          whyInvalidValue(each) ??
          whyInvalidExpiry({ clientWallMs, ...each }))
        : undefined) ??
      (names.has(name) ? `it is the same as key ${names.get(name)}: name each once` : undefined);
    if (why !== undefined) return `key ${i + 1} of the transaction: ${why}`;
    names.set(name, i + 1);
    bytes += key.length + group.length + value.length;
  }
  if (bytes > BYTES_MAX)
    return `the keys and values of a transaction have at most ${BYTES_MAX} bytes; these have ${bytes}`;
  return whyInvalidOperationId(operationId) ?? whyInvalidVersions(request);
}

function whyInvalidAction(
  { action, ifVersion, value }: CommitKey,
  writes: boolean,
): string | undefined {
  if (action === Action.UNSPECIFIED || !(action in Action))
    return "its action is none of check, put, delete and read";
  if (action !== Action.PUT && value.length > 0) return "only a put takes a value";
  if (action === Action.CHECK && ifVersion === undefined) return "a check needs if_version";
  if (action !== Action.READ || !writes) return undefined;
  return "a transaction that writes returns no values: read the key first, and check its version";
}

/** The fields by which other requests name this key. */
function namesOf({ key, group }: CommitKey): Parameters<typeof whyInvalidKey>[1] {
  return group.length === 0 ? { key } : { key: NO_KEY, groupedKey: { key, group } };
}

/** Finds the bucket as a conditional delete would, which never creates one. */
async function resolve(
  { clock, clockCheck, traffic }: CommitParts,
  path: RequestPath,
  request: CommitRequest,
): Promise<TransactionKey[] | Failure> {
  const { bucket: name, generation, fence, begunAtMs, clientWallMs } = request;
  const asked = { bucket: name, generation, key: request.keys[0]!.key, ifVersion: 0 };
  const bucket = await path.resolver.resolve({
    kind: "delete",
    message: create(DeleteRequestSchema, asked),
    forwarded: undefined,
    rowKey: NO_KEY,
    era: undefined,
  });
  if (isFailure(bucket)) return bucket;
  if ("mode" in bucket || "$typeName" in bucket)
    return refusal(`bucket "${name}" is not linearizable, so it has no transactions`);
  for (const [i, each] of request.keys.entries()) {
    const tooLong = whyListTooLong(each, bucket);
    if (tooLong !== undefined) return refusal(`key ${i + 1} of the transaction: ${tooLong}`);
  }
  return request.keys.map((each) => {
    const { key, group, action, ifVersion } = each;
    const rowKey = rowOf(bucket, key, group.length === 0 ? undefined : group);
    traffic.countRow(rowKey, { writes: isWritten(each), isKey: true, isGroup: group.length > 0 });
    if (!isWritten(each))
      return {
        rowKey,
        n: bucket.n,
        ifVersion,
        write: undefined,
        isReturned: action === Action.READ,
      };
    const put = { begunAtMs, clientWallMs, ...each };
    fixExpiry(put, clockCheck);
    const content =
      action === Action.PUT ? { writtenAtMs: clock.nowMs(), ...contentOf(put) } : undefined;
    return { rowKey, n: bucket.n, ifVersion, write: { content, fence } };
  });
}

async function write(
  { cluster, random, transactions }: CommitParts,
  request: CommitRequest,
  keys: readonly TransactionKey[],
  deadlineMs: number,
): Promise<CommitResponse | Failure> {
  const {
    retry,
    knownVersion,
    voidBelow,
    sinceEpoch = retry ? 0 : cluster.ring.record.epoch,
  } = request;
  const operationId =
    request.operationId.length > 0 ? request.operationId : randomBytes(random, 16);
  const transaction = {
    keys,
    operationId: toHex(operationId),
    retry,
    sinceEpoch,
    knownVersion,
    voidBelow,
  };
  const outcome = await transactions.commit(transaction, deadlineMs);
  if (outcome.type === "committed")
    return create(CommitResponseSchema, { version: outcome.version });
  if (outcome.type !== "inDoubt" && !(retry && outcome.type === "failed"))
    return notCommitted(outcome, request, keys);
  // An earlier call may have committed, whatever became of this one.
  const { cannotTell, didNothing } = outcome.type === "inDoubt" ? outcome : {};
  return {
    ...failure(Error_Code.IN_DOUBT, outcome.detail, { operationId }),
    cannotTell,
    didNothing,
  };
}

async function read(
  { transactions }: CommitParts,
  request: CommitRequest,
  keys: readonly TransactionKey[],
  deadlineMs: number,
): Promise<CommitResponse | Failure> {
  const outcome = await transactions.snapshot(keys, deadlineMs, BYTES_MAX);
  if (outcome.type === "tooManyBytes")
    return refusal(`a transaction reads at most ${BYTES_MAX} bytes; these values have more`);
  if (outcome.type !== "read") return notCommitted(outcome, request, keys);
  const reads = request.keys.flatMap(({ key, action }, i) =>
    action === Action.READ
      ? { ...entryOf(key, outcome.states[i], false), lastVersion: outcome.versions[i] }
      : [],
  );
  return create(CommitResponseSchema, { reads });
}

/** Keys may be secrets, and a failure may be logged. So it names them by their places in the request. */
function notCommitted(
  outcome: Exclude<CommitOutcome, { type: "committed" | "inDoubt" }>,
  { fence }: CommitRequest,
  keys: readonly TransactionKey[],
): Failure {
  const nameOf = (key: TransactionKey): string => `key ${keys.indexOf(key) + 1} of the transaction`;
  switch (outcome.type) {
    case "versionMismatch": {
      const facts = outcome.mismatches.map(
        ({ key, version }) =>
          `${nameOf(key)} ${version === 0 ? "is absent" : `has version ${version}`}`,
      );
      const detail = `${facts.join(", and ")}: nothing was written. Read again, and decide again`;
      const mismatches = outcome.mismatches.map(({ key, version }) =>
        create(MismatchSchema, { index: keys.indexOf(key), version }),
      );
      const voidBelow =
        Math.max(...outcome.mismatches.map((each) => each.voidBelow ?? 0)) || undefined;
      return { ...failure(Error_Code.VERSION_MISMATCH, detail, { voidBelow }), mismatches };
    }
    case "fenced":
      return failure(
        Error_Code.FENCED,
        `${nameOf(outcome.key)} was written with fence ${outcome.fence}, and this one has ${fence}: nothing was written. ${WHY_FENCED}`,
      );
    case "tooLarge":
      return refusal(
        `${nameOf(outcome.key)} would hold its old and its new value for a moment, and these have more than ${VALUES_BYTES_MAX} bytes together`,
      );
    case "failed":
      return failureOf(outcome);
  }
}

function refusal(why: string): Failure {
  return failure(Error_Code.INVALID, why);
}

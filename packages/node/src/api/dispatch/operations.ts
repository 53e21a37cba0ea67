import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { encodeUtf8, toHex } from "@coterie/core";
import type { AdminService, Bucket, ClientCall, ClientReply, KvService } from "@coterie/wire";
import { isLeaseBucket, isLongPoll, LEASE_BUCKETS, lockOfConsumer } from "@coterie/wire";
import { type Access, type Caller, type Need, needOfKeys } from "../../cluster/access/access.ts";
import {
  type BucketNeed,
  isConsumersGroup,
  isUsualLeaseBucket,
} from "../../cluster/access/lease-permissions.ts";
import type { Origin } from "../../cluster/overload/fair-queue.ts";
import type { LongPoll, PollOrigin } from "../../cluster/overload/long-polls.ts";
import { bucketOfAll } from "../../features/backup/restore/present-rows.ts";
import type { FeedReader } from "../../features/feed/feed-reader.ts";
import { type Failure, isFailure } from "../../local/wire/failure.ts";
import { keyOf } from "../../local/wire/request-key.ts";
import {
  type AnswerOf,
  type Bodies,
  isWrite,
  type RequestKind,
  type RequestOf,
} from "../../local/wire/request-kinds.ts";
import type { ClientService } from "../../requests/client-service.ts";
import { isWritten } from "../../requests/commit.ts";
import { countApart } from "../../requests/data-types/tallies.ts";
import type { Answerable } from "../../requests/key-request.ts";
import type { KeyFilter } from "../../requests/queries/listing-page.ts";
import { writeMany } from "../../requests/write-many.ts";
import type { OperatorService } from "../operators/operator-service.ts";

export interface ServingNode {
  readonly access: Access;
  readonly clients: ClientService;
  readonly feeds: FeedReader;
  readonly operators: OperatorService;
}

/** What a transport knows of a call besides its request. */
export interface Call extends PollOrigin {
  /** Set by `beginOperation` if the request may wait for a change. */
  readonly poll?: LongPoll;
  readonly caller: Caller;
  /** Default: the address of the caller, who knows no credits. */
  readonly origin?: Origin;
  /** The time that the node may take. Undefined if the caller has set no deadline. */
  readonly leftMs: number | undefined;
  /** The caller's span (W3C Trace Context). */
  readonly traceparent: string | undefined;
  /** The request as text, for the audit log. */
  readonly show: (request: object) => string;
}

/** A call whose caller waits without a promise. */
interface OpenCall extends Call, Answerable<object> {
  /** On the monotonic clock, in milliseconds. Default: now. */
  readonly arrivedMs?: number;
}

interface Operation<Request = object, Answer = object> {
  need(request: Request): Need;
  /** Checked before `need`, so that the refusal names the more basic permission. */
  needFirst?(request: Request): Need;
  /** It changes the cluster, and not only data. So its request is logged, and must hold no values of users. */
  readonly audited: boolean;
  /** One replica of its key coordinates it. Other nodes forward it there. */
  readonly forwarded?: true;
  /** Returns undefined if it answers the call itself. */
  serve(
    node: ServingNode,
    request: Request,
    call: OpenCall,
  ): Answer | Failure | Promise<Answer | Failure> | undefined;
}

type Methods = Omit<typeof KvService.method & typeof AdminService.method, "connect">;
type OfMethod<M extends { input: DescMessage; output: DescMessage }> = Operation<
  MessageShape<M["input"]>,
  MessageInitShape<M["output"]>
>;
type SessionOnly = Exclude<
  keyof Bodies<ClientCall>,
  keyof Methods | "topology" | "endWait" | "probe"
>;
type OperationTable = { readonly [Name in keyof Methods]: OfMethod<Methods[Name]> } & {
  readonly [Name in SessionOnly]: Operation<Bodies<ClientCall>[Name], Bodies<ClientReply>[Name]>;
};

export type OperationName = keyof OperationTable;

const DEFAULT_LEFT_MS = 9_000;
/** Long requests are cut in the audit log. */
const REQUEST_LENGTH_MAX = 500;

const KNOWN_USERS = { need: (): Need => "known", audited: false };
const ADMINS = { need: (): Need => "administrator", audited: false };
const ADMINS_AUDITED = { ...ADMINS, audited: true };
const BACKUP_JOBS = { need: (): Need => "backup", audited: false };
const UPDATE = ofKey("update", ({ lookUp }) => (lookUp ? "read" : "write"));

/**
 * Everything that clients and operators can ask of a node. gRPC, the sessions of SDKs, forwarding, permissions and the
 * audit log follow from this table. A call in proto/ that is missing here does not compile.
 */
const OPERATIONS: OperationTable = {
  put: ofKey("put", () => "write"),
  get: ofKey("get", () => "read"),
  getRange: {
    ...ofKey("getRange", () => "read"),
    need: (request) =>
      isConsumersGroup(request.bucket, request.group)
        ? { permission: "read", bucket: request.bucket }
        : needOfKeys("read", request.bucket, () => [keyOf(request)]),
  },
  delete: ofKey("delete", () => "write"),
  update: {
    ...UPDATE,
    serve: (node, request, call) => {
      if (!node.access.mayGetValue(call.caller, request.bucket, request.wantValue === true)) {
        request.wantValue = false;
        countApart(request, call.caller.identity?.name ?? "");
      }
      return UPDATE.serve(node, request, call);
    },
  },
  touch: ofKey("touch", () => "write"),
  increment: {
    ...ofKey("increment", () => "write"),
    // Its answer tells the number, and so would its limits.
    needFirst: (request) => needOfKeys("read", request.bucket, () => [keyOf(request)]),
  },
  // Each write needs its own permission.
  writeMany: {
    ...KNOWN_USERS,
    serve: (node, request, { answer: _, fail: __, ...call }) =>
      writeMany(request, (kind, write) => serveOperation(node, kind, write, call)),
  },
  commit: {
    need: ({ bucket, keys }) =>
      needOfKeys(keys.some(isWritten) ? "write" : "read", bucket, () => keys),
    audited: false,
    serve: ({ clients }, request, { leftMs, traceparent, origin }) => {
      if (leftMs !== undefined) request.timeoutMs = Math.min(request.timeoutMs || leftMs, leftMs);
      return clients.commit(request, traceparent, origin);
    },
  },
  list: {
    need: ({ bucket }) => needOfKeys("read", bucket),
    audited: false,
    serve: ({ clients, access }, request, { leftMs, traceparent, caller, origin }) => {
      if (leftMs !== undefined) request.timeoutMs = Math.min(request.timeoutMs || leftMs, leftMs);
      return clients.list(request, traceparent, origin, shownTo(caller, access, request.bucket));
    },
  },
  queryIndex: {
    need: ({ bucket }) => ({ permission: "read", bucket }),
    audited: false,
    serve: ({ clients }, request, { leftMs, traceparent, origin }) => {
      if (leftMs !== undefined) request.timeoutMs = Math.min(request.timeoutMs || leftMs, leftMs);
      return clients.queryIndex(request, traceparent, origin);
    },
  },
  readFeed: {
    need: ({ bucket }) => ({ permission: "read", bucket }),
    audited: false,
    serve: ({ feeds }, request, { leftMs, poll }) => feeds.read(request, leftMs, poll),
  },
  explainKey: {
    need: (request) => needOfKeys("read", request.bucket, () => [keyOf(request)]),
    audited: false,
    serve: async ({ operators }, request) =>
      (await operators.buckets.lookUp(request.bucket)) ?? operators.explain(request),
  },
  getTopology: {
    ...KNOWN_USERS,
    serve: async ({ clients, access }, _, { caller }) => {
      await clients.learnTime();
      const topology = clients.topology();
      if (!isFailure(topology)) topology.buckets = access.visible(caller, topology.buckets);
      return topology;
    },
  },

  define: {
    // SDKs do this at the first use of a bucket that they do not know, also if the user has nothing to do with it.
    needFirst: ({ name }) => needOfKeys("any", name),
    need: needToCreate,
    audited: true,
    serve: ({ clients, access }, bucket, { caller }) =>
      clients.define(bucket, () => access.bucketRefusal(caller, "admin", bucket.name)),
  },
  createBucket: {
    need: ({ bucket }) => needToCreate(bucket),
    audited: true,
    serve: ({ operators, access }, request, { caller }) =>
      operators.createBucket(request, () =>
        access.bucketRefusal(caller, "admin", request.bucket!.name),
      ),
  },
  dropBucket: {
    need: ({ name }) => ({ permission: "admin", bucket: name }),
    audited: true,
    serve: ({ operators }, request) => operators.buckets.drop(request),
  },
  alterBucket: {
    need: ({ name }) => ({ permission: "admin", bucket: name }),
    audited: true,
    serve: ({ operators }, request) => operators.buckets.alter(request),
  },
  setFeed: {
    need: ({ bucket }) => ({ permission: "admin", bucket }),
    audited: true,
    serve: ({ operators }, request) => operators.buckets.setFeed(request),
  },
  showBucket: {
    need: ({ name }) => needOfKeys("any", name),
    audited: false,
    serve: async ({ operators }, request) => {
      const shown = (await operators.buckets.lookUp(request.name)) ?? operators.showBucket(request);
      if (request.withSize && !isFailure(shown))
        [shown.size] = await operators.bucketSizes([shown.bucket!]);
      if (request.withIndexStates && !isFailure(shown))
        shown.indexStates = await operators.indexStates(request.name);
      return shown;
    },
  },
  findBucket: {
    need: ({ name }) => needOfKeys("any", name),
    audited: false,
    serve: async ({ operators }, { name }) => {
      const shown = (await operators.buckets.lookUp(name)) ?? operators.showBucket({ name });
      return isFailure(shown) ? shown : shown.bucket!;
    },
  },
  listBuckets: {
    ...KNOWN_USERS,
    serve: async ({ access, operators }, { withSizes, droppedAmong }, { caller }) => {
      const { buckets: all, passedMs } = operators.listBuckets();
      const buckets = access.visible(caller, all);
      const dropped = access
        .visible(caller, operators.buckets.listDropped(droppedAmong))
        .map(({ name }) => name);
      const sizes = withSizes ? await operators.bucketSizes(buckets) : [];
      return { buckets, dropped, sizes, passedMs };
    },
  },

  foundCluster: {
    ...ADMINS_AUDITED,
    serve: ({ operators }, r, { leftMs = DEFAULT_LEFT_MS }) => operators.foundCluster(r, leftMs),
  },
  getStatus: {
    ...KNOWN_USERS,
    serve: async ({ operators, access }, _, { caller }) => {
      const status = await operators.status();
      for (const { atCapacity } of isFailure(status) ? [] : status.nodes)
        if (atCapacity && access.visible(caller, [{ name: atCapacity.busiestBucket }]).length === 0)
          atCapacity.busiestBucket = "";
      return status;
    },
  },
  getTop: {
    ...KNOWN_USERS,
    serve: ({ operators, access }, _, { caller }) =>
      operators.top((bucket) => access.mayRead(caller, bucket)),
  },
  listConsumers: {
    // The console and `coterie status` ask for every user, which must not count as denied access.
    need: ({ recent }) => (recent ? "known" : needOfKeys("read", LEASE_BUCKETS.locks)),
    audited: false,
    serve: async ({ operators, access }, request, { caller, leftMs }) => {
      if (!access.mayRead(caller, LEASE_BUCKETS.locks, [])) return {};
      const { consumers: all, whyIncomplete } = await operators.consumers.list(request, leftMs);
      const consumers = all.filter(({ bucket, name, group }) => {
        const key = encodeUtf8(lockOfConsumer({ bucket, name, group: toHex(group) }));
        return access.mayRead(caller, LEASE_BUCKETS.locks, [{ key }]);
      });
      return { consumers, whyIncomplete };
    },
  },
  getRing: { ...KNOWN_USERS, serve: ({ operators }, r) => operators.ring(r) },
  getRingChange: {
    ...KNOWN_USERS,
    serve: ({ access, operators }, r, { caller }) =>
      operators.rings.progress(r, (name) => access.visible(caller, [{ name }]).length > 0),
  },
  beginRingChange: { ...ADMINS_AUDITED, serve: ({ operators }, r) => operators.rings.begin(r) },
  amendRingChange: { ...ADMINS_AUDITED, serve: ({ operators }, r) => operators.rings.amend(r) },
  finalizeUpgrade: { ...ADMINS_AUDITED, serve: ({ operators }) => operators.upgrades.finalize() },
  setLogLevel: { ...ADMINS_AUDITED, serve: ({ operators }, r) => operators.logLevels.set(r) },
  setUser: { ...ADMINS_AUDITED, serve: ({ operators }, r) => operators.setUser(r) },
  revokeCertificate: {
    ...ADMINS_AUDITED,
    serve: ({ operators }, r) => operators.revokeCertificate(r),
  },
  listUsers: { ...BACKUP_JOBS, serve: ({ operators }) => operators.listUsers() },

  listHints: { ...ADMINS, serve: ({ operators }, r) => operators.listHints(r) },
  drainHints: { ...ADMINS_AUDITED, serve: ({ operators }) => operators.drainHints() },
  getRepair: { ...KNOWN_USERS, serve: ({ operators }) => operators.repairs.progress() },
  repair: {
    need: ({ bucket, acceptLoss }) =>
      bucket === "" || acceptLoss ? "administrator" : { permission: "admin", bucket },
    audited: true,
    serve: async ({ operators }, request) =>
      (await operators.buckets.lookUp(request.bucket)) ?? operators.repairs.begin(request),
  },

  backUp: { ...ADMINS_AUDITED, serve: ({ operators }, r) => operators.backUp(r) },
  planClusterBackup: {
    need: ({ withoutBuckets }) => (withoutBuckets ? "known" : "backup"),
    audited: true,
    serve: ({ operators, access }, request, { caller }) => {
      const plan = operators.clusterBackup.plan(request);
      if (!isFailure(plan)) plan.buckets = access.visible(caller, plan.buckets);
      return plan;
    },
  },
  readClusterBackup: {
    need: ({ bucket, cursor }) => (bucket && !cursor ? { permission: "admin", bucket } : "backup"),
    audited: false,
    serve: ({ operators }, request) => operators.clusterBackup.read(request),
  },
  readBackupChanges: {
    ...BACKUP_JOBS,
    serve: ({ operators }, request) => operators.backupChanges.read(request),
  },
  recordClusterBackup: {
    ...BACKUP_JOBS,
    audited: true,
    serve: ({ operators }) => operators.clusterBackup.record(),
  },
  readRows: {
    need: ({ rows }) => needOfRows(rows),
    audited: false,
    serve: ({ operators }, request, { leftMs = DEFAULT_LEFT_MS }) =>
      operators.clusterBackup.readRows(request, leftMs),
  },
  restoreRows: {
    need: ({ rows }) => needOfRows(rows.map(({ row: rowKey }) => rowKey)),
    audited: false,
    serve: ({ operators, access }, request, { caller, leftMs = DEFAULT_LEFT_MS }) =>
      operators.clusterBackup.restore(request, leftMs, () =>
        access.refusal(caller, "administrator"),
      ),
  },
};

/** The locks and elections that a caller may know of. Undefined: all keys of the bucket. */
function shownTo(caller: Caller, access: Access, bucket: string): KeyFilter | undefined {
  if (!isLeaseBucket(bucket) || !access.isEnforced) return undefined;
  return (key, group) =>
    access.mayRead(
      caller,
      bucket,
      group && isConsumersGroup(bucket, group) ? undefined : [{ key, group }],
    );
}

/** Only its administrator chooses the settings of a bucket that holds the locks of all. */
function needToCreate(bucket: Bucket | undefined): Need {
  const name = bucket?.name ?? "";
  const isUnusual = isLeaseBucket(name) && !isUsualLeaseBucket(bucket!);
  return isUnusual ? { permission: "admin", bucket: name } : needOfKeys("create", name);
}

/** Rows of one bucket are the business of its administrator. */
function needOfRows(rows: readonly Uint8Array[]): Need {
  const bucket = bucketOfAll(rows);
  return bucket === undefined ? "administrator" : { permission: "admin", bucket };
}

/** An operation on one key. */
function ofKey<Kind extends RequestKind>(
  kind: Kind,
  rightOf: (request: RequestOf<Kind>) => "read" | "write",
): Operation<RequestOf<Kind>, AnswerOf<Kind>> {
  return {
    need: (request) => needOfKeys(rightOf(request), request.bucket, () => [keyOf(request)]),
    audited: false,
    forwarded: true,
    serve: ({ clients }, request, call) => {
      const { leftMs, poll } = call;
      if (poll !== undefined && !isWrite(request))
        return clients.watches.serve(request, poll, leftMs) as Promise<AnswerOf<Kind> | Failure>;
      if (leftMs !== undefined) request.timeoutMs = Math.min(request.timeoutMs || leftMs, leftMs);
      clients.path.take(kind, request, call);
      return undefined;
    },
  };
}

const BY_NAME: ReadonlyMap<string, Operation> = new Map(Object.entries(OPERATIONS));

/** Checks the caller's permissions, writes the audit log, and serves the request. Every transport ends here. */
export function beginOperation(
  node: ServingNode,
  name: string,
  request: object,
  call: OpenCall,
): void {
  const need = BY_NAME.get(name)!.need(request);
  const settling = typeof need === "object" && need.keys && settled(node, need, call);
  if (settling) {
    const begin = (found: BucketNeed | Failure): void =>
      isFailure(found) ? call.answer(found) : beginWithNeed(node, name, request, call, found);
    settling.then(begin).catch(call.fail);
  } else beginWithNeed(node, name, request, call, need);
}

/** The need, with the locks that only have the name of a consumer. Undefined if that makes no difference. */
function settled(
  { access, operators }: ServingNode,
  need: BucketNeed,
  { caller, leftMs = DEFAULT_LEFT_MS }: Call,
): Promise<BucketNeed | Failure> | undefined {
  const locks = access.locksInQuestion(caller, need);
  if (locks.length === 0) return undefined;
  return operators.consumers.withoutPlace(locks, leftMs).then((plain) => {
    if (Array.isArray(plain)) return { ...need, plainLocks: new Set(plain) };
    return access.isEnforced ? plain : { ...need, plainLocks: new Set(locks) };
  });
}

function beginWithNeed(
  node: ServingNode,
  name: string,
  request: object,
  call: OpenCall,
  need: Need,
): void {
  const { needFirst, audited, serve } = BY_NAME.get(name)!;
  const { access } = node;
  const refusal =
    (needFirst && access.refusal(call.caller, needFirst(request))) ??
    access.refusal(call.caller, need);
  if (audited && refusal === undefined) {
    const method = name[0]!.toUpperCase() + name.slice(1);
    access.audit(call.caller, method, call.show(request).slice(0, REQUEST_LENGTH_MAX));
  }
  const served =
    refusal ??
    (isLongPoll(request)
      ? node.clients.longPolls.hold(call, async (poll) => {
          const answer = await serve(node, request, { poll, ...call });
          // The caller may have lost its permission while it waited.
          const now =
            typeof need === "object" && need.plainLocks
              ? await settled(node, need, call)
              : undefined;
          if (now !== undefined && isFailure(now)) return now;
          return access.refusal(call.caller, now ?? need) ?? answer!;
        })
      : serve(node, request, call));
  if (served instanceof Promise) served.then(call.answer).catch(call.fail);
  else if (served !== undefined) call.answer(served);
}

/** `beginOperation`, for a caller that wants a promise. */
export function serveOperation(
  node: ServingNode,
  name: string,
  request: object,
  call: Call,
): Promise<object> {
  return new Promise((answer, fail) =>
    beginOperation(node, name, request, { origin: call.caller, answer, fail, ...call }),
  );
}

/** What a request needs. An unknown method is for administrators. */
export function needOf(method: string, request: object): Need {
  return BY_NAME.get(method)?.need(request) ?? "administrator";
}

/** Whether a request belongs in the audit log. That of an unknown method does. */
export function isAudited(method: string): boolean {
  return BY_NAME.get(method)?.audited ?? true;
}

export function isForwarded(method: string): method is RequestKind {
  return BY_NAME.get(method)?.forwarded === true;
}

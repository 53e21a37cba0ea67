import { toBinary } from "@bufbuild/protobuf";
import { bytesEqual, encodeUtf8, type NodeId } from "@coterie/core";
import {
  type BackupCursor,
  BackupCursorSchema,
  create,
  Error_Code,
  type ReadBackupChangesRequest,
  type ReadBackupChangesResponse,
  ReadBackupChangesResponseSchema,
  ReadLeasedJournal_Step,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire";
import { bucketOfRow, rowInGeneration } from "../../../cluster/buckets/bucket-of-row.ts";
import { digestOfBytes } from "../../../cluster/buckets/catalog-slices.ts";
import { describeBucket } from "../../../cluster/buckets/feed-of-bucket.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import type { LinearizableBuckets } from "../../../linearizable/linearizable-buckets.ts";
import { bucketToWire } from "../../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../../local/wire/failure.ts";
import { decodeCursor } from "../common/backup-cursor.ts";
import { bytesOfBackupRows } from "../common/bytes-of-backup-rows.ts";
import type { LayoutCutsParts } from "../cut/layout-cuts.ts";
import { readLinearizableChanges } from "../cut/linearizable-changes.ts";
import { askBackupJournals, type Lease } from "../journals/backup-journals.ts";
import { type OrdinaryChangesParts, readOrdinaryChanges } from "./ordinary-changes.ts";

export interface BackupChangesParts
  extends OrdinaryChangesParts,
    LayoutCutsParts,
    CoreWith<"readiness" | "installedRing" | "bucketFinder"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "list">;
}

/** The rows of an answer have at most this many bytes, so that it fits into a message. */
const ANSWER_BYTES = 7 << 20;
const MESSAGE_BYTES = 8 << 20;
const TOO_MANY_BUCKETS =
  "the names, settings and indexes of all buckets have over 4 MiB, which is too much for a continuous backup: drop buckets that are not used, or take plain backups";
const FOLLOWER = /^[A-Za-z0-9._-]{1,64}$/;
const LEASE_MS = { min: 1_000, max: 366 * 86_400_000 };
/** How often a page is read again because the ring has changed meanwhile. */
const TRIES = 4;

/** Answers `ReadBackupChanges`, at any node. docs/internals/going-back.md explains the rules. */
export class BackupChanges {
  readonly #parts: BackupChangesParts;

  constructor(parts: BackupChangesParts) {
    this.#parts = parts;
  }

  async read(request: ReadBackupChangesRequest): Promise<ReadBackupChangesResponse | Failure> {
    const { readiness, clockCheck } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    const why = whyInvalid(request);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    if (request.step !== Step.UNSPECIFIED) return this.#renewOrEnd(request);
    // A plain backup needs no time, and the only node that is left may have a wrong clock.
    if (clockCheck.trouble !== undefined && !request.onlyLinearizable) {
      const detail = `this node cannot tell the time of a mark, because ${clockCheck.trouble}: ask another one`;
      return failure(Error_Code.UNAVAILABLE, detail);
    }
    const cursor = request.cursor.length === 0 ? undefined : await this.#decode(request);
    if (cursor !== undefined && isFailure(cursor)) return cursor;
    if (request.bucketsDigest !== undefined) {
      if (cursor?.ordinary === undefined || request.bucketsDigest !== this.#bucketsDigest)
        return create(ReadBackupChangesResponseSchema);
      cursor.ordinary.buckets = this.#parts.buckets.recentEntries().map(bucketToWire);
    }
    return this.#page(request, cursor);
  }

  async #page(
    { follower, leaseMs, stored, onlyLinearizable, bucketsDigest }: ReadBackupChangesRequest,
    from: BackupCursor | undefined,
  ): Promise<ReadBackupChangesResponse | Failure> {
    const { buckets, cluster, clockCheck, linearizableBuckets } = this.#parts;
    const digest = this.#bucketsDigest;
    const markMs = from?.markMs ?? 0;
    const lease = { follower, leaseMs: Math.ceil(leaseMs), stored, markMs: stored ? markMs : 0 };
    // Unless the follower knows the buckets, they are in the answer and in its cursor.
    const listBytes = onlyLinearizable || bucketsDigest === digest ? 0 : 2 * buckets.bytes;
    if (listBytes > MESSAGE_BYTES) return failure(Error_Code.INVALID, TOO_MANY_BUCKETS);
    const ordinary = onlyLinearizable ? undefined : await this.#ordinary(lease, from);
    if (ordinary?.type === "expired") return expired(ordinary.reason);
    const wantsMark = from !== undefined && (onlyLinearizable || ordinary?.whole !== undefined);
    const linearizable = await readLinearizableChanges(this.#parts, {
      bytesMax: ANSWER_BYTES - listBytes - bytesOfBackupRows(ordinary?.rows ?? []),
      lease,
      known: from?.layouts,
      wantsMark,
    });
    if (linearizable.type === "expired") return expired(linearizable.reason);
    const { epoch } = cluster.ring.record;
    const wholes = [ordinary?.whole ?? [], linearizable.whole ?? []].flat();
    // A node that has started alone does not know the time. The next page cuts again. A plain backup needs no time.
    const isTimeless = linearizable.whole?.firstMs === 0 && !onlyLinearizable;
    const mark =
      wantsMark && linearizable.whole !== undefined && !isTimeless
        ? {
            firstMs: Math.floor(Math.min(...wholes.map(({ firstMs }) => firstMs))),
            secondMs: Math.ceil(clockCheck.latestMs),
            incompleteBuckets: wholes.flatMap(({ incompleteBuckets }) => incompleteBuckets),
            epoch,
          }
        : undefined;
    const hasOwnBuckets = ordinary?.isCursorAhead === false && digest === this.#bucketsDigest;
    const isShort = hasOwnBuckets && bucketsDigest === digest;
    const cursor = create(BackupCursorSchema, {
      clusterId: cluster.clusterId,
      origin: this.#parts.installedRing.origin,
      epoch,
      follower,
      markMs: mark?.incompleteBuckets.length === 0 ? mark.firstMs : markMs,
      ordinary: ordinary && {
        ...ordinary.progress,
        ...(mark && { readyMs: 0, readyWithout: [] }),
        ...(isShort && { buckets: [] }),
      },
      layouts: linearizable.layouts,
    });
    const described = (ordinary?.buckets ?? []).map((bucket) => describeBucket(cluster, bucket));
    // Another bucket may have taken a name meanwhile. The follower knows the bucket of a row only by this list.
    const listed = new Map(
      [...described, ...linearizableBuckets.list()].map((bucket) => [bucket.name, bucket]),
    );
    const rows = [...(ordinary?.rows ?? []), ...linearizable.rows]
      .filter(({ row: rowKey }) => bucketOfRow(listed, rowKey))
      .map((each) => ({ ...each, row: rowInGeneration(each.row) }));
    return create(ReadBackupChangesResponseSchema, {
      rows,
      cursor: toBinary(BackupCursorSchema, cursor),
      buckets: isShort ? [] : [...listed.values()],
      bucketsDigest: hasOwnBuckets ? digest : undefined,
      mark,
      more: linearizable.more || ordinary?.more === true,
      gaps: gapsOf(new Map([...(ordinary?.gaps ?? []), ...linearizable.gaps])),
    });
  }

  /** Nodes refuse the questions of an old ring. That must not make them count as unread. */
  async #ordinary(
    lease: Lease,
    from: BackupCursor | undefined,
  ): ReturnType<typeof readOrdinaryChanges> {
    const { cluster } = this.#parts;
    for (let tries = 1; ; tries++) {
      const { ring } = cluster;
      const page = await readOrdinaryChanges(this.#parts, lease, from?.ordinary);
      const isOutdated = page.type === "page" && page.gaps.size > 0 && ring !== cluster.ring;
      if (!isOutdated || tries === TRIES) return page;
    }
  }

  async #renewOrEnd(request: ReadBackupChangesRequest): Promise<ReadBackupChangesResponse> {
    const { follower, leaseMs, onlyLinearizable } = request;
    const lease = { follower, leaseMs: Math.ceil(leaseMs), stored: false, markMs: 0 };
    const step =
      request.step === Step.END ? ReadLeasedJournal_Step.END : ReadLeasedJournal_Step.RENEW;
    const rounds = await Promise.all(
      (onlyLinearizable ? [true] : [true, false]).map((linearizable) =>
        askBackupJournals(this.#parts, { lease, linearizable, step }),
      ),
    );
    const gaps = gapsOf(new Map(rounds.flatMap(({ unread }) => [...unread])));
    return create(ReadBackupChangesResponseSchema, { gaps });
  }

  async #decode(request: ReadBackupChangesRequest): Promise<BackupCursor | Failure> {
    const { cluster, bucketFinder, installedRing } = this.#parts;
    const cursor = decodeCursor(request.cursor);
    const isOwn = cursor?.follower === request.follower;
    if (!isOwn || (cursor.ordinary === undefined) !== request.onlyLinearizable) {
      const detail =
        "the cursor is damaged, or is from another backup: pass it exactly as you got it";
      return failure(Error_Code.INVALID, detail);
    }
    if (!bytesEqual(cursor.clusterId, cluster.clusterId))
      return failure(Error_Code.INVALID, "the backup is of another cluster: check the address");
    const isBehind = (): boolean => cluster.ring.record.epoch < cursor.epoch;
    const isNewest =
      (isBehind() || cursor.origin !== installedRing.origin) && (await bucketFinder.refreshRing());
    if (!isBehind() && cursor.origin === installedRing.origin) return cursor;
    if (!isNewest)
      return failure(
        Error_Code.UNAVAILABLE,
        "too few owners answer to tell this node the newest ring: try again",
      );
    return expired(
      isBehind() ? "the cluster was set back to an older state" : "the ring was forced",
    );
  }

  /** Of all that this node would tell a follower about the buckets. */
  get #bucketsDigest(): number {
    const { buckets, cluster, linearizableBuckets } = this.#parts;
    const told = [buckets.digest, cluster.ring.record.feeds ?? [], linearizableBuckets.list()];
    return digestOfBytes(encodeUtf8(JSON.stringify(told)));
  }
}

function whyInvalid({ follower, leaseMs, step }: ReadBackupChangesRequest): string | undefined {
  if (!FOLLOWER.test(follower))
    return `the id of a follower has 1 to 64 characters of A-Z a-z 0-9 . _ -, unlike ${JSON.stringify(follower)}`;
  if (!(step in Step)) return `this node does not know step ${step}`;
  if (step === Step.END || (leaseMs >= LEASE_MS.min && leaseMs <= LEASE_MS.max)) return undefined;
  return `a lease lasts for a second to a year, not for ${leaseMs} ms`;
}

function gapsOf(unread: ReadonlyMap<NodeId, string>): { node: NodeId; reason: string }[] {
  return [...unread].map(([node, reason]) => ({ node, reason }));
}

function expired(why: string): Failure {
  return failure(Error_Code.CURSOR_EXPIRED, `the backup cannot go on from its cursor: ${why}`);
}

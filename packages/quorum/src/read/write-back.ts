import type { NodeId, RowKey } from "@coterie/core";
import type { Era } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { type QuorumOutcome, regionOf } from "../quorum-tally.ts";
import { detailOf } from "../replica-failure.ts";
import type { Placement, Replicas, ReplicaWrite } from "../replicas.ts";
import { forStrictQuorum } from "../strict-reply.ts";
import { WriteQuorum } from "../write/write-quorum.ts";

/** The result that a monotonic read must store on enough primaries before it answers. */
export interface WriteBackRequest {
  readonly replicas: Replicas;
  readonly placement: Placement;
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
  /** The r of the read. */
  readonly r: number;
  /** The result of the read, encoded. */
  readonly versions: Uint8Array;
  /** The era of the result. */
  readonly era: Era | undefined;
  readonly deadlineMs: number;
  /** Whether a node is known to have exactly this result. */
  readonly holds: (node: NodeId) => boolean;
  /** A replica has another ring than the placement. The caller decides whether and when to `resend`. */
  readonly onOtherEpoch: (node: NodeId, epoch: number, resend: (agreed: boolean) => void) => void;
  /**
   * A replica has collected deleted keys since the read. The result may be among them, so the row must be read again.
   */
  readonly onCollected: () => void;
  /** Called once, when enough primaries have the result or when that has become impossible. */
  readonly onOutcome: (outcome: QuorumOutcome, failures: readonly string[]) => void;
}

/**
 * Stores the result of a monotonic read on enough primaries of every group that every later read of R replicas asks
 * one of them. So a later read never returns an older state. This takes N-R+1 primaries, and at least wMin, because a
 * ring change reads N-wMin+1 of them and must find the result like an acknowledged write. Recovering primaries count:
 * no read counts on them while they recover, and afterwards they have the result.
 */
export class WriteBack {
  readonly #request: WriteBackRequest;
  readonly quorum: WriteQuorum;
  readonly #failures: string[] = [];
  #done = false;

  constructor(request: WriteBackRequest) {
    this.#request = request;
    const { bucket, r, placement } = request;
    this.quorum = new WriteQuorum({
      groups: placement.writeGroups.map((primaries) => ({
        primaries,
        region: regionOf(primaries, placement.regions),
        required: Math.min(primaries.length, Math.max(primaries.length - r + 1, bucket.wMin)),
      })),
      strict: true,
      fallbacks: [],
    });
  }

  begin(): void {
    const primaries = new Set(this.#request.placement.writeGroups.flat());
    for (const node of primaries) {
      if (!this.#request.holds(node)) continue;
      this.quorum.noteSent();
      this.#count(node, { type: "durable" });
      primaries.delete(node);
    }
    for (const node of primaries) {
      if (this.#done) return;
      this.quorum.noteSent();
      this.#send(node);
    }
  }

  #send(node: NodeId): void {
    const { replicas, rowKey, bucket, versions, era, placement, deadlineMs } = this.#request;
    const { epoch } = placement;
    const options = { epoch, deadlineMs, repair: true, ...(era === undefined ? {} : { era }) };
    replicas.mergeFor(node, rowKey, versions, bucket, options, (reply) =>
      this.#onReply(node, reply),
    );
  }

  #onReply(node: NodeId, reply: ReplicaWrite): void {
    if (this.#done) return;
    const reason = reply.type === "refused" ? reply.reason : undefined;
    if (reason === "wrongEra") {
      this.#done = true;
      this.#request.onCollected();
      return;
    }
    if (reply.type !== "refused" || reason !== "epoch") {
      this.#count(node, reply);
      return;
    }
    this.#request.onOtherEpoch(node, reply.epoch, (agreed) => {
      if (agreed) this.#send(node);
      else this.#count(node, reply);
    });
  }

  #count(node: NodeId, answer: ReplicaWrite): void {
    const reply = forStrictQuorum(answer);
    const outcome = this.quorum.add({ node, role: "primary", type: reply.type });
    if (reply.type !== "durable") this.#failures.push(`${node}: ${detailOf(reply)}`);
    if (this.#done || outcome.type === "pending") return;
    this.#done = true;
    this.#request.onOutcome(outcome, this.#failures);
  }
}

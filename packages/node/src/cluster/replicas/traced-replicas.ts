import { listNodeIds, type NodeId, type RowKey } from "@coterie/core";
import type {
  Bucket,
  LocalMint,
  MergeOptions,
  MintStaged,
  Placement,
  ReadOptions,
  ReplicaRead,
  Replicas,
  ReplicaWrite,
  Want,
} from "@coterie/quorum";
import type { Listener } from "@coterie/quorum/internal";
import type { Era } from "@coterie/versions";
import type { Span } from "../../local/observation/spans.ts";

/** The replicas as one request sees them whose work is observed. Each call to a replica becomes a part of its span. */
export class TracedReplicas implements Replicas {
  readonly #replicas: Replicas;
  readonly #requestSpan: Span;

  constructor(replicas: Replicas, requestSpan: Span) {
    this.#replicas = replicas;
    this.#requestSpan = requestSpan;
  }

  get self(): NodeId {
    return this.#replicas.self;
  }

  get lateness(): Replicas["lateness"] {
    return this.#replicas.lateness;
  }

  mintFor(
    command: LocalMint,
    onStaged: Listener<MintStaged>,
    onDurable: Listener<ReplicaWrite>,
  ): void {
    const span = this.#requestSpan.begin(command.asFallback ? "hint" : "write", {
      node: this.self,
    });
    let isMinted = false;
    this.#replicas.mintFor(
      command,
      (staged) => {
        isMinted = staged.type === "minted";
        if (!isMinted) tellEnd(span, staged);
        onStaged(staged);
      },
      (reply) => {
        if (isMinted) tellEnd(span, reply);
        onDurable(reply);
      },
    );
  }

  mergeFor(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
    onReply: Listener<ReplicaWrite>,
  ): void {
    const { hintFor, repair } = options;
    const span =
      hintFor === undefined
        ? this.#requestSpan.begin(repair ? "repair" : "write", { node: to })
        : this.#requestSpan.begin("hint", { node: to, intendedFor: hintFor });
    const { traceparent } = span;
    this.#replicas.mergeFor(
      to,
      rowKey,
      versions,
      bucket,
      { ...options, traceparent },
      ending(span, onReply),
    );
  }

  readFor(
    from: NodeId,
    rowKey: RowKey,
    want: Want,
    bucket: Bucket,
    options: ReadOptions,
    onRead: Listener<ReplicaRead>,
  ): ReplicaRead | undefined {
    const span = this.#requestSpan.begin("read", { node: from });
    const { traceparent } = span;
    const known = this.#replicas.readFor(
      from,
      rowKey,
      want,
      bucket,
      { ...options, traceparent },
      ending(span, onRead),
    );
    if (known !== undefined) tellEnd(span, known);
    return known;
  }

  onMissed(
    node: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    era: Era | undefined,
  ): Promise<void> {
    const span = this.#requestSpan.begin("hint", {
      node: this.self,
      intendedFor: listNodeIds([node]),
    });
    const kept = Promise.resolve(this.#replicas.onMissed(node, rowKey, versions, era));
    kept.then(
      () => span.end("ok"),
      (error) => span.end("failed", String(error)),
    );
    return kept;
  }

  placement(rowKey: RowKey, bucket: Bucket, eachRegion?: boolean): Placement {
    return this.#replicas.placement(rowKey, bucket, eachRegion);
  }

  rank(nodes: readonly NodeId[]): readonly NodeId[] {
    return this.#replicas.rank(nodes);
  }

  expectedLatencyMs(node: NodeId): number {
    return this.#replicas.expectedLatencyMs(node);
  }

  isDown(node: NodeId): boolean {
    return this.#replicas.isDown(node);
  }

  agreeOnEpoch(node: NodeId, theirEpoch: number): Promise<void> {
    return this.#replicas.agreeOnEpoch(node, theirEpoch);
  }
}

/** Ends the span when the reply comes, and passes the reply on. */
function ending<Reply extends ReplicaWrite | ReplicaRead>(
  span: Span,
  listener: Listener<Reply>,
): Listener<Reply> {
  return (reply) => {
    tellEnd(span, reply);
    listener(reply);
  };
}

function tellEnd(span: Span, result: ReplicaWrite | ReplicaRead | MintStaged): void {
  switch (result.type) {
    case "refused":
      span.end(result.reason, result.detail);
      break;
    case "lost":
    case "notSent":
      span.end(result.type, result.reason);
      break;
    default:
      span.end("ok");
  }
}

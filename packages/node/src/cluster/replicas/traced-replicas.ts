import { listNodeIds, type NodeId, type RowKey } from "@coterie/core";
import {
  type Bucket,
  type LocalMint,
  type MergeOptions,
  type MintStaged,
  type Placement,
  type ReadOptions,
  type ReplicaRead,
  type Replicas,
  type ReplicaWrite,
  reasonOf,
  type Want,
} from "@coterie/quorum";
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

  mint(command: LocalMint): ReturnType<Replicas["mint"]> {
    const span = this.#requestSpan.begin(command.asFallback ? "hint" : "write", {
      node: this.self,
    });
    const { staged, durable } = this.#replicas.mint(command);
    const lose = (error: unknown): void => span.end("lost", String(error));
    staged.then((result) => {
      if (result.type === "minted") endWith(span, durable);
      else tellEnd(span, result);
    }, lose);
    return { staged, durable };
  }

  merge(
    to: NodeId,
    row: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
  ): Promise<ReplicaWrite> {
    const { hintFor, repair } = options;
    const span =
      hintFor === undefined
        ? this.#requestSpan.begin(repair ? "repair" : "write", { node: to })
        : this.#requestSpan.begin("hint", { node: to, intendedFor: hintFor });
    const { traceparent } = span;
    return endWith(
      span,
      this.#replicas.merge(to, row, versions, bucket, { ...options, traceparent }),
    );
  }

  read(
    from: NodeId,
    row: RowKey,
    want: Want,
    bucket: Bucket,
    options: ReadOptions,
  ): ReplicaRead | Promise<ReplicaRead> {
    const span = this.#requestSpan.begin("read", { node: from });
    const { traceparent } = span;
    const read = this.#replicas.read(from, row, want, bucket, { ...options, traceparent });
    if (read instanceof Promise) return endWith(span, read);
    tellEnd(span, read);
    return read;
  }

  onMissed(node: NodeId, row: RowKey, versions: Uint8Array, era: Era | undefined): Promise<void> {
    const span = this.#requestSpan.begin("hint", {
      node: this.self,
      intendedFor: listNodeIds([node]),
    });
    const kept = Promise.resolve(this.#replicas.onMissed(node, row, versions, era));
    kept.then(
      () => span.end("ok"),
      (error) => span.end("failed", String(error)),
    );
    return kept;
  }

  placement(row: RowKey, bucket: Bucket, eachRegion?: boolean): Placement {
    return this.#replicas.placement(row, bucket, eachRegion);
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

/**
 * Ends the span when the reply comes. Returns the same promise, so that watching does not change the order of events.
 */
function endWith<T extends ReplicaWrite | ReplicaRead>(span: Span, reply: Promise<T>): Promise<T> {
  reply.then(
    (result) => tellEnd(span, result),
    (error) => span.end("lost", String(error)),
  );
  return reply;
}

function tellEnd(span: Span, result: ReplicaWrite | ReplicaRead | MintStaged): void {
  switch (result.type) {
    case "refused":
      span.end(reasonOf(result), result.detail);
      break;
    case "lost":
    case "notSent":
      span.end(result.type, result.reason);
      break;
    default:
      span.end("ok");
  }
}

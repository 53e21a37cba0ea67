import { create } from "@bufbuild/protobuf";
import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { Era } from "@coterie/versions";
import { type RowClock, ScanRowsSchema } from "@coterie/wire";
import { bucketOfRow } from "../../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { AS_TRANSFER } from "../../../cluster/peers/transfer-window.ts";
import { askInEpoch } from "../../../cluster/ring/installed/ask-in-epoch.ts";
import { eraFromWire } from "../../../local/wire/era.ts";

export type ReplicaPagesParts = CoreWith<
  "peers" | "ringGossip" | "cluster" | "buckets" | "replicas"
>;

/** What to read at a node. */
export interface PageRequest {
  /** The epoch of the ring under which the page counts. */
  readonly epoch: number;
  readonly partition: number;
  readonly from: Uint8Array;
  /** The hints that the node keeps, always with their versions, and not its rows. */
  readonly hints?: boolean;
  /** Whole version sets, and not only their causality. */
  readonly versions?: boolean;
  readonly limit?: number;
}

export interface Page {
  readonly type: "page";
  /** Sorted by row. A set that was too large for the page comes as its causality, although versions were asked for. */
  readonly rows: readonly RowClock[];
  /** Where the next page begins. Undefined if this was the last. */
  readonly next: Uint8Array | undefined;
  readonly era: Era;
  /** The node may lack rows of the partition. */
  readonly recovering: boolean;
}

/** Why there is no page, as a clause. */
export interface NoPage {
  readonly type: "none";
  readonly reason: string;
  /** The rings of the two nodes differed. They agree now or soon, so the question can be asked again. */
  readonly otherRing?: true;
}

/** Reads pages of rows and hints at any node, this one included. */
export class ReplicaPages {
  readonly #parts: ReplicaPagesParts;

  constructor(parts: ReplicaPagesParts) {
    this.#parts = parts;
  }

  async read(node: NodeId, request: PageRequest): Promise<Page | NoPage> {
    const value = create(ScanRowsSchema, { ...request });
    const asked = await askInEpoch(this.#parts, node, "scan", value, AS_TRANSFER);
    if (asked.type !== "answer") return { ...asked, type: "none" };
    const page = asked.value;
    return {
      type: "page",
      rows: page.rows,
      next: page.next.length === 0 ? undefined : page.next,
      era: eraFromWire(page.era),
      recovering: page.recovering,
    };
  }

  /**
   * Reads the version set of one row, or of the hint of that row, however large it is. Undefined if it is not there any
   * more or could not be read.
   */
  async versionsOf(
    node: NodeId,
    rowKey: RowKey,
    { epoch, partition, hints = false }: PageRequest,
  ): Promise<Uint8Array | undefined> {
    const question = { epoch, partition, from: rowKey, versions: true, hints, limit: 1 };
    const page = await this.read(node, question);
    if (page.type === "none") return undefined;
    const found = page.rows.find((each) => bytesEqual(each.rowKey, rowKey));
    if (found === undefined || found.versions.length > 0) return found?.versions;
    const bucket = bucketOfRow(this.#parts.buckets, rowKey);
    if (bucket === undefined) return undefined;
    const options = { epoch, deadlineMs: AS_TRANSFER, asFallback: hints };
    const read = await this.#parts.replicas.read(node, rowKey, "versions", bucket, options);
    return read.type === "row" ? read.versions : undefined;
  }
}

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { ScannedRow } from "@coterie/shard-engine";
import { causalityOf } from "@coterie/versions";
import {
  type CompareRoots,
  type CompareRootsResult,
  CompareRootsResultSchema,
  type ExchangeLeaves,
  type ExchangeLeavesResult,
  ExchangeLeavesResultSchema,
  Refusal,
  type RowClockSchema,
  type ScanRows,
  type ScanRowsResult,
  ScanRowsResultSchema,
} from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { eraField } from "../../local/wire/era.ts";
import { ROOM_BYTES } from "../../local/wire/message-room.ts";
import { refusalToWire } from "../../local/wire/refusal.ts";
import { bytesOfTokens, tokensOf } from "../../local/wire/tokens.ts";
import { PAGE_ROWS } from "./read-partition.ts";

/** Size of a row in a page, without its key and versions. */
const ROW_BYTES = 64;

/**
 * Answers nodes that compare their Merkle leaves with this one, or copy its rows: for repair, recovery, ring changes
 * and backups.
 */
export class PartitionService {
  readonly #store: NodeStore;
  readonly #epoch: () => number;
  readonly #isQuiet: () => boolean;

  /** `epoch`: that of the ring in force. `isQuiet`: whether no client uses this node at present. */
  constructor(store: NodeStore, epoch: () => number, isQuiet: () => boolean) {
    this.#store = store;
    this.#epoch = epoch;
    this.#isQuiet = isQuiet;
  }

  async compareRoots({ epoch, partitions, ns, roots }: CompareRoots): Promise<CompareRootsResult> {
    if (epoch !== this.#epoch()) return create(CompareRootsResultSchema, this.#otherEpoch(epoch));
    const trees = partitions.map((partition, at) => ({ partition, n: ns[at] ?? 0 }));
    const ours = await this.#store.roots(epoch, trees);
    const theirs = tokensOf(roots);
    const differs = (at: number): boolean => {
      const our = ours[at];
      const their = theirs[at];
      return our === undefined || our.high !== their?.high || our.low !== their.low;
    };
    return create(CompareRootsResultSchema, {
      epoch,
      differing: [...trees.keys()].filter(differs),
    });
  }

  async exchangeLeaves({
    epoch,
    partition,
    n,
    request,
    bounded = false,
    slice,
  }: ExchangeLeaves): Promise<ExchangeLeavesResult> {
    const of = { partition, n };
    const answer = await this.#store.merkle(
      slice === undefined
        ? { type: "exchange", epoch, of, request, bounded }
        : {
            type: "items",
            epoch,
            of,
            leaf: slice.leaf,
            slice: { from: slice.from, to: slice.to, sum: tokensOf(slice.sum)[0] },
          },
    );
    if (answer.type === "refused") return create(ExchangeLeavesResultSchema, refusalToWire(answer));
    if (answer.type === "items") {
      const { items, next, same = false, recovering = false } = answer;
      const rows = items.map(({ key }) => key);
      const hashes = bytesOfTokens(items.map(({ hash }) => hash));
      return create(ExchangeLeavesResultSchema, {
        epoch,
        recovering,
        slice: { same, rows, hashes, next },
      });
    }
    if (answer.type !== "reply") {
      return create(ExchangeLeavesResultSchema, {
        refusal: Refusal.UNREAD,
        epoch,
        detail: "it is still adding up the rows of the partition",
      });
    }
    const { reply, recovering, tooLarge } = answer;
    return create(ExchangeLeavesResultSchema, {
      epoch,
      reply,
      recovering,
      ...(tooLarge && { tooLarge }),
    });
  }

  async scan(request: ScanRows): Promise<ScanRowsResult> {
    const { epoch, partition, from, leaves, versions, hints, limit } = request;
    if (hints) return this.#scanHints(request);
    if (request.perhapsEmpty.length > 0) return this.#findEmpty(request);
    const result = await this.#store.scan({
      epoch,
      partition,
      from: from.length === 0 ? undefined : from,
      limit: limitOf(limit),
      want: versions ? "versions" : "causality",
      ...(leaves === undefined ? {} : { leaves }),
    });
    if (result.type === "refused") return create(ScanRowsResultSchema, refusalToWire(result));
    return create(ScanRowsResultSchema, {
      epoch: result.epoch,
      rows: versions
        ? fitting(result.rows)
        : result.rows.map(({ rowKey, versions: causality }) => ({ rowKey, causality })),
      next: result.next ?? new Uint8Array(),
      recovering: result.recovering,
      ...(result.suspects > 0 && { damaged: true }),
      ...eraField(result.era),
      quiet: this.#isQuiet(),
    });
  }

  async #findEmpty({ epoch, perhapsEmpty }: ScanRows): Promise<ScanRowsResult> {
    if (epoch !== this.#epoch()) return create(ScanRowsResultSchema, this.#otherEpoch(epoch));
    const empty = await this.#store.emptyPartitions(epoch, perhapsEmpty);
    return create(ScanRowsResultSchema, { epoch, empty });
  }

  async #scanHints({ epoch, partition, from, limit }: ScanRows): Promise<ScanRowsResult> {
    if (epoch !== this.#epoch()) return create(ScanRowsResultSchema, this.#otherEpoch(epoch));
    const start = from.length === 0 ? undefined : from;
    const result = await this.#store.hints.inPartition(partition, start, limitOf(limit));
    if (result.type === "refused") return create(ScanRowsResultSchema, refusalToWire(result));
    return create(ScanRowsResultSchema, {
      epoch,
      rows: fitting(result.hints),
      next: result.next ?? new Uint8Array(),
      hints: true,
      ...eraField(result.hints[0]?.era),
    });
  }

  #otherEpoch(asked: number): Pick<ScanRowsResult, "refusal" | "epoch" | "detail"> {
    const epoch = this.#epoch();
    const detail = `the question is for epoch ${asked}, and this node has epoch ${epoch}`;
    return { refusal: Refusal.EPOCH, epoch, detail };
  }
}

/** Leaves out the values of rows for which the message has no room. */
function fitting(rows: readonly ScannedRow[]): MessageInitShape<typeof RowClockSchema>[] {
  let room = ROOM_BYTES;
  return rows.map(({ rowKey, versions }) => {
    const size = ROW_BYTES + rowKey.length + versions.length;
    if (size > room) return { rowKey, causality: causalityOf(versions) };
    room -= size;
    return { rowKey, versions };
  });
}

function limitOf(asked: number): number {
  return asked === 0 ? PAGE_ROWS : Math.min(asked, PAGE_ROWS);
}

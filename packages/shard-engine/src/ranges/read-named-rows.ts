// Reads many rows of any partitions by their keys. Question and answer are one buffer each, because thousands of small
// arrays are slow to pass between threads and nodes:
//
//   names:  { wantsVersions u8 | row }
//   answer: { index of the name | swept | collected | size | hasVersions u8 | versions or causality }
//
// An absent row has the size 0. It is in the answer only if its partition has had a collection round.
import { ByteReader, ByteWriter, type RowKey } from "@coterie/core";
import { causalityOf, type Era } from "@coterie/versions";
import { isRefused, type Refused } from "../commands/refusal.ts";
import type { NamedRows, NamedRowsQuestion } from "../commands/shard-questions.ts";
import { decodeHint } from "../hints/hint-store.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { decodeRow } from "../row-format/row-codec.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import type { CommittedRows } from "../rows/committed-rows.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** What a shard has under one name. */
export interface NamedRow {
  readonly index: number;
  readonly era: Era;
  /** Of the whole version set. 0: the row is absent. */
  readonly size: number;
  readonly causality: Uint8Array;
  readonly versions: Uint8Array | undefined;
}

const NO_BYTES = new Uint8Array(0);

export function encodeNames(
  names: readonly { rowKey: RowKey; wantsVersions: boolean }[],
): Uint8Array {
  const writer = new ByteWriter(48 * names.length);
  for (const { rowKey, wantsVersions } of names) writer.uint8(Number(wantsVersions)).block(rowKey);
  return writer.finish();
}

/** As for a scan, this node need not own the rows. */
export function readNamedRows(
  transaction: OrderedTransaction,
  { epoch, hints, names, bytesMax }: NamedRowsQuestion,
  meta: ShardMeta,
  eraStore: EraStore,
  rows: CommittedRows,
): NamedRows | Refused {
  const shardRing = ringOfEpoch(meta, epoch);
  if (isRefused(shardRing)) return shardRing;
  const reader = new ByteReader(names);
  const writer = new ByteWriter(names.length);
  let recovering = false;
  let index = 0;
  for (let bytes = 0; reader.remaining > 0 && bytes <= bytesMax; index++) {
    const wantsVersions = reader.uint8() === 1;
    const rowKey = reader.block();
    const partition = partitionOfRow(rowKey, meta.partitions);
    if (partition % meta.shards !== meta.shard) continue;
    const value = transaction.get(hints ? "hints" : "rows", rowKey);
    const stored = value && (hints ? decodeHint(rowKey, value) : decodeRow(rowKey, value));
    const isDamaged = value !== undefined && stored === undefined;
    if (isDamaged && !hints) rows.noteDamaged(rowKey, partition);
    recovering ||= isDamaged || meta.isCommittedAsRecovering(partition);
    const versions = stored?.versions ?? NO_BYTES;
    const era = eraStore.committed(partition);
    if (versions.length === 0 && era === undefined) continue;
    const isWhole = versions.length === 0 || (wantsVersions && versions.length <= bytesMax);
    writer
      .varint(index)
      .varint(era?.swept ?? 0)
      .varint(era?.lastClosed ?? 0);
    writer.varint(versions.length).uint8(Number(isWhole));
    writer.block(isWhole ? versions : causalityOf(versions));
    bytes += versions.length;
  }
  return { type: "namedRows", answer: writer.finish(), answered: index, recovering };
}

export function* decodeNamedRows(answer: Uint8Array): Generator<NamedRow> {
  for (const reader = new ByteReader(answer); reader.remaining > 0;) {
    const index = reader.varint();
    const era = { swept: reader.varint(), lastClosed: reader.varint() };
    const size = reader.varint();
    const isWhole = reader.uint8() === 1 && size > 0;
    const bytes = reader.block();
    const causality = isWhole ? causalityOf(bytes) : bytes;
    yield { index, era, size, causality, versions: isWhole ? bytes : undefined };
  }
}

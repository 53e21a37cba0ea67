import type { NodeId, RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { decodeNamedRows, encodeNames, type NamedRow, partitionOfRow } from "@coterie/shard-engine";
import {
  decodeVersions,
  type Era,
  encodeVersions,
  mergeVersions,
  predatesClosedRound,
} from "@coterie/versions";
import { create, ReadNamedRowsSchema } from "@coterie/wire";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { requestRegion } from "../../../cluster/peers/request-region.ts";
import { AS_TRANSFER } from "../../../cluster/peers/transfer-window.ts";
import { askInEpoch } from "../../../cluster/ring/installed/ask-in-epoch.ts";
import { ReplicaPages, type ReplicaPagesParts } from "../common/replica-pages.ts";
import type { BackupRound } from "../journals/backup-journals.ts";
import { adds, OUTDATED, RECOVERING } from "../scan/merged-rows.ts";

export type ChangedRowsParts = ReplicaPagesParts & CoreWith<"replicas">;

export interface ChangedRow {
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
}

interface Held extends NamedRow {
  readonly node: NodeId;
  readonly hints: boolean;
}

interface Reading extends ChangedRow {
  readonly primaries: readonly NodeId[];
  /** The primary that sends its versions. The others send their causality. */
  readonly main: NodeId | undefined;
  readonly held: Held[];
  /** The last closed collection round that any answer has named. */
  lastClosed: number;
}

/** No further row is read after about this many bytes. */
const PAGE_BYTES = 2 << 20;
const ABSENT = new Uint8Array(0);

/**
 * Reads the present states of the keys of one page, with one question to each node. Like `MergedRows`, it merges what
 * all nodes have, asks in the direction in which versions move, and counts only answers of one epoch and era. Hints
 * and leftovers are asked for only at nodes that have some.
 */
export class ChangedRows {
  /** The owners whose versions may be missing in the states, each with the reason as a clause. */
  readonly unread: Map<NodeId, string>;
  readonly #parts: ChangedRowsParts;
  readonly #round: BackupRound;
  /** Shrinks when an answer ends early. */
  #readings: Reading[] = [];

  constructor(parts: ChangedRowsParts, round: BackupRound) {
    this.#parts = parts;
    this.#round = round;
    this.unread = new Map(round.unread);
  }

  /** The states of the first rows, at least of one. That of a deleted key is empty. */
  async read(rows: readonly ChangedRow[]): Promise<Uint8Array[]> {
    const { ring, answers } = this.#round;
    this.#readings = rows.map((row) => this.#readingOf(row));
    const nodes = [...answers.keys()];
    // Hints may have come from a node that keeps none any more.
    const isHandedOver = nodes.some((id) => !ring.mayKeepHints(id) && answers.get(id)!.hasHints);
    for (const keepsHints of [false, true]) {
      const group = nodes.filter((node) => ring.mayKeepHints(node) === keepsHints);
      const asked = group.flatMap((node) => {
        const { hasHints, hasLeftovers } = answers.get(node)!;
        return [
          (hasHints || isHandedOver) && this.#ask(node, true, () => true),
          hasLeftovers && this.#ask(node, false, ({ primaries }) => !primaries.includes(node)),
        ];
      });
      await Promise.all(asked);
    }
    await Promise.all(
      nodes.map((node) => this.#ask(node, false, ({ primaries }) => primaries.includes(node))),
    );
    const states: (Uint8Array | Promise<Uint8Array>)[] = [];
    let bytes = 0;
    for (const reading of this.#readings) {
      if (bytes > PAGE_BYTES) break;
      bytes += Math.max(0, ...reading.held.map(({ size }) => size));
      states.push(this.#merge(reading));
    }
    return Promise.all(states);
  }

  #readingOf({ rowKey, bucket }: ChangedRow): Reading {
    const { self } = this.#parts;
    const { ring, answers } = this.#round;
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    const primaries = ring.allPrimaries(partition, bucket.n);
    const near = ring.inRegion(requestRegion(ring, self)).readGroups(partition, bucket.n)[0] ?? [];
    const main = near.includes(self) ? self : near.find((node) => answers.has(node));
    return { rowKey, bucket, primaries, main, held: [], lastClosed: 0 };
  }

  async #ask(node: NodeId, hints: boolean, isAsked: (reading: Reading) => boolean): Promise<void> {
    const asked = this.#readings.filter(isAsked);
    if (asked.length === 0) return;
    const names = encodeNames(
      asked.map(({ rowKey, main, primaries }) => ({
        rowKey,
        wantsVersions: hints || node === main || !primaries.includes(node),
      })),
    );
    const { epoch } = this.#round.ring.record;
    const request = create(ReadNamedRowsSchema, { epoch, hints, names });
    const result = await askInEpoch(this.#parts, node, "namedRows", request, AS_TRANSFER);
    if (result.type !== "answer") return this.#noteUnread(node, result.reason);
    const { answers, answered, recovering } = result.value;
    if (recovering) this.#noteUnread(node, RECOVERING);
    for (const answer of answers) {
      for (const named of decodeNamedRows(answer)) {
        const reading = asked[named.index]!;
        reading.lastClosed = Math.max(reading.lastClosed, named.era.lastClosed);
        if (named.size > 0) reading.held.push({ node, hints, ...named });
      }
    }
    const end = answered < asked.length ? this.#readings.indexOf(asked[answered]!) : -1;
    if (end >= 0) this.#readings = this.#readings.slice(0, end);
  }

  async #merge(reading: Reading): Promise<Uint8Array> {
    const { held, bucket } = reading;
    held.sort((a, b) => Number(a.versions === undefined) - Number(b.versions === undefined));
    let merged: Uint8Array | undefined;
    for (const each of held) {
      if (isOutdated(each.era, reading)) {
        this.#noteUnread(each.node, OUTDATED);
        continue;
      }
      if (merged !== undefined && !adds(each.causality, merged)) continue;
      const theirs = each.versions ?? (await this.#fetch(reading, each));
      if (theirs === undefined) this.#noteUnread(each.node, "a row has changed its place there");
      else if (merged === undefined) merged = theirs;
      else {
        const both = mergeVersions(bucket.mode, decodeVersions(merged), decodeVersions(theirs));
        merged = encodeVersions(both);
      }
    }
    const siblings = merged === undefined ? [] : decodeVersions(merged).siblings;
    return siblings.every(({ tombstone }) => tombstone) ? ABSENT : merged!;
  }

  /** Undefined if the versions cannot be read, or were collected meanwhile. */
  async #fetch(reading: Reading, { node, hints }: Held): Promise<Uint8Array | undefined> {
    const { rowKey, bucket, primaries, lastClosed } = reading;
    const { epoch, partitions } = this.#round.ring.record;
    if (!hints && !primaries.includes(node)) {
      const page = { epoch, partition: partitionOfRow(rowKey, partitions), from: rowKey };
      return new ReplicaPages(this.#parts).versionsOf(node, rowKey, page);
    }
    const options = { epoch, deadlineMs: AS_TRANSFER, asFallback: hints };
    const read = await this.#parts.replicas.read(node, rowKey, "versions", bucket, options);
    return read.type === "row" && (read.era?.lastClosed ?? 0) <= lastClosed
      ? read.versions
      : undefined;
  }

  #noteUnread(node: NodeId, reason: string): void {
    if (this.#round.ring.isOldOrNewOwner(node)) this.unread.set(node, reason);
  }
}

function isOutdated(era: Era, { lastClosed }: Reading): boolean {
  return predatesClosedRound(era, { swept: 0, lastClosed });
}

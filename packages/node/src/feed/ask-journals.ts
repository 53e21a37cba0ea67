import type { NodeId } from "@coterie/core";
import { oldAndNewOwners, type RingRecord } from "@coterie/hash-ring";
import { regionsOf } from "@coterie/hash-ring/internal";
import type { Feed } from "@coterie/shard-engine/internal";
import { create } from "@coterie/wire";
import {
  type ReadJournal,
  type ReadJournalResult,
  ReadJournalResultSchema,
  ReadJournalSchema,
} from "@coterie/wire/internal";
import { withinTime } from "../background/within-time.ts";
import type { Core } from "../core/core.ts";
import { askInEpoch } from "../ring/installed/ask-in-epoch.ts";
import type { NodeStore } from "../storage/node-store.ts";
import { refusalToWire } from "../wire/refusal.ts";
import type { FeedProgress } from "./feed-cursor.ts";
import { JournalRound } from "./journal-round.ts";

export type AskJournalsParts = Pick<Core, "peers" | "ringGossip" | "timers" | "replicas">;

const ANSWER_BYTES = 1 << 20;
/** Journals grow unevenly, so each owner is asked for more than its share of a page. */
const SURPLUS = 1.25;

/** Answers with a page of each shard. If one shard refuses, the node does. */
export async function readJournals(
  store: Pick<NodeStore, "readJournals">,
  request: ReadJournal,
): Promise<ReadJournalResult> {
  const answers = await store.readJournals({ bytesMax: ANSWER_BYTES, ...request });
  const refusal = answers.find((answer) => answer.type === "refused");
  const pages = answers.filter((answer) => answer.type === "journalPage");
  return create(ReadJournalResultSchema, refusal ? refusalToWire(refusal) : { pages });
}

/** Asks all owners for enough entries to name `keys` keys. With 0 keys, it asks where the journals end. */
export async function askJournals(
  parts: AskJournalsParts,
  record: RingRecord,
  feed: Feed,
  from: FeedProgress,
  keys: number,
  timeoutMs: number,
): Promise<JournalRound> {
  const { timers, replicas } = parts;
  const owners = oldAndNewOwners(record);
  const request = create(ReadJournalSchema, {
    epoch: record.epoch,
    feed: feed.firstEpoch,
    journals: [...from.positions.keys()],
    positions: [...from.positions.values()],
    cursorEpoch: from.epoch,
    limit: Math.ceil(
      keys * SURPLUS * Math.min(1, (feed.n * regionsOf(record.owners).length) / owners.length),
    ),
  });
  const ask = async (node: NodeId) => {
    if (replicas.isDown(node)) return undefined;
    const asked = await askInEpoch(parts, node, "journal", request, timeoutMs);
    return "otherRing" in asked ? askInEpoch(parts, node, "journal", request, timeoutMs) : asked;
  };
  const answers = await withinTime(timers, timeoutMs, owners.map(ask));
  const pages = answers.map((answer) =>
    answer?.type === "answer" ? answer.value.pages : undefined,
  );
  return new JournalRound(record, feed, from, new Map(owners.map((node, i) => [node, pages[i]])));
}

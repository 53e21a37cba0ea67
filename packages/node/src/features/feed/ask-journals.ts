import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners, regionsOf } from "@coterie/hash-ring/internal";
import type { Feed } from "@coterie/shard-engine";
import {
  create,
  type ReadJournal,
  type ReadJournalResult,
  ReadJournalResultSchema,
  ReadJournalSchema,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askInEpoch } from "../../cluster/ring/installed/ask-in-epoch.ts";
import { withinTime } from "../../local/background/within-time.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { refusalToWire } from "../../local/wire/refusal.ts";
import type { FeedProgress } from "./feed-cursor.ts";
import { JournalRound } from "./journal-round.ts";

export type AskJournalsParts = Pick<Core, "peers" | "ringGossip" | "timers" | "replicas">;

const ANSWER_BYTES = 1 << 20;
/** Journals grow unevenly, so each owner is asked for more than its share of a page. */
const SURPLUS = 1.25;
/**
 * An owner is passed for this share of the time for which it keeps entries. If they stay unread, the cursor expires.
 */
const PASSED_SHARE = 0.1;

/** Answers with a page of each shard. If one shard refuses, the node does. */
export async function readJournals(
  store: Pick<NodeStore, "askEachShard">,
  request: ReadJournal,
): Promise<ReadJournalResult> {
  const answers = await store.askEachShard("journal", (shards) => ({
    bytesMax: ANSWER_BYTES / shards,
    ...request,
    limit: Math.ceil(request.limit / shards),
  }));
  const refusal = answers.find((answer) => answer.type === "refused");
  const pages = answers.filter((answer) => answer.type === "journalPage");
  return create(ReadJournalResultSchema, refusal ? refusalToWire(refusal) : { pages });
}

/**
 * Asks all owners for enough entries to name `keys` keys. With 0 keys, it asks where the journals end. Late owners
 * count as silent if `mayLack` allows the round without them. A later page has their entries.
 */
export async function askJournals(
  parts: AskJournalsParts,
  record: RingRecord,
  feed: Feed,
  from: FeedProgress,
  keys: number,
  timeoutMs: number,
  mayLack: (round: JournalRound) => boolean = () => false,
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
  const pages = new Map<NodeId, ReadJournalResult["pages"] | undefined>();
  const ask = async (node: NodeId): Promise<void> => {
    pages.set(node, undefined);
    if (replicas.isDown(node)) return;
    let asked = await askInEpoch(parts, node, "journal", request, timeoutMs);
    if ("otherRing" in asked) asked = await askInEpoch(parts, node, "journal", request, timeoutMs);
    if (asked.type === "answer") pages.set(node, asked.value.pages);
  };
  const { lateness } = replicas;
  const isPassed = (node: NodeId): boolean =>
    lateness.isLate(node) &&
    !lateness.avoided().some(({ id, forMs }) => id === node && forMs >= PASSED_SHARE * feed.keepMs);
  const asking = owners.map(ask);
  const all = withinTime(timers, timeoutMs, asking);
  const prompt = owners.map((node, i) => lateness.unless(() => isPassed(node), asking[i]));
  await Promise.race([all, Promise.all(prompt)]);
  // A late owner that has answered by chance would still hold up the reads of the keys.
  const ofPrompt = new Map(owners.map((id) => [id, isPassed(id) ? undefined : pages.get(id)]));
  const round = new JournalRound(record, feed, from, ofPrompt);
  if (round.silent.length === 0 || mayLack(round)) return round;
  await all;
  return new JournalRound(record, feed, from, pages);
}

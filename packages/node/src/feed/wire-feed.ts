import type { Core } from "../core/core.ts";
import type { Answering } from "../core/feature.ts";
import { readJournals } from "./ask-journals.ts";
import { FeedReader } from "./feed-reader.ts";
import { journalMaintenance } from "./journal-maintenance.ts";

export interface FeedFeature extends Answering<"journal"> {
  readonly feeds: FeedReader;
}

/** Keeps the journals of changes, and reads them for clients. */
export function wireFeed(core: Core): FeedFeature {
  const feeds = new FeedReader({ ...core, limits: core.config.limits });
  const maintenance = journalMaintenance(core);
  return {
    feeds,
    work: [maintenance],
    onRing: () => maintenance.start(),
    answers: { journal: (request) => readJournals(core.store, request) },
  };
}

import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import type { PassLoop } from "../../local/background/pass-loop.ts";
import { readJournals } from "./ask-journals.ts";
import { FeedReader } from "./feed-reader.ts";
import { journalMaintenance } from "./journal-maintenance.ts";
import { JournalWaits } from "./journal-waits.ts";

export interface FeedFeature extends Answering<"journal"> {
  readonly feeds: FeedReader;
  readonly journalWaits: JournalWaits;
  /** Must be started when a journal has begun. */
  readonly journalMaintenance: Pick<PassLoop, "start">;
}

/** Keeps the journals of changes, and reads them for clients. */
export function feedFeature(core: Core, linearizable: LinearizableFeature): FeedFeature {
  const journalWaits = new JournalWaits(core);
  const feeds = new FeedReader({ ...core, ...linearizable, journalWaits });
  const maintenance = journalMaintenance(core);
  return {
    feeds,
    journalWaits,
    journalMaintenance: maintenance,
    work: [maintenance],
    onRing: () => maintenance.start(),
    answers: { journal: (request) => readJournals(core.store, request) },
  };
}

import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "rare-orders.test.ts";
const ADMISSION = "node/cluster/start/admission-service.js";
const RECOVERY = "node/upkeep/repair/replica-recovery.js";

/** Bugs that one seed in thousands shows. */
export const RARE_ORDER_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "a fetched page" },
    "bulk: a page is stored under the present era",
    edit(
      "node/cluster/replicas/row-copier.js",
      "whole, page)",
      "whole, { ...page, era: this.#parts.store.eraOf(partition) })",
    ),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "a sent page" },
    "bulk: the receiver of a page takes its own era",
    edit(
      "node/cluster/replicas/row-service.js",
      "eraFromWire(page.era)",
      "this.#parts.store.eraOf(partitionOfRow(rows[0].rowKey, partitions))",
    ),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "although new writes" },
    "bulk: a recovery beside clients fetches single rows",
    edit("anti-entropy/recovery.js", "BULK_SHARE * leaves", "Infinity"),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "a recovery keeps to the throttle" },
    "bulk: only ring changes have a throttle",
    edit("node/cluster/replicas/copy-pace.js", "config.throttleBytes", "0"),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "gives way to a recovery" },
    "bulk: a source does not say that it serves a recovery",
    edit("node/cluster/replicas/copy-pace.js", "if (isLostCopy)", "if (false)"),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "goes on where it was" },
    "bulk: a copy begins anew after a restart",
    edit("node/upkeep/ring-changes/copied-partitions.js", "this.#positions.set(key, value)", ""),
  ),
  mutationShownBy(
    { file: "ring-changes/bulk-copies.test.ts", title: "in steps" },
    "bulk: the era changes before all rows are discarded",
    edit(
      "shard-engine/collection/era-guard.js",
      "!this.#discard(transaction, partition)",
      "!this.#discard(transaction, partition) && false",
    ),
  ),
  mutationShownBy(
    { file, title: "no other replica has" },
    "rare: a damaged row that nobody replaces stays for ever",
    edit(RECOVERY, "sinceMs >= ", "sinceMs >= Infinity + "),
  ),
  mutationShownBy(
    { file, title: "a node without partitions" },
    "rare: a forwarded write gets the era of its arrival",
    edit("node/requests/target-resolver.js", "forwarded?.receivedInEra ??", ""),
  ),
  mutationShownBy(
    { file, title: "joined after the founding" },
    "rare: a later owner without data is let in as a first owner",
    edit(ADMISSION, "if (!isFirstOwner)", "if (record.epoch > 1) return true; if (!isFirstOwner)"),
  ),
  mutationShownBy(
    { file, title: "not stamped again" },
    "rare: a late attempt is stamped above the write that replaced it",
    edit(
      "node/cluster/replicas/outdone.js",
      "winner.follows?.includes(written.operationId)",
      "false",
    ),
  ),
  mutationShownBy(
    { file, title: "cannot record its end" },
    "rare: a full disk at the end of a recovery is not handled",
    edit(RECOVERY, "return error.message;", "throw error;"),
  ),
  mutationShownBy(
    { file, title: "let one another finish" },
    "rare: rival proposers pause briefly over long links",
    edit("node/cluster/ring/register/ring-register-client.js", "isFar() ?", "false ?"),
  ),
];

import { BackupError, type Mark, openBackup, restoreCluster } from "@coterie/backup";
import { parseRowKey } from "@coterie/shard-engine";
import { violationOf } from "../../checkers/backup.ts";
import type { Violation } from "../../checkers/violation.ts";
import type { World } from "../../world/world.ts";
import { textOf } from "../client-answer.ts";
import { LifecycleClient } from "../lifecycle/lifecycle-client.ts";
import { BackupCalls } from "./backup-calls.ts";
import type { BackupMachine } from "./backup-machine.ts";
import { rowsAt } from "./saved-rows.ts";
import { startWorld } from "./start-world.ts";

const CALL_MS = 10_000;

/** Restores a mark into a new cluster. A client must read there what the mark has. */
export async function checkRestore(
  machine: BackupMachine,
  mark: Mark,
  { seed, time }: World,
): Promise<Violation[]> {
  const harness = await startWorld("restore", seed, 3, { nowMs: time.nowMs() });
  const { world } = harness;
  const backup = await harness.until(openBackup(machine.directory(undefined, harness)));
  const cluster = new BackupCalls(harness);
  const silent = { onNote: (): void => {}, onProgress: (): void => {} };
  try {
    await harness.until(
      restoreCluster({ cluster, backup, mark, merge: false, patienceMs: CALL_MS, ...silent }),
    );
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    return [violationOf("", mark, `cannot be restored: ${error.message}`)];
  }
  const client = new LifecycleClient(harness, "reader");
  const violations: Violation[] = [];
  for (const row of await rowsAt(backup, mark)) {
    const { bucket, key, keyGroup: group } = parseRowKey(row.row.row);
    const value = { bucket, strict: true, ...(group ? { groupedKey: { group, key } } : { key }) };
    const read = await harness.until(client.call({ case: "get", value }));
    if (row.expiresAtMs <= world.time.nowMs()) continue;
    const texts = read.case === "get" ? read.value.siblings.map(({ value }) => textOf(value)) : [];
    const found = read.case === "error" ? read.value.message : [...new Set(texts)].sort().join(" ");
    const detail = `has [${row.values.join(" ")}] in ${row.bucket}, and its restore has [${found}]`;
    if (found !== row.values.join(" ")) violations.push(violationOf(row.key, mark, detail));
  }
  harness.close();
  return violations;
}

import { edit, type Mutation, mutationIn } from "./mutation.ts";

const BACKUPS = { backup: true, operations: 150 } as const;

/** Bugs that show whether seeds with a backup reach their checkers. Scenarios show those of the single rules. */
export const BACKUP_SEED_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    { ...BACKUPS, transactions: true },
    "backups: under load, a cut finishes no intent",
    edit("quorum/transactions/cut.js", 'fate.type === "committed"', "false"),
  ),
  mutationIn(
    BACKUPS,
    "backups: under load, a deleted key is not delivered as absent",
    edit(
      "node/features/backup/follow/ordinary-changes.js",
      "        rows,\n",
      "rows: rows.filter((row) => row.versions.length > 0),\n",
    ),
  ),
  mutationIn(
    BACKUPS,
    "backups: a file gets its name before it is on disk",
    edit("backup/files/row-file.js", "await this.#file.sync();", ""),
  ),
  mutationIn(
    BACKUPS,
    "backups: an undo leaves the keys that its window has created",
    edit(
      "backup/undo/make-plan.js",
      "page.filter(isChanged)",
      "page.filter((key) => key.before.siblings.length > 0)",
    ),
  ),
];

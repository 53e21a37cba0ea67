// The rules of docs/internals/backup-log.md: the numbered rules.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const BACKUP_LOG: readonly Mutation[] = [
  mutation(
    "rule 1: marks are ordered by their steps, and a time must fit one stretch",
    scenario("backup/backup-history", "shown twice"),
    edit("backup/read/timeline.js", "before.secondMs < after.secondMs - JITTER_MS", "false"),
  ),
  mutation(
    "rule 2: a gap reaches from the first time of one mark to the second time of the next",
    scenario("backup/backup-history", "outage during a backlog"),
    edit(
      "backup/read/timeline.js",
      "before.secondMs - Math.min(wholeUntilMs(after), before.firstMs)",
      "before.firstMs - after.secondMs",
    ),
  ),
  mutation(
    "rule 3: a step is old only if no earlier step is young",
    scenario("backup/backup-history", "behind for seconds"),
    edit(
      "backup/log/retention.js",
      "for (const file of files)",
      'for (const file of files.filter((each) => ageOf(each.writtenMs, own) !== "young"))',
    ),
  ),
  mutation(
    "rule 4: a jump ahead of the time counts only after an hour",
    scenario("backup/backup-history", "jump ahead twice"),
    edit("backup/log/retention.js", "Math.min(...times)", "times.at(-1)"),
  ),
  mutation(
    "rule 5: steps and merges leave room for a new base",
    scenario("backup/backup-history", "leaves the room"),
    edit("backup/log/reserve.js", "room.freeBytes < room.neededBytes", "false"),
  ),
  mutation(
    "rule 6: an error of the disk is no damage",
    scenario("backup/backup-history", "for a moment"),
    edit("backup/files/damage.js", "await patience(failures, error)", "false"),
  ),
];

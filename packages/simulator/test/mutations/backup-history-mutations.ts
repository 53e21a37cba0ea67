import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const RETENTION = "backup/log/retention.js";
const UPKEEP = "backup/log/log-upkeep.js";
const TIMELINE = "backup/read/timeline.js";

function bug(title: string, name: string, ...change: Parameters<typeof edit>): Mutation {
  const scenario = { file: "backup/backup-history.test.ts", title };
  return mutationShownBy(scenario, `backup history: ${name}`, edit(...change));
}

/** Bugs for the rules of docs/internals/backup-log.md. */
export const BACKUP_HISTORY_MUTATIONS: readonly Mutation[] = [
  bug(
    "behind for seconds",
    "a step with an early date takes the earlier ones along",
    RETENTION,
    "for (const file of files)",
    'for (const file of files.filter((each) => ageOf(each.writtenMs, own) !== "young"))',
  ),
  bug(
    "stay ahead for days",
    "retention asks only the clocks of the nodes",
    RETENTION,
    "ageOf(file.writtenMs, own)",
    '"old"',
  ),
  bug(
    "jump ahead twice",
    "retention asks only the clock of the follower",
    UPKEEP,
    "{ nodes, own }",
    "{ nodes: own, own }",
  ),
  bug(
    "jump ahead twice",
    "retention believes a jump at once",
    RETENTION,
    "Math.min(...times)",
    "times.at(-1)",
  ),
  bug(
    "made too early",
    "a base ends the steps before it, however young",
    UPKEEP,
    "each.last <= oldStep",
    "true",
  ),
  bug(
    "none for ever",
    "a date in the future stays young",
    RETENTION,
    "ms > latestMs + CLOCK_DIFFERENCE_MS_MAX",
    "false",
  ),
  bug(
    "shown twice",
    "times are taken to rise",
    TIMELINE,
    "before.secondMs < after.secondMs - JITTER_MS",
    "false",
  ),
  bug(
    "lock no later moment",
    "an undo until now ends at an old mark with a late date",
    "backup/undo/window.js",
    "mark.step > lastStep",
    "true",
  ),
  bug(
    "shown twice",
    "a time that fits two moments takes the first",
    TIMELINE,
    "marks.length > 1",
    "false",
  ),
  bug(
    "outage during a backlog",
    "a gap lies only between two marks",
    TIMELINE,
    "before.secondMs - Math.min(wholeUntilMs(after), before.firstMs)",
    "before.firstMs - after.secondMs",
  ),
  bug(
    "outage during a backlog",
    "a much wider window runs unseen",
    "backup/undo/undo.js",
    "widerMs > allowedMs",
    "false",
  ),
  bug(
    "leaves the room",
    "the log takes the reserve",
    "backup/log/reserve.js",
    "room.freeBytes < room.neededBytes",
    "false",
  ),
  bug(
    "goes on by itself",
    "a full volume waits for the usual upkeep",
    "backup/follow/follower.js",
    "if (isOutOfRoom(error))",
    "if (false)",
  ),
  bug(
    "among many",
    "each step has all buckets",
    "backup/log/log-writer.js",
    "this.#limits.wholeCatalogBytes",
    "Infinity",
  ),
  bug(
    "among many",
    "the follower takes any answer to a short cursor",
    "backup/follow/follower.js",
    "answer.bucketsDigest === shortCursor.bucketsDigest",
    "true",
  ),
  bug(
    "for a moment",
    "a read error is damage",
    "backup/files/damage.js",
    "await patience(failures, error)",
    "false",
  ),
  bug(
    "rising lag",
    "work on a base ends the lag",
    "node/features/backup/journals/followers.js",
    "before?.sinceMs ?? calledMs",
    "calledMs",
  ),
  mutationShownBy(
    { file: "backup/continuous-backup.test.ts", title: "continued after a day" },
    "backup history: a backup that is continued days later keeps its old files",
    edit("backup/save/save-cluster.js", "{ unread: [], ...file }", "file"),
  ),
  mutationShownBy(
    { folder: "apps/cli/src/shared/input", file: "moment.test.ts", title: "is refused" },
    "backup history: an hour that came twice is taken for the first",
    editOfFile("apps/cli/src/shared/input/moment.ts", "second !== undefined", "false"),
  ),
  mutationShownBy(
    { folder: "test/kubernetes", file: "settings.test.ts", title: "the pod for a restore" },
    "backup history: a restore needs a pod that follows the lost cluster",
    editOfFile(
      "packaging/kubernetes/following-backup.yaml",
      "command: [sleep, infinity]",
      "args: [backup, /backup, --follow]",
    ),
  ),
  bug(
    "only silent nodes",
    "an undo takes an unknown bucket for empty",
    TIMELINE,
    "absence.isMissing(mark)",
    "false",
  ),
  bug(
    "only silent nodes",
    "an undo trusts a mark that knows no bucket",
    "backup/undo/window.js",
    "(mark.unreadNodes ?? 0) < copies",
    "true",
  ),
  bug(
    "one silent node",
    "an undo of a new bucket needs all nodes",
    "backup/undo/window.js",
    "(mark.unreadNodes ?? 0) < copies",
    "!mark.unreadNodes",
  ),
];

// From the times that people name to the marks of a backup.
import { CliError } from "../cli-error.ts";
import { ageInWords, type Moment, momentInWords } from "../input/moment.ts";
import { quote } from "../output/command-to-paste.ts";
import { durationToText } from "../output/table.ts";
import type { BackupHistory, Gap } from "./backup-history.ts";
import { type Mark, timeOfMark } from "./log-file.ts";

export type Marks = Pick<BackupHistory, "marks" | "gaps">;

/** What a command needs of a mark. */
export interface MarkNeeds {
  /** The flag that names the moment, for messages. */
  readonly flag: string;
  /** Undefined: all buckets. */
  readonly buckets?: readonly string[] | undefined;
  /** Takes a mark that does not vouch for these buckets. */
  readonly acceptLoss?: boolean | undefined;
}

/** Two marks that are further apart have a gap between them, even if the follower has missed no change. */
const APART_MS = 60_000;
/** A moment may be this far behind the newest mark. The follower is always a little late. */
const BEHIND_MS = 15_000;

/** The last mark that has no write from after the moment. Without a moment, the newest one. Throws `CliError`. */
export function markUntil(history: Marks, moment: Moment | undefined, needs: MarkNeeds): Mark {
  const { marks } = history;
  const ms = moment?.ms ?? Number.POSITIVE_INFINITY;
  const mark = marks.findLast(({ secondMs }) => secondMs <= ms);
  if (mark === undefined) {
    const why = `${momentInWords(ms)} is before the oldest moment of the backup`;
    throw new CliError(
      "usage",
      `${why}: name a later one. The oldest is ${flagFor(needs, marks[0]!)}`,
    );
  }
  if (moment !== undefined && mark === marks.at(-1) && ms > mark.secondMs + BEHIND_MS) {
    const why = `${momentInWords(ms)} is after the newest moment of the backup`;
    throw new CliError(
      "usage",
      `${why}: name an earlier one. The newest is ${flagFor(needs, mark)}`,
    );
  }
  refuseGap(history, ms, needs);
  const isWhole = (each: Mark): boolean => lacksOf(each, needs).length === 0;
  return vouched(mark, needs, () =>
    marks.findLast((each) => each.step < mark.step && isWhole(each)),
  );
}

/** The first mark that has every write from before the moment. Undefined if there is none yet. Throws `CliError`. */
export function markFrom(history: Marks, moment: Moment, needs: MarkNeeds): Mark | undefined {
  const { marks } = history;
  const mark = marks.find((each) => reaches(each, moment));
  if (mark === undefined) return undefined;
  refuseGap(history, Math.min(moment.ms, mark.firstMs), needs);
  const isWhole = (each: Mark): boolean => lacksOf(each, needs).length === 0;
  return vouched(mark, needs, () => marks.find((each) => each.step > mark.step && isWhole(each)));
}

/** Whether a mark has every write from before the moment, or the moment is exactly the time that messages give it. */
export function reaches({ firstMs, secondMs }: Mark, { ms, lastMs }: Moment): boolean {
  return firstMs >= ms || (lastMs === undefined && ms === Math.ceil(secondMs));
}

/** The times of which the backup has no moment. */
export function gapsOf({ marks, gaps }: Marks): Gap[] {
  const recorded = new Map(gaps.map((gap) => [gap.before, gap]));
  return marks.flatMap((before, at) => {
    const after = marks[at - 1] ?? before;
    const apartMs = before.firstMs - after.secondMs;
    const reason = () => `it has no moment for ${durationToText(apartMs)}`;
    return recorded.get(before) ?? (apartMs > APART_MS ? { after, before, reason: reason() } : []);
  });
}

/** Says what the state of a mark has. */
export function markInWords(mark: Mark): string {
  const lagMs = Math.ceil(mark.secondMs - mark.firstMs);
  const lag = lagMs < 1_000 ? `${lagMs} ms` : durationToText(lagMs + 999);
  return `the moment ${timeOfMark(mark)} (${ageInWords(mark.secondMs)}), with all writes up to ${lag} before it`;
}

/** The flag that leads to this mark, ready to be pasted. */
export function flagFor({ flag }: Pick<MarkNeeds, "flag">, mark: Mark): string {
  return `${flag} ${quote(timeOfMark(mark))}`;
}

function refuseGap(history: Marks, ms: number, needs: MarkNeeds): void {
  const isEnd = needs.flag === "--to";
  const gap = gapsOf(history).find(({ after, before }) =>
    isEnd
      ? after.firstMs < ms && ms < Math.floor(before.firstMs)
      : Math.ceil(after.secondMs) < ms && ms < before.secondMs,
  );
  if (gap === undefined) return;
  throw new CliError(
    "usage",
    `${momentInWords(ms)} is in a gap of the backup: ${gap.reason}. Name the moment before the gap with ${flagFor(needs, gap.after)}, or the one after it with ${flagFor(needs, gap.before)}`,
  );
}

function vouched(mark: Mark, needs: MarkNeeds, nearestWhole: () => Mark | undefined): Mark {
  const lacking = lacksOf(mark, needs);
  if (lacking.length === 0 || needs.acceptLoss) return mark;
  const other = nearestWhole();
  const ways = other && `Name the nearest whole moment with ${flagFor(needs, other)}, or add`;
  throw new CliError(
    "storage",
    `at ${timeOfMark(mark)} the backup could not read enough nodes, so ${lacking.join(", ")} may lack writes or have a part of a transaction. ${ways ?? "Add"} --accept-loss to use this moment`,
  );
}

function lacksOf({ incompleteBuckets }: Mark, { buckets }: MarkNeeds): readonly string[] {
  return incompleteBuckets.filter((name) => buckets?.includes(name) ?? true);
}

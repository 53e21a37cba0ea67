import { BackupError } from "../model/backup-error.ts";
import type { Gap, Mark, Moment, MomentRole } from "../model/mark.ts";

/** What a command needs of a mark. */
export interface MarkNeeds {
  readonly role: MomentRole;
  /** Undefined: all buckets. */
  readonly buckets?: readonly string[] | undefined;
  /** Takes a mark that does not vouch for these buckets. */
  readonly acceptLoss?: boolean | undefined;
}

/** Two marks that are further apart have a gap between them, even if the follower has missed no change. */
const APART_MS = 60_000;
/** A moment may be this far behind the newest mark. The follower is always a little late. */
const BEHIND_MS = 15_000;

/** Leads from the times that people name to the marks of a backup. Each choice throws `BackupError`. */
export class Timeline {
  /** In the order of their steps. */
  readonly marks: readonly Mark[];
  readonly gaps: readonly Gap[];

  /** `recorded`: the gaps that the files tell of. Others follow from the times of the marks. */
  constructor(marks: readonly Mark[], recorded: readonly Gap[]) {
    const known = new Map(recorded.map((gap) => [gap.before, gap]));
    this.marks = marks;
    this.gaps = marks.flatMap((before, at): Gap | [] => {
      const after = marks[at - 1] ?? before;
      const isApart = before.firstMs - after.secondMs > APART_MS;
      return known.get(before) ?? (isApart ? { after, before, cause: "apart" } : []);
    });
  }

  get newest(): Mark {
    return this.marks.at(-1)!;
  }

  /** The last mark that has no write from after the moment. Without a moment, the newest one. */
  until(moment: Moment | undefined, needs: MarkNeeds): Mark {
    const { role } = needs;
    const ms = moment?.ms ?? Infinity;
    const mark = this.marks.findLast(({ secondMs }) => secondMs <= ms);
    if (mark === undefined)
      throw new BackupError({ type: "beforeOldest", role, ms, oldest: this.marks[0]! });
    if (moment !== undefined && mark === this.newest && ms > mark.secondMs + BEHIND_MS)
      throw new BackupError({ type: "afterNewest", role, ms, newest: mark });
    this.#refuseGap(ms, needs);
    return this.#vouched(mark, needs);
  }

  /** The first mark that has every write from before the moment. Undefined if there is none yet. */
  from(moment: Moment, needs: MarkNeeds): Mark | undefined {
    const mark = this.marks.find((each) => reaches(each, moment));
    if (mark === undefined) return undefined;
    this.#refuseGap(Math.min(moment.ms, mark.firstMs), needs);
    return this.#vouched(mark, needs);
  }

  #refuseGap(ms: number, { role }: MarkNeeds): void {
    const gap = this.gaps.find(({ after, before }) =>
      role === "to"
        ? after.firstMs < ms && ms < Math.floor(before.firstMs)
        : Math.ceil(after.secondMs) < ms && ms < before.secondMs,
    );
    if (gap !== undefined) throw new BackupError({ type: "inGap", role, ms, gap });
  }

  #vouched(mark: Mark, needs: MarkNeeds): Mark {
    const { role, acceptLoss } = needs;
    const isNeeded = (name: string): boolean => needs.buckets?.includes(name) ?? true;
    const buckets = mark.incompleteBuckets.filter(isNeeded);
    if (buckets.length === 0 || acceptLoss) return mark;
    const vouches = ({ incompleteBuckets }: Mark): boolean => !incompleteBuckets.some(isNeeded);
    const whole =
      role === "to"
        ? this.marks.find((each) => each.step > mark.step && vouches(each))
        : this.marks.findLast((each) => each.step < mark.step && vouches(each));
    throw new BackupError({ type: "incompleteMark", role, mark, buckets, whole });
  }
}

/** Whether a mark has every write from before the moment, or the moment is exactly the time that messages give it. */
export function reaches({ firstMs, secondMs }: Mark, { ms, lastMs }: Moment): boolean {
  return firstMs >= ms || (lastMs === undefined && ms === Math.ceil(secondMs));
}

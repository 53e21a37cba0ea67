import { BackupError, type Fault } from "../model/backup-error.ts";
import type { Gap, Mark, Moment, MomentRole, NamedTime } from "../model/mark.ts";

/** What a command needs of a mark. */
export interface MarkNeeds {
  readonly role: MomentRole;
  /** Undefined: all buckets. */
  readonly buckets?: readonly string[] | undefined;
  /** For a command that takes a missing bucket for an empty one. Nodes that a mark could not read may have known it. */
  readonly absence?: {
    isMissing(mark: Mark): boolean;
    /** Whether the mark would have the bucket if it had any writes. */
    isSure(mark: Mark): boolean;
  };
  /** Takes a mark that does not vouch for these buckets. */
  readonly acceptLoss?: boolean | undefined;
}

/** No time leads to a state that may lack the writes of a longer span than this. Such a span is a gap. */
export const APART_MS = 60_000;
/** A time may be this far behind the newest mark, because the follower is always a little late. */
const BEHIND_MS = 15_000;
/** Marks come from different nodes. So their times may go back by this much although no clock was set. */
const JITTER_MS = 2_000;

/** Marks in a row without a gap. Only within a stretch does a later time mean a later mark. */
interface Stretch {
  readonly marks: Mark[];
  /** Undefined for the newest stretch. */
  gapAfter?: Gap;
}

/**
 * Leads from what people name to the marks of a backup. Marks are ordered by their steps. Their times are only labels,
 * which a wrong clock may have written. So each stretch is asked by itself, and a time must fit exactly one.
 *
 * Each choice throws `BackupError`.
 */
export class Timeline {
  /** In the order of their steps. */
  readonly marks: readonly Mark[];
  readonly #stretches: Stretch[] = [{ marks: [] }];

  /** `recorded`: the gaps that the files tell of. Others follow from the times of the marks. */
  constructor(marks: readonly Mark[], recorded: readonly Gap[]) {
    const known = new Map(recorded.map(({ before, cause }) => [before, cause]));
    this.marks = marks;
    for (const before of marks) {
      const stretch = this.#stretches.at(-1)!;
      const after = stretch.marks.at(-1);
      const cause = after && (known.get(before) ?? causeOfGap(after, before));
      if (cause === undefined) stretch.marks.push(before);
      else {
        stretch.gapAfter = { after: after!, before, cause };
        this.#stretches.push({ marks: [before] });
      }
    }
  }

  get gaps(): Gap[] {
    return this.#stretches.flatMap(({ gapAfter }) => gapAfter ?? []);
  }

  get newest(): Mark {
    return this.named(this.marks.at(-1)!);
  }

  /** The last mark that has no write from after the moment. Without a moment, the newest one. */
  until(moment: Moment | undefined, needs: MarkNeeds): Mark {
    if (moment === undefined) return this.#vouched(this.newest, needs);
    return this.#choose(moment, needs, ({ ms }) => this.#lastUntil(ms));
  }

  /** The first mark that has every write from before the moment. A time only leads to marks after `afterStep`. */
  from(moment: Moment, needs: MarkNeeds, afterStep = -1): Mark {
    return this.#choose(moment, needs, (time) =>
      this.#firstFrom(time).filter(({ step }) => step > afterStep),
    );
  }

  /** The mark as a message can name it. */
  named(mark: Mark): Mark {
    const ms = Math.ceil(mark.secondMs);
    const fitting = [...this.#lastUntil(ms), ...this.#firstFrom({ text: "", ms })];
    return fitting.length === 2 && fitting.every(({ step }) => step === mark.step)
      ? mark
      : { ...mark, sharesTime: true };
  }

  #lastUntil(ms: number): Mark[] {
    return this.#stretches.flatMap((stretch) => lastUntil(stretch, ms) ?? []);
  }

  #firstFrom(time: NamedTime): Mark[] {
    return this.#stretches.flatMap((stretch) => firstFrom(stretch, time) ?? []);
  }

  #choose(moment: Moment, needs: MarkNeeds, fit: (time: NamedTime) => Mark[]): Mark {
    const { role } = needs;
    if (moment.ms === undefined) {
      const mark = this.marks.find(({ step }) => step === moment.step);
      if (mark !== undefined) return this.#vouched(mark, needs);
      throw new BackupError({
        type: "noSuchStep",
        step: moment.step,
        oldest: this.marks[0]!,
        newest: this.newest,
      });
    }
    const marks = fit(moment);
    if (marks.length === 0) throw new BackupError(this.#outside(moment.ms, role));
    if (marks.length > 1) throw new BackupError({ type: "ambiguous", role, ms: moment.ms, marks });
    return this.#vouched(marks[0]!, needs);
  }

  /** Names the marks whose times are nearest to one that fits none. */
  #outside(ms: number, role: MomentRole): Fault {
    const endMs = ({ marks }: Stretch): number => marks.at(-1)!.secondMs;
    const beginMs = ({ marks }: Stretch): number => marks[0]!.secondMs;
    const [earlier] = this.#stretches
      .filter((each) => beginMs(each) <= ms)
      .sort((a, b) => endMs(b) - endMs(a));
    const [later] = this.#stretches
      .filter((each) => beginMs(each) > ms)
      .sort((a, b) => beginMs(a) - beginMs(b));
    const before = later && this.named(later.marks[0]!);
    if (earlier === undefined) return { type: "beforeOldest", role, ms, oldest: before! };
    const { gapAfter: gap } = earlier;
    if (gap === undefined || before === undefined)
      return { type: "afterNewest", role, ms, newest: this.newest };
    return {
      type: "inGap",
      role,
      ms,
      gap: { cause: gap.cause, after: this.named(gap.after), before },
    };
  }

  #vouched(mark: Mark, needs: MarkNeeds): Mark {
    const { role, absence, acceptLoss } = needs;
    const isNeeded = (name: string): boolean => needs.buckets?.includes(name) ?? true;
    const isUnknown = absence !== undefined && !absence.isSure(mark) && absence.isMissing(mark);
    const buckets = isUnknown ? (needs.buckets ?? []) : mark.incompleteBuckets.filter(isNeeded);
    if (buckets.length === 0 || acceptLoss) return this.named(mark);
    const vouches = (each: Mark): boolean =>
      isUnknown ? absence.isSure(each) : !each.incompleteBuckets.some(isNeeded);
    const whole =
      role === "to"
        ? this.marks.find((each) => each.step > mark.step && vouches(each))
        : this.marks.findLast((each) => each.step < mark.step && vouches(each));
    throw new BackupError({
      type: "incompleteMark",
      role,
      mark,
      buckets,
      whole: whole && this.named(whole),
    });
  }
}

/** Whether a mark has every write from before the time, or the time is exactly the one that messages give it. */
export function reaches(mark: Mark, time: NamedTime): boolean {
  return wholeUntilMs(mark) >= time.ms || isNameOf(mark, time);
}

/** The first time of a mark, unless the clocks were set back before its second. */
export function wholeUntilMs({ firstMs, secondMs }: Mark): number {
  return Math.min(firstMs, secondMs);
}

function isNameOf({ secondMs }: Mark, { ms, lastMs }: NamedTime): boolean {
  return lastMs === undefined && ms === Math.ceil(secondMs);
}

/** The span that no state is sure of reaches from the first time of one mark to the second time of the next. */
function causeOfGap(after: Mark, before: Mark): Gap["cause"] | undefined {
  if (before.secondMs < after.secondMs - JITTER_MS) return "setBack";
  if (before.secondMs - Math.min(wholeUntilMs(after), before.firstMs) <= APART_MS) return undefined;
  return before.secondMs - after.secondMs > APART_MS / 2 ? "apart" : "blurred";
}

function lastUntil({ marks, gapAfter }: Stretch, ms: number): Mark | undefined {
  const last = marks.at(-1)!;
  // If no later time follows, the clocks have still gone on for a little while.
  const isOpen = gapAfter === undefined || gapAfter.cause === "setBack";
  const isNear = isOpen && ms <= Math.min(last.secondMs + BEHIND_MS, last.firstMs + APART_MS);
  if (ms > Math.ceil(last.secondMs) && !isNear) return undefined;
  return marks.findLast(({ secondMs }) => secondMs <= ms);
}

function firstFrom({ marks }: Stretch, time: NamedTime): Mark | undefined {
  const mark = marks.find((each) => reaches(each, time));
  // The first mark also has all writes of the gap before it.
  return mark !== marks[0] || isNameOf(mark!, time) ? mark : undefined;
}

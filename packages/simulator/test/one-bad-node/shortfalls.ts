import { CoterieError } from "@coterie/client/core";
import type { Run } from "./run-seed.ts";
import type { Sample } from "./stopwatch.ts";

const SLOWEST_MS = 300;
const P99_MS = 100;
/** With fewer samples, the p99 is the slowest call. */
const P99_SAMPLES = 100;
/** So long after its first request, a bad node may still be given a write. */
const NOTICE_MS = 100;

/** Calls that do not count for the p99. Their other limits hold unless the exception says otherwise. */
interface Exception {
  readonly calls: RegExp;
  /** It holds only for calls that were under way before the fault could be noticed. */
  readonly atOnset?: true;
  readonly mayWait?: true;
  /** It may take so many round trips to another region longer. */
  readonly longTrips?: number;
  readonly mayFail?: (error: CoterieError) => boolean;
}

const EXCEPTIONS: readonly Exception[] = [
  // An increment that the bad node has received would count twice if another node took it too.
  { calls: /\.increment /, atOnset: true, mayWait: true, mayFail: ({ inDoubt }) => inDoubt },
  // An ordinary write that it has received is repeated elsewhere only after 250 ms, because a repeat can leave a twin.
  {
    calls: /^(Merged|Sibling|Raw|Typed|Set|Flag|Register)Bucket\.(?!atomic)|\.clear /,
    atOnset: true,
  },
  // A cursor has a position of each owner, and a change of a bucket is told to each owner. Some changes must wait
  // for the end of a ring change. That refusal is in doubt if the bad node has got the first attempt.
  {
    calls: /\.(feedCursor|enableFeed|disableFeed|alterBucket|dropBucket) /,
    mayWait: true,
    mayFail: (error) => (error.refusal ?? error).message.includes("a ring change is in progress"),
  },
  // In a healthy cluster too, a feed gathers changes for 100 ms and asks the owners of all regions.
  // To find a late one there takes four round trips.
  { calls: /\.(feed|consume) wakes /, longTrips: 4 },
];

/** One sentence for each call of the SDK and each limit that it has missed. */
export function shortfalls({ samples, onsets, roundTripMs }: Run): string[] {
  const exceptionOf = ({ call, beganMs, tookMs }: Sample) =>
    EXCEPTIONS.find(
      ({ calls, atOnset }) =>
        calls.test(call) &&
        (!atOnset ||
          onsets.some(
            ({ badMs, askedMs }) => beganMs <= askedMs + NOTICE_MS && beganMs + tookMs >= badMs,
          )),
    );
  const isSlow = (sample: Sample) => {
    const { mayWait, longTrips = 0 } = exceptionOf(sample) ?? {};
    return mayWait
      ? sample.tookMs === Infinity
      : sample.tookMs > SLOWEST_MS + longTrips * roundTripMs;
  };
  const hasFailed = (sample: Sample) =>
    sample.error instanceof CoterieError
      ? !exceptionOf(sample)?.mayFail?.(sample.error)
      : "error" in sample;
  const found: string[] = [];
  const judgeP99 = (call: string, all: readonly Sample[]): void => {
    const counted = all.filter((sample) => !exceptionOf(sample));
    const p99 = counted[Math.floor(counted.length / 100)];
    if (counted.length >= P99_SAMPLES && p99!.tookMs > P99_MS)
      found.push(`${call}: the p99 of ${counted.length} is ${inWords(p99!)}`);
  };
  const slowestFirst = [...samples].sort((a, b) => b.tookMs - a.tookMs);
  for (const call of new Set(samples.map((sample) => sample.call))) {
    const own = slowestFirst.filter((sample) => sample.call === call);
    const [slow, failed] = [own.filter(isSlow), own.filter(hasFailed)];
    if (failed[0])
      found.push(
        `${call}: ${failed.length} of ${own.length} failed, after ${inWords(failed[0])}: ${failed[0].error}`,
      );
    if (slow[0])
      found.push(`${call}: ${slow.length} of ${own.length} slow, up to ${inWords(slow[0])}`);
    else judgeP99(call, own);
  }
  judgeP99("all calls", slowestFirst);
  return found;
}

const inWords = ({ beganMs, tookMs }: Sample) =>
  `${Math.round(tookMs)} ms (begun at ${Math.round(beganMs)} ms)`;

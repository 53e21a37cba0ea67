// What `at_least` of a request asks for. A bookmark of the SDK fills this field.
import type { Wanted } from "@coterie/quorum/internal";
import { type AnswerTo, contextOwnerOf, decodeContext } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import {
  clockWithout,
  covers,
  decodeCausalityOf,
  decodeContextToken,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeContextToken,
  highestTimestamp,
  readContextToken,
} from "@coterie/versions";
import { type AtLeast, Error_Code } from "@coterie/wire";
import { type Failure, failure } from "../local/wire/failure.ts";
import type { RequestTarget } from "./key-request.ts";

const ANYTHING: Wanted = { epoch: 0, isCoveredBy: () => true };
const NOT_HERE: Wanted = { epoch: 0, isCoveredBy: () => false };

export function wantedBy(atLeast: AtLeast, { rowKey, bucket }: RequestTarget): Wanted | Failure {
  const present = bucket.generation ?? 0;
  const { context, epoch, generation = present } = atLeast;
  if (context.length === 0 || generation < present) return ANYTHING;
  if (generation > present) return NOT_HERE;
  const seen = decodeContextToken(context, contextOwnerOf(rowKey));
  if (seen.type === "invalid") return failure(Error_Code.INVALID, `at_least: ${seen.reason}`);
  const isCoveredBy = (versions: Uint8Array): boolean => {
    if (bucket.mode !== "lww")
      return covers(
        { context: decodeCausalityOf(versions).context, timestamp: seen.timestamp },
        seen,
        false,
      );
    const set = decodeVersions(versions);
    return covers({ context: set.context, timestamp: highestTimestamp(set) }, seen, true);
  };
  return { epoch, isCoveredBy };
}

/**
 * No replica has the dots that a round has taken, so a bookmark wants the row that stands for them. Undefined if it has
 * none of these dots.
 */
export function afterRounds(
  atLeast: AtLeast,
  dots: AnswerTo<"forgottenDots">,
): AtLeast | undefined {
  const seen = readContextToken(atLeast.context);
  if (seen === undefined || dots.type !== "forgottenDots") return undefined;
  const clockOf = (bytes: Uint8Array) => decodeContext(bytes)!;
  const rest = clockWithout(seen.context, clockOf(dots.forgotten));
  if (rest.equals(seen.context)) return undefined;
  // In `lww` the timestamp decides, and that of a collected delete is gone too.
  const timestamp = rest.isEmpty ? highestTimestamp(EMPTY_VERSIONS) : seen.timestamp;
  const context = rest.join(clockOf(dots.present));
  return { ...atLeast, context: encodeContextToken({ ...seen, context, timestamp }, seen.token) };
}

/**
 * Adds to the context of an update its request dots (see `applyChanges`). Each comes just before a dot of the context.
 * It adds no dot of an entry of the row, so the context replaces and removes no more than before.
 */
export function withRequestDots(contextToken: Uint8Array, versions: Uint8Array): Uint8Array {
  const { context, timestamp, follows, token } = readContextToken(contextToken)!;
  const row = decodeCausalityOf(versions);
  const present = IntervalClock.of(row.dots);
  const requestDots = context
    .intervals()
    .map(({ actor, from }) => ({ actor, counter: from - 1 }))
    .filter((dot) => row.context.contains(dot) && !present.contains(dot));
  return encodeContextToken(
    { context: context.join(IntervalClock.of(requestDots)), timestamp, follows },
    token,
  );
}

export function behind(): Failure {
  return failure(
    Error_Code.BEHIND,
    "the nodes that can be reached lack a write of this key that the bookmark has seen: nothing was done. Try again later, or go on without the bookmark",
  );
}

/** The answer for a bucket that most owners do not know. The client may have written to it at the others. */
export function absentAtLeast<Answer extends { readonly $typeName: string }>(
  answer: Answer,
  { atLeast }: { readonly bucket: string; readonly atLeast?: AtLeast | undefined },
): Answer | Failure {
  if (atLeast === undefined) return answer;
  const covers = atLeast.context.length === 0;
  const mayReturn = atLeast.returnIfBehind && answer.$typeName === "coterie.v1.GetResponse";
  return covers || mayReturn ? { ...answer, covers } : behind();
}

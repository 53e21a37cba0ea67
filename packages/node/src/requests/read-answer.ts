import { ByteReader, ByteWriter, bytesEqual, type Token, toHex, xxh64 } from "@coterie/core";
import {
  causalityOf,
  decodeVersions,
  encodeContextToken,
  followedBy,
  highestTimestamp,
  isLive,
  live,
  loneVersionOf,
  timeOfWrite,
  type VersionSet,
} from "@coterie/versions";
import {
  Error_Code,
  type GetRequest,
  type GetResponse,
  type Receipt,
  type Sibling,
} from "@coterie/wire";
import { siblingOf } from "../local/wire/content.ts";
import { type Failure, failure } from "../local/wire/failure.ts";
import { ROOM_BYTES } from "../local/wire/message-room.ts";

const NOTHING = new Uint8Array(0);

/**
 * Makes the wire message for the result of a read: the values that are live at `nowMs`, and the context of the version
 * set.
 */
export function readAnswer(
  encoded: Uint8Array,
  attemptedAgain: readonly Uint8Array[],
  token: Token,
  receipt: Receipt,
  nowMs: number,
): GetResponse {
  const $typeName = "coterie.v1.GetResponse";
  const { siblings, context } = readOf(encoded, attemptedAgain, token, nowMs);
  return { $typeName, siblings, context, receipt, next: NOTHING, continues: false };
}

/** Most keys have one plain version. Its clock goes into the context as it is. */
export function readOf(
  encoded: Uint8Array,
  attemptedAgain: readonly Uint8Array[],
  token: Token,
  nowMs: number,
): Pick<GetResponse, "siblings" | "context"> {
  const lone = attemptedAgain.length === 0 ? loneVersionOf(encoded) : undefined;
  if (lone !== undefined && isLive(lone, nowMs)) {
    const { encodedContext: context, timestamp } = lone;
    return {
      siblings: [siblingOf(lone, timestamp.wallMs)],
      context: encodeContextToken({ context, timestamp, follows: [] }, token),
    };
  }
  const versions = decodeVersions(encoded);
  return {
    siblings: liveSiblings(versions, nowMs),
    context: contextOf(versions, attemptedAgain, token),
  };
}

export function liveSiblings(versions: VersionSet, nowMs: number): Sibling[] {
  return live(versions, nowMs).map((each) => siblingOf(each, timeOfWrite(each)));
}

/**
 * The context of what was read. It is empty if the key was never written, since the next write then replaces nothing.
 * It also names the operations that the client has repeated and that this read has seen. `isOf` says whether an
 * operation belongs to a request: one that changes a data type has several.
 */
export function contextOf(
  versions: VersionSet,
  attemptedAgain: readonly Uint8Array[],
  token: Token,
  isOf = (operation: string, request: string): boolean => operation === request,
): Uint8Array {
  if (versions.context.isEmpty) return NOTHING;
  const { context, siblings } = versions;
  const requests = attemptedAgain.map(toHex);
  // The operations of a request begin as its id does. So one pass over a big set finds all that may be among them.
  const starts = requests.length === 0 ? undefined : new Set(requests.map((id) => id.slice(0, 8)));
  const ids = starts
    ? siblings.map(({ operationId }) => operationId).filter((id) => starts.has(id.slice(0, 8)))
    : [];
  const met = requests.flatMap((request) => ids.filter((id) => isOf(id, request)));
  const seen = {
    context,
    timestamp: highestTimestamp(versions),
    follows: followedBy(siblings, met),
  };
  return encodeContextToken(seen, token);
}

/** Size of a sibling without its value. */
const SIBLING_BYTES = 64;

/**
 * Cuts the siblings of a read into several answers when they are too large for one. The node keeps no state between
 * answers: `next` names the set of siblings and how many of them the client has. If the set has changed since, the
 * answers begin again. Only the last answer has the context, because it covers all siblings.
 */
export function answerPart(
  whole: GetResponse,
  encoded: Uint8Array,
  { part }: Pick<GetRequest, "part">,
): GetResponse | Failure {
  const { siblings } = whole;
  const isFirst = part === undefined || part.length === 0;
  if (isFirst && siblings.reduce((sum, each) => sum + bytesOf(each), 0) <= ROOM_BYTES) return whole;
  if (part === undefined) {
    return failure(
      Error_Code.INVALID,
      `the key has ${siblings.length} concurrent values, which are too large for one answer, and the client cannot take several: read it with \`coterie get\`, and write one value in their place`,
    );
  }
  const { high, low } = xxh64(causalityOf(encoded));
  const state = new ByteWriter(16).uint32(high).uint32(low).varint(siblings.length).finish();
  const from = isFirst ? 0 : receivedBefore(part, state);
  let to = from;
  for (let bytes = 0; to < siblings.length; to++) {
    bytes += bytesOf(siblings[to]!);
    if (bytes > ROOM_BYTES && to > from) break;
  }
  const isLast = to === siblings.length;
  return {
    ...whole,
    siblings: siblings.slice(from, to),
    context: isLast ? whole.context : NOTHING,
    next: isLast ? NOTHING : new ByteWriter(24).raw(state).varint(to).finish(),
    continues: from > 0,
  };
}

/** How many siblings the client has. 0 if the set of siblings has changed. */
function receivedBefore(part: Uint8Array, state: Uint8Array): number {
  if (part.length <= state.length || !bytesEqual(part.subarray(0, state.length), state)) return 0;
  return new ByteReader(part.subarray(state.length)).varint();
}

function bytesOf({ value }: Sibling): number {
  return SIBLING_BYTES + value.length;
}

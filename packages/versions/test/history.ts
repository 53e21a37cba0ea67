import { below, pick, SeededRandom } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { followedBy } from "../src/follows.ts";
import type { HlcTimestamp } from "../src/hlc-timestamp.ts";
import { compareTimestamps, laterTimestamp, ZERO_TIMESTAMP } from "../src/hlc-timestamp.ts";
import { EMPTY_VERSIONS, findOperation, highestTimestamp, mergeVersions } from "../src/merge.ts";
import { mint, seenByRepeat } from "../src/mint.ts";
import { live, type Mode, type Version, type VersionSet } from "../src/version.ts";
import { ACTORS, operation } from "./arbitraries.ts";

interface Seen {
  readonly context: IntervalClock;
  readonly timestamp: HlcTimestamp;
  readonly follows: readonly string[];
  /** The operations whose values the client has really seen. */
  readonly operations: readonly string[];
}

interface Attempt {
  readonly operationId: string;
  readonly seen: Seen;
}

/** The result of a random history of one key. See `playHistory`. */
export interface History {
  /** Every set that a replica ever held or sent. */
  readonly sets: readonly VersionSet[];
  readonly minted: readonly Version[];
  /** Everything that the replicas hold in the end, merged. */
  readonly final: VersionSet;
  /** Operations that were seen by a client and then written over. */
  readonly replaced: ReadonlySet<string>;
}

/**
 * Plays a random history. Clients put at three replicas, with new and with old contexts, and retry operations at any of
 * them. Meanwhile sets arrive late, twice and out of order. So one operation is minted under several dots, and only
 * some of them are seen and replaced.
 *
 * A retry says that it is one. With `foreseen`, the first attempt also says that there may be others.
 */
export function playHistory(mode: Mode, seed: number, { foreseen = false } = {}): History {
  const random = new SeededRandom(seed);
  const rows: { set: VersionSet; lastOwnCounter: number | undefined }[] = ACTORS.map(() => ({
    set: EMPTY_VERSIONS,
    lastOwnCounter: undefined,
  }));
  const sets: VersionSet[] = [];
  const minted: Version[] = [];
  const attempts: Attempt[] = [];
  const contexts: Seen[] = [
    { context: IntervalClock.EMPTY, timestamp: ZERO_TIMESTAMP, follows: [], operations: [] },
  ];
  const replaced = new Set<string>();
  let counter = 0;

  const read = (): void => {
    const { set } = pick(random, rows);
    const operations = live(set, 0).map(({ operationId }) => operationId);
    const follows = followedBy(set.siblings);
    contexts.push({ context: set.context, timestamp: highestTimestamp(set), follows, operations });
  };

  const put = ({ operationId, seen }: Attempt, repeated: boolean): void => {
    const at = below(random, rows.length);
    const row = rows[at]!;
    for (const id of seen.operations) if (id !== operationId) replaced.add(id);
    const found = findOperation(row.set, operationId);
    if (found !== undefined) {
      const operations = [...seen.operations, operationId];
      const timestamp = laterTimestamp(seen.timestamp, found.timestamp);
      const request = { requestContext: seen.context, follows: seen.follows };
      contexts.push({ ...seenByRepeat(found, request), timestamp, operations });
      return;
    }
    counter += 1 + below(random, 2);
    const floor = laterTimestamp(highestTimestamp(row.set), seen.timestamp);
    const wallMs = 100 + below(random, 20);
    const { set, context, follows, version } = mint(mode, row, {
      dot: { actor: ACTORS[at]!, counter },
      timestamp:
        compareTimestamps({ wallMs, logical: 0 }, floor) > 0
          ? { wallMs, logical: 0 }
          : { wallMs: floor.wallMs, logical: floor.logical + 1 },
      requestContext: seen.context,
      follows: seen.follows,
      operationId,
      repeated,
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: undefined,
      value: new Uint8Array([minted.length]),
    });
    rows[at] = { set, lastOwnCounter: counter };
    sets.push(set);
    minted.push(version);
    const operations = [...seen.operations, operationId];
    contexts.push({ context, timestamp: version.timestamp, follows, operations });
  };

  for (let steps = 5 + below(random, 20); steps > 0; steps--) {
    const dice = below(random, 10);
    if (dice < 3) {
      const attempt = { operationId: operation(attempts.length + 1), seen: pick(random, contexts) };
      attempts.push(attempt);
      put(attempt, foreseen);
    } else if (dice < 5 && attempts.length > 0) {
      put(pick(random, attempts), true);
    } else if (dice < 8 && sets.length > 0) {
      const row = pick(random, rows);
      row.set = mergeVersions(mode, row.set, pick(random, sets));
      sets.push(row.set);
    } else {
      read();
    }
  }
  const final = rows.map(({ set }) => set).reduce((a, b) => mergeVersions(mode, a, b));
  return { sets, minted, final, replaced };
}

import { ByteWriter } from "@coterie/core";
import type { ReplicaRead } from "@coterie/quorum";
import { type Era, FIRST_ERA, JoinedParts } from "@coterie/versions";

/** One answer of a replica: a row, or a part of one that is too large for one message. */
export interface PartialRead {
  readonly read: ReplicaRead;
  /** Whether the row has more versions than the parts so far. */
  readonly hasMore: boolean;
}

/**
 * Reads the rest of a row whose `first` part has arrived. `ask` reads the next part. It gets the dots of the parts so
 * far, encoded, or no bytes to begin anew.
 *
 * All parts must be of one era. If the replica has taken part in a collection round since the first one, a version of
 * the first part may be deleted, and nothing in the later ones would show it. Then the read begins again.
 */
export async function readInParts(
  first: PartialRead,
  ask: (have: Uint8Array) => Promise<PartialRead>,
): Promise<ReplicaRead> {
  let joined = new JoinedParts();
  let era: Era | undefined;
  let recovering = false;
  for (let part = first; ;) {
    const { read, hasMore } = part;
    if (read.type !== "row" || read.versions === undefined) return read;
    const { era: theirs = FIRST_ERA } = read;
    if (era !== undefined && !isSame(era, theirs)) {
      era = undefined;
      joined = new JoinedParts();
      part = await ask(new Uint8Array());
      continue;
    }
    era = theirs;
    joined.add(read.versions);
    recovering ||= read.recovering;
    if (!hasMore) return { ...read, versions: joined.versions, recovering };
    const have = new ByteWriter(64);
    joined.have.encode(have);
    part = await ask(have.finish());
  }
}

function isSame(a: Era, b: Era): boolean {
  return a.swept === b.swept && a.lastClosed === b.lastClosed;
}

import { closeSync, existsSync, openSync, readSync } from "node:fs";

// The parts of SQLite's log. A header comes first. Then each page has a frame: its header and its contents. The last
// frame of a commit has the size of the database, the others have 0 there. Each checksum continues the one before it.
export const LOG_HEADER_BYTES = 32;
export const FRAME_HEADER_BYTES = 24;
const LOG_SALTS_AT = 16;
const LOG_SUM_AT = 24;
const SIZE_AT = 4;
const SALTS_AT = 8;
const SUM_AT = 16;

/** After this many frames with other salts, the rest is from before the log began anew, and not damaged. */
const STRANGE_MAX = 4;

/** A checksum of SQLite. */
type Sum = readonly [number, number];

/**
 * Whether a log has lost commits that were on the disk. SQLite takes the first frame with a wrong checksum for the end
 * of the log, because that is how an interrupted commit looks. `frames`: how many it has found.
 *
 * A commit that another one has continued was complete before that one began. So it can lie behind the end only if the
 * log was damaged. These harmless remains have no such commit:
 * - a commit that a power cut has interrupted, or whose sync has failed: the next one is written over it
 * - frames from before the log began anew: they have other salts
 *
 * The last commit of all is not missed, because it looks like an interrupted one. The log must come from a store whose
 * commits wait for the disk. Otherwise a power cut can leave holes before complete commits.
 */
export function hasLostCommits(log: string, frames: number, pageBytes: number): boolean {
  if (!existsSync(log)) return false;
  const handle = openSync(log, "r");
  try {
    // A sector that cannot be read is none of SQLite's business here, as long as it lies behind the end of the log.
    const readAt = (at: number, bytes: Buffer): boolean => {
      try {
        return readSync(handle, bytes, 0, bytes.length, at) === bytes.length;
      } catch {
        return false;
      }
    };
    const frameAt = (frame: number): number =>
      LOG_HEADER_BYTES + frame * (FRAME_HEADER_BYTES + pageBytes);
    const header = Buffer.alloc(LOG_HEADER_BYTES);
    let last = Buffer.alloc(FRAME_HEADER_BYTES);
    let next = Buffer.alloc(FRAME_HEADER_BYTES);
    const page = Buffer.alloc(pageBytes);
    if (!readAt(0, header) || !readAt(frameAt(frames), last)) return false;
    // SQLite ignores the whole log if its header is damaged. The first frame has the same salts.
    const isWhole = equal(sumOf(header.subarray(0, LOG_SUM_AT), [0, 0]), sumAt(header, LOG_SUM_AT));
    const salts = Buffer.from(
      isWhole ? header.subarray(LOG_SALTS_AT, LOG_SUM_AT) : last.subarray(SALTS_AT, SUM_AT),
    );
    let strange = 0;
    for (let frame = frames + 1; strange < STRANGE_MAX && readAt(frameAt(frame), next); frame++) {
      strange = salts.equals(next.subarray(SALTS_AT, SUM_AT)) ? 0 : strange + 1;
      const endsCommit = last.readUInt32BE(SIZE_AT) > 0;
      const areCurrent = [last, next].every((each) =>
        salts.equals(each.subarray(SALTS_AT, SUM_AT)),
      );
      if (endsCommit && areCurrent && readAt(frameAt(frame) + FRAME_HEADER_BYTES, page)) {
        const sum = sumOf(page, sumOf(next.subarray(0, SALTS_AT), sumAt(last, SUM_AT)));
        if (equal(sum, sumAt(next, SUM_AT))) return true;
      }
      [last, next] = [next, last];
    }
    return false;
  } finally {
    closeSync(handle);
  }
}

function sumAt(header: Buffer, at: number): Sum {
  return [header.readUInt32BE(at), header.readUInt32BE(at + 4)];
}

function equal(a: Sum, b: Sum): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

/** Continues a checksum. SQLite adds words in the byte order of the machine, which is little-endian wherever we run. */
function sumOf(bytes: Buffer, from: Sum): Sum {
  let [first, second] = from;
  for (let at = 0; at < bytes.length; at += 8) {
    first = (first + bytes.readUInt32LE(at) + second) >>> 0;
    second = (second + bytes.readUInt32LE(at + 4) + first) >>> 0;
  }
  return [first, second];
}

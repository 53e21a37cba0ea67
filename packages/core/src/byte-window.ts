const BYTES_MIN = 64 << 10;
const BYTES_MAX = 32 << 20;

/** A call that is under way in a `ByteWindow`. */
export interface CallInWindow {
  readonly expectedBytes: number;
  readonly arrivedBefore: number;
}

/** What a call that was answered shows about its link. */
export interface LinkSample {
  /** The call and its reply. */
  readonly bytes: number;
  readonly tookMs: number;
  /** How long a call should take: the round trip, and the time for which it may wait behind others. */
  readonly targetMs: number;
}

/**
 * Limits the bytes that are under way on a link, in both directions together. There are enough to keep the link busy,
 * and so few that no call waits long behind the others. One call may always be under way, however large it is.
 *
 * Like TCP Vegas, it measures how many bytes have arrived while a call was under way. The window is what the link
 * carries at that rate in the target time.
 */
export class ByteWindow {
  readonly #headroom: number;
  #bytes: number;
  /** The calls that are under way, and the replies that they are expected to get. */
  #underWayBytes = 0;
  /** All calls that were answered, and their replies. */
  #arrivedBytes = 0;

  /** `headroom`: after a call that was alone, the window may be this many times what the link has carried. */
  constructor(bytes: number, headroom = 1) {
    this.#bytes = bytes;
    this.#headroom = headroom;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#underWayBytes === 0;
  }

  hasRoomFor(bytes: number): boolean {
    return this.isEmpty || this.#underWayBytes + bytes <= this.#bytes;
  }

  /** For a link that may have become slower. */
  shrinkTo(bytes: number): void {
    this.#bytes = Math.min(this.#bytes, bytes);
  }

  /** `expectedBytes` is a whole number. */
  begin(expectedBytes: number): CallInWindow {
    this.#underWayBytes += expectedBytes;
    return { expectedBytes, arrivedBefore: this.#arrivedBytes };
  }

  /** Only a call that was answered has a sample. */
  end({ expectedBytes, arrivedBefore }: CallInWindow, sample?: LinkSample): void {
    this.#underWayBytes -= expectedBytes;
    if (sample === undefined) return;
    const { bytes, tookMs, targetMs } = sample;
    this.#arrivedBytes += bytes;
    const arrivedBytes = this.#arrivedBytes - arrivedBefore;
    const fitting = (arrivedBytes * targetMs) / Math.max(tookMs, 1);
    if (tookMs > targetMs) {
      this.#bytes = Math.max(BYTES_MIN, Math.min(this.#bytes, fitting));
    } else {
      // A burst may be faster than the link, so the window grows at most fourfold in a round trip.
      const room = arrivedBytes === bytes ? this.#headroom * fitting : fitting;
      const grown = Math.min(room, this.#bytes + 3 * bytes, BYTES_MAX);
      this.#bytes = Math.max(this.#bytes, grown);
    }
  }
}

/** The size to expect of the next reply: the largest of the recent ones. */
export function expectedReplyBytes(expectedBefore: number | undefined, lastBytes: number): number {
  return Math.max(lastBytes, 0.8 * (expectedBefore ?? 0));
}

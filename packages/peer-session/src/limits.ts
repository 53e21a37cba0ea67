import { TRAFFIC } from "@coterie/core";

const { session } = TRAFFIC;

/** The longest that timers can wait, 24 days. */
export const TIMEOUT_MS_MAX = 0x7fff_ffff;

/**
 * How much longer than its timeout a link waits for the reply to a transfer. It matters only if the peer keeps the
 * session alive, and does not time its own work.
 */
export const TRAVEL_MS_MAX = 300_000;

/** Calls and replies of this size wait in a queue of their own, and have frames of their own. */
export const LARGE_BYTES = 32 * 1024;

/** A frame that takes this long to arrive is on a thin link. The receiver then says so at this interval. */
export const SLOW_FRAME_MS = 50;
/** The bytes of such a frame count as moving for this time after their last sign. TCP needs it to repeat a packet. */
export const MOVING_MS = 300;

/** The time to allow for sending and storing a large value, as long as nothing is known of its progress. */
export function transferMs(bytes: number): number {
  return bytes < LARGE_BYTES ? 0 : bytes / 1_024;
}

/**
 * The least time with which a call may begin, if such calls take `tookMs` at present. With less, a write would probably
 * end in doubt. What is beyond `gate.workMs` was spent waiting at a gate, which a call with less time leaves earlier.
 */
export function neededMs(tookMs: number, bytes = 0): number {
  return 2 * Math.min(tookMs, TRAFFIC.gate.workMs) + transferMs(bytes);
}

/** The limits and times of a link. All times in milliseconds. */
export interface LinkLimits {
  /**
   * The longest time for one attempt to connect, until the other side's hello arrives. Lower values give up too early
   * on slow networks. With higher ones, the link stays longer with a stuck connection.
   */
  readonly connectTimeoutMs: number;
  /** The pause before the second attempt. It doubles after each further one. */
  readonly backoffMs: number;
  /** The longest pause between attempts. A peer that has come back is noticed after this time at the latest. */
  readonly backoffMaxMs: number;
  /**
   * After this time without data an empty frame is sent. Lower values find a dead peer sooner, but wake idle machines
   * more often.
   */
  readonly heartbeatMs: number;
  /**
   * A session is broken if nothing arrives for this time. At least three heartbeats, so that one late frame does not
   * break it.
   */
  readonly silenceMs: number;
  /** The highest number of calls that were sent and not answered. Further calls wait in the link. */
  readonly inFlightMax: number;
  /** The highest number of waiting calls. A further one ends as `notSent`. */
  readonly queuedMax: number;
  /** The highest number of urgent calls that wait. The same number may be in flight beyond `inFlightMax`. */
  readonly urgentMax: number;
  /** The highest total size of the calls that wait or are in flight. */
  readonly heldBytesMax: number;
  /**
   * The largest size of one call. A larger one ends as `notSent`. Must be below what the transport takes in one
   * message.
   */
  readonly callBytesMax: number;
  readonly frameCallsMax: number;
  /**
   * A call that would make a frame larger than this goes into the next one, so that a large value delays little behind
   * it.
   */
  readonly frameBytesMax: number;
  /**
   * How long after its deadline a call without a reply still counts as in flight. In this time its reply is reported as
   * late.
   */
  readonly lateMs: number;
}

export const LINK_LIMITS: LinkLimits = {
  connectTimeoutMs: 2000,
  backoffMs: 50,
  backoffMaxMs: 1000,
  heartbeatMs: session.heartbeatMs,
  silenceMs: session.silenceMs,
  inFlightMax: session.inFlightMax,
  queuedMax: session.queuedMax,
  urgentMax: session.urgentMax,
  heldBytesMax: session.heldBytesMax,
  callBytesMax: session.callBytesMax,
  frameCallsMax: 256,
  frameBytesMax: session.frameBytesMax,
  lateMs: 30_000,
};

/** The limits and times of a session server. All times in milliseconds. */
export interface ServerLimits {
  /** A session is closed if its first frame does not arrive within this time. */
  readonly helloTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly silenceMs: number;
  /**
   * At this number of calls the server stops reading from a session. A call counts until its reply is written. Higher
   * than `inFlightMax + urgentMax` of the links, so that a link reaches its own limit first, and its urgent calls are
   * read.
   */
  readonly inFlightMax: number;
  /** At this total size of those calls and their replies, the server stops reading as well. */
  readonly heldBytesMax: number;
  /** The largest size of one reply. A larger one is replaced by a rejection. */
  readonly replyBytesMax: number;
  readonly frameRepliesMax: number;
  readonly frameBytesMax: number;
  /** The timeout of calls that have none. */
  readonly timeoutMsDefault: number;
}

export const SERVER_LIMITS: ServerLimits = {
  helloTimeoutMs: 5000,
  heartbeatMs: session.heartbeatMs,
  silenceMs: session.silenceMs,
  inFlightMax: session.serverInFlightMax,
  heldBytesMax: session.heldBytesMax,
  replyBytesMax: session.callBytesMax,
  frameRepliesMax: 256,
  frameBytesMax: session.frameBytesMax,
  timeoutMsDefault: TRAFFIC.sdk.timeoutMs,
};

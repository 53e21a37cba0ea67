import type { Identity } from "@coterie/core";

/**
 * A frame of the side that connects. The first one carries `hello`. A frame without hello and requests is a heartbeat.
 */
export interface RequestFrame<Hello, Call> {
  hello?: Hello | undefined;
  requests: Call[];
  /** The session is idle until a frame comes without this. Only if the hellos have agreed on a pace for that. */
  idle?: boolean | undefined;
}

/**
 * A frame of the side that accepts. The first one carries `hello`. A frame without hello and responses is a heartbeat.
 */
export interface ResponseFrame<Hello, Reply> {
  hello?: Hello | undefined;
  responses: Reply[];
  /** A frame of the other side is arriving slowly. */
  receiving?: boolean | undefined;
  /** How many calls the other side should have running at most. Undefined: any number. */
  window?: number | undefined;
  /** How long work waits in the queues of this side. Undefined: it is not busy. */
  queueMs?: number | undefined;
}

/** What a link needs in a call. It sets both fields in its own copy, and does not change the caller's object. */
export interface AnyCall {
  /** Unique among the calls in flight of one session. 32 bits, unsigned. */
  id: number;
  /** How much longer the caller waits at the time of sending. In whole milliseconds, at least 1. */
  timeoutMs: number;
}

/** What a session server needs in a reply. It sets the id. */
export interface AnyReply {
  id: number;
}

/**
 * One end of a stream of frames in both directions. Frames arrive in the order in which they were sent, and none is
 * skipped. A transport that loses a frame closes the channel.
 */
export interface Channel<Out> {
  /** Who the other end has proved to be. Known from its first frame on. Undefined on connections without encryption. */
  readonly identity?: Identity | undefined;
  /** What keeps a dialled channel from opening, if the transport knows more than that nothing has arrived. */
  readonly obstacle?: string | undefined;
  /**
   * Sends one frame, which belongs to the transport from then on. `written` is called once, when the transport can take
   * the next frame. It is never called from inside `send` or after `closed`. Callers send only a few frames before they
   * wait for `written`.
   *
   * Throws if the frame cannot be encoded or is too large for the transport. Then nothing of it was sent, and the
   * channel can still be used.
   */
  send(frame: Out, written: () => void): void;
  /** Stops reading. One or two frames that have already arrived may still be delivered. */
  pause(): void;
  resume(): void;
  /**
   * Ends the session. This end gets no further events. What the accepting end has written still arrives before the
   * close, because a refusal must arrive. What the connecting end has written may be dropped. `lacksReplies`: calls of
   * the other end stay unanswered, so it must not take the close for a success.
   */
  close(reason: string, lacksReplies?: boolean): void;
}

/** The events of a channel. Never called from inside `dial`, `accept` or `send`. */
export interface ChannelEvents<In> {
  frame(frame: In): void;
  /** Data is arriving. A large frame may take long on a slow link, and meanwhile the other end is not silent. */
  receiving?(): void;
  /** The other end will send nothing more, but still reads. Without this method, such an end counts as gone. */
  ended?(): void;
  /** The session is over, for any reason. This is the last event. It does not follow this end's own `close`. */
  closed(reason: string): void;
}

/** The side of a transport that connects. */
export interface Dialer<Out, In> {
  /**
   * Opens a new channel that shares nothing with earlier ones, because an earlier connection may be dead or stuck.
   * Never throws. Errors arrive as `closed`. While `isCostly` returns true, the transport may compress frames.
   */
  dial(address: string, events: ChannelEvents<In>, isCostly?: () => boolean): Channel<Out>;
  /** If `address` has a host name, returns the addresses that the dials so far have found for it. */
  addressesOf?(address: string): readonly string[];
  /** Ends work that outlives channels, such as the lookup of a host name. Call it when all links are closed. */
  close?(): void;
}

/** Gets each incoming session of a transport. `SessionServer` is one. */
export interface Listener<Out, In> {
  /** `from` is the address of the other end, for messages. */
  accept(channel: Channel<Out>, from: string): ChannelEvents<In>;
}

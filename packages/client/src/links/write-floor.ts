import type { Clock } from "@coterie/core";

const OLD_MS = 2_000;

/** The fields of a write by which it wins over the writes that its store has given up: see PutRequest. */
export interface FloorOrder {
  readonly knownVersion: number;
  readonly voidBelow: number | undefined;
  /** To be called when the call ends in doubt. Later writes then make it void. */
  noteDoubt(): void;
}

/**
 * The highest version of any linearizable key that this client has heard of. A write can name it in place of the
 * version of its key: see `since_version` of PutRequest. Any number is safe.
 */
export class WriteFloor {
  readonly #clock: Clock;
  #version = 0;
  /** Above the floors of all calls in doubt. One number serves all keys, because a void write is only sent anew. */
  #voidBelow: number | undefined;
  #renewedMs = Number.NEGATIVE_INFINITY;
  /** Whether the nodes take `since_version`. */
  isTaken = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether the store has not written lately, so that other clients may have come far beyond its floor. */
  get isOld(): boolean {
    return this.#clock.monotonicMs() - this.#renewedMs > OLD_MS;
  }

  /** For a write that begins now. */
  order(): FloorOrder {
    const knownVersion = this.#version;
    const noteDoubt = (): void => {
      this.#voidBelow = Math.max(this.#voidBelow ?? 0, knownVersion + 1);
      this.raise(this.#voidBelow);
    };
    return { knownVersion, voidBelow: this.#voidBelow, noteDoubt };
  }

  /** Takes what a node tells with the topology. That node knows only of the keys that it has coordinated. */
  learn(newestVersion: number | undefined): void {
    this.isTaken ||= newestVersion !== undefined;
    this.raise(newestVersion);
  }

  raise(version = 0): void {
    this.#version = Math.max(this.#version, version);
  }

  /** To be called after a write, which gets the newest version that its coordinator knows. */
  renew(): void {
    this.#renewedMs = this.#clock.monotonicMs();
  }
}

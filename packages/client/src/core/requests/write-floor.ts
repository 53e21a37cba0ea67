import type { Clock } from "@coterie/core";

const OLD_MS = 2_000;

/**
 * The highest version of any linearizable key that this client has heard of. A write can name it in place of the
 * version of its key: see `since_version` of PutRequest. Any number is safe.
 */
export class WriteFloor {
  readonly #clock: Clock;
  #version: number | undefined;
  #renewedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Undefined if the nodes take no floors. */
  get version(): number | undefined {
    return this.#version;
  }

  /** A key may have changed so often since that it could not tell what became of a write whose answer was lost. */
  get isOld(): boolean {
    return this.#clock.monotonicMs() - this.#renewedMs > OLD_MS;
  }

  /** Takes what a node tells with the topology. */
  learn(newestVersion: number | undefined): void {
    this.#version ??= newestVersion;
    this.raise(newestVersion ?? 0);
    this.renew();
  }

  raise(version: number): void {
    this.#version &&= Math.max(this.#version, version);
  }

  /** To be called after a write, which gets the newest version that its coordinator knows. */
  renew(): void {
    this.#renewedMs = this.#clock.monotonicMs();
  }
}

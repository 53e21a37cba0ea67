import type { NodeId } from "@coterie/core";
import type { Scenario } from "@coterie/simulator/scenario";

const PAUSE_MS = 150;

/** A client that reads the feed again and again, and drops no repeats. */
export class Follower {
  /** Each key as often as it came. */
  readonly heard: string[] = [];
  #cursor: Uint8Array | undefined;

  constructor(scenario: Scenario, client: string, home: () => NodeId) {
    const ask = async (): Promise<void> => {
      const page = await scenario.client(client).via(home()).inBackground.readFeed(this.#cursor);
      this.heard.push(...(page?.keys ?? []));
      this.#cursor = page?.cursor ?? this.#cursor;
      scenario.world.time.after(PAUSE_MS, () => void ask());
    };
    void ask();
  }

  get hasBegun(): boolean {
    return this.#cursor !== undefined;
  }

  /** Each key once, sorted. */
  get keys(): string[] {
    return [...new Set(this.heard)].sort();
  }
}

import { signal } from "@preact/signals";
import type { Selection } from "../stage/cluster-picture.ts";
import type { ClusterLook, KeyLook } from "./cluster-look.ts";
import { changesBetween, type News } from "./news.ts";

const PAUSE_MS = 1_000;
const NEWS_MAX = 50;

interface TimedNews extends News {
  readonly number: number;
  readonly at: Date;
}

/** What the page knows of the cluster. It asks the command that has opened it, again and again. */
class Console {
  readonly look = signal<ClusterLook | undefined>(undefined);
  /** Why there is no newer look. Empty: the last one is new. */
  readonly failure = signal("");
  readonly news = signal<readonly TimedNews[]>([]);
  readonly selection = signal<Selection | undefined>(undefined);
  /** The key that the visitor has asked for. */
  readonly key = signal<KeyLook | undefined>(undefined);
  readonly keyFailure = signal("");
  #number = 0;
  /** Number of times that the visitor has chosen what to see. Answers to earlier questions come too late. */
  #choices = 0;

  async watch(): Promise<void> {
    for (;;) {
      // Nobody looks at a page in the background, and each look costs the cluster some calls.
      if (!document.hidden) await this.#see();
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  explain(bucket: string, key: string, group = ""): Promise<void> {
    this.#choices++;
    return this.#showKey(bucket, key, group);
  }

  forgetKey(): void {
    this.#choices++;
    this.key.value = undefined;
  }

  async #showKey(bucket: string, key: string, group = ""): Promise<void> {
    const choice = this.#choices;
    const asked = new URLSearchParams({ bucket, key, group });
    try {
      const look = await ask<KeyLook>(`key.json?${asked}`);
      if (choice !== this.#choices) return;
      this.key.value = look;
      this.keyFailure.value = "";
    } catch (error) {
      if (choice !== this.#choices) return;
      this.key.value = undefined;
      this.keyFailure.value = (error as Error).message;
    }
  }

  async #see(): Promise<void> {
    try {
      const look = await ask<ClusterLook>("cluster.json");
      const before = this.look.value;
      const changes = before === undefined ? [] : changesBetween(before, look);
      if (changes.length > 0) {
        const at = new Date();
        const news = changes.map((change) => ({ ...change, at, number: this.#number++ }));
        this.news.value = [...news.reverse(), ...this.news.value].slice(0, NEWS_MAX);
      }
      this.look.value = look;
      this.failure.value = "";
      const { value: shown } = this.key;
      // The replicas of a key change as well.
      if (shown !== undefined) await this.#showKey(shown.bucket, shown.key, shown.group);
    } catch (error) {
      this.failure.value = (error as Error).message;
    }
  }
}

/** The secret stands in the address behind "#", which browsers send to nobody. */
async function ask<T>(path: string): Promise<T> {
  const headers = { Authorization: `Bearer ${location.hash.slice(1)}` };
  let response: Response;
  try {
    response = await fetch(path, { headers });
  } catch {
    throw new Error(
      "“coterie console” has ended. Start it again, and open the address that it prints.",
    );
  }
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.error ?? `the answer has status ${response.status}`);
  return answer as T;
}

export const cluster = new Console();

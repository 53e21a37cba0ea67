import { signal } from "@preact/signals";
import { ask } from "./ask.ts";
import type { ClusterLook, Sample } from "./cluster-look.ts";
import { changesBetween, grouped, type News } from "./news.ts";

const PAUSE_MS = 1_000;
const NEWS_MAX = 50;
const KEEP_MS = 15 * 60_000;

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
  readonly samples = signal<readonly Sample[]>([]);
  #number = 0;

  async watch(): Promise<void> {
    for (;;) {
      await this.#see();
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  async #addSamples(): Promise<void> {
    const known = this.samples.value;
    const added = await ask<Sample[]>(`history.json?after=${known.at(-1)?.number ?? 0}`);
    if (added.length === 0) return;
    const [fromMs, untilMs] = [added.at(-1)!.atMs - KEEP_MS, added[0]!.atMs];
    this.samples.value = [
      ...known.filter(({ atMs }) => atMs >= fromMs && atMs < untilMs),
      ...added,
    ];
  }

  async #see(): Promise<void> {
    try {
      await this.#addSamples();
      const look = await ask<ClusterLook>("cluster.json");
      const before = this.look.value;
      const changes = before === undefined ? [] : grouped(changesBetween(before, look));
      if (changes.length > 0) {
        const at = new Date();
        const news = changes.map((change) => ({ ...change, at, number: this.#number++ }));
        this.news.value = [...news.reverse(), ...this.news.value].slice(0, NEWS_MAX);
      }
      this.look.value = look;
      this.failure.value = "";
    } catch (error) {
      this.failure.value = (error as Error).message;
    }
  }
}

export const cluster = new Console();

import { signal } from "@preact/signals";
import { type Answer, useAnswer } from "./answer.ts";
import { ask } from "./ask.ts";
import type { ClusterAnswer, ClusterLook, Sample } from "./cluster-look.ts";
import { changesBetween, grouped, type News } from "./news.ts";

const PAUSE_MS = 1_000;
const NEWS_MAX = 50;
const KEEP_MS = 15 * 60_000;

interface TimedNews extends News {
  readonly number: number;
  readonly at: Date;
}

/** What the page has learned about the past of the cluster. */
class Console {
  readonly news = signal<readonly TimedNews[]>([]);
  readonly samples = signal<readonly Sample[]>([]);
  #number = 0;
  #look: ClusterLook | undefined;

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

  /** Asks for the latest look, and notes what has changed since the last one. */
  async see(): Promise<ClusterAnswer> {
    await this.#addSamples();
    const look = await ask<ClusterAnswer>("cluster.json");
    const changes = this.#look === undefined ? [] : grouped(changesBetween(this.#look, look));
    if (changes.length > 0) {
      const at = new Date();
      const news = changes.map((change) => ({ ...change, at, number: this.#number++ }));
      this.news.value = [...news.reverse(), ...this.news.value].slice(0, NEWS_MAX);
    }
    this.#look = look;
    return look;
  }
}

export const cluster = new Console();

export function useCluster(): Answer<ClusterAnswer> {
  return useAnswer("cluster.json", {
    request: () => cluster.see(),
    ageOf: ({ ageMs }) => ageMs,
    pauseMs: PAUSE_MS,
    // The title of a hidden tab shows the headline.
    inBackground: true,
  });
}

import { systemTimers } from "@coterie/core";
import { type StorageCondition, type StorageNode, VERSION, withinTime } from "@coterie/node";
import { type DiskSpace, diskSpaceOf } from "@coterie/storage-sqlite";
import { collectDefaultMetrics, Registry } from "prom-client";
import type { NodeSettings } from "../config/node-settings.ts";
import type { TlsCondition } from "../node-certificates.ts";
import { conditionMetrics } from "./condition-metrics.ts";
import { type OpenPages, openPages, type Page } from "./http-pages.ts";
import { RequestTally } from "./request-tally.ts";

/** The disk may hang. Then a scrape has what is known without it. */
const DISK_MS = 1_000;

/** Metrics of prom-client that look at each open connection. */
const COSTLY = ["resources", "handles", "requests"].flatMap((what) => [
  `nodejs_active_${what}`,
  `nodejs_active_${what}_total`,
]);

interface Stored {
  readonly storage: StorageCondition;
  readonly disk: DiskSpace;
}

/**
 * The metrics and the health of a node, for Prometheus and whoever restarts processes. The pages are there before the
 * node has read its data, and until it has stopped.
 */
export class StatusPages {
  readonly requests = new RequestTally();
  readonly #config: NodeSettings;
  readonly #diskMs: number;
  readonly #process = new Registry();
  #node: StorageNode | undefined;
  #tls: () => TlsCondition | undefined = () => undefined;
  #pages: OpenPages | undefined;
  /** What was asked of the disk and is not answered yet. Scrapes share it, so that they do not pile up. */
  #asked: Promise<Stored | undefined> | undefined;
  /**
   * Partitions that lacked data when the disk last answered. Undefined: it has not answered since the node is ready.
   */
  #recovering: number | undefined;

  private constructor(config: NodeSettings, diskMs: number) {
    this.#config = config;
    this.#diskMs = diskMs;
    collectDefaultMetrics({ register: this.#process });
    for (const name of COSTLY) this.#process.removeSingleMetric(name);
  }

  /** Throws `StartFailure`. */
  static async open(
    config: NodeSettings,
    address: string,
    onFault: (error: unknown, doing: string) => void,
    diskMs = DISK_MS,
  ): Promise<StatusPages> {
    const status = new StatusPages(config, diskMs);
    const pages = new Map<string, () => Page | Promise<Page>>([
      ["/metrics", () => status.#metrics()],
      ["/livez", () => ({ status: 200, text: "ok\n" })],
      ["/readyz", () => status.#readiness()],
      ["/readyz/data", () => status.#dataReadiness()],
    ]);
    status.#pages = await openPages(address, pages, onFault);
    return status;
  }

  get address(): string {
    return this.#pages!.address;
  }

  /** From now on, the pages are about this node. */
  show(node: StorageNode, tls: () => TlsCondition | undefined = () => undefined): void {
    this.#node = node;
    this.#tls = tls;
  }

  close(): void {
    this.#pages?.close();
  }

  get #whyNotReady(): string | undefined {
    return this.#node === undefined
      ? "this node is reading its data"
      : this.#node.monitoring.whyNotReady;
  }

  #readiness(): Page {
    const whyNotReady = this.#whyNotReady;
    return whyNotReady === undefined
      ? { status: 200, text: "ok\n" }
      : { status: 503, text: `${whyNotReady}\n` };
  }

  /**
   * For programs that restart one node after the other, such as Kubernetes. While this node lacks data, the others have
   * the only copies.
   */
  async #dataReadiness(): Promise<Page> {
    const ready = this.#readiness();
    if (ready.status !== 200) {
      this.#recovering = undefined;
      return ready;
    }
    // A slow disk says nothing about the data, so the last answer holds.
    await withinTime(systemTimers, this.#diskMs, [this.#askDisk(this.#node!)]);
    if (this.#recovering === 0) return ready;
    if (this.#recovering === undefined) {
      return { status: 503, text: "the disk has not said yet whether data is missing\n" };
    }
    const what = `${this.#recovering} partitions of this node still lack data`;
    return { status: 503, text: `${what}: do not stop another node before they have it\n` };
  }

  async #metrics(): Promise<Page> {
    const parts = [this.requests.render(), await this.#process.metrics()];
    if (this.#node !== undefined) parts.unshift(await this.#condition(this.#node));
    return { status: 200, text: parts.join("\n"), type: this.#process.contentType };
  }

  async #condition(node: StorageNode): Promise<string> {
    const [[stored], consumers] = await Promise.all([
      withinTime(systemTimers, this.#diskMs, [this.#askDisk(node)]),
      node.monitoring.consumers(),
    ]);
    return conditionMetrics({
      id: node.id,
      version: VERSION,
      isReady: this.#whyNotReady === undefined,
      comparisonIntervalS: this.#config["repair-interval-s"],
      tls: this.#tls(),
      node: node.monitoring.node(),
      storage: stored?.storage,
      disk: stored?.disk,
      consumers,
    }).metrics();
  }

  #askDisk(node: StorageNode): Promise<Stored | undefined> {
    this.#asked ??= Promise.all([node.monitoring.storage(), diskSpaceOf(this.#config.data)])
      .then(
        ([storage, disk]) => {
          this.#recovering = storage.recoveringPartitions;
          return { storage, disk };
        },
        // The shards are closed, or the disk is gone.
        () => undefined,
      )
      .finally(() => {
        this.#asked = undefined;
      });
    return this.#asked;
  }
}

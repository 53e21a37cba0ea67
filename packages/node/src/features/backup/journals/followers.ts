import { ByteReader, ByteWriter } from "@coterie/core";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { lastBackupMs, recordBackup } from "../common/last-backup.ts";

/** Times are by the cluster's clock. */
interface Follower {
  /** The first time of its last whole mark. Before the first one: when it first called. */
  readonly sinceMs: number;
  readonly calledMs: number;
  readonly hasMark: boolean;
  readonly hasEnded: boolean;
}

export interface FollowerState extends Pick<Follower, "hasMark" | "hasEnded"> {
  readonly id: string;
  readonly lagMs: number;
  readonly silentMs: number;
}

const META = "follower/";
/** After a restart, a lag is too long by this much at most, until the follower calls. */
const SAVE_MS = 60_000;
const FORGET_MS = 30 * 86_400_000;

/**
 * What this node knows of the backups that follow the cluster, for metrics and status. A follower is remembered beyond
 * its lease, because the alert must go on while it is dead. One that was ended is remembered with a lag of 0, which
 * overrules the nodes that have missed its end.
 */
export class Followers {
  readonly #parts: CoreWith<"store" | "clockCheck">;
  readonly #known = new Map<string, Follower>();
  readonly #saved = new Map<string, Follower>();

  constructor(parts: CoreWith<"store" | "clockCheck">) {
    this.#parts = parts;
  }

  async load(): Promise<void> {
    for (const { key, value } of await this.#parts.store.meta(META)) {
      const reader = new ByteReader(value);
      const times = { sinceMs: reader.varint(), calledMs: reader.varint() };
      const follower = { hasMark: reader.uint8() === 1, hasEnded: reader.uint8() === 1, ...times };
      this.#known.set(key.slice(META.length), follower);
    }
  }

  list(): FollowerState[] {
    const nowMs = this.#nowMs;
    const states = [...this.#known].map(([id, { sinceMs, calledMs, hasMark, hasEnded }]) => {
      const lagMs = hasEnded ? 0 : Math.max(0, nowMs - sinceMs);
      return { id, lagMs, silentMs: Math.max(0, nowMs - calledMs), hasMark, hasEnded };
    });
    return states.filter(({ silentMs }) => silentMs < FORGET_MS);
  }

  /** A follower has called. `markMs` is 0 if it has named no whole mark. Throws `StoreFailure`. */
  async note(id: string, markMs: number): Promise<void> {
    const calledMs = this.#nowMs;
    const known = this.#known.get(id);
    const before = known?.hasEnded ? undefined : known;
    const hasMark = markMs > 0 || before?.hasMark === true;
    // A base that is tried again and again protects nothing, so work on it does not end the lag.
    const sinceMs = markMs || (before?.sinceMs ?? calledMs);
    await this.#set(id, { sinceMs, calledMs, hasMark, hasEnded: false });
  }

  /** Throws `StoreFailure`. */
  async end(id: string): Promise<void> {
    const known = this.#known.get(id);
    if (known !== undefined) await this.#set(id, { ...known, hasEnded: true });
  }

  async #set(id: string, follower: Follower): Promise<void> {
    const { store } = this.#parts;
    const { sinceMs, calledMs, hasMark, hasEnded } = follower;
    this.#known.set(id, follower);
    const saved = this.#saved.get(id);
    const isSame = saved?.hasMark === hasMark && saved.hasEnded === hasEnded;
    if (isSame && Math.abs(calledMs - saved.calledMs) < SAVE_MS) return;
    const writer = new ByteWriter(24).varint(sinceMs).varint(calledMs);
    await store.putMeta(META + id, writer.uint8(Number(hasMark)).uint8(Number(hasEnded)).finish());
    this.#saved.set(id, follower);
    if (hasMark && sinceMs > (await lastBackupMs(store))) await recordBackup(store, sinceMs);
    for (const [other, { calledMs: thenMs }] of this.#known) {
      if (calledMs - thenMs < FORGET_MS) continue;
      this.#known.delete(other);
      this.#saved.delete(other);
      await store.putMeta(META + other, undefined);
    }
  }

  get #nowMs(): number {
    return Math.floor(this.#parts.clockCheck.likeliestMs);
  }
}

import { below, pick, randomBytes, toHex } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { type ClientReply, Error_Code, type Sibling } from "@coterie/wire";
import { ABSENT, FeedChecker, type FollowedKey } from "../../checkers/feed.ts";
import type { Violation } from "../../checkers/violation.ts";
import { bytesOf, textOf } from "../client-answer.ts";
import { createBucket } from "../create-bucket.ts";
import { LifecycleClient, type LifecycleParts } from "../lifecycle/lifecycle-client.ts";
import { ExpiryCauses } from "./expiry-causes.ts";

const BUCKET: Bucket = { name: "followed", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "siblings" };
const bucket = BUCKET.name;
const PATIENCE_MS = 3_600_000;
const LAST_TRIES = 200;
const LOOK_MS = 50;
/** In one of this many seeds, journals are trimmed during the run. */
const TRIMMING_SHARE = 3;
const SHORT_KEEP_MS = 1_000;

interface Consumer {
  readonly pauseMsMax: number;
  following:
    | { cursor: Uint8Array; readonly checker: FeedChecker; causes: ExpiryCauses }
    | undefined;
}

/** Writers of a bucket with a feed, and consumers that ask any node, pause, and sometimes lose their last cursor. */
export class FeedLoad {
  /** The operations whose last disk must not be lost. */
  readonly promised = new Set<string>();
  readonly #parts: LifecycleParts;
  readonly #client: LifecycleClient;
  readonly #trims: boolean;
  readonly #keys = new Map<string, FollowedKey>();
  readonly #consumers: Consumer[] = [20, 40, 400, 8_000].map((pauseMsMax) => ({
    pauseMsMax,
    following: undefined,
  }));
  #work: Promise<unknown> = Promise.resolve();

  private constructor(parts: LifecycleParts) {
    this.#parts = parts;
    this.#client = new LifecycleClient(parts, "follower");
    this.#client.staysLocal = true;
    this.#trims = parts.world.seed % TRIMMING_SHARE === 0;
  }

  static async begin(parts: LifecycleParts): Promise<FeedLoad> {
    const { world, cluster } = parts;
    await createBucket(world, cluster, BUCKET);
    const load = new FeedLoad(parts);
    const client = load.#client;
    // In the other seeds, the feed is enabled amid faults.
    if (world.seed % 4 > 0) await world.until(load.#enable(), PATIENCE_MS);
    load.#work = Promise.all([
      load.#watchCauses(),
      ...[1, 2, 3].map(() => client.repeat(200, () => load.#writeOneKey())),
      ...load.#consumers.map((consumer) =>
        client.repeat(consumer.pauseMsMax, async () => void (await load.#poll(consumer))),
      ),
    ]);
    return load;
  }

  get tally(): Readonly<Record<string, number>> {
    return this.#client.tally;
  }

  async stop(): Promise<void> {
    this.#client.isOver = true;
    await this.#parts.world.until(this.#work, PATIENCE_MS);
  }

  /** Call this when the nodes agree. */
  async judge(): Promise<Violation[]> {
    const { world, cluster } = this.#parts;
    await world.until(this.#compareInTheEnd(), PATIENCE_MS);
    this.#client.close();
    // The next write replaces only one version of a write that was minted twice, so the states have no order.
    const hasTwins = (key = ""): boolean | undefined =>
      this.#keys
        .get(key)
        ?.writes.some(({ operation }) => cluster.watch.timesMinted.get(operation)! > 1);
    return this.#client.violations.filter(({ key }) => !hasTwins(key));
  }

  async #enable(): Promise<void> {
    const keepMs = this.#trims ? SHORT_KEEP_MS : 0;
    await this.#client.call({ case: "setFeed", value: { bucket, enabled: true, keepMs } });
  }

  async #watchCauses(): Promise<void> {
    while (!this.#client.isOver) {
      for (const { following } of this.#consumers) following?.causes.look();
      await this.#parts.world.sleep(LOOK_MS);
    }
  }

  async #writeOneKey(): Promise<void> {
    const { world, random } = this.#parts;
    const name = `${pick(random, ["", "", "a/", "b/"])}followed${this.#keys.size}`;
    const key: FollowedKey = { name, writes: [] };
    this.#keys.set(name, key);
    const puts = 1 + below(random, 3);
    const writes = puts + below(random, 2);
    let context: Uint8Array = new Uint8Array();
    for (let i = 0; i < writes && !this.#client.isOver; i++) {
      const operationId = randomBytes(random, 16);
      const strict = below(random, 3) > 0;
      const write = {
        operation: toHex(operationId),
        isDelete: i === puts,
        strict,
        begunMs: this.#nowMs,
        acknowledgedMs: Infinity,
      };
      key.writes.push(write);
      const value = { ...addressOf(name), value: bytesOf(`${i}`), context, operationId, strict };
      const answer: ClientReply["body"] = await this.#client.call(
        { case: write.isDelete ? "delete" : "put", value },
        name,
      );
      if (answer.case !== "put" && answer.case !== "delete") return;
      write.acknowledgedMs = this.#nowMs;
      this.promised.add(write.operation);
      context = answer.value.context;
      await world.sleep(below(random, 300));
    }
  }

  /** Makes one call. Returns whether the consumer has caught up. */
  async #poll(consumer: Consumer): Promise<boolean> {
    const { cluster, random } = this.#parts;
    const { following } = consumer;
    const causes = new ExpiryCauses(cluster, BUCKET.n);
    const calledMs = this.#nowMs;
    const limit = this.#client.isOver ? 1_000 : pick(random, [1, 3, 1_000, 1_000]);
    const from = following
      ? { cursor: following.cursor, waitMs: pick(random, [0, 0, 200]) }
      : { fromNow: true };
    const answer = await this.#client.call({ case: "readFeed", value: { bucket, limit, ...from } });
    if (answer.case === "error") await this.#onRefusal(consumer, answer.value);
    if (answer.case !== "readFeed") return false;
    const { entries, cursor, caughtUp } = answer.value;
    if (following === undefined) {
      consumer.following = { cursor, causes, checker: new FeedChecker(this.#nowMs) };
      return true;
    }
    if (entries.length > limit)
      this.#blame(undefined, `${entries.length} entries for a limit of ${limit}`);
    for (const { group, entry } of entries) {
      const key = this.#keys.get(
        `${group.length > 0 ? `${textOf(group)}/` : ""}${textOf(entry!.key)}`,
      )!;
      this.#blame(key, following.checker.deliver(key, stateOf(entry!.siblings), this.#nowMs));
    }
    for (const key of caughtUp ? this.#keys.values() : [])
      this.#blame(key, following.checker.whyNotCaughtUp(key, calledMs));
    if (below(random, 10) > 0) {
      following.cursor = cursor;
      if (caughtUp) following.causes = causes;
    }
    return caughtUp;
  }

  async #onRefusal(
    consumer: Consumer,
    { code, message }: { code: Error_Code; message: string },
  ): Promise<void> {
    if (code !== Error_Code.INVALID && code !== Error_Code.CURSOR_EXPIRED) return;
    if (consumer.following === undefined) return this.#enable();
    const { causes } = consumer.following;
    const region = /region (\S+) has served/.exec(message)?.[1];
    const hasCause = message.includes("older than") ? this.#trims : causes.hasCause(region);
    if (code === Error_Code.INVALID || !hasCause)
      this.#blame(undefined, `without cause, ${message}`);
    consumer.following = undefined;
  }

  async #compareInTheEnd(): Promise<void> {
    for (const consumer of this.#consumers) {
      await this.#until(
        "a consumer does not catch up",
        async () => consumer.following === undefined || this.#poll(consumer),
      );
    }
    const checkers = this.#consumers.flatMap(({ following }) => following?.checker ?? []);
    for (const key of checkers.length > 0 ? this.#keys.values() : []) {
      await this.#until(`${key.name} cannot be read`, async () => {
        const read = await this.#client.call({
          case: "get",
          value: { ...addressOf(key.name), strict: true },
        });
        if (read.case !== "get") return false;
        for (const checker of checkers)
          this.#blame(key, checker.whyGap(key, stateOf(read.value.siblings)));
        return true;
      });
    }
  }

  async #until(fault: string, succeeds: () => Promise<boolean>): Promise<void> {
    for (let tries = 0; tries < LAST_TRIES; tries++) {
      if (await succeeds()) return;
      await this.#parts.world.sleep(100);
    }
    this.#blame(undefined, `${fault}, though all has healed`);
  }

  #blame(key: FollowedKey | undefined, fault: string | undefined): void {
    if (fault !== undefined) this.#client.blame("feed", key?.name, fault);
  }

  get #nowMs(): number {
    return this.#parts.world.time.monotonicMs();
  }
}

/** A name with a slash is a group and a key. */
function addressOf(name: string): object {
  const [first, key] = name.split("/").map(bytesOf);
  return key === undefined ? { bucket, key: first } : { bucket, groupedKey: { group: first, key } };
}

function stateOf(siblings: readonly Sibling[]): number {
  return Math.max(ABSENT, ...siblings.map(({ value }) => Number(textOf(value))));
}

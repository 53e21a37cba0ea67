import { below, pick } from "@coterie/core";
import { type Bucket, BucketMode } from "@coterie/wire";
import { bytesOf } from "../client-answer.ts";
import { homeFor } from "../create-bucket.ts";
import type { Harness } from "../harness.ts";
import { DAY_MS, type LifecycleClient } from "./lifecycle-client.ts";

const PREFIX = "new-";
/** A run creates no more buckets than this, because each one makes all later work a little slower. */
const NAMES_MAX = 30;
const LOOKS = 20;

/**
 * Clients race for one new name after the other, through any nodes and with different settings. A name must never have
 * two definitions, and no node may call a bucket absent after it was confirmed.
 */
export class NewBuckets {
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #modes: readonly BucketMode[];
  /** The settings that each name was first seen with. */
  readonly #seen = new Map<string, string>();
  readonly #confirmed = new Set<string>();
  #names = 0;

  constructor(harness: Harness, client: LifecycleClient, modes: readonly BucketMode[]) {
    this.#harness = harness;
    this.#client = client;
    this.#modes = modes;
  }

  async race(): Promise<void> {
    if (this.#names === NAMES_MAX) return;
    const name = `${PREFIX}${this.#names++}`;
    await Promise.all([this.#use(name), this.#use(name), this.#use(name), this.#watch()]);
    this.#look();
    await Promise.all([this.#read(name), this.#read(name)]);
  }

  judge(): void {
    const known = this.#look();
    for (const name of this.#confirmed) if (!known.has(name)) this.#blame(name, "is gone");
  }

  async #use(name: string): Promise<void> {
    const { world, random } = this.#harness;
    await world.sleep(below(random, 2) * below(random, 5));
    const mode = pick(random, this.#modes);
    const ttlMs = mode === BucketMode.LINEARIZABLE ? 0 : DAY_MS * (1 + below(random, 9));
    const home = homeFor(this.#harness, mode);
    const answer = await this.#client.call(
      below(random, 3) === 0
        ? { case: "delete", value: { bucket: name, key: bytesOf(name) } }
        : { case: "define", value: { name, mode, ttlMs, home } },
    );
    if (answer.case === "define") this.#note(answer.value);
    if (answer.case === "define" || answer.case === "delete") this.#confirmed.add(name);
  }

  /** Connected nodes join two definitions within a round trip, so only a close look shows them. */
  async #watch(): Promise<void> {
    for (let looks = 0; looks < LOOKS; looks++) {
      await this.#harness.world.sleep(1);
      this.#look();
    }
  }

  async #read(name: string): Promise<void> {
    if (!this.#confirmed.has(name)) return;
    const read = await this.#client.call({
      case: "get",
      value: { bucket: name, key: bytesOf(name) },
    });
    if (read.case !== "get" || read.value.siblings.length > 0) return;
    if ((read.value.bucketTtlMs ?? read.value.version) === undefined)
      this.#blame(name, "was confirmed, and a read finds no bucket");
  }

  /** Compares the lists of all nodes that run, and returns the names in them. */
  #look(): ReadonlySet<string> {
    const listed = this.#harness.cluster.nodes
      .flatMap(({ storageNode }) => storageNode?.operators.listBuckets().buckets ?? [])
      .filter(({ name }) => name.startsWith(PREFIX));
    for (const bucket of listed) this.#note(bucket);
    return new Set(listed.map(({ name }) => name));
  }

  #note({ name, mode, ttlMs }: Bucket): void {
    const settings = `${BucketMode[mode]} with ttl ${ttlMs}`;
    const first = this.#seen.get(name) ?? settings;
    this.#seen.set(name, settings);
    if (first !== settings) this.#blame(name, `has two definitions: ${first}, and ${settings}`);
  }

  #blame(name: string, what: string): void {
    this.#harness.blame("creations", undefined, `bucket ${name} ${what}`);
  }
}

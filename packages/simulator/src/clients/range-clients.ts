import { below, pick, randomBytes, toHex } from "@coterie/core";
import { type Acknowledged, type Bounds, faultOfPage, type KeyLife } from "../checkers/pages.ts";
import { overlap } from "../checkers/regions.ts";
import type { Violation } from "../checkers/violation.ts";
import { bytesOf, textOf } from "./client-answer.ts";
import { createBucket } from "./create-bucket.ts";
import { LifecycleClient, type LifecycleParts } from "./lifecycle/lifecycle-client.ts";

const MODES = ["siblings", "lww"] as const;
const QUORUMS = { n: 3, r: 2, w: 2, rMin: 2, wMin: 2 };
const LETTERS = [..."abcdef"];
const WHOLE: Bounds = { from: "", to: "", prefix: "", after: "", reverse: false };
/** Groups stay this small, so that most pages meet keys that have just changed. */
const LIVE_KEYS = 10;
const TRIES_MAX = 20;
const PATIENCE_MS = 3_600_000;

interface GroupedKey extends KeyLife {
  readonly operation: string;
  /** From the put, or from the last page that has shown the key. */
  context?: Uint8Array;
}

interface Group {
  readonly bucket: string;
  readonly group: Uint8Array;
  readonly keys: Map<string, GroupedKey>;
}

interface PageOptions {
  readonly limit: number;
  readonly strict: boolean;
  readonly r: number;
}

/** Clients that put and delete the keys of groups, and read them in small pages. Each page is checked as it arrives. */
export class RangeClients {
  readonly #parts: LifecycleParts;
  readonly #client: LifecycleClient;
  readonly #groups: readonly Group[];
  readonly #work: Promise<unknown>;
  #isSettled = false;
  /** The acknowledged operations. */
  readonly promised = new Set<string>();

  private constructor(parts: LifecycleParts) {
    const client = new LifecycleClient(parts, "pager");
    const group = bytesOf(`room${parts.world.seed}`);
    this.#parts = parts;
    this.#client = client;
    this.#groups = MODES.map((mode) => ({ bucket: `grouped-${mode}`, group, keys: new Map() }));
    this.#work = Promise.all(
      // Two of each, because one often waits for a node that is away.
      [...this.#groups, ...this.#groups].flatMap((each) => [
        client.repeat(60, () => this.#change(each)),
        client.repeat(100, () => this.#browse(each)),
      ]),
    );
  }

  static async begin(parts: LifecycleParts): Promise<RangeClients> {
    for (const mode of MODES)
      await createBucket(parts.world, parts.cluster, { name: `grouped-${mode}`, mode, ...QUORUMS });
    return new RangeClients(parts);
  }

  get tally(): Readonly<Record<string, number>> {
    return this.#client.tally;
  }

  async stop(): Promise<void> {
    this.#client.isOver = true;
    await this.#parts.world.until(this.#work, PATIENCE_MS);
  }

  /** Call this when the nodes agree. Then pages must show sloppy writes too. */
  async judge(): Promise<Violation[]> {
    this.#isSettled = true;
    await this.#parts.world.until(
      Promise.all(this.#groups.map((each) => this.#readInTheEnd(each))),
      PATIENCE_MS,
    );
    this.#client.close();
    return this.#client.violations;
  }

  async #change(group: Group): Promise<void> {
    const { random } = this.#parts;
    const live = [...group.keys].filter(([, life]) => life.context && !life.isDeleteSent);
    const operationId = randomBytes(random, 16);
    if (below(random, 2 * LIVE_KEYS) < live.length) {
      const [key, life] = pick(random, live);
      life.isDeleteSent = true;
      await this.#write("delete", group, key, operationId);
    } else {
      const key = `${pick(random, LETTERS)}${group.keys.size}`;
      group.keys.set(key, { operation: toHex(operationId) });
      await this.#write("put", group, key, operationId);
    }
  }

  async #write(
    kind: "put" | "delete",
    { bucket, group, keys }: Group,
    key: string,
    operationId: Uint8Array,
  ): Promise<void> {
    const { world, random } = this.#parts;
    const life = keys.get(key)!;
    const copies = pick(random, [0, 2, 2, 2, 3]);
    const content = kind === "put" ? { value: bytesOf(key) } : { context: life.context! };
    const groupedKey = { group, key: bytesOf(key) };
    const value = { bucket, groupedKey, operationId, w: copies, strict: copies > 0, ...content };
    const answer = await this.#client.call(
      { case: kind, value },
      `${bucket} ${key} with ${copies} strict copies`,
    );
    if (answer.case !== "put" && answer.case !== "delete") return;
    this.promised.add(toHex(operationId));
    life.context = answer.value.context;
    const { epoch } = answer.value.receipt!;
    const regions = answer.value.receipt!.regions?.names ?? [];
    life[kind === "put" ? "put" : "deleted"] = {
      atMs: world.time.monotonicMs(),
      copies,
      epoch,
      regions,
    };
  }

  /** Reads some range to its end. Any node continues from the cursor of another. */
  async #browse(group: Group): Promise<void> {
    const { random } = this.#parts;
    const sometimes = (bound: string): string => (below(random, 5) === 0 ? bound : "");
    const some = [...LETTERS, ...[...group.keys.keys()].slice(-LIVE_KEYS)];
    const [from, to] = [pick(random, some), pick(random, some)].sort().map(sometimes) as [
      string,
      string,
    ];
    const range = {
      from,
      to,
      prefix: sometimes(pick(random, LETTERS)),
      reverse: below(random, 2) === 0,
    };
    const strict = below(random, 3) > 0;
    const options = {
      limit: 2 + below(random, 6),
      strict,
      r: pick(random, [2, 2, 2, strict ? 3 : 1]),
    };
    let after: string | undefined = "";
    do after = await this.#readPage(group, { after, ...range }, options);
    while (after && !this.#client.isOver);
  }

  async #readInTheEnd(group: Group): Promise<void> {
    // Without a finalized upgrade, nothing was written.
    if (this.promised.size === 0) return;
    let after = "";
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const next = await this.#readPage(
        group,
        { ...WHOLE, after },
        { limit: 1_000, strict: true, r: 2 },
      );
      if (next === "") return;
      after = next ?? after;
      await this.#parts.world.sleep(500);
    }
    this.#client.blame(
      "answers",
      undefined,
      `${group.bucket} cannot be read, though all has healed`,
    );
  }

  /** Returns the cursor. Undefined if the call has failed, or the page is wrong. */
  async #readPage(
    { bucket, group, keys: lives }: Group,
    bounds: Bounds,
    options: PageOptions,
  ): Promise<string | undefined> {
    const { world, cluster } = this.#parts;
    const beganMs = world.time.monotonicMs();
    const value = {
      bucket,
      group,
      from: bytesOf(bounds.from),
      to: bytesOf(bounds.to),
      prefix: bytesOf(bounds.prefix),
      after: bytesOf(bounds.after),
      reverse: bounds.reverse,
      ...options,
    };
    const about = `${bucket} ${JSON.stringify({ ...bounds, ...options })}`;
    const answer = await this.#client.call({ case: "getRange", value }, about);
    if (answer.case !== "getRange") return undefined;
    const { entries, receipt } = answer.value;
    const keys = entries.map(({ key }) => textOf(key));
    const next = textOf(answer.value.next);
    for (const [at, { siblings, context }] of entries.entries()) {
      const key = keys[at]!;
      const values = siblings.map((each) => textOf(each.value)).join();
      if (values !== key) this.#client.blame("ranges", key, `a page shows the values [${values}]`);
      const life = lives.get(key);
      if (life === undefined) continue;
      life.context = context;
      // A delete need not have seen both versions of a put that was minted twice. A fallback may keep an old value.
      if (cluster.watch.timesMinted.get(life.operation)! > 1 || receipt!.primaries === 0)
        delete life.deleted;
    }
    // Every page has heard one whole primary, so it misses nothing that all primaries of its ring have.
    const mustSee = ({ atMs, copies, epoch, regions }: Acknowledged): boolean =>
      this.#isSettled ||
      (atMs < beganMs &&
        (options.strict
          ? copies > 0
          : copies === QUORUMS.n &&
            epoch === receipt!.epoch &&
            overlap(regions, receipt!.regions?.names ?? [])));
    const fault = faultOfPage({ ...bounds, limit: options.limit, keys, next, mustSee }, lives);
    if (fault === undefined) return next;
    const page = `${about} gave [${keys.join(" ")}] up to "${next}", from ${receipt!.acknowledged.join(", ")}`;
    this.#client.blame("ranges", fault[0], `${fault[1]}: ${page}`);
    return undefined;
  }
}

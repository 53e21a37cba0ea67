import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick, randomBytes, toHex } from "@coterie/core";
import { type Acknowledged, faultOfPage, type KeyLife } from "../checkers/pages.ts";
import { bytesOf } from "./client-answer.ts";
import { strictCallOf } from "./first-region.ts";
import { type Harness, QUORUMS } from "./harness.ts";
import { ExpiryTimes } from "./indexes/expiry-times.ts";
import type { OptionalWorkload } from "./workload.ts";

const MODES = ["siblings", "lww", "linearizable"] as const;
const GROUPS = [undefined, undefined, "ga", "gb", "h"];
const LETTERS = [..."abc"];
/** Buckets stay this small, so that most listings meet keys that have just changed. */
const LIVE_KEYS = 16;
const WHOLE = { from: "", to: "", prefix: "", after: "", next: "", limit: Infinity };

/** A key that is put once. Its name in `lives` sorts as a listing does. */
interface ListedKey extends KeyLife {
  readonly group: string | undefined;
  readonly key: string;
  readonly operation: string;
  readonly expiresAtMs: number | undefined;
  context?: Uint8Array;
}

interface Selection {
  readonly prefix?: string;
  readonly groupPrefix?: string;
  readonly from?: string;
}

/** Clients put, delete and clear keys in a bucket of each mode, and check listings, counts and lists of groups. */
export const listings: OptionalWorkload = {
  help: "more clients list, count and clear whole buckets while their keys change",
  stream: 157 * 2 ** 46,
  async begin(harness, facts) {
    const { regions } = harness.world.geography;
    const times = new ExpiryTimes(harness, facts.areClocksRight);
    const clients: ListingClient[] = [];
    for (const mode of MODES) {
      const isLinearizable = mode === "linearizable";
      await harness.createBucket(
        `listed-${mode}`,
        mode,
        {},
        isLinearizable ? regions[0] : undefined,
      );
      const region = pick(harness.random, [regions[0], regions.at(-1)]);
      const { store } = await harness.startProcess(`lister-${mode}`, { region });
      const call = isLinearizable
        ? {}
        : strictCallOf(store, region === regions[0] ? undefined : store);
      const client = new ListingClient(
        harness,
        times,
        store.rawBucket(`listed-${mode}`),
        call,
        isLinearizable,
      );
      clients.push(client);
      harness.repeat(80, () => client.change());
      harness.repeat(200, () => client.change());
      harness.repeat(300, () => client.browse());
      harness.repeat(3_000, () => client.clear());
    }
    return { judge: () => harness.until(Promise.all(clients.map((each) => each.listInTheEnd()))) };
  },
};

class ListingClient {
  readonly #harness: Harness;
  readonly #times: ExpiryTimes;
  readonly #bucket: ReturnType<Store["rawBucket"]>;
  /** The options that let all calls see each other. */
  readonly #call: object;
  readonly #isLinearizable: boolean;
  readonly #lives = new Map<string, ListedKey>();
  /** What the running clear may delete. */
  #clearing: Selection | undefined;

  constructor(
    harness: Harness,
    times: ExpiryTimes,
    bucket: ReturnType<Store["rawBucket"]>,
    call: object,
    isLinearizable: boolean,
  ) {
    this.#harness = harness;
    this.#times = times;
    this.#bucket = bucket;
    this.#call = call;
    this.#isLinearizable = isLinearizable;
  }

  async change(): Promise<void> {
    const { random, world } = this.#harness;
    const live = [...this.#lives.values()].filter((life) => life.put && !life.isDeleteSent);
    if (below(random, 2 * LIVE_KEYS) < live.length) return this.#delete(pick(random, live));
    const life: ListedKey = {
      group: pick(random, GROUPS),
      key: `${pick(random, LETTERS)}${this.#lives.size}`,
      operation: toHex(randomBytes(random, 16)),
      expiresAtMs: below(random, 8) === 0 ? Math.floor(world.time.nowMs()) + 2_000 : undefined,
    };
    if (this.#clearing && selects(this.#clearing, life)) life.isDeleteSent = true;
    this.#lives.set(nameOf(life), life);
    const { key, operation: operationId, expiresAtMs } = life;
    const options = { operationId, firstAttempt: true, expiresAtMs, ...this.#call };
    const put = this.#groupOf(life).put(
      key,
      { bytes: bytesOf(key), encoding: "utf8" },
      "unseen",
      options,
    );
    const written = await this.#harness.call(`put in ${this.#bucket.name}`, put, nameOf(life));
    if (written instanceof CoterieError) return;
    if (expiresAtMs === undefined) this.#harness.promised.add(operationId);
    life.context = written.context;
    life.put = this.#now;
  }

  async #delete(life: ListedKey): Promise<void> {
    life.isDeleteSent = true;
    const operationId = toHex(randomBytes(this.#harness.random, 16));
    const basis = { context: life.context! };
    const options = { operationId, firstAttempt: true, ...this.#call };
    const call = this.#groupOf(life).delete(life.key, basis, options);
    const written = await this.#harness.call(`delete in ${this.#bucket.name}`, call, nameOf(life));
    if (written instanceof CoterieError) return;
    this.#harness.promised.add(operationId);
    life.deleted ??= this.#now;
  }

  /** A clear that succeeds has deleted each selected key whose put was acknowledged before it. */
  async clear(): Promise<void> {
    const { random } = this.#harness;
    const selection = pick(random, [{ groupPrefix: "g" }, { prefix: pick(random, LETTERS) }]);
    const selected = [...this.#lives.values()].filter((life) => selects(selection, life));
    for (const life of selected) life.isDeleteSent = true;
    const owed = selected.filter(({ put, expiresAtMs }) => put && expiresAtMs === undefined);
    this.#clearing = selection;
    const cleared = await this.#ask(
      "clear",
      selection,
      this.#bucket.clear({ ...selection, ...this.#call }),
    );
    this.#clearing = undefined;
    if (cleared !== undefined) for (const life of owed) life.deleted ??= this.#now;
  }

  async browse(): Promise<void> {
    const { random } = this.#harness;
    const selection = {
      ...(below(random, 4) === 0 && { prefix: pick(random, LETTERS) }),
      ...(below(random, 4) === 0 && { groupPrefix: pick(random, ["g", "ga"]) }),
      ...(below(random, 6) === 0 && { from: pick(random, LETTERS) }),
    };
    const job = below(random, 4);
    if (job === 0) await this.#count(selection);
    else if (job === 1) await this.#listGroups();
    else await this.#list(selection, below(random, 2) === 0, 2 + below(random, 8));
  }

  async listInTheEnd(): Promise<void> {
    const list = () => this.#list({}, false, 1_000);
    await this.#harness.insist(undefined, `${this.#bucket.name} cannot be listed`, list);
  }

  /** Returns false if a call has failed. */
  async #list(selection: Selection, reverse: boolean, limit: number): Promise<boolean> {
    const beganMs = this.#now.atMs;
    const keys: string[] = [];
    let cursor: string | undefined;
    do {
      const asked = { ...selection, reverse, limit, cursor };
      const page = await this.#ask("list", asked, this.#bucket.range({ ...asked, ...this.#call }));
      if (page === undefined) return false;
      keys.push(...page.entries.map(nameOf));
      cursor = page.next;
    } while (cursor !== undefined);
    const lives = this.#known(selection, beganMs);
    const fault = faultOfPage({ ...WHOLE, reverse, keys, mustSee: () => true }, lives);
    const shown = `${this.#bucket.name} ${JSON.stringify(selection)} gave [${keys.join(", ")}]`;
    this.#harness.blame("listings", fault?.[0], fault && `${fault[1]}: ${shown}`);
    // A linearizable key that a listing has found deleted never comes back, also if its delete is in doubt.
    for (const [name, { put }] of this.#isLinearizable ? lives : [])
      if (put && !keys.includes(name)) this.#lives.get(name)!.deleted ??= this.#now;
    return true;
  }

  async #count(selection: Selection): Promise<void> {
    const beganMs = this.#now.atMs;
    const count = await this.#ask(
      "count",
      selection,
      this.#bucket.count({ ...selection, ...this.#call }),
    );
    const lives = [...this.#known(selection, beganMs).values()];
    const [least, most] = [lives.filter(isOwed).length, lives.filter(mayLive).length];
    if (count === undefined || (count >= least && count <= most)) return;
    const what = `${this.#bucket.name} ${JSON.stringify(selection)}`;
    this.#harness.blame(
      "listings",
      undefined,
      `${what} has ${least} to ${most} keys, and counts ${count}`,
    );
  }

  async #listGroups(): Promise<void> {
    const beganMs = this.#now.atMs;
    const found = await this.#ask("groups", {}, this.#groups());
    const lives = [...this.#known({}, beganMs).values()];
    for (const group of found ? GROUPS.filter((each) => each !== undefined) : []) {
      const keys = lives.filter((life) => life.group === group);
      const times = found!.filter((each) => each === group).length;
      if (times < Number(keys.some(isOwed)) || times > Number(keys.some(mayLive)))
        this.#harness.blame(
          "listings",
          group,
          `${this.#bucket.name} lists this group ${times} times`,
        );
    }
  }

  async #groups(): Promise<string[]> {
    const names: string[] = [];
    for await (const { group } of this.#bucket.groups(this.#call)) names.push(group);
    return names;
  }

  /** The selected keys, with the writes that a call which began at this time must have seen. */
  #known(selection: Selection, beganMs: number): Map<string, KeyLife & Pick<ListedKey, "group">> {
    const { timesMinted } = this.#harness.cluster.watch;
    const before = (write: Acknowledged | undefined) =>
      write && write.atMs < beganMs ? write : undefined;
    const [passedMs, reachedMs] = [
      this.#times.passedMs(beganMs),
      this.#times.reachedMs("amid faults"),
    ];
    const known = [...this.#lives].filter(([, life]) => selects(selection, life));
    return new Map(
      known.map(([name, { group, operation, expiresAtMs = Infinity, ...life }]) => {
        const put = before(life.put);
        // A delete need not have seen both versions of a put that was minted twice.
        const isOne = (timesMinted.get(operation) ?? 0) <= 1;
        const deleted = expiresAtMs <= passedMs ? this.#now : isOne && before(life.deleted);
        const mayBeGone = life.isDeleteSent || expiresAtMs <= reachedMs;
        return [
          name,
          {
            group,
            ...(put && { put }),
            ...(deleted && { deleted }),
            ...(mayBeGone && { isDeleteSent: true }),
          },
        ];
      }),
    );
  }

  /** Undefined if the call has failed. */
  async #ask<T>(kind: string, about: object, call: Promise<T>): Promise<T | undefined> {
    const what = `${kind} of ${this.#bucket.name} ${JSON.stringify(about)}`;
    const result = await this.#harness.call(what, call);
    this.#harness.count(`listed ${kind}`, result instanceof CoterieError ? "failed" : "ok");
    return result instanceof CoterieError ? undefined : result;
  }

  #groupOf({ group }: ListedKey): ReturnType<Store["rawBucket"]> {
    return group === undefined ? this.#bucket : this.#bucket.group(group);
  }

  get #now(): Acknowledged {
    return { atMs: this.#harness.world.time.monotonicMs(), copies: QUORUMS.w, epoch: 0 };
  }
}

function nameOf({ group = "", key }: { group?: string | undefined; key: string }): string {
  return `${group} ${key}`;
}

function selects(
  { prefix = "", groupPrefix, from = "" }: Selection,
  { group, key }: ListedKey,
): boolean {
  const isInGroups = groupPrefix === undefined || group?.startsWith(groupPrefix) === true;
  return isInGroups && key.startsWith(prefix) && key >= from;
}

function isOwed({ put, isDeleteSent }: KeyLife): boolean {
  return put !== undefined && !isDeleteSent;
}

function mayLive({ deleted }: KeyLife): boolean {
  return deleted === undefined;
}

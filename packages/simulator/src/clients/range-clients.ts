import { CoterieError, type Store } from "@coterie/client/core";
import { below, pick, randomBytes, toHex } from "@coterie/core";
import type { GetRangeResponse } from "@coterie/wire";
import { type Acknowledged, type Bounds, faultOfPage, type KeyLife } from "../checkers/pages.ts";
import { overlap } from "../checkers/regions.ts";
import { bytesOf, textOf } from "./client-answer.ts";
import { strictCallOf } from "./first-region.ts";
import { type Harness, QUORUMS } from "./harness.ts";
import type { OptionalWorkload } from "./workload.ts";

const MODES = ["siblings", "lww"] as const;
const SLOPPY = { strict: false } as const;
const LETTERS = [..."abcdef"];
const WHOLE: Bounds = { from: "", to: "", prefix: "", after: "", reverse: false };
/** Groups stay this small, so that most pages meet keys that have just changed. */
const LIVE_KEYS = 10;

interface GroupedKey extends KeyLife {
  readonly operation: string;
  /** From the put, or from the last page that has shown the key. */
  context?: Uint8Array;
}

interface PageOptions {
  readonly limit: number;
  readonly strict: boolean;
  readonly r: number;
}

/** Clients that put and delete the keys of groups, and read them in small pages. Each page is checked as it arrives. */
export const ranges: OptionalWorkload = {
  help: "more clients change the keys of groups, and read them in pages",
  stream: 53 * 2 ** 47,
  async begin(harness) {
    const { regions } = harness.world.geography;
    const clients: RangeClient[] = [];
    for (const mode of MODES) {
      await harness.createBucket(`grouped-${mode}`, mode);
      const lives = new Map<string, GroupedKey>();
      // Two for each group, because one often waits for a node that is away.
      for (const region of [regions[0], regions.at(-1)]) {
        const replies: GetRangeResponse[] = [];
        const { store } = await harness.startProcess(`pager${clients.length + 1}`, {
          region,
          onReply: (_, body) => body.case === "getRange" && replies.push(body.value),
        });
        const group = store.rawBucket(`grouped-${mode}`).group(`room${harness.world.seed}`);
        const strictCall = strictCallOf(store, region === regions[0] ? undefined : store);
        clients.push(new RangeClient(harness, { group, lives, replies, strictCall }));
      }
    }
    for (const client of clients) {
      harness.repeat(60, () => client.change());
      harness.repeat(100, () => client.browse());
    }
    return { judge: () => harness.until(Promise.all(clients.map((each) => each.readInTheEnd()))) };
  },
};

interface GroupView {
  readonly group: ReturnType<Store["rawBucket"]>;
  readonly lives: Map<string, GroupedKey>;
  /** What nodes have answered during the current read. The SDK shows no receipt for a page without keys. */
  readonly replies: GetRangeResponse[];
  readonly strictCall: ReturnType<typeof strictCallOf>;
}

class RangeClient {
  readonly #harness: Harness;
  readonly #view: GroupView;
  #isSettled = false;

  constructor(harness: Harness, view: GroupView) {
    this.#harness = harness;
    this.#view = view;
  }

  async change(): Promise<void> {
    const { random } = this.#harness;
    const { lives } = this.#view;
    const live = [...lives].filter(([, life]) => life.context && !life.isDeleteSent);
    const operationId = toHex(randomBytes(random, 16));
    if (below(random, 2 * LIVE_KEYS) < live.length) {
      const [key, life] = pick(random, live);
      life.isDeleteSent = true;
      await this.#write("delete", key, operationId);
    } else {
      const key = `${pick(random, LETTERS)}${lives.size}`;
      lives.set(key, { operation: operationId });
      await this.#write("put", key, operationId);
    }
  }

  async #write(kind: "put" | "delete", key: string, operationId: string): Promise<void> {
    const { world, random } = this.#harness;
    const { group, lives, strictCall } = this.#view;
    const life = lives.get(key)!;
    const copies = pick(random, [0, 2, 2, 2, 3]);
    const quorum = copies > 0 ? { w: copies, ...strictCall } : SLOPPY;
    const options = { operationId, firstAttempt: true, ...quorum };
    const write =
      kind === "put"
        ? group.put(key, { bytes: bytesOf(key), encoding: "utf8" }, "unseen", options)
        : group.delete(key, { context: life.context! }, options);
    const what = `${kind} in ${group.name} with ${copies} strict copies`;
    const written = await this.#harness.call(what, write, key);
    if (written instanceof CoterieError) return;
    this.#harness.promised.add(operationId);
    life.context = written.context;
    const atMs = world.time.monotonicMs();
    life[kind === "put" ? "put" : "deleted"] = { atMs, copies, ...written.receipt };
  }

  /** Reads some range to its end. */
  async browse(): Promise<void> {
    const { random } = this.#harness;
    const { lives } = this.#view;
    const sometimes = (bound: string): string => (below(random, 5) === 0 ? bound : "");
    const some = [...LETTERS, ...[...lives.keys()].slice(-LIVE_KEYS)];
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
    await this.#read({ after: "", ...range }, options);
  }

  /** The nodes agree now, so pages must show sloppy writes too. */
  async readInTheEnd(): Promise<void> {
    this.#isSettled = true;
    // If no write was acknowledged, the bucket may not exist.
    if (this.#harness.promised.size === 0) return;
    const read = () => this.#read(WHOLE, { limit: 1_000, strict: true, r: 2 });
    await this.#harness.insist(undefined, `${this.#view.group.name} cannot be read`, read);
  }

  /** Reads and checks a page, and then those after it. Returns false if a call has failed. */
  async #read(bounds: Bounds, options: PageOptions, cursor?: string): Promise<boolean> {
    const { world, cluster } = this.#harness;
    const { group, lives, replies, strictCall } = this.#view;
    const { strict, limit, r } = options;
    const beganMs = world.time.monotonicMs();
    const range = Object.fromEntries(
      Object.entries(bounds).filter(([name, bound]) => bound !== "" && name !== "after"),
    );
    const about = `${group.name} ${JSON.stringify({ ...bounds, ...options })}`;
    replies.length = 0;
    const asked = { cursor, limit, r, ...range, ...(strict ? strictCall : SLOPPY) };
    const page = await this.#harness.call(`range of ${about}`, group.range(asked));
    this.#harness.count("getRange", page instanceof CoterieError ? "failed" : "ok");
    if (page instanceof CoterieError) return false;
    const receipts = replies.map(({ receipt }) => receipt!);
    const keys = page.entries.map(({ key }) => key);
    // A cursor ends with the key up to which the node has read. That may be a deleted one.
    const last = replies.find(({ next }) => next.length > 0 && page.next?.endsWith(toHex(next)));
    const next = page.next === undefined ? "" : textOf(last!.next);
    const hasOnlyFallbacks = receipts.some(({ primaries }) => primaries === 0);
    for (const { key, siblings, context } of page.entries) {
      const values = siblings.map(({ bytes }) => textOf(bytes)).join();
      if (values !== key) this.#harness.blame("ranges", key, `a page shows the values [${values}]`);
      const life = lives.get(key);
      if (life === undefined) continue;
      life.context = context;
      // A delete need not have seen both versions of a put that was minted twice. A fallback may keep an old value.
      if (cluster.watch.timesMinted.get(life.operation)! > 1 || hasOnlyFallbacks)
        delete life.deleted;
    }
    // Every page has heard one whole primary, so it misses nothing that all primaries of its ring have.
    const mustSee = ({ atMs, copies, epoch, regions }: Acknowledged): boolean =>
      this.#isSettled ||
      (atMs < beganMs &&
        (options.strict
          ? copies > 0
          : copies === QUORUMS.n &&
            receipts.every(
              (each) => epoch === each.epoch && overlap(regions ?? [], each.regions?.names ?? []),
            )));
    const fault = faultOfPage({ ...bounds, limit, keys, next, mustSee }, lives);
    if (fault === undefined)
      return next === "" || this.#read({ ...bounds, after: next }, options, page.next);
    const nodes = receipts.flatMap(({ acknowledged }) => acknowledged).join(", ");
    const shown = `${about} gave [${keys.join(" ")}] up to "${next}", from ${nodes}`;
    this.#harness.blame("ranges", fault[0], `${fault[1]}: ${shown}`);
    return true;
  }
}

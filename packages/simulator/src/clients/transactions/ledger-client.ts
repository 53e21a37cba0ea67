import { CoterieError, type LinearizableBucket } from "@coterie/client/core";
import { below, pick, shuffle } from "@coterie/core";
import type { Values } from "../../linearizability/transaction-history.ts";
import type { Harness } from "../harness.ts";
import { type Book, contentOf, type Ledger, placeOf } from "./ledger.ts";

export type Books = LinearizableBucket<string>;

/** What a client has read or written last. */
interface Seen {
  readonly value: string;
  readonly version: number;
}

/** What a write does to one key. Without `value` it only checks, and without `based` it has no condition. */
interface Item {
  readonly key: string;
  readonly value: string | undefined;
  readonly based: Seen | undefined;
}

type Send<T> = (repeat: { readonly operationId?: string }) => Promise<T>;

/** A client that is in doubt repeats the same operation, at most this often. */
const REPEATS_MAX = 3;
const REPEAT_MS = 500;
const OVERDRAFT_MAX = 8;
const LIST_LENGTH_MAX = 20;

/** One user of the ledger, who makes one call after the other: transactions, and calls on single keys between them. */
export class LedgerClient {
  readonly #name: string;
  readonly #harness: Harness;
  readonly #ledger: Ledger;
  readonly #bucket: Books;
  /** The same bucket in each process. */
  readonly #everywhere: readonly Books[];
  readonly #seen = new Map<string, Seen>();

  constructor(number: number, harness: Harness, ledger: Ledger, everywhere: readonly Books[]) {
    this.#name = `teller${number + 1}`;
    this.#harness = harness;
    this.#ledger = ledger;
    this.#bucket = everywhere[number % everywhere.length]!;
    this.#everywhere = everywhere;
  }

  async act(): Promise<void> {
    const { random } = this.#harness;
    const book = this.#ledger.drawBook();
    const some = shuffle(random, [...book.keys]).slice(0, 2 + below(random, 2));
    const acts = [
      () => this.transfer(book),
      () => this.transfer(book),
      () => this.#append(book, some),
      () => this.#appendByRule(book),
      () => this.audit(book, pick(random, [book.keys, book.accounts, some])),
      () => this.#write(book, some),
      () => this.#write(book, some),
      () => this.#write(book, [pick(random, book.keys)]),
      () => this.get(some[0]!),
      () => this.browse(book),
    ];
    await pick(random, acts)();
  }

  /** Returns whether the key could be read. */
  async get(key: string): Promise<boolean> {
    const { nowMs: startMs } = this.#ledger;
    const read = await this.#call("get", key, () => this.#around(key).get(placeOf(key).name));
    if (read instanceof CoterieError) return false;
    this.#noteRead(startMs, key, read.kind === "value" ? read : undefined);
    return true;
  }

  /** Reads keys in one transaction. Returns whether it could. */
  audit(book: Book, keys: readonly string[]): Promise<boolean> {
    return this.#transact("audit", book, keys, () => ({}));
  }

  /** Reads the group in pages. Each key must show a state that it had meanwhile. Returns whether all pages came. */
  async browse({ group, keys }: Book): Promise<boolean> {
    const { random } = this.#harness;
    const { nowMs: startMs } = this.#ledger;
    const options = { limit: 1 + below(random, 3), reverse: below(random, 2) === 0 };
    const found: (Seen & { key: string })[] = [];
    let cursor: string | undefined;
    do {
      const range = () => this.#bucket.group(group).range({ cursor, ...options });
      const page = await this.#call("page", group, range);
      if (page instanceof CoterieError) return false;
      if (page.entries.length > options.limit)
        this.#harness.blame("ranges", group, `a page has more than ${options.limit} entries`);
      found.push(...page.entries.map((entry) => ({ ...entry, key: `${group}/${entry.key}` })));
      cursor = page.next;
    } while (cursor !== undefined);
    const grouped = keys.filter((key) => placeOf(key).group !== undefined);
    const shown = found.map(({ key }) => key);
    const expected = grouped.filter((key) => shown.includes(key));
    if (shown.join() !== (options.reverse ? expected.reverse() : expected).join())
      this.#harness.blame("ranges", group, `pages of ${JSON.stringify(options)} show ${shown}`);
    for (const key of grouped) this.#noteRead(startMs, key, found[shown.indexOf(key)]);
    return true;
  }

  transfer(book: Book): Promise<boolean> {
    const { random } = this.#harness;
    const [from, to] = shuffle(random, [...book.accounts]) as [string, string];
    const amount = 1 + below(random, 5);
    return this.#transact("transfer", book, [from, to], (found) => {
      const after = (key: string, by: number): number => Number(contentOf(found[key]!)) + by;
      if (after(from, -amount) < -OVERDRAFT_MAX) throw new RangeError("overdrawn");
      return {
        [from]: this.#ledger.newValue(after(from, -amount)),
        [to]: this.#ledger.newValue(after(to, amount)),
      };
    });
  }

  /** Appends to the lists among the keys, but not to the last key. So two calls can meet in a write skew. */
  #append(book: Book, keys: readonly string[]): Promise<boolean> {
    const lists = keys.slice(0, -1).filter((key) => book.lists.includes(key));
    return this.#transact("append", book, keys, (found) => {
      const longer = (key: string): string =>
        `${contentOf(found[key]!)}${this.#name.at(-1)}`.slice(-LIST_LENGTH_MAX);
      return Object.fromEntries(lists.map((key) => [key, this.#ledger.newValue(longer(key))]));
    });
  }

  /** Reads the first list, as all such calls do, and appends to one of the others. */
  #appendByRule(book: Book): Promise<boolean> {
    const [rule, ...others] = book.lists;
    return this.#append(book, [pick(this.#harness.random, others), rule!]);
  }

  /** Only the last run of the function is noted. So it is a violation if a value of an earlier one shows. */
  async #transact(
    kind: string,
    book: Book,
    keys: readonly string[],
    decide: (found: Values) => Values,
  ): Promise<boolean> {
    const { nowMs: startMs } = this.#ledger;
    const isOneByOne = below(this.#harness.random, 2) === 0;
    let last = { reads: {} as Values, writes: {} as Values };
    const work: Parameters<Books["transact"]>[0] = async (tx) => {
      const reads: Record<string, string> = {};
      const read = async (key: string): Promise<void> => {
        const { name, group } = placeOf(key);
        reads[key] = (await tx.get(name, { group })) ?? "";
      };
      if (isOneByOne) for (const key of keys) await read(key);
      else await Promise.all(keys.map(read));
      last = { reads, writes: {} };
      last.writes = decide(reads);
      for (const [key, value] of Object.entries(last.writes)) {
        const { name, group } = placeOf(key);
        tx.put(name, value, { group });
      }
    };
    const result = await this.#call(kind, keys.join(" "), (repeat) =>
      // An error of the function is an answer too, and must rest on reads that held together.
      this.#bucket.transact(work, repeat).catch((error: unknown) => {
        if (!(error instanceof RangeError)) throw error;
      }),
    );
    const isDone = !(result instanceof CoterieError);
    const endMs = isDone ? this.#ledger.nowMs : Infinity;
    this.#harness.world.log.add(this.#name, `has ${JSON.stringify(last)}`, book.group);
    if (isDone || result.inDoubt)
      this.#ledger.add(book, {
        client: this.#name,
        startMs,
        endMs,
        overMs: this.#overMs(result),
        ...last,
      });
    return isDone;
  }

  /** Checks, puts and deletes keys with `atomic`, or puts or deletes a single one. */
  async #write(book: Book, keys: readonly string[]): Promise<void> {
    const { random, world } = this.#harness;
    const ledger = this.#ledger;
    const unknown = keys.filter((key) => !this.#seen.has(key) || below(random, 4) > 0);
    if (!(await Promise.all(unknown.map((key) => this.get(key)))).every(Boolean)) return;
    const items = keys.map((key) => this.#drawItem(book, key, keys.length > 1));
    const mayExpire = items.every(({ key, value }) => !value || book.lists.includes(key));
    const ttlMs = mayExpire && below(random, 3) === 0 ? 1 + below(random, 2_000) : undefined;
    const reads = valuesOf(items, ({ based }) => based?.value);
    const writes = valuesOf(items, ({ value }) => value);
    const call = { client: this.#name, startMs: ledger.nowMs, reads, writes, ttlMs };
    world.log.add(this.#name, `asks for ${JSON.stringify({ reads, writes, ttlMs })}`, book.group);
    const result = await (items.length === 1
      ? this.#call("write", keys[0]!, this.#single(items[0]!, ttlMs))
      : this.#call("atomic", keys.join(" "), this.#atomic(items, ttlMs)));
    if (!(result instanceof CoterieError)) {
      ledger.add(book, { ...call, endMs: ledger.nowMs });
      for (const [key, value] of Object.entries(writes)) {
        ledger.addVersion(key, value, result.version);
        this.#seen.set(key, { value, version: value === "" ? 0 : result.version });
      }
    } else if (result.inDoubt)
      ledger.add(book, { ...call, endMs: Infinity, overMs: this.#overMs(result) });
    else if (result.code === "VERSION_MISMATCH") {
      const named = result.mismatches?.map(({ group, key }) => (group ? `${group}/${key}` : key));
      for (const key of named ?? keys) {
        const refused = { reads: { [key]: reads[key]! }, writes: {}, isMismatch: true } as const;
        ledger.add(book, { ...call, ...refused, endMs: ledger.nowMs });
      }
    }
  }

  #drawItem({ accounts }: Book, key: string, mayCheck: boolean): Item {
    const { random } = this.#harness;
    const based = this.#seen.get(key)!;
    if (mayCheck && below(random, 4) === 0) return { key, value: undefined, based };
    if (accounts.includes(key))
      return { key, value: this.#ledger.newValue(contentOf(based.value)), based };
    const value = below(random, 3) === 0 ? "" : this.#ledger.newValue("");
    return { key, value, based: below(random, 2) === 0 ? based : undefined };
  }

  #single({ key, value, based }: Item, ttlMs: number | undefined): Send<{ version: number }> {
    const { name } = placeOf(key);
    const ifVersion = based?.version;
    return (repeat) =>
      value
        ? this.#around(key).put(name, value, { ifVersion, ttlMs, ...repeat })
        : this.#around(key).delete(name, { ifVersion, ...repeat });
  }

  /** Some commits are repeated by other processes. */
  #atomic(items: readonly Item[], ttlMs: number | undefined): Send<{ version: number }> {
    const { random } = this.#harness;
    const moves = below(random, 3) === 0;
    return (repeat) => {
      const bucket = moves && repeat.operationId ? pick(random, this.#everywhere) : this.#bucket;
      const atomic = bucket.atomic();
      for (const { key, value, based } of items) {
        const { name, group } = placeOf(key);
        const ifVersion = based?.version;
        if (value === undefined) atomic.check(name, ifVersion!, { group });
        else if (value === "") atomic.delete(name, { group, ifVersion });
        else atomic.put(name, value, { group, ifVersion, ttlMs });
      }
      return atomic.commit(repeat);
    };
  }

  /** Makes a call, and repeats it while its error advises that. Any other error says that no repeat had an effect. */
  async #call<T>(kind: string, keys: string, send: Send<T>): Promise<T | CoterieError> {
    const harness = this.#harness;
    const what = `${kind} of ${keys} by ${this.#name}`;
    const book = /^b\d+/.exec(keys)![0];
    let result = await harness.call(what, send({}), book);
    for (let left = REPEATS_MAX; left > 0 && !harness.isOver; left--) {
      if (!(result instanceof CoterieError && result.inDoubt && result.retryable)) break;
      await harness.world.sleep(below(harness.random, REPEAT_MS));
      result = await harness.call(
        `${what} again`,
        send({ operationId: result.operationId! }),
        book,
      );
      harness.count("ledger repeat", outcomeOf(result));
    }
    harness.count(`ledger ${kind}`, outcomeOf(result));
    return result;
  }

  #overMs(result: unknown): number | undefined {
    const isOver = result instanceof CoterieError && result.refusal?.cannotTell;
    return isOver ? this.#ledger.nowMs : undefined;
  }

  #noteRead(startMs: number, key: string, found: Seen | undefined): void {
    const { value = "", version = 0 } = found ?? {};
    this.#seen.set(key, { value, version });
    this.#harness.world.log.add(this.#name, `finds ${key} ${value || "absent"}`, key);
    this.#ledger.addRead(this.#name, startMs, key, value, version);
  }

  /** The bucket, or the group of this key in it. */
  #around(key: string): Books {
    const { group } = placeOf(key);
    return group === undefined ? this.#bucket : this.#bucket.group(group);
  }
}

function valuesOf(items: readonly Item[], valueIn: (item: Item) => string | undefined): Values {
  const values: Record<string, string> = {};
  for (const item of items) {
    const value = valueIn(item);
    if (value !== undefined) values[item.key] = value;
  }
  return values;
}

function outcomeOf(result: unknown): string {
  if (!(result instanceof CoterieError)) return "ok";
  if (result.inDoubt) return "inDoubt";
  return { VERSION_MISMATCH: "mismatch", INVALID: "invalid" }[result.code as string] ?? "failed";
}

import { below, pick } from "@coterie/core";
import {
  type TransactionCall,
  type Values,
  whyNotSerializable,
} from "../../linearizability/transaction-history.ts";
import type { Harness } from "../harness.ts";

/** A few keys that calls use together, and all calls on them. A key with a slash begins with the name of its group. */
export interface Book {
  readonly group: string;
  readonly begunMs: number;
  /** Only transfers change their amounts, so these add up to 0. */
  readonly accounts: readonly string[];
  /** These are also replaced, deleted, and expire. */
  readonly lists: readonly string[];
  readonly keys: readonly string[];
  readonly calls: TransactionCall[];
}

/** A call whose values may expire. */
export interface LedgerCall extends TransactionCall {
  readonly ttlMs?: number | undefined;
}

export const LEDGER = "books";
/** After this time a new book is used, so that the history of each can be checked quickly. */
const BOOK_MS = 5_000;
/** One call in this many uses an older book, whose keys may have moved or been dropped since. */
const OLD_SHARE = 8;
/** How far nodes with right clocks may differ about the time of an expiry. */
const EXPIRY_ERROR_MS = 500;

/** What the clients of transactions have asked and heard. */
export class Ledger {
  readonly books: Book[] = [];
  readonly #harness: Harness;
  readonly #areClocksRight: boolean;
  /** By key and version. */
  readonly #versions = new Map<string, string>();
  /** By value, when it has expired at the latest. */
  readonly #expiries = new Map<string, number>();
  #values = 0;

  constructor(harness: Harness, areClocksRight: boolean) {
    this.#harness = harness;
    this.#areClocksRight = areClocksRight;
  }

  get nowMs(): number {
    return this.#harness.world.time.monotonicMs();
  }

  drawBook(): Book {
    const { random } = this.#harness;
    const last = this.books.at(-1);
    if (last !== undefined && this.nowMs < last.begunMs + BOOK_MS)
      return below(random, OLD_SHARE) === 0 ? pick(random, this.books) : last;
    const group = `b${this.books.length}`;
    const accounts = [`${group}-a0`, `${group}-a1`, `${group}/a2`];
    const lists = [`${group}-l0`, `${group}/l1`, `${group}/l2`];
    const keys = [...accounts, ...lists];
    this.books.push({ group, begunMs: this.nowMs, accounts, lists, keys, calls: [] });
    return this.books.at(-1)!;
  }

  bookOf(key: string): Book {
    return this.books[Number.parseInt(key.slice(1), 10)]!;
  }

  /** A value that no other write has. */
  newValue(content: string | number): string {
    return `v${++this.#values}:${content}`;
  }

  /** Notes a call that had its effect, or is in doubt. */
  add(book: Book, call: LedgerCall): void {
    const { client, startMs, endMs, reads, writes, ttlMs, isMismatch } = call;
    book.calls.push(call);
    for (const [key, value] of ttlMs === undefined ? [] : Object.entries(writes)) {
      if (value === "") continue;
      const expiry = { reads: { [key]: value }, writes: { [key]: "" } };
      book.calls.push({ client: "expiry", startMs, endMs: Infinity, ...expiry });
      if (this.#areClocksRight) this.#expiries.set(value, endMs + ttlMs! + EXPIRY_ERROR_MS);
    }
    if (isMismatch || endMs === Infinity) return;
    for (const [key, value] of Object.entries(reads)) {
      if (startMs > (this.#expiries.get(value) ?? Infinity))
        this.#harness.blame("expiry", key, `${client} finds ${value} after its time is over`);
    }
    if (book.accounts.every((key) => key in reads) && sumOf(book, reads) !== 0)
      this.#harness.blame("sums", book.accounts[0], `${client} reads ${JSON.stringify(reads)}`);
  }

  /** Notes the state that a call has found in one key. A version belongs to one value for ever. */
  addRead(client: string, startMs: number, key: string, value: string, version: number): void {
    const call = { client, startMs, endMs: this.nowMs, reads: { [key]: value }, writes: {} };
    this.add(this.bookOf(key), call);
    this.addVersion(key, value, version);
  }

  addVersion(key: string, value: string, version: number): void {
    if (value === "") return;
    const other = this.#versions.get(`${key} ${version}`) ?? value;
    this.#versions.set(`${key} ${version}`, value);
    if (other !== value)
      this.#harness.blame("serializable", key, `version ${version} is ${other}, and ${value}`);
  }

  judge(): void {
    for (const { calls, group } of this.books)
      this.#harness.blame("serializable", group, whyNotSerializable(calls));
  }
}

/** The amount of an account, or the items of a list. */
export function contentOf(value: string): string {
  return value.split(":")[1] ?? "";
}

/** A key of a book as the SDK takes it. */
export function placeOf(key: string): { name: string; group: string | undefined } {
  const parts = key.split("/");
  return { name: parts.at(-1)!, group: parts.at(-2) };
}

function sumOf({ accounts }: Book, values: Values): number {
  return accounts.reduce((sum, key) => sum + Number(contentOf(values[key]!)), 0);
}

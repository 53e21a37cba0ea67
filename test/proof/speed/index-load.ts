import type { Store } from "@coterie/client";
import { type Load, orderedKey } from "./load.ts";

interface Person {
  readonly email: string;
  readonly note: string;
}

const PAGE_KEYS = 50;
export const INDEXES = { byEmail: ["email"] } as const;

/** Addresses are in no order of their keys, as in real data. Different numbers give different ones. */
function emailOf(number: number): string {
  return `${(Math.imul(number, 0x9e3779b1) >>> 0).toString(36).padStart(7, "0")}@example.org`;
}

/** The part of Coterie's load program that writes JSON and uses indexes. */
export class IndexLoad {
  readonly #store: Store;
  #written = 0;

  constructor(store: Store) {
    this.#store = store;
  }

  requestOf({
    bucket,
    json,
    operation,
    keys,
    valueBytes,
  }: Load): (key: number) => Promise<unknown> {
    const plain = this.#store.bucket<Person>(bucket, { mode: "lww" });
    const people = json === "plain" ? plain : this.#indexed(bucket);
    const note = "x".repeat(valueBytes - JSON.stringify({ email: emailOf(0), note: "" }).length);
    const put = (key: number, email = key) =>
      people.put(orderedKey(key), { email: emailOf(email), note });
    if (operation === "fill") return async (key) => void (await put(key));
    if (operation === "put") return async () => void (await put(keys + this.#written++));
    if (operation === "change") return async (key) => void (await put(key, keys + this.#written++));
    const index = this.#indexed(bucket).index("byEmail");
    if (operation === "get") {
      return async (key) =>
        expectKeys((await index.range({ equals: [emailOf(key)] })).entries.length, 1);
    }
    // Both kinds of pages read the same keys.
    const sorted = Array.from({ length: keys }, (_, key) => ({
      key: orderedKey(key),
      email: emailOf(key),
    }));
    sorted.sort((a, b) => (a.email < b.email ? -1 : 1));
    return async (key) => {
      const page = sorted.slice(key % (keys - PAGE_KEYS), (key % (keys - PAGE_KEYS)) + PAGE_KEYS);
      const found =
        operation === "range"
          ? (await index.range({ from: page[0]!.email, limit: PAGE_KEYS })).entries
          : [...(await people.getMany(page.map((each) => each.key))).values()].filter(
              ({ kind }) => kind === "value",
            );
      expectKeys(found.length, PAGE_KEYS);
    };
  }

  #indexed(bucket: string) {
    return this.#store.bucket<Person, typeof INDEXES>(bucket, { mode: "lww", indexes: INDEXES });
  }
}

function expectKeys(found: number, wanted: number): void {
  if (found !== wanted) throw new Error(`${found} keys were found, not ${wanted}`);
}

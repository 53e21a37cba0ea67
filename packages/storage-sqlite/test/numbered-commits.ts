// A fixed series of commits with small values, large values and deletes. So a store's contents follow from one number.
import { deepStrictEqual } from "node:assert";
import { below, pick, SeededRandom } from "@coterie/core";
import type { OrderedStore } from "@coterie/shard-engine";

const LAST = Buffer.from("last");

function writesOf(number: number): [key: string, value: string | undefined][] {
  const random = new SeededRandom(number);
  return Array.from({ length: 30 }, () => {
    const bytes = pick(random, [0, 100, 100, 1_500, 12_000]);
    return [`${below(random, 1_000)}`, bytes === 0 ? undefined : "".padEnd(bytes, `${number} `)];
  });
}

export function commitNumber(store: OrderedStore, number: number): void {
  const transaction = store.begin();
  for (const [key, value] of writesOf(number)) {
    if (value === undefined) transaction.delete("rows", Buffer.from(key));
    else transaction.put("rows", Buffer.from(key), Buffer.from(value));
  }
  transaction.put("meta", LAST, Buffer.from(`${number}`));
  transaction.commit();
}

/** Returns the number of the last commit. Throws unless the store has exactly what the commits from 1 to it wrote. */
export function checkedLastCommit(store: OrderedStore): number {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  const transaction = store.begin();
  const last = Number(text(transaction.get("meta", LAST)!));
  const found = transaction.range("rows", new Uint8Array(), undefined, 2_000);
  transaction.rollback();
  const written = new Map(Array.from({ length: last }, (_, i) => writesOf(i + 1)).flat());
  deepStrictEqual(
    new Map(found.map(({ key, value }) => [text(key), text(value)])),
    new Map([...written].filter(([, value]) => value !== undefined)),
  );
  return last;
}

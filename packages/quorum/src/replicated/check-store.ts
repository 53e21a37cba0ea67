import { randomBytes, systemRandom, systemTimers, toHex } from "@coterie/core";
import { checkMethods, type QuorumStore, recordIn, swapIn } from "./quorum-store.ts";

/** Keys that a careless store takes for the same, or cannot hold. */
const KEY_ENDINGS = ["k", "K", "k ", "é", "e", "😀", "a/b?c#d", "%2F", "'\"\\", "*"];
/** A record with many siblings is this large. Some column types cut it. */
const LARGE = "aB0-_:".repeat(50_000);
const RACERS = 16;
const RACES = 8;
const CALL_TIMEOUT_MS = 10_000;

/**
 * Tests that `store` keeps the contract of a `QuorumStore`. Call it in a test of any runner: it rejects with the rule
 * that is broken. It uses keys that begin with `coterie-check-` and a random part, and removes them.
 *
 * It cannot test that a store keeps its records over a restart. Its races find a `compareAndSet` that waits between the
 * comparison and the write. They cannot find one that is atomic only within this process.
 */
export async function checkStore(given: QuorumStore): Promise<void> {
  checkMethods("the store", given);
  const store: QuorumStore = {
    get: (key) => inTime("get", given.get(key)),
    compareAndSet: (...call) => inTime("compareAndSet", given.compareAndSet(...call)),
    ...(given.keys && { keys: () => given.keys!() }),
  };
  const prefix = `coterie-check-${toHex(randomBytes(systemRandom, 8))}-`;
  const keys = KEY_ENDINGS.map((ending) => prefix + ending);
  try {
    await checkOneKey(store, keys[0]!);
    await checkRaces(store, keys[0]!);
    await checkManyKeys(store, keys, prefix);
  } finally {
    // A failure here must not hide the broken rule.
    await Promise.allSettled(keys.map((key) => remove(store, key)));
  }
}

async function checkOneKey(store: QuorumStore, key: string): Promise<void> {
  type Text = string | undefined;
  let held: Text;
  must(
    (await recordIn(store, key)) === held,
    "get() of an absent key must return undefined or null",
  );
  const steps: readonly (readonly [expected: Text, next: Text, rule: string])[] = [
    ["one", "two", "refuse if it expects a record and there is none"],
    [undefined, "one", "create a key if it expects no record and there is none"],
    [undefined, "two", "refuse if it expects no record and there is one"],
    ["two", "three", "refuse if the record is another one than it expects"],
    ["ONE", "three", "compare records exactly, with their case"],
    ["two", undefined, "not remove a record that is another one than it expects"],
    ["one", LARGE, `replace the record that it expects, also by one of ${LARGE.length} characters`],
    [`${LARGE}x`, "two", "compare records to their end"],
    [LARGE, undefined, "remove the key if next is undefined"],
  ];
  for (const [expected, next, rule] of steps) {
    const isDue = expected === held;
    const isSet = await swapIn(store, key, expected, next);
    if (isDue) held = next;
    must(isSet === isDue, `compareAndSet() must ${rule}, and return ${isDue}`);
    must(
      (await recordIn(store, key)) === held,
      `compareAndSet() must ${rule}, and get() must show that at once`,
    );
  }
}

/** The first race creates the key, and the others replace its record. */
async function checkRaces(store: QuorumStore, key: string): Promise<void> {
  let held: string | undefined;
  for (let race = 0; race < RACES; race++) {
    const records = Array.from({ length: RACERS }, (_, racer) => `race${race}-${racer}`);
    const results = await Promise.all(records.map((next) => swapIn(store, key, held, next)));
    const winners = records.filter((_, racer) => results[racer]);
    const rule = `compareAndSet() must be atomic: of ${RACERS} calls at once that expect the same record`;
    must(winners.length === 1, `${rule}, one must succeed, and ${winners.length} did`);
    held = await recordIn(store, key);
    must(held === winners[0], `${rule}, only the one that succeeds may write`);
  }
  await remove(store, key);
}

async function checkManyKeys(
  store: QuorumStore,
  keys: readonly string[],
  prefix: string,
): Promise<void> {
  const apart = "keys that differ in case, accents, spaces or signs must be different keys";
  for (const [at, key] of keys.entries())
    must(await swapIn(store, key, undefined, `r${at}`), apart);
  for (const [at, key] of keys.entries()) must((await recordIn(store, key)) === `r${at}`, apart);
  if (store.keys === undefined) return;
  await remove(store, keys[0]!);
  const listed = new Set<string>();
  for await (const key of await store.keys()) {
    must(typeof key === "string", "keys() must yield strings, one at a time");
    if (key.startsWith(prefix)) listed.add(key);
  }
  must(
    listed.size === keys.length - 1 && keys.slice(1).every((key) => listed.has(key)),
    "keys() must yield exactly the keys that have a record, as get() takes them",
  );
}

async function remove(store: QuorumStore, key: string): Promise<void> {
  const record = await recordIn(store, key);
  if (record !== undefined) await swapIn(store, key, record, undefined);
}

function inTime<T>(method: string, result: T | PromiseLike<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = systemTimers.after(CALL_TIMEOUT_MS, () =>
      reject(
        new Error(`${method}() has not ended within ${CALL_TIMEOUT_MS} ms. Is its server running?`),
      ),
    );
    void Promise.resolve(result)
      .then(resolve, reject)
      .finally(() => timer.cancel());
  });
}

function must(holds: boolean, rule: string): void {
  if (!holds) throw new Error(`the store breaks its contract: ${rule}`);
}

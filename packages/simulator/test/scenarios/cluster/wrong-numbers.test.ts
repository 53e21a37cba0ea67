// An assertion ends a node, so only a mistake of its own program may trip one.
import { below, pick, SeededRandom } from "@coterie/core";
import { expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const DOUBLES = [Number.NaN, -1, 0.5, 2 ** 53 - 1, 2 ** 53, 1e300, Number.POSITIVE_INFINITY];
/** The fields of messages from which the states of rounds, transactions and collections get their numbers. */
const WRONG: Readonly<Record<string, readonly number[]>> = {
  ...Object.fromEntries(
    [
      "counter",
      "version",
      "ifVersion",
      "knownVersion",
      "voidBelow",
      "sinceVersion",
      "fence",
      "atUs",
    ].map((name) => [name, DOUBLES]),
  ),
  sweptHigh: [2 ** 32 - 1],
  lastClosedHigh: [2 ** 32 - 1],
};

/** Each place in a message that has such a field. */
function placesIn(part: unknown): [Record<string, unknown>, string][] {
  if (typeof part !== "object" || part === null || ArrayBuffer.isView(part)) return [];
  return Object.entries(part).flatMap(
    ([name, value]): ReturnType<typeof placesIn> =>
      name in WRONG && typeof value === "number" ? [[part as never, name]] : placesIn(value),
  );
}

/** Adds the fields that it has changed to `changed`. Returns the errors that nodes have caught. */
async function play(seed: number, changed: Set<string>): Promise<string[]> {
  const random = new SeededRandom(seed);
  const thrown: string[] = [];
  let isChanging = false;
  const onMessage = ({ carrier, kind }: Message): void => {
    const places = isChanging && below(random, 6) === 0 ? placesIn(carrier.frame) : [];
    if (places.length === 0) return;
    const [part, name] = pick(random, places);
    part[name] = pick(random, WRONG[name]!);
    changed.add(`${kind} ${name}`);
  };
  const scenario = await Scenario.begin({
    ...{ seed, nodes: 3, partitions: 4, onMessage },
    collection: { graceMs: 100, intervalMs: 100 },
    onEvent: (_, event) => event.type === "fault" && event.thrown && thrown.push(event.detail),
  });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random });
  const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
  const notes = store.bucket<number>("notes", { mode: "lww" });
  await world.until(Promise.all([accounts.put("first", 1), notes.put("first", 1)]), 60_000);
  isChanging = true;
  for (let i = 0; i < 60; i++) {
    const [a, b] = [`a${i >> 2}`, `b${i >> 2}`];
    const calls = [
      accounts.atomic().put(a, i).put(b, i).commit(),
      accounts.put(a, i, { fence: i + 1 }),
      accounts.increment(b),
      notes.put(a, i).then(() => notes.delete(a)),
    ];
    await world.until(Promise.all(calls.map((call) => orError<unknown>(call))), 60_000);
    await scenario.run(100);
  }
  scenario.close();
  return thrown;
}

it("wrong numbers from clients and peers trip no assertion", async () => {
  const changed = new Set<string>();
  for (const seed of [1, 2, 3]) expect(await play(seed, changed)).toEqual([]);
  for (const place of [
    "linearizableKey counter",
    "transactionStep version",
    "merge sweptHigh",
    "put fence",
  ])
    expect(changed).toContain(place);
});

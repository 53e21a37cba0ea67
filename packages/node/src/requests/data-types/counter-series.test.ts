// Walks through every sequence of a few events at one counter. The node that counts is the shipped `Tallies`. Two
// coordinators keep the last tally of each series that they have minted, and never hear of one another.
import { create } from "@bufbuild/protobuf";
import { SeededRandom, toHex } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { countOf, type Tally } from "@coterie/data-types";
import { IntervalClock } from "@coterie/vector-clock";
import { EMPTY_VERSIONS, encodeContextToken, highestTimestamp } from "@coterie/versions";
import { Error_Code, UpdateRequestSchema, UpdateResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { failure } from "../../local/wire/failure.ts";
import { answerRecall } from "./counter-series.ts";
import { Tallies } from "./tallies.ts";
import type { Send, TallyWrite } from "./tally-write.ts";

/**
 * `late`: the write is in doubt, and is minted at the end. `repeat`: its client asks again. `other`: another node
 * counts.
 */
const EVENTS = ["a", "b", "late", "repeat", "forget", "other"] as const;
type Event = (typeof EVENTS)[number];

function* sequences(length: number): Generator<readonly Event[]> {
  if (length === 0) yield [];
  else for (const rest of sequences(length - 1)) for (const event of EVENTS) yield [...rest, event];
}

/** Returns the sum of all increments, and what the counter shows when all tallies have met. */
async function play(events: readonly Event[]) {
  const time = new VirtualTime();
  const [node, other] = [1, 2].map((seed) => new Tallies(time, time, new SeededRandom(seed), 1));
  const minted: { actor: string; tally: Tally; operationId: string }[] = [];
  const lastOf = (all: typeof minted) => [
    ...new Map(
      all
        .toSorted((x, y) => x.tally.number - y.tally.number)
        .map((each) => [each.tally.series, each]),
    ).values(),
  ];
  const sendTo =
    (name: string, isLate = false): Send =>
    async (request) => {
      const dot = { actor: name.repeat(16), counter: minted.length + 1 };
      if (request.lookUp) {
        const own = lastOf(minted.filter(({ actor }) => actor === name));
        const tallies = own.map((each) => ({ ...each, path: [], ownDot: dot }));
        return answerRecall(request, async () => ({ type: "tallies", tallies }));
      }
      const { tally } = countOf(String(request.changes[0]!.act.value)) as { tally: Tally };
      minted.push({ actor: isLate ? "" : name, tally, operationId: toHex(request.operationId) });
      if (isLate) return failure(Error_Code.IN_DOUBT, "who knows");
      const seen = {
        context: IntervalClock.of([dot]),
        timestamp: highestTimestamp(EMPTY_VERSIONS),
        follows: [],
      };
      const context = encodeContextToken(seen, { high: 0, low: 0 });
      return create(UpdateResponseSchema, { context });
    };
  const by = (value: number) =>
    create(UpdateRequestSchema, { changes: [{ act: { case: "increment", value } }] });
  const refuse: Send = async () => failure(Error_Code.INVALID, "no");
  const forget = (tallies: Tallies) => tallies.count(Uint8Array.of(2), by(1), 1_000, refuse);
  let sum = 0;
  const doubtful: TallyWrite[] = [];
  for (const [at, event] of events.entries()) {
    if (event === "forget") await forget(node!);
    else if (event === "repeat") await doubtful.at(-1)?.confirm(sendTo("b"));
    else {
      if (event === "other") await forget(other!);
      const send = sendTo(event === "b" ? "b" : "a", event === "late");
      sum += 4 ** at;
      await (event === "other" ? other! : node!).count(
        Uint8Array.of(1),
        by(4 ** at),
        1_000,
        send,
        undefined,
        (write) => {
          if (event === "late") doubtful.push(write);
        },
      );
    }
  }
  const totals = lastOf(minted).map(({ tally }) => tally.total);
  return { sum, value: totals.reduce((all, total) => all + total, 0), series: totals.length };
}

test("each increment counts once, in every order of coordinators, doubts and lost memory", {
  timeout: 60_000,
}, async () => {
  const wrong: string[] = [];
  for (const events of sequences(5)) {
    const { sum, value } = await play(events);
    if (value !== sum) wrong.push(events.join());
  }
  expect(wrong.slice(0, 3)).toEqual([]);
});

test("a forgotten series goes on at the coordinator that has minted its last tally", async () => {
  expect(await play(["a", "b", "forget", "b", "forget", "b"])).toMatchObject({ series: 1 });
});

import { ByteReader } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import {
  decodeVersions,
  type Era,
  encodeVersions,
  mint,
  partOfVersions,
  type VersionSet,
} from "@coterie/versions";
import { expect, test } from "vitest";
import { type PartialRead, readInParts } from "./read-in-parts.ts";

const ACTOR = "00c0ffee00c0ffee";

/** Siblings that nobody has seen, one for each counter. */
function siblings(...counters: readonly number[]): Uint8Array {
  let set: VersionSet | undefined;
  for (const counter of counters) {
    const dot = { actor: ACTOR, counter };
    const operationId = `${counter}`.padStart(32, "0");
    const value = new Uint8Array(100);
    ({ set } = mint("siblings", set && { set, lastOwnCounter: undefined }, {
      ...{ dot, operationId, value, encoding: "bytes", tombstone: false, repeated: false },
      ...{ timestamp: { wallMs: 1, logical: 0 }, expiresAtMs: undefined, follows: [] },
      requestContext: IntervalClock.EMPTY,
    }));
  }
  return encodeVersions(set!);
}

/** A replica whose answers have room for one version. Its row changes after each of them. */
function replica(...rows: readonly { readonly rowKey: Uint8Array; readonly era: Era }[]) {
  const left = [...rows];
  return (have: Uint8Array): Promise<PartialRead> => {
    const { rowKey, era } = left.length > 1 ? left.shift()! : left[0]!;
    const clock =
      have.length === 0 ? IntervalClock.EMPTY : IntervalClock.decode(new ByteReader(have));
    const { versions, more } = partOfVersions(rowKey, clock, 150);
    const read = { type: "row", versions, recovering: false, era } as const;
    return Promise.resolve({ read, hasMore: more });
  };
}

async function countersOf(ask: ReturnType<typeof replica>): Promise<readonly number[]> {
  const read = await readInParts(await ask(new Uint8Array()), ask);
  if (read.type !== "row") throw new Error(read.type);
  return decodeVersions(read.versions!).siblings.map(({ dot }) => dot.counter);
}

const era = (round: number): Era => ({ swept: round, lastClosed: round });

test("a large row is read in parts", async () => {
  const rowKey = siblings(1, 2, 3);
  expect(await countersOf(replica({ rowKey, era: era(5) }))).toEqual([1, 2, 3]);
});

test("if a collection round ends between two parts, what it has deleted does not come back", async () => {
  const before = { rowKey: siblings(1, 2), era: era(5) };
  const after = { rowKey: siblings(4, 5), era: era(6) };
  expect(await countersOf(replica(before, after))).toEqual([4, 5]);
});

import { IntervalClock } from "@coterie/vector-clock";
import { expect, test } from "vitest";
import { foldCountAfter } from "./fold.ts";
import { unreplaced } from "./unreplaced.ts";
import { type Encoding, newVersion, type Version, type VersionSet } from "./version.ts";

function version(digit: string, encoding: Encoding, tombstone = false): Version {
  const content = { tombstone, encoding, expiresAtMs: undefined, value: new Uint8Array(0) };
  const dot = { actor: digit.repeat(16), counter: 1 };
  return newVersion(dot, { wallMs: 1, logical: 0 }, digit.repeat(32), content);
}

function row(siblings: Version[], folds = 0, replaced: Version[] = []): VersionSet {
  let context = IntervalClock.of([...siblings, ...replaced].map(({ dot }) => dot));
  for (let left = folds; left > 0; left--) context = context.join(foldCountAfter(context));
  return { context, siblings };
}

const [old, later] = [version("1", "json"), version("2", "json")];
const [item, laterItem] = [version("3", "entry"), version("4", "entry")];
const removal = version("5", "entry", true);

test.each([
  ["is lost with its row", old, row([])],
  ["is lost, and the key has a new value", old, row([later])],
  ["is lost, and the only fold came before the backup", old, row([later], 1)],
  ["is still there after a fold", old, row([old, later], 2)],
  ["is lost, and a folded set has only got further items", item, row([laterItem], 2)],
])("a saved version is restored if it %s", (_, saved, present) => {
  expect(unreplaced(row([saved], 1), present)).toEqual(row([saved], 1));
});

test.each([
  ["the row knows it as replaced", old, row([later], 1, [old])],
  ["the key was overwritten and folded", old, row([later], 2)],
  ["the set has had a removal and a fold", item, row([laterItem, removal], 2)],
])("a saved version and its dot are left out if %s", (_, saved, present) => {
  const { siblings, context } = unreplaced(row([saved], 1), present);
  expect([siblings, context.contains(saved.dot)]).toEqual([[], false]);
});

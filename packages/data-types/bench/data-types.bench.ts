// Measures what an added element costs a coordinator and a replica, beside a put of a value of the same size. Run
// `pnpm build`, then `pnpm bench`.
import { applyChanges, encodeEntry, jsonOf } from "@coterie/data-types";
import { IntervalClock } from "@coterie/vector-clock";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  mergeVersions,
  mint,
  type VersionSet,
} from "@coterie/versions";

const actor = "00c0ffee00c0ffee";
let counter = 0;
const stamp = { wallMs: 1_700_000_000_000, logical: 0 };
const idOf = (number: number): string => number.toString(16).padStart(28, "0").padEnd(32, "0");

function add(set: VersionSet, element: string): VersionSet {
  const entry = encodeEntry({ kind: "set", path: [], text: JSON.stringify(element) });
  const lastOwnCounter = counter === 0 ? undefined : counter;
  const result = applyChanges(
    { set, lastOwnCounter },
    {
      changes: [{ type: "write", entry }],
      seen: { context: IntervalClock.EMPTY, follows: [] },
      operationId: idOf(counter + 1),
      repeated: false,
      nextDot: () => ({ actor, counter: ++counter }),
      stampAbove: () => stamp,
    },
  );
  if (result.type === "clash") throw new Error("there is only one set");
  return result.set;
}

function put(set: VersionSet, value: Uint8Array): VersionSet {
  const dot = { actor, counter: ++counter };
  return mint(
    "siblings",
    { set, lastOwnCounter: undefined },
    {
      dot,
      stamp,
      requestContext: set.context,
      follows: [],
      repeated: false,
      operationId: idOf(counter),
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: undefined,
      value,
    },
  ).set;
}

let sink: unknown;

function microseconds(work: () => unknown): string {
  const beganMs = performance.now();
  let runs = 0;
  while (performance.now() - beganMs < 100) {
    sink = work();
    runs++;
  }
  const round = (): number => {
    const fromMs = performance.now();
    for (let i = 0; i < runs; i++) sink = work();
    return ((performance.now() - fromMs) * 1_000) / runs;
  };
  return Math.min(...Array.from({ length: 5 }, round)).toFixed(1);
}

console.log("| elements | bytes | add, µs | merge, µs | read, µs | put of as many bytes, µs |");
console.log("|--:|--:|--:|--:|--:|--:|");
for (const elements of [1, 10, 100, 1_000]) {
  counter = 0;
  let set = EMPTY_VERSIONS;
  for (let i = 0; i < elements; i++) set = add(set, `element-${i}`);
  const stored = encodeVersions(set);
  const added = counter;
  const addOne = (): Uint8Array => {
    counter = added;
    return encodeVersions(add(decodeVersions(stored), "new"));
  };
  const next = addOne();
  const plain = encodeVersions(put(EMPTY_VERSIONS, new Uint8Array(stored.length)));
  // Its dots must not meet those of the elements.
  const putOne = (): Uint8Array => {
    counter += 1_000_000;
    return encodeVersions(put(decodeVersions(plain), new Uint8Array(stored.length)));
  };
  const cells = [
    elements,
    stored.length,
    microseconds(addOne),
    microseconds(() =>
      encodeVersions(mergeVersions("types", decodeVersions(stored), decodeVersions(next))),
    ),
    microseconds(() => jsonOf(decodeVersions(stored))),
    microseconds(putOne),
  ];
  console.log(`| ${cells.join(" | ")} |`);
}
if (sink === undefined) throw new Error("nothing was measured");

// The same exploration with more events than the tests can afford. It takes many minutes, and some GB of memory.
import { explore } from "./explorer.ts";
import type { Setting } from "./setting.ts";
import { ALL_LOST } from "./settings.ts";

const STATES_MAX = 1_000_000;

const settings: readonly (readonly [title: string, setting: Setting])[] = [
  ["two changes and two reads", { changesOf: [1, 1], reads: 2 }],
  ["a change, a read and a lost disk", { changesOf: [1, 0], reads: 1, losses: 1 }],
  ["two changes and a lost disk", { changesOf: [1, 1], losses: 1 }],
  [
    "a change, a read and an old copy of a disk",
    { changesOf: [1, 0], reads: 1, losses: 1, restores: true, repairs: true },
  ],
  ["two changes and two reads after an accepted loss", { ...ALL_LOST, reads: 2 }],
  ["two changes, a read and a new epoch", { changesOf: [1, 1], reads: 1, steps: 1, repairs: true }],
  ["two changes and a ring change", { changesOf: [1, 1], changes: true }],
];

for (const [title, setting] of settings) {
  const { states, gaveUp, violation } = explore(setting, STATES_MAX);
  const verdict = violation === undefined ? (gaveUp ? "none bad so far" : "safe") : "VIOLATION";
  console.log(`${title}: ${states} states, ${verdict}`);
  for (const event of violation ?? []) console.log(`  ${event}`);
  if (violation !== undefined) process.exitCode = 1;
}

// The same exploration with more steps than the tests can afford. It takes minutes instead of seconds.
import { Explorer } from "./explorer.ts";
import type { Setting } from "./setting.ts";
import {
  ABORTED,
  AGAIN,
  DELETED,
  FULL,
  GAINER_LOST,
  LEAVE,
  LEAVER_LOST,
  LEFTOVER,
  LOST,
  LOST_IN_STEPS,
  SHRUNK,
  STAYER_LOST,
  TWO_LEAVE,
} from "./settings.ts";

const settings: [title: string, setting: Setting][] = [
  ["one of four owners leaves, a client writes and reads", LEAVE],
  ["one of four owners leaves, a client writes, deletes and reads", DELETED],
  ["the change may be aborted", ABORTED],
  [
    "the change may be aborted, a client writes, deletes and reads",
    { ...ABORTED, history: "write, delete" },
  ],
  ["the change may be aborted, and begins again", AGAIN],
  ["the change may be aborted twice, and begins again", { ...AGAIN, aborts: 2 }],
  [
    "a gainer has an old copy of a collected value, and the change may be aborted twice",
    { ...AGAIN, ...LEFTOVER, changes: AGAIN.changes, aborts: 2 },
  ],
  ["a disk is lost, a client writes and reads", LOST],
  ["a disk is lost while an owner's weight changes", LOST_IN_STEPS],
  ["one of four owners leaves, and its disk is lost", LEAVER_LOST],
  ["one of four owners leaves, and the gainer's disk is lost", GAINER_LOST],
  ["one of four owners leaves, and the disk of an owner that stays is lost", STAYER_LOST],
  ["the gainer has no room, and the change may be aborted", { ...FULL, aborts: 1 }],
  [
    "the gainer has no room, and the disk of an owner that stays is lost",
    { ...STAYER_LOST, fullAt: FULL.fullAt! },
  ],
  ["one of three owners leaves, another node joins", SHRUNK],
  ["two of five owners leave at once, two nodes gain the partition", TWO_LEAVE],
];

for (const [title, setting] of settings) {
  const startMs = performance.now();
  const { states, histories, violation } = new Explorer(setting).run();
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  console.log(
    `${title}: ${states.toLocaleString("en")} states, ${seconds} s, ${violation === undefined ? "safe" : "VIOLATION"}`,
  );
  console.log(`  the longest of ${histories.length} histories: ${longest(histories)}`);
  if (violation === undefined) continue;
  console.log(violation.map((event) => `    ${event}`).join("\n"));
  process.exitCode = 1;
}

function longest(histories: readonly string[]): string {
  return histories.reduce((most, each) => (each.length > most.length ? each : most));
}

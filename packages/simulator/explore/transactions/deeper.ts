// The same exploration with more calls and faults than the tests can afford. It takes minutes, and some GB of memory.
import { explore } from "./explorer.ts";
import type { Setting } from "./setting.ts";

const FORTH = { commit: { a: "swap", b: "put" } } as const;
const BACK = { commit: { b: "swap", a: "put" } } as const;

const settings: Readonly<Record<string, Setting>> = {
  "a commit and a put, with two faults": { calls: [FORTH, { put: "b" }], faults: 2 },
  "two commits that cross, with a fault": { calls: [FORTH, BACK], faults: 1 },
  "a commit and its repeat, with a fault": { calls: [FORTH, { repeat: 1 }], faults: 1 },
  "a commit, its repeat and a put": { calls: [FORTH, { repeat: 1 }, { put: "b" }] },
  "a commit and its repeat on a hot key, with a fault": {
    calls: [FORTH, { repeat: 1 }, { burst: "a" }],
    faults: 1,
  },
  "a commit with a check and its repeat on a hot key": {
    calls: [{ commit: { a: "swap", b: "check" } }, { repeat: 1 }, { burst: "a" }],
  },
  "a commit of three keys and a put, with a fault": {
    calls: [{ commit: { a: "swap", b: "put", c: "check" } }, { put: "c" }],
    faults: 1,
  },
  "a write skew, with a fault": {
    calls: [{ commit: { a: "swap", b: "check" } }, { commit: { b: "swap", a: "check" } }],
    faults: 1,
  },
  "two commits that check the same key, its writer and a reader": {
    calls: [
      { commit: { a: "swap", b: "check" } },
      { commit: { c: "swap", b: "check" } },
      { put: "b" },
      { read: ["a"] },
    ],
  },
  "a delete, its repeat, a drop and a fault": {
    calls: [{ commit: { a: "delete", b: "put" } }, { repeat: 1 }],
    faults: 1,
    drops: true,
  },
};

for (const [title, setting] of Object.entries(settings)) {
  const { states, violation } = await explore(setting);
  console.log(`${title}: ${states} states, ${violation === undefined ? "safe" : "VIOLATION"}`);
  for (const event of violation ?? []) console.log(`  ${event}`);
  if (violation !== undefined) process.exitCode = 1;
}

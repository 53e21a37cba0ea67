// The same exploration with more cuts and events than the tests can afford. It takes minutes, and some GB of memory.
import { exploreCuts } from "./explorer.ts";
import type { Setting } from "./world.ts";

const settings: Readonly<Record<string, Setting>> = {
  "a put, three cuts and leases that end": { writes: "put", cuts: 3, leasesEnd: true },
  "a commit and two cuts": { writes: "commit", cuts: 2 },
  "a commit and a base": { writes: "commit", cuts: 1, base: true },
  "a commit and a lost disk": { writes: "commit", cuts: 1, event: "lost disk" },
  "the drop of a first key between two cuts": { writes: "delete a", cuts: 2, event: "drop" },
  "a put, a ring change and leases that end": {
    writes: "put",
    cuts: 1,
    event: "ring change",
    leasesEnd: true,
  },
};

for (const [title, setting] of Object.entries(settings)) {
  const { states, violation } = exploreCuts(setting);
  console.log(`${title}: ${states} states, ${violation === undefined ? "safe" : "VIOLATION"}`);
  for (const event of violation ?? []) console.log(`  ${event}`);
  if (violation !== undefined) process.exitCode = 1;
}

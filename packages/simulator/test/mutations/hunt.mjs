// Runs seeds over a store with a planted bug until one of them finds it. Arguments, each as JSON: the seeds, and the
// settings of the runs. Prints one line of JSON. Only a violation or an assertion of the store counts. A bug that
// breaks the program in some other way shows nothing.
import "./register.mjs";

// A static import would be loaded before the hooks are there.
const { FAULT_KINDS, simulate } = await import("@coterie/simulator");

const [seeds, setting] = process.argv.slice(2).map((each) => JSON.parse(each));
let found;
for (const seed of seeds) {
  try {
    const { violations } = await simulate({ nodes: 5, faults: FAULT_KINDS, ...setting, seed });
    if (violations.length > 0) found = { seed, ...violations[0] };
  } catch (error) {
    if (error.name !== "AssertionError") throw error;
    found = { seed, checker: "run", detail: String(error) };
  }
  if (found !== undefined) break;
}
process.stdout.write(JSON.stringify({ found }));
process.exit(0);

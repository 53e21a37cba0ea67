// The program of a user: it makes every call of the SDK through one network, and prints how they have ended.
// Nothing ends this process. So it stays if `close` has left anything open, and a crash shows in its exit code.
import { SDK_CASES } from "./sdk-cases.ts";
import { tryAll, type Way } from "./trial.ts";

const AT_ONCE = 12;

const way: Way = JSON.parse(process.argv[2]!);
const only = new RegExp(process.argv[3]!);
const cases = Object.entries(SDK_CASES).filter(([name]) => only.test(name));
console.log(JSON.stringify(await tryAll(way, cases, AT_ONCE)));

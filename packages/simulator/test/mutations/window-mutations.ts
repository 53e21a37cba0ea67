import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const GATE = "node/overload/overload-gate.js";
const TARGETS = "client/core/requests/targets.js";
const load = (title: string) => ({ file: "overload/too-much-load.test.ts", title });
const ofLine = (title: string, name: string, find: string, replace: string) =>
  mutationShownBy(
    { folder: "packages/client/test", file: "windows.test.ts", title },
    `windows: ${name}`,
    editOfFile("packages/client/src/core/requests/call-line.ts", find, replace),
  );

/** Bugs in what keeps a crowd from collapsing the cluster. */
export const WINDOW_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    load("leaves no hints"),
    "windows: a node tells no window",
    edit(GATE, "return this.#window.of(from, this.#queue.isQuiet(from));", "return undefined;"),
  ),
  mutationShownBy(
    load("a lock is renewed"),
    "windows: the renewal of a lock waits like any call",
    edit(TARGETS, "keepsLock || ", ""),
    edit("core/bucket-counts.js", "this.of(bucket) + 1 <", "Infinity <"),
  ),
  mutationShownBy(
    load("a lock is renewed"),
    "windows: a refused renewal of a lock gets no more time",
    edit("client/core/locks/lock.js", "isRefused ? this.#validMs : 0", "0"),
  ),
  mutationShownBy(
    load("ignores its window"),
    "windows: requests of a crowd without windows wait until they are hedged",
    edit(GATE, "this.#wouldBeHedged(cost)", "false"),
  ),
  mutationShownBy(
    { file: "sdk/sdk-calls.test.ts", title: "while all nodes are silent" },
    "windows: a hedge goes to a node that is silent too",
    edit(TARGETS, "<= halfAgeMs", "<= Infinity"),
  ),
  mutationShownBy(
    load("no primary"),
    "windows: hedges and refused calls go to nodes that only forward them",
    edit(TARGETS, "direct.length > 0", "false"),
  ),
  mutationShownBy(
    { folder: "packages/peer-session/src", file: "circuit.test.ts", title: "has stood still" },
    "windows: a node that has stood still opens its circuits",
    editOfFile("packages/peer-session/src/peer-link.ts", "this.#alarm.lateMs(monotonicMs)", "0"),
  ),
  mutationShownBy(
    load("that other nodes coordinate"),
    "windows: a forwarded request gets a third of its time, however busy the nodes are",
    edit("node/forwarding/ask-coordinators.js", "BUSY_CALLS * latencyMs", "0"),
  ),
  mutationShownBy(
    load("a frozen node"),
    "windows: no node is late while calls take long",
    edit("peer-session/peer-health.js", "callMs - FLOOR_MS", "100 * callMs"),
  ),
  mutationShownBy(
    { file: "sdk/returning-majority.test.ts", title: "a majority is back" },
    "windows: a call waits at a dead node after the others have refused it",
    edit(TARGETS, "again !== undefined", "false"),
  ),
  ofLine(
    "its own loop is slow",
    "a burst counts as a lasting overload once its first calls are old",
    "lastMs - firstMs",
    "monotonicMs - this.#oldest().sinceMs",
  ),
  ofLine(
    "overflows while the nodes stand still",
    "a pause of the nodes counts as a lasting overload",
    "this.#sinceOverflow = undefined;",
    "",
  ),
  ofLine("again and again", "a store that stays full sheds nothing", "lastMs - firstMs", "0"),
];

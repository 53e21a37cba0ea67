import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const GATE = "node/cluster/overload/overload-gate.js";
const TARGETS = "client/attempts/targets.js";
const load = (title: string) => ({ file: "overload/too-much-load.test.ts", title });
const peak = (title: string) => ({ file: "overload/peaks.test.ts", title });
const ofGate = (file: string, title: string, name: string, find: string, replace: string) =>
  mutationShownBy(
    { folder: "packages/node/src/cluster/overload", file, title },
    `windows: ${name}`,
    editOfFile("packages/node/src/cluster/overload/overload-gate.ts", find, replace),
  );

/** Bugs in what keeps a crowd from collapsing the cluster. */
export const WINDOW_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    load("leaves no hints"),
    "windows: a node tells no window",
    edit(GATE, "this.#leastCredits === UNLIMITED", "true"),
  ),
  mutationShownBy(
    load("a lock is renewed"),
    "windows: the renewal of a lock waits like any call",
    edit(TARGETS, "keepsLock && policy.writes", "false"),
    edit("node/cluster/overload/fair-queue.js", "flows.delete(name);", ""),
  ),
  mutationShownBy(
    load("a lock is renewed"),
    "windows: a refused renewal of a lock gets no more time",
    edit("client/locks/lock.js", "this.#areNodesBusy ? this.#validMs : 0", "0"),
  ),
  mutationShownBy(
    {
      folder: "packages/client/test",
      file: "lock-renewals.test.ts",
      title: "once busy nodes have refused",
    },
    "windows: each renewal of a lock begins with too little time for busy nodes",
    editOfFile(
      "packages/client/src/locks/lock.ts",
      "this.#areNodesBusy ||=",
      "this.#areNodesBusy =",
    ),
  ),
  mutationShownBy(
    { file: "overload/far-replicas.test.ts", title: "does not flood" },
    "windows: permits grow faster than far replicas report their load",
    edit(GATE, "this.#busyMs > cautionFromMs", "false"),
  ),
  mutationShownBy(
    load("ignores its window"),
    "windows: requests of a crowd without windows wait until they are hedged",
    edit(GATE, "this.#waitMs(cost) > SECOND_WRITE_MS", "false"),
  ),
  mutationShownBy(
    { file: "sdk/sdk-calls.test.ts", title: "while all nodes are silent" },
    "windows: a hedge goes to a node that is silent too",
    edit(TARGETS, "<= halfAgeMs", "<= Infinity"),
  ),
  mutationShownBy(
    { folder: "packages/client/test", file: "calls.test.ts", title: "would only forward" },
    "windows: hedges and refused calls go to nodes that only forward them",
    editOfFile("packages/client/src/attempts/targets.ts", "direct.length > 0", "false"),
  ),
  mutationShownBy(
    { folder: "packages/peer-session/src", file: "circuit.test.ts", title: "has stood still" },
    "windows: a node that has stood still opens its circuits",
    editOfFile("packages/peer-session/src/peer-link.ts", "this.#alarm.lateMs(monotonicMs)", "0"),
  ),
  mutationShownBy(
    load("that other nodes coordinate"),
    "windows: a forwarded request gets a third of its time, however busy the nodes are",
    edit("node/cluster/forwarding/ask-coordinators.js", "BUSY_CALLS * latencyMs", "0"),
  ),
  mutationShownBy(
    load("a frozen node"),
    "windows: no node is late while calls take long",
    edit("peer-session/peer-health.js", "callMs - FLOOR_MS", "100 * callMs"),
  ),
  mutationShownBy(
    { file: "sdk/returning-majority.test.ts", title: "a majority is back" },
    "windows: a call waits at a dead node after the others have refused it",
    edit(
      TARGETS,
      "return !this.#shared.failFast",
      'return this.#request.policy.overlaps !== "ifSlow" && !this.#shared.failFast',
    ),
  ),
  ofGate(
    "overload.test.ts",
    "are never refused",
    "a lone client without credits counts as a crowd",
    ">= TRAFFIC.gate.crowdFrom",
    ">= 1",
  ),
  ofGate(
    "overload-gate.test.ts",
    "as the overload lasts",
    "a crowd without credits is asked for no longer pause",
    "RETRY_FACTOR * lastedMs",
    "0",
  ),
  ofGate(
    "overload-gate.test.ts",
    "leave the event loop to others",
    "requests that end at once fill a turn without limit",
    "ticket.beganMs >= this.#lateMs",
    "false",
  ),
  ofGate(
    "overload-gate.test.ts",
    "credits for two turns",
    "the credits ignore the work of a full turn",
    "this.#isTurnFull ? this.#endedPermits : 0",
    "0",
  ),
  ofGate(
    "overload-gate.test.ts",
    "known to need when it begins",
    "a page that has waited holds the permits of its arrival",
    "next.ticket.permitsNow?.()",
    "undefined",
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/cluster/overload",
      file: "load-meter.test.ts",
      title: "before it answers a question",
    },
    "windows: a shard is not busy until it answers",
    editOfFile("packages/node/src/cluster/overload/load-meter.ts", "waitMs < HANGS_MS", "false"),
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/linearizable",
      file: "page-reads.test.ts",
      title: "began before it",
    },
    "windows: a page shares a read that began before it",
    editOfFile("packages/node/src/linearizable/page-reads.ts", "shared.afterPage >= page", "true"),
  ),
  mutationShownBy(
    peak("less than its share"),
    "windows: a quiet bucket gets the credits of a busy one",
    edit(GATE, "bucket === undefined)", "true)"),
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/cluster/overload",
      file: "session-credits.test.ts",
      title: "in each tick",
    },
    "windows: a busy node lets all new sessions in at once",
    editOfFile(
      "packages/node/src/cluster/overload/session-credits.ts",
      "isCalm ? CALM_SESSIONS : 1",
      "Infinity",
    ),
  ),
  mutationShownBy(
    {
      folder: "packages/peer-session/src",
      file: "idle-sessions.test.ts",
      title: "bears a longer silence",
    },
    "windows: clients end their sessions with busy nodes",
    editOfFile("packages/peer-session/src/pulse.ts", "this.isPatient ? PATIENCE : 1", "1"),
  ),
  mutationShownBy(
    peak("just after the nodes are back"),
    "windows: a write that has waited for a session is sent without time for an answer",
    edit(TARGETS, "this.#hasWaited || ", ""),
  ),
];

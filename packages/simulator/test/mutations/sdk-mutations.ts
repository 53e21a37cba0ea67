import {
  edit,
  editOfFile,
  type Mutation,
  mutationIn,
  mutationShownBy,
  type Setting,
} from "./mutation.ts";

/** The connections of the SDK have faults of their own. */
const SDK: Setting = { sdk: true, faults: [] };
const ATTEMPTS = "client/attempts/attempts.js";
const DRIVER = "client/attempts/request-driver.js";
const APPLY = "data-types/apply-changes.js";
const LINK = "peer-session/peer-link.js";
const AGES = "node/linearizable/lease-ages.js";
const ENDED = "node/linearizable/ended-leases.js";
const ended = (title: string) => ({ file: "collection/ended-leases.test.ts", title });
const CLOCKS = "sdk/client-clocks.test.ts";
const OPERATION = "client/attempts/operation.js";
const OPERATIONS = "client/writes/operations.js";
const CLOCK = "client/time/nodes-clock.js";
const SESSIONS = "node/api/dispatch/client-sessions.js";
const copies = (title: string) => ({ file: "sdk/late-copies.test.ts", title });
const file = "sdk/sdk-calls.test.ts";
const CARELESS = { file: "sdk/careless-programs.test.ts", title: "is told the truth" };
const repeats = (title: string) => ({ file: "sdk/repeats-and-slips.test.ts", title });

function newIdIf(condition: string): ReturnType<typeof edit> {
  const draw = "body.value.operationId &&= body.value.operationId.map((byte) => byte ^ number)";
  return edit(DRIVER, "link.send(", `if (${condition}) ${draw}; link.send(`);
}

/** Bugs in the SDK, and in what lets each of its calls take effect once. */
export const SDK_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    SDK,
    "SDK: a retry has a new operation id",
    newIdIf("isRepeat && attempt.overlapped === 0"),
  ),
  mutationIn(SDK, "SDK: a hedge has a new operation id", newIdIf("attempt.overlapped > 0")),
  mutationIn(
    { nodes: 3, faults: ["slowDisk"] },
    "late copies: a program that knows the time badly sends writes without a date",
    edit(OPERATION, "earlierMs || dateMs", "earlierMs || 0"),
    edit(SESSIONS, "parts.slowness.hasJustWoken", "false"),
  ),
  mutationShownBy(
    copies("a clock that is stepped"),
    "late copies: a program whose clock was stepped does not ask for the time",
    edit(CLOCK, "tripMs > ERROR_MS_MAX || hasJumped(asked, wallMs, monotonicMs)", "false"),
  ),
  mutationShownBy(
    copies("a short sleep"),
    "late copies: the date of a write does not count the sleep of its machine",
    edit(CLOCK, ", byWallMs)", ")"),
    // Otherwise the SDK would notice the early date, and write again.
    edit(CLOCK, "?.tripMs ?? 0)) {", "?.tripMs ?? 0)) { return false;"),
  ),
  mutationShownBy(
    copies("released SDK"),
    "late copies: a node that wakes up gives a date to an old write",
    edit(SESSIONS, "parts.slowness.hasJustWoken", "false"),
  ),
  mutationShownBy(
    copies("has read a value"),
    "late copies: a write that is older than what it has read gets the present time",
    edit("shard-engine/rows/mint-timestamp.js", "isDelayed &&", "false &&"),
  ),
  mutationShownBy(
    copies("a node that forwards"),
    "late copies: a node forwards a write again as soon as its connection breaks",
    edit("node/cluster/forwarding/ask-coordinators.js", "isInDoubt && isOrderedByDate", "false"),
  ),
  mutationIn(
    SDK,
    "SDK: a write in doubt is reported as failed",
    edit("client/attempts/failed-attempts.js", "this.#inDoubt ||= verdict.doubt;", ""),
  ),
  mutationIn(
    SDK,
    "SDK: a lock is released before its signal aborts",
    edit(
      "client/locks/lock.js",
      'this.#ended.abort(new CoterieError("ABORTED"',
      'void (new CoterieError("ABORTED"',
    ),
  ),
  mutationIn(
    SDK,
    "leases: a renewal keeps the age of the write before it",
    edit(AGES, "isSame ? before :", "before ? before :"),
  ),
  mutationShownBy(
    { file: CLOCKS, title: "takes the lease of a crashed holder" },
    "leases: a replica notes a write only when it is read",
    edit(
      "node/linearizable/linearizable-key-service.js",
      "this.#leaseAges.noteAccepted(rowKey, state)",
      "",
    ),
  ),
  mutationShownBy(
    { file: CLOCKS, title: "although the nodes' clocks run fast" },
    "leases: a node trusts the speed of its clock",
    edit(AGES, "COUNTED_SHARE = 0.9", "COUNTED_SHARE = 1"),
  ),
  mutationShownBy(
    ended("for its whole TTL"),
    "ended leases: the TTL does not count",
    edit(ENDED, "ttlMs + GRACE_MS", "GRACE_MS"),
  ),
  mutationShownBy(
    ended("for its whole TTL"),
    "ended leases: a node trusts the speed of its clock",
    edit(ENDED, "return COUNTED_SHARE *", "return"),
  ),
  mutationShownBy(
    ended("races with the removal"),
    "ended leases: the age of an earlier write counts",
    edit(ENDED, " || nameOf(rowKey, state) !== name", ""),
  ),
  mutationShownBy(
    ended("races with the removal"),
    "ended leases: the delete names no version",
    edit(ENDED, "ifVersion: state.version", "ifVersion: undefined"),
  ),
  mutationShownBy(
    ended("only look like locks"),
    "ended leases: the queue of a held lock goes",
    edit(ENDED, " || lock.state?.content !== undefined", ""),
  ),
  mutationShownBy(
    ended("only look like locks"),
    "ended leases: a value with further fields is a lock",
    edit(ENDED, "LOCK_FIELDS.includes(field)", "true"),
  ),
  mutationShownBy(
    { file: CLOCKS, title: "a reader whose clock" },
    "bookmarks: an entry ages by the clock of its reader",
    edit(
      "client/time/nodes-clock.js",
      "return this.#passedOffsetMs + this.#clock.monotonicMs()",
      "return this.#clock.nowMs()",
    ),
  ),
  mutationShownBy(
    { file, title: "late copies of a" },
    "SDK: a hedged write returns with the answer to its first attempt",
    edit(ATTEMPTS, "this.mayBeDone && !attempt.isRepeat", "false"),
  ),
  mutationShownBy(
    { file, title: "late copies of a" },
    "SDK: a retried put leaves its first version unmarked",
    edit("shard-engine/rows/add-write-to-row.js", "!needsMark", "true"),
  ),
  mutationShownBy(
    { file, title: "late copies of a" },
    "SDK: a retried change leaves its first entry unmarked",
    edit(APPLY, "needsMark && !isMarked", "false"),
  ),
  mutationShownBy(
    { file, title: "a value of a register that has lost" },
    "SDK: a retried value of a register that has lost leaves no mark",
    edit(APPLY, "needsMark && !isFollowed", "false"),
  ),
  mutationShownBy(
    { file, title: "a refusal for another key" },
    "SDK: writes are remembered by their operation id alone",
    edit(OPERATIONS, "key === undefined ? bucket : nameOfKey(bucket, key)", "bucket"),
  ),
  mutationShownBy(
    { file, title: "writes that wait for a session" },
    "SDK: a call that was never sent waits for a dead node",
    edit(LINK, "wasUp && this.#options.failOver", "false"),
  ),
  mutationShownBy(
    { folder: "packages/peer-session/src", file: "peer-link.test.ts", title: "was blocked" },
    "SDK: a process that was blocked sends calls on its old sessions",
    editOfFile(
      "packages/peer-session/src/peer-link.ts",
      "this.#pulse.mayBeGivenUp(monotonicMs)",
      "false",
    ),
  ),
  mutationShownBy(
    { file, title: "however many there are" },
    "SDK calls: each waiting write is sent",
    edit("client/writes/write-order.js", "fits ? open", "false ? open"),
  ),
  mutationShownBy(
    { file, title: "a later one that is refused" },
    "SDK calls: a refused write takes earlier ones with it",
    edit("client/writes/write-order.js", "return send();", "return burst.outcome;"),
  ),
  mutationShownBy(
    { file, title: "a later one that is in doubt" },
    "SDK calls: a write is sent after a later one in doubt",
    edit("client/writes/write-order.js", "failed.error?.inDoubt", "false"),
  ),
  mutationShownBy(
    { file, title: "the entry of an earlier list" },
    "SDK calls: a write overtakes the entry of a list",
    edit(
      "client/writes/write-order.js",
      "this.#beginAnnounced(name);\n        return name;",
      "return name;",
    ),
  ),
  mutationShownBy(
    { file, title: "whose function makes them" },
    "SDK calls: a write waits for the update that makes it",
    edit("client/writes/key-queues.js", "this.#running.around.includes(holder)", "false"),
  ),
  mutationShownBy(
    { file, title: "ends every loop at once" },
    "SDK calls: a loop that is left waits for its request",
    edit("client/endable.js", "ended.abort();", ""),
  ),
  mutationShownBy(
    { file: "requests/bookmarks.test.ts", title: "have the holder's writes" },
    "SDK calls: a range ignores its bookmark",
    edit("client/messages/kv-client.js", "written.length === 0", "true"),
  ),
  mutationShownBy(
    CARELESS,
    "repeats: a store takes an operation that it does not know for a new one",
    edit(OPERATION, 'id === undefined ? "unsent" : "unknown"', '"unsent"'),
  ),
  mutationShownBy(
    CARELESS,
    "repeats: a call that was refused denies the earlier calls of its operation",
    edit(OPERATIONS, "operation.errorOf(error)", "error"),
  ),
  mutationShownBy(
    repeats("none is denied"),
    "repeats: a transaction that the store has forgotten is called invalid",
    edit(OPERATION, 'advisedError("IN_DOUBT", this.#fate', 'advisedError("INVALID", this.#fate'),
  ),
  mutationShownBy(
    repeats("in another order"),
    "repeats: a commit is known only by the key that comes first in the repeat",
    edit("client/transactions/atomic.js", "known ?? ", ""),
  ),
  mutationShownBy(
    repeats("that share no key"),
    "repeats: two repeats of one operation run at the same time",
    edit(OPERATIONS, "if (subject.isOrdered)", "if (true)"),
  ),
  mutationShownBy(
    repeats("what others have made of its result"),
    "repeats: an update in doubt is decided anew",
    edit("client/writes/updates.js", 'operation.recall("update") ?? ', ""),
  ),
  mutationShownBy(
    CARELESS,
    "repeats: an id does not tell when its operation began",
    edit("core/dated-id.js", "if (nodesMs <= 0)", "if (true)"),
  ),
  mutationShownBy(
    repeats("that others may have replaced"),
    "repeats: another store applies an update to its own result",
    edit("client/writes/own-reads.js", "if (!operation.mayBeDone)", "if (true)"),
  ),
  mutationShownBy(
    CARELESS,
    "SDK calls: a function that hangs outlasts its call",
    edit(
      "client/writes/running-functions.js",
      "waitInTime(result, limits, this.#waits, FUNCTION_TOO_SLOW)",
      "result",
    ),
  ),
  mutationShownBy(
    repeats("is named at the first run"),
    "SDK calls: a nested transaction waits for the turn of its caller",
    edit("client/transactions/transact.js", " && call.around.length === 0", ""),
  ),
];

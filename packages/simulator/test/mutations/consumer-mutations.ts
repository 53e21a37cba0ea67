import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const CONSUMER = "client/feed/consumer.js";
const KEEPER = { source: "client/feed/position-keeper.js" };
const RUNS = { file: "feed/consumer-runs.test.ts" };

/** A bug in `consume`, and a part of the title of the scenario that shows it. */
function bug(
  title: string,
  name: string,
  find: string,
  replace: string,
  { source = CONSUMER, file = "feed/consumers.test.ts" } = {},
): Mutation {
  return mutationShownBy({ file, title }, `consumer: ${name}`, edit(source, find, replace));
}

/** At least one bug for each promise of a named consumer. */
export const CONSUMER_MUTATIONS: readonly Mutation[] = [
  bug(
    "runs in one process",
    "each process has a lock of its own",
    "this.#records.lock(this.#key,",
    "this.#records.lock(this.#key + this.#parts.kvClient.sender.monotonicMs,",
  ),
  bug(
    "paused in its handler",
    "it goes on without a look at its lock",
    "sender.monotonicMs - this.#lastBreakMs > BUSY_MS_MAX",
    "false",
  ),
  bug(
    "cannot set the cursor back",
    "its position is saved without a fence",
    "{ fence, timeoutMs, ifVersion",
    "{ timeoutMs, ifVersion",
    KEEPER,
  ),
  bug(
    "dies in the handler",
    "it saves its cursor before the handler runs",
    "changes.slice(at)",
    "changes.slice(at + 1)",
  ),
  bug(
    "while processes and nodes are killed",
    "it does not wait for the handler of a change",
    "await this.#handle(change, tenure);",
    "void this.#handle(change, tenure).catch(() => {});",
  ),
  bug(
    "goes on where it has stopped",
    "it never saves the cursor of a page",
    "keeper.saveAt({ clusterId, cursor: next })",
    "keeper.saveAt({ clusterId, cursor })",
  ),
  bug(
    "at the key that it was handling",
    "a handler that returns at its signal counts as done",
    "await call(task.attempts);",
    "await call(task.attempts); break;",
  ),
  bug(
    "handle each key once",
    "a stop forgets which keys are done",
    "await keeper.close();",
    "",
    RUNS,
  ),
  bug(
    "begins with the existing keys",
    "it passes over the existing keys",
    "cursor, listing: { sinceMs: this.#nowMs } }",
    "cursor }",
  ),
  bug(
    "repeats at most a hundred",
    "its saved position forgets that existing keys are left",
    "cursor, listing: last }",
    "cursor }",
  ),
  bug(
    "comes while it handles the existing keys",
    "it takes its cursor after the existing keys",
    "keeper.saveAt({ clusterId, cursor });",
    "keeper.saveAt({ clusterId, cursor: await this.#parts.feed.cursor({}) });",
  ),
  bug(
    "after its cursor has expired",
    "it goes on from now after an expired cursor",
    "position = undefined;",
    "position = { clusterId, cursor: await this.#parts.feed.cursor({}) };",
  ),
  bug(
    "after it has missed changes",
    "it begins again although it has no onBegin",
    "this.#options.onBegin !== undefined",
    "true",
  ),
  bug(
    "restored from another cluster",
    "it takes the position of another cluster",
    "saved?.clusterId === clusterId",
    "saved",
  ),
  bug(
    "pauses that double",
    "it skips a key whose handler fails",
    "await this.#pause(pauseMs(++failures), signal);",
    "return;",
  ),
  bug(
    "pauses that double",
    "its pauses do not grow",
    "pauseMs(++failures)",
    "pauseMs(failures = 1)",
  ),
  bug(
    "pauses that double",
    "it does not report a failing handler",
    "this.#report(error, key && namesOf(key));",
    "",
  ),
  bug(
    "until somebody corrects it",
    "it tries a failing key with its old value",
    "isFirst ? first :",
    "true ? first :",
  ),
  mutationIn(
    { consumers: true, operations: 50, faults: [] },
    "consumer: a short run saves nothing of its page",
    edit(CONSUMER, ", rest: restOf(changes.slice(at), next)", ""),
  ),
  bug(
    "given up at its third attempt",
    "it takes no more care after a crash",
    "this.#carefulCalls += KEYS_PER_SAVE;",
    ";",
    { ...KEEPER, ...RUNS },
  ),
  bug(
    "another lock fences out",
    "it repeats a fenced write for ever",
    "wasFenced = isFenced(error);",
    "",
    RUNS,
  ),
  bug("the end of a ring change", "a ring change ends it", "isRingChanging)", "false)"),
];

import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

/** A bug in `consume`, and a part of the title of the scenario that shows it. */
function bug(title: string, name: string, find: string, replace: string): Mutation {
  return mutationShownBy(
    { file: "consumers.test.ts", title },
    `consumer: ${name}`,
    edit("client/core/buckets/consumer.js", find, replace),
  );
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
    "its place is saved without a fence",
    "{ fence, timeoutMs }",
    "{ timeoutMs }",
  ),
  bug(
    "dies in the handler",
    "it saves its cursor before the handler runs",
    "for (const { read, expiresAtMs: _, ...names } of page.entries) {",
    "await this.#save({ clusterId, cursor: page.cursor }, turn); for (const { read, expiresAtMs: _, ...names } of page.entries) {",
  ),
  bug(
    "while processes and nodes are killed",
    "it does not wait for the handler of a change",
    "await this.#handle(names, read, turn);",
    "void this.#handle(names, read, turn).catch(() => {});",
  ),
  bug(
    "goes on where it has stopped",
    "it never saves the cursor of a page",
    "page.cursor !== saved",
    "false",
  ),
  bug(
    "at the key that it was handling",
    "a handler that returns at its signal counts as done",
    "return sender.throwIfEnded(signal);",
    "return;",
  ),
  bug(
    "at the key that it was handling",
    "a stop forgets which existing keys are done",
    "unsaved !== undefined",
    "false",
  ),
  bug(
    "begins with the existing keys",
    "it passes over the existing keys",
    "cursor, listing: {} }",
    "cursor }",
  ),
  bug(
    "repeats at most a hundred",
    "its saved place forgets that existing keys are left",
    "{ listing: last, ...place }",
    "place",
  ),
  bug(
    "comes while it handles the existing keys",
    "it takes its cursor after the existing keys",
    "return this.#save(place, turn);",
    "return this.#save({ ...place, cursor: await this.#parts.feed.cursor({}) }, turn);",
  ),
  bug(
    "after its cursor has expired",
    "it goes on from now after an expired cursor",
    "place = undefined;",
    "place = { clusterId, cursor: await this.#parts.feed.cursor({}) };",
  ),
  bug(
    "restored from another cluster",
    "it takes the place of another cluster",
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
    "this.#report(error, key);",
    "",
  ),
  bug(
    "until somebody corrects it",
    "it tries a failing key with its old value",
    "isFirst ? first :",
    "true ? first :",
  ),
  bug("the end of a ring change", "a ring change ends it", "isRingChanging)", "false)"),
];

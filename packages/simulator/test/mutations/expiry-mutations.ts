import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const SDK: Setting = { expiry: true, faults: [] };
const NODE = "node/requests/data-types";
const RECENT = `${NODE}/recent-increments.js`;
const TIMES = `${NODE}/change-expiry.js`;
const REMOVER = "node/upkeep/collection/expired-value-remover.js";
const APPLY = "data-types/apply-changes.js";

const expiry = (title: string) => ({ file: "requests/data-types/expiring-entries.test.ts", title });
const values = (title: string) => ({ file: "collection/expired-values.test.ts", title });
const repeats = (title: string) => ({ file: "linearizable/repeated-increments.test.ts", title });

/** Bugs in the expiry of values and data types, and in the values and repeats of increments. */
export const EXPIRY_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    values("a primary alone"),
    "expired values: one primary decides alone",
    edit(REMOVER, "2 * votes.length <= primaries.length", "false"),
  ),
  mutationShownBy(
    values("only a tombstone waits"),
    "expired values: all primaries must vote",
    edit(REMOVER, "2 * votes.length <= primaries.length", "votes.length < primaries.length"),
  ),
  mutationShownBy(
    values("one primary by whose clock"),
    "expired values: a vote against them is ignored",
    edit(REMOVER, "votes.every(", "votes.some("),
  ),
  mutationShownBy(
    values("two primaries that are cut off"),
    "expired values: the clocks of absent nodes do not count",
    edit(REMOVER, "slowestMs(primaries)", "clusterMs"),
  ),
  mutationShownBy(
    values("an expired register"),
    "expired values: those of data types are removed too",
    edit(REMOVER, '!== "types"', '!== ""'),
  ),
  mutationShownBy(
    values("an owner with a full disk"),
    "expired values: they wait for an owner that refuses",
    edit(REMOVER, "blocked + ring_change === 0", "true"),
  ),
  mutationShownBy(
    values("an older value does not come back"),
    "expired values: the whole row goes",
    edit(
      "shard-engine/collection/shard-collector.js",
      "{ n: stored.n, ownDot: stored.ownDot, versions: encodeVersions(tombstones) }",
      "undefined",
    ),
  ),
  mutationShownBy(
    values("a touch that only the absent"),
    "expired values: the tombstone wins over a touch",
    edit(
      "versions/expired-values.js",
      "tombstone: true,",
      "tombstone: true, expiresAtMs: 2 ** 50,",
    ),
  ),
  mutationIn(
    SDK,
    "entries: readers see what has expired",
    edit(`${NODE}/typed-answer.js`, "withoutExpired(set, nowMs)", "set"),
  ),
  mutationIn(
    SDK,
    "entries: all expire when the first one does",
    edit(
      "data-types/expiry.js",
      "!hasExpired(decidingFor(each), nowMs)",
      "each.expiresAtMs === undefined || each === siblings.at(-1) && !hasExpired(each, nowMs)",
    ),
  ),
  mutationIn(
    SDK,
    "entries: a series of tallies goes on in the next window",
    edit(`${NODE}/tallies.js`, "} ${windowOf(request)", ""),
  ),
  mutationIn(
    SDK,
    "entries: a window begins with its increment",
    edit(TIMES, "? windowEndMs : entryEndMs", "? entryEndMs : entryEndMs"),
  ),
  mutationShownBy(
    expiry("each item expires"),
    "entries: an item that is there is not renewed",
    edit(
      APPLY,
      "isRemoval ? undefined : change.expiresAtMs",
      "isRemoval ? undefined : (equalTo(set, change.entry)[0] ?? change).expiresAtMs",
    ),
  ),
  mutationShownBy(
    expiry("a busy rate limit"),
    "entries: a write keeps what has expired",
    edit(APPLY, "if (!onlyMarks)", "if (false)"),
  ),
  mutationShownBy(
    expiry("an older value"),
    "entries: each value of a register expires alone",
    edit("data-types/expiry.js", "decidingFor(each), nowMs", "each, nowMs"),
  ),
  mutationShownBy(
    expiry("an older value"),
    "entries: a write drops only the value of a register that has won",
    edit(
      "data-types/apply-to-encoded.js",
      "|| hasExpiredRegister(",
      "|| false && hasExpiredRegister(",
    ),
  ),
  mutationShownBy(
    expiry("a counter that is cleared"),
    "entries: the note of a removal never expires",
    edit("data-types/removed-entries.js", "expiresAtMs < NEVER", "false"),
  ),
  mutationShownBy(
    expiry("a late copy"),
    "entries: the time to live begins anew with each attempt",
    edit(TIMES, "startOfTtl(begunAtMs,", "startOfTtl(0,"),
  ),
  mutationShownBy(
    expiry("a node whose clock"),
    "entries: one clock decides what a write drops",
    edit(
      "node/requests/update.js",
      "Math.floor(rows.time.clusterMs)",
      "Math.floor(rows.time.latestMs)",
    ),
  ),
  mutationShownBy(
    expiry("a node whose clock"),
    "entries: one clock chooses the window",
    edit(TIMES, "likeliestMs / ttlMs", "latestMs / ttlMs"),
  ),
  mutationIn(
    SDK,
    "increments: a repeat counts again",
    edit(RECENT, "known !== undefined", "false"),
  ),
  mutationIn(
    SDK,
    "increments: the SDK repeats at any node",
    edit("client/attempts/targets.js", "if (isIncrement && mayBeDone)", "if (false)"),
    edit("client/attempts/request-driver.js", "targets.receiver?.process", "link.process"),
    edit("client/attempts/targets.js", "this.#receiver?.nodeId", "undefined"),
  ),
  mutationShownBy(
    repeats("another process"),
    "increments: another process counts a repeat",
    edit(RECENT, "!bytesEqual(startId, this.#startId)", "false"),
  ),
  mutationShownBy(
    repeats("no attempt of a call"),
    "increments: a repeat of a forgotten call counts",
    edit(RECENT, "monotonicMs <= this.#forgottenUpToMs", "false"),
  ),
  mutationShownBy(
    repeats("no attempt of a call"),
    "increments: a first attempt counts after its repeat was forgotten",
    edit(RECENT, "this.#overtaken.has(name)", "false"),
  ),
  mutationShownBy(
    repeats("a repeat succeeds"),
    "increments: a repeat does not write the total again",
    edit(RECENT, "known.write.confirm(send)", "first"),
  ),
  mutationShownBy(
    repeats("a repeat succeeds"),
    "increments: the refusal of a repeat ends the doubt",
    edit(`${NODE}/tally-write.js`, "request.retry || ", ""),
  ),
  mutationShownBy(
    repeats("each call of a burst"),
    "increments: all calls of one write get the same value",
    edit(`${NODE}/tallies.js`, "value -= BigInt(act.value)", "void 0"),
  ),
  mutationShownBy(
    repeats("of the increments in one write"),
    "increments: the value is told to whoever shares the write",
    edit(`${NODE}/data-type-requests.js`, "mayTell ? answer", "true ? answer"),
  ),
];

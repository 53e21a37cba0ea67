import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const CLOCKS: Setting = { faults: ["clockLeap"] };
const CHECK = "node/cluster/peers/clock-check.js";

const story = (title: string) => ({ file: "collection/minority-of-clocks.test.ts", title });
const order = (title: string) => ({ file: "sdk/write-order.test.ts", title });
const unsure = { file: "requests/unknown-time.test.ts", title: "does not pass for alive" };
const updates = (title: string) => ({ file: "sdk/updates.test.ts", title });
const DATES = "client/messages/write-dates.js";

/** Bugs with which a minority of clocks ends or hides a value, or an old write wins by its timestamp. */
export const CLOCK_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    CLOCKS,
    "clocks: those that were heard since the start are taken for most",
    edit(CHECK, "(owners.length >> 1) + 1", "(known >> 1) + 1"),
  ),
  mutationIn(
    CLOCKS,
    "clocks: a read hides by the own clock while too few are known",
    edit(CHECK, "if (known === 0 || 2 * known < owners.length)", "if (known === 0)"),
  ),
  mutationIn(
    CLOCKS,
    "clocks: a time to live counts from the client's clock",
    edit("client/messages/key-messages.js", "Math.max(wallMs, nodesMs)", "wallMs"),
    edit("node/requests/expiry.js", "if (ttlMs === undefined)", "if (true)"),
  ),
  mutationIn(
    CLOCKS,
    "clocks: a time to live counts from a minority that is behind",
    edit(CHECK, "Math.max(startMs, clientMs)", "startMs"),
  ),
  mutationShownBy(
    story("a start with fast clocks"),
    "clocks: nodes that own nothing count",
    edit(
      CHECK,
      "const readings = owners",
      "const readings = [...this.#heard.keys()].map((id) => ({ id }))",
    ),
  ),
  mutationShownBy(
    story("all primaries of a key"),
    "clocks: a collection round goes by the clocks of the primaries",
    edit(
      "shard-engine/collection/shard-collector.js",
      "Math.min(clock.nowMs(), clusterMs)",
      "clock.nowMs()",
    ),
  ),
  mutationShownBy(
    story("a full key"),
    "clocks: a full key drops siblings by its coordinator's clock",
    edit("shard-engine/rows/add-write-to-row.js", "expiresAtMs <= clusterMs", "true"),
  ),
  mutationShownBy(
    story("all attempts"),
    "clocks: the time to live of a put begins anew with each attempt",
    edit("node/requests/expiry.js", "startOfTtl(begunAtMs,", "startOfTtl(0,"),
  ),
  mutationIn(
    { nodes: 3, faults: ["clockJump", "slowDisk", "pause"] },
    "write order: a node whose clock is ahead dates writes by it",
    edit(CHECK, "isAhead ? mostMs : ownMs", "ownMs"),
  ),
  mutationShownBy(
    order("just before a program asks"),
    "write order: a node tells the time of a clock that has just jumped",
    edit("node/api/dispatch/operations.js", "await clients.learnTime();", ""),
  ),
  mutationShownBy(
    order("has slept"),
    "write order: a node takes the readings from before its sleep for the time",
    edit(CHECK, "isAhead ? mostMs : ownMs", "mostMs"),
  ),
  mutationShownBy(
    order("one store keep their order"),
    "write order: a shard judges by its own clock whether an attempt is late",
    edit("shard-engine/rows/add-to-row.js", "command.nowMs === undefined", "true"),
  ),
  mutationShownBy(
    order("its coordinator has missed"),
    "write order: a replica judges by its own clock whether a timestamp is from the future",
    edit(
      "node/cluster/replicas/row-service.js",
      "staged, clockCheck)",
      "staged, { agreedMs: this.#parts.clock.nowMs() })",
    ),
  ),
  mutationIn(
    { nodes: 3, faults: ["slowDisk"] },
    "write order: a write does not wait for an aborted one of its key",
    edit(DATES, "waitMs <= 0", "true"),
  ),
  mutationShownBy(
    unsure,
    "clocks: a node that cannot tell the time shows expired values",
    edit("node/requests/expiry.js", "untilMs <= nowMs", "true"),
  ),
  mutationShownBy(
    unsure,
    "clocks: the version of an expired value still fulfils a condition",
    edit("quorum/linearizable/pending-request.js", "asked.ifVersion !== undefined", "false"),
  ),
  mutationShownBy(
    order("after all clocks were set ahead"),
    "write order: a write with the time from before a step is acknowledged",
    edit("node/api/dispatch/client-sessions.js", "dateMs <= nowMs - LATE_MS", "false"),
  ),
  mutationShownBy(
    order("has missed the earlier one"),
    "write order: a write that gets a new date keeps its id, and so its timestamp",
    edit("client/attempts/operation.js", "this.#id = this.#bytes = undefined", ""),
  ),
  mutationShownBy(
    order("has started alone"),
    "write order: a node that has heard no owner tells its own time",
    edit(CHECK, "readings.length === 0 &&", "false &&"),
  ),
  mutationShownBy(
    updates("behind a cut"),
    "update: it builds on an absence that one primary has told",
    edit("client/writes/updates.js", "found.read.receipt.intersects", "true"),
  ),
  mutationShownBy(
    updates("behind a cut"),
    "touch: it trusts an absence that one primary has told",
    edit("node/requests/touch.js", "read.receipt.intersects", "true"),
  ),
  mutationShownBy(
    updates("a bucket's TTL of a minute"),
    "update: the TTL of the bucket shortens an expiry",
    edit("client/writes/updates.js", "latestMs > (bucketExpiryMs ?? 0)", "!bucketExpiryMs"),
  ),
];

import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "overload/bulkheads.test.ts";

const CREDITS = "packages/client/src/links/link-credits.ts";
const spare = (title: string) => ({ file: "overload/spare-replica.test.ts", title });
const idle = (title: string) => ({ file: "overload/idle-nodes.test.ts", title });

export const BULKHEAD_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    idle("the near site"),
    "bulkheads: an idle node runs no more requests than a busy one",
    edit("node/cluster/overload/permits.js", "queueMs === 0 && isPrompt", "false"),
  ),
  mutationShownBy(
    idle("the disks turn slow"),
    "bulkheads: a sync counts as load",
    edit(
      "node/local/storage/work-follower.js",
      " - (syncedMsAt(syncs, monotonicMs) - syncedMs)",
      "",
    ),
  ),
  mutationShownBy(
    idle("an idle coordinator"),
    "bulkheads: a coordinator does not notice that its replicas are busy",
    edit("node/cluster/peers/peer-load.js", "health.calls === 0 ||", "true ||"),
  ),
  mutationShownBy(
    spare("holds up no put"),
    "bulkheads: a replica that no quorum needs counts as busy",
    edit("node/cluster/peers/peer-load.js", "!demand.isNeeded(monotonicMs)", "false"),
  ),
  mutationShownBy(
    spare("holds up no put"),
    "bulkheads: linearizable writes are forwarded over a thin link",
    edit("node/linearizable/key-coordinators.js", "peers.isThin(id)", "false"),
  ),
  mutationShownBy(
    spare("wait at the gate"),
    "bulkheads: a replica that writes wait for does not count as busy",
    edit("node/cluster/peers/peers.js", "isSpare?.() ?? false", "true"),
  ),
  mutationShownBy(
    spare("become hints"),
    "bulkheads: spare copies wait for a thin link until their deadline",
    edit("node/cluster/peers/peers.js", "{ onResult, mayLeave }", "{ onResult }"),
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/cluster/overload",
      file: "overload-gate.test.ts",
      title: "a quiet bucket pass",
    },
    "bulkheads: a quiet bucket waits at a node behind a busy one",
    editOfFile("packages/node/src/cluster/overload/fair-queue.ts", "flows.delete(name);", ""),
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/cluster/overload",
      file: "overload-gate.test.ts",
      title: "a forwarded one does not wait",
    },
    "bulkheads: a forwarded request waits for a second turn",
    editOfFile(
      "packages/node/src/cluster/overload/overload-gate.ts",
      ' || origin.priority === "forwarded"',
      "",
    ),
  ),
  mutationShownBy(
    { file, title: "expired values" },
    "bulkheads: expired values cost nothing",
    edit("node/cluster/overload/answer-sizes.js", "page.lookedAt ?? 0", "page.entries.length"),
  ),
  mutationShownBy(
    { file, title: "has filled" },
    "bulkheads: a full client refuses all buckets",
    edit("client/attempts/request-sender.js", " || this.#shedFor(bucket)", ""),
  ),
  mutationShownBy(
    {
      folder: "packages/client/src/links",
      file: "link-credits.test.ts",
      title: "in a full session",
    },
    "bulkheads: a quiet bucket waits in the session behind a busy one",
    editOfFile(CREDITS, "lane.running < next.running", "false"),
  ),
  mutationShownBy(
    { file, title: "pauses only" },
    "bulkheads: a refusal pauses the other buckets of a client",
    edit(
      "client/attempts/targets.js",
      'link.credits.noteRefusal(this.#route.bucket ?? "", untilMs)',
      'link.credits.noteRefusal("quiet", untilMs)',
    ),
  ),
  mutationShownBy(
    { file, title: "share a read" },
    "bulkheads: watchers with different quorums share a read",
    edit(
      "node/requests/watches/watch-reads.js",
      "...request, timeoutMs",
      "...request, r: 0, timeoutMs",
    ),
  ),
  mutationShownBy(
    { file, title: "began before" },
    "bulkheads: a watcher joins a read that has begun",
    edit("node/requests/watches/watch-reads.js", " && previous.watchers.length > 0", ""),
  ),
];

import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "overload/bulkheads.test.ts";

const idle = (title: string) => ({ file: "overload/idle-nodes.test.ts", title });

export const BULKHEAD_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    idle("the near site"),
    "bulkheads: an idle node runs no more requests than a busy one",
    edit("node/overload/permits.js", "queueMs === 0 && isPrompt", "false"),
  ),
  mutationShownBy(
    idle("the disks turn slow"),
    "bulkheads: a sync counts as load",
    edit("node/overload/load-meter.js", "2 * this.#syncs.at(monotonicMs)", "0"),
  ),
  mutationShownBy(
    idle("an idle coordinator"),
    "bulkheads: a coordinator does not hear that its replicas are busy",
    edit("peer-session/peer-link.js", "frame.queueMs ?? 0", "0"),
  ),
  mutationShownBy(
    { file, title: "passes the requests" },
    "bulkheads: a quiet bucket waits at a node behind a busy one",
    edit("node/overload/overload-gate.js", "hasRoom || isLight", "hasRoom"),
  ),
  mutationShownBy(
    { file, title: "forward to each other" },
    "bulkheads: a forwarded request waits for a second turn",
    edit("node/overload/overload-gate.js", " || cost.isForwarded", ""),
  ),
  mutationShownBy(
    { file, title: "tombstones" },
    "bulkheads: tombstones cost nothing",
    edit("node/overload/answer-sizes.js", "page.lookedAt ?? 0", "page.entries.length"),
  ),
  mutationShownBy(
    { file, title: "has filled" },
    "bulkheads: a full client refuses all buckets",
    edit("client/core/requests/request-sender.js", "isLight ? TRAFFIC.sdk.quietReserve : 1", "1"),
  ),
  mutationShownBy(
    { file, title: "has filled" },
    "bulkheads: a quiet bucket waits in the session behind a busy one",
    edit("client/core/requests/request-sender.js", "overtakes: true", "overtakes: false"),
  ),
  mutationShownBy(
    { file, title: "pauses only" },
    "bulkheads: a refusal pauses the other buckets of a client",
    edit("client/core/requests/call-window.js", "bucket === this.#refusal.bucket", "true"),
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

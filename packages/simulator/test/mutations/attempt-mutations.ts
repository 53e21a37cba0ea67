import { edit, editOfFile, type Mutation, mutationShownBy } from "./mutation.ts";

const links = (title: string) => ({ file: "sdk/thin-and-long-links.test.ts", title });

/** A bug in the source of the state machine, which its explorer finds. */
function explored(policy: string, name: string, find: string, replace: string): Mutation {
  return mutationShownBy(
    { folder: "packages/client/test", file: "attempt-orders.test.ts", title: policy },
    `attempts: ${name}`,
    editOfFile("packages/client/src/attempts/attempts.ts", find, replace),
  );
}

export const ATTEMPT_MUTATIONS: readonly Mutation[] = [
  explored(
    "repeatableWrite",
    "a write is repeated as soon as its connection breaks",
    "hasCopy ? nodes.repeatableAtMs()",
    "hasCopy ? 0",
  ),
  explored(
    "repeatableWrite",
    "the first success ends a write that has a second copy",
    "this.mayBeDone && !attempt.isRepeat",
    "false",
  ),
  explored(
    "repeatableWrite",
    "a refusal ends a write that another node may be carrying out",
    "isSettled || !this.policy.writes",
    "true",
  ),
  explored(
    "exactWrite",
    "the refusal of a first attempt counts for its repeat",
    "verdict.endsDoubt && isOvertaken",
    "false",
  ),
  explored(
    "sameProcess",
    "a repeat does not say that it is one",
    "const isRepeat = this.mayBeDone ||",
    "const isRepeat =",
  ),
  explored(
    "serialWrite",
    "a request waits beyond its deadline",
    "Math.min(node, this.deadlineMs)",
    "node + this.deadlineMs",
  ),
  mutationShownBy(
    { file: "sdk/late-copies.test.ts", title: "a date that is ahead" },
    "dates: a write is acknowledged before its date has come",
    edit("client/attempts/request-driver.js", "if (!aheadMs)", "if (true)"),
  ),
  mutationShownBy(
    { file: "sdk/late-copies.test.ts", title: "a repeat does not replace" },
    "dates: a repeat wins against a write of the same millisecond",
    edit("client/attempts/operation.js", "begunAtMs - TIE_MS", "begunAtMs"),
  ),
  mutationShownBy(
    links("a large put"),
    "thin links: a node does not say that a frame is arriving",
    edit("peer-session/session-server.js", "isSlow && !this.#pulse.isIdle", "false"),
  ),
  mutationShownBy(
    links("a large get"),
    "thin links: a client does not notice that a frame is arriving",
    edit(
      "peer-session/peer-link.js",
      "this.#pulse.heardPart(monotonicMs)",
      "this.#pulse.heard(monotonicMs)",
    ),
  ),
  mutationShownBy(
    links("that forwards it once"),
    "thin links: a node forwards a large write again after its share of the time",
    edit("node/cluster/forwarding/ask-coordinators.js", "if (transferMs(bytes) > 0)", "if (false)"),
  ),
  mutationShownBy(
    links("that forwards it once"),
    "thin links: a node forwards a read again while its answer arrives",
    edit("node/cluster/forwarding/ask-coordinators.js", "peers.lateness.isMoving(node)", "false"),
  ),
  mutationShownBy(
    links("keeps to the near"),
    "distance: a client takes the open calls of a near node for a queue",
    edit("client/links/cluster-view.js", "if (hasDistant)", "if (false)"),
  ),
  mutationShownBy(
    links("has stalled"),
    "distance: a far node is compared with near ones",
    edit("peer-session/peer-health.js", "limitMs + furtherMs", "limitMs"),
  ),
];

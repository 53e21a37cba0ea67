import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const LINK = "peer-session/peer-link.js";
const file = "cluster/idle-links.test.ts";

export const IDLE_LINK_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "send no heartbeat" },
    "idle links: probes keep them awake",
    edit("node/cluster/peers/peers.js", "!isAwaitedByClient(body)", "false"),
  ),
  mutationShownBy(
    { file, title: "across a silent cut" },
    "idle links: a suspicion does not wake them",
    edit("node/cluster/peers/membership.js", "peers.wakeAll();", ""),
  ),
  mutationShownBy(
    { file, title: "an increment is not in doubt" },
    "idle links: the SDK sends a write before it hears from the node",
    edit(LINK, "this.#isWaking || this.#pulse.hasMissedBeat(monotonicMs)", "false"),
  ),
  mutationShownBy(
    { file, title: "fails over to another region in time" },
    "idle links: a late heartbeat wakes no other link",
    edit("client/links/member-links.js", "() => this.wakeAll()", "() => {}"),
    // Probes would wake them too.
    edit("client/links/member-links.js", "othersMin: 1", "othersMin: 99"),
  ),
  mutationShownBy(
    { file, title: "each is dialled by a few" },
    "idle links: everybody dials each dead node",
    edit("node/cluster/peers/membership.js", "teams > 1", "false"),
  ),
  mutationShownBy(
    { file, title: "after a cut has healed" },
    "idle links: a new session does not make the others dial",
    edit("node/cluster/peers/membership.js", "+ DIAL_ALL_MS", ""),
  ),
];

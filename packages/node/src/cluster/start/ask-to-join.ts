import { create } from "@bufbuild/protobuf";
import { bytesEqual, sleep } from "@coterie/core";
import {
  JoinRequestSchema,
  type JoinResponse,
  type NodeHello,
  PeerCallSchema,
} from "@coterie/wire";
import type { FirstStart } from "../../local/storage/first-start.ts";
import { StartRefused } from "../../local/storage/node-facts.ts";
import { decodeRingRegisterState } from "../../local/storage/ring-register-state.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { Core } from "../core/core.ts";
import { askedOf } from "../peers/ask-peer.ts";
import type { Cluster } from "../peers/cluster.ts";
import { isTooOld } from "../peers/hello-check.ts";
import type { Link, Peers } from "../peers/peers.ts";

/** The seed may be far away, and must ask the bootstrap node. One that cannot be reached fails sooner. */
const ATTEMPT_TIMEOUT_MS = 15_000;
const PAUSE_MS = 300;
/**
 * A node gives up after this many refusals in a row. A refusal because of another process of the same id may end after
 * about 6 s.
 */
const REFUSALS_MAX = 20;

export interface AskToJoinParts extends Pick<Core, "timers" | "onEvent"> {
  readonly firstStart: Pick<FirstStart, "nodeId" | "directoryId">;
  readonly address: string;
  readonly cluster: Pick<Cluster, "clusterId" | "ring" | "memberAt">;
  readonly peers: Pick<Peers, "helloAt" | "up"> & {
    openLink(address: string, onRefused: (reason: string) => void): Pick<Link, "call" | "close">;
  };
  readonly isStopped: () => boolean;
}

interface Admission {
  readonly admitted: JoinResponse;
  readonly via: string;
}

/** The time to reach the seeds. Later, membership finds them. */
const INTRODUCE_TIMEOUT_MS = 60_000;

/** The seeds refuse this node. It belongs to another cluster, runs another version, or its id is taken. */
export class JoinRefused extends Error {
  override readonly name = "JoinRefused";
}

/** The seeds other than this node. Throws `StartRefused` if there are none. */
export function otherSeeds(seeds: readonly string[], address: string): string[] {
  const others = [...new Set(seeds)].filter((seed) => seed !== address);
  if (others.length > 0) return others;
  throw new StartRefused(
    "there is no member to join: --join names none but this node itself. Give the address of a node that runs",
  );
}

/**
 * Makes this node a member of a running cluster (`--join`). That does not change the ring: a member that the ring does
 * not name owns nothing until a ring change gives it partitions.
 *
 * It asks one seed after the other until one lets it in, because the nodes of a new cluster start in any order. Returns
 * undefined if the node was stopped, or if `isOver` is true after all seeds were asked without success. Throws
 * `JoinRefused` if the seeds keep refusing.
 */
export async function askToJoin(
  seeds: () => readonly string[],
  parts: AskToJoinParts,
  isOver: () => Promise<boolean> = async () => false,
): Promise<Admission | undefined> {
  for (let refusals = 0; !parts.isStopped();) {
    const others = otherSeeds(seeds(), parts.address);
    let refused: string | undefined;
    const admission = await askEach(others, parts, (reason) => {
      refused = reason;
    });
    if (admission !== undefined || parts.isStopped()) return admission;
    if (await isOver()) return undefined;
    refusals = refused === undefined ? 0 : refusals + 1;
    if (refused !== undefined && refusals >= REFUSALS_MAX) throw new JoinRefused(refused);
    await sleep(parts.timers, PAUSE_MS);
  }
  return undefined;
}

/**
 * Fetches a catalog of buckets that was too large for the admission. If the member fails meanwhile, another one of the
 * same cluster sends the rest. Returns early if the node is stopped.
 */
export async function fetchBuckets(
  { admitted, via }: Admission,
  parts: AskToJoinParts & { readonly buckets: Pick<Buckets, "exchangeAll"> },
): Promise<void> {
  const members = [via, ...admitted.members.map(({ address }) => address)];
  for (let from: string | undefined = via; !parts.isStopped();) {
    if (from !== undefined && (await fetchFrom(from, parts.buckets, parts))) return;
    await sleep(parts.timers, PAUSE_MS);
    const again = await askToJoin(() => members, parts);
    from =
      again && bytesEqual(again.admitted.clusterId, admitted.clusterId) ? again.via : undefined;
  }
}

async function fetchFrom(
  member: string,
  buckets: Pick<Buckets, "exchangeAll">,
  { peers, isStopped }: AskToJoinParts,
): Promise<boolean> {
  const link = peers.openLink(member, () => {});
  try {
    return await buckets.exchangeAll(async (value) => {
      const call = create(PeerCallSchema, { body: { case: "buckets", value } });
      const asked = askedOf("buckets", await link.call(call, ATTEMPT_TIMEOUT_MS));
      // Without a ring, the member has lost its disk since, and its buckets with it.
      return asked.type === "answer" && asked.value.epoch > 0 && !isStopped()
        ? asked.value
        : undefined;
    });
  } finally {
    link.close("asked");
  }
}

/**
 * Introduces a restarted node to its seeds. The operator may have named another cluster, or started a copied directory.
 * Then the node reports an event.
 */
export async function introduce(seeds: readonly string[], parts: AskToJoinParts): Promise<void> {
  const others = seeds.filter((seed) => seed !== parts.address);
  if (others.length === 0) return;
  let over = false;
  const timer = parts.timers.after(INTRODUCE_TIMEOUT_MS, () => {
    over = true;
  });
  const { firstStart, address, cluster, peers, timers, onEvent } = parts;
  const isStopped = (): boolean => over || parts.isStopped();
  try {
    await askToJoin(() => others, {
      firstStart,
      address,
      cluster,
      peers,
      timers,
      onEvent,
      isStopped,
    });
  } catch (error) {
    if (!(error instanceof JoinRefused)) throw error;
    const hellos = await Promise.all(
      others.map((seed) => parts.peers.helloAt(seed, ATTEMPT_TIMEOUT_MS)),
    );
    const answered = hellos.filter((theirs) => theirs !== undefined);
    // The operator is upgrading the cluster, and this node waits for the others.
    if (answered.some(isTooOld)) return;
    const isSecond = meetsSecondCluster(answered, parts);
    // The seeds may be nodes that were removed. If members speak with this one, it is in the right cluster.
    const { removed } = parts.cluster.ring.record;
    const areGone = answered.length > 0 && answered.every(({ nodeId }) => removed.includes(nodeId));
    if (!isSecond && (areGone || parts.peers.up().length > 0)) return;
    parts.onEvent({ type: isSecond ? "secondCluster" : "barred", reason: error.message });
  } finally {
    timer.cancel();
  }
}

/**
 * Whether another cluster answers at the addresses of this cluster's members. Then a bootstrap node that had lost its
 * disk has founded that cluster. This node is in the right one, and goes on.
 */
function meetsSecondCluster(hellos: readonly NodeHello[], { cluster }: AskToJoinParts): boolean {
  const foreign = hellos.filter(({ clusterId }) => !bytesEqual(clusterId, cluster.clusterId));
  return (
    foreign.length > 0 && foreign.every(({ address }) => cluster.memberAt(address) !== undefined)
  );
}

/** Returns the first admission. It does not wait long for a seed before it asks the next, because many may be far. */
async function askEach(
  seeds: readonly string[],
  parts: AskToJoinParts,
  onRefused: (reason: string) => void,
): Promise<Admission | undefined> {
  let admission: Admission | undefined;
  const waiting = new Set<Promise<void>>();
  for (const seed of seeds) {
    if (admission !== undefined || parts.isStopped()) break;
    parts.onEvent({ type: "joining", seed });
    const asked: Promise<void> = ask(seed, parts, onRefused).then((answer) => {
      waiting.delete(asked);
      if (typeof answer !== "string") admission ??= { admitted: answer, via: seed };
      else if (admission === undefined)
        parts.onEvent({ type: "joinRefused", seed, reason: answer });
    });
    await Promise.race([...waiting.add(asked), sleep(parts.timers, PAUSE_MS)]);
  }
  while (admission === undefined && waiting.size > 0) await Promise.race(waiting);
  return admission;
}

/** The response, or a sentence that says why there is none. */
async function ask(
  seed: string,
  { firstStart, address, peers }: AskToJoinParts,
  onRefused: (reason: string) => void,
): Promise<JoinResponse | string> {
  const link = peers.openLink(seed, onRefused);
  try {
    const request = create(JoinRequestSchema, {
      nodeId: firstStart.nodeId,
      identity: firstStart.directoryId,
      address,
      fetchesBuckets: true,
    });
    const call = create(PeerCallSchema, { body: { case: "join", value: request } });
    const asked = askedOf("join", await link.call(call, ATTEMPT_TIMEOUT_MS));
    if (asked.type !== "answer") return asked.reason;
    decodeRingRegisterState(asked.value.ringState);
    return asked.value;
  } finally {
    link.close("asked");
  }
}

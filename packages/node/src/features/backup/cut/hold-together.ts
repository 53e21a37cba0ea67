import type { MessageInitShape } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { coversMajorities } from "@coterie/shard-engine";
import { CutCallSchema, type CutMember, create, type HoldAccepts } from "@coterie/wire";
import type { Core } from "../../../cluster/core/core.ts";
import { type AskInEpochParts, askInEpoch } from "../../../cluster/ring/installed/ask-in-epoch.ts";
import { withinTime } from "../../../local/background/within-time.ts";

export type HoldTogetherParts = AskInEpochParts & Pick<Core, "self" | "peers" | "timers">;

/** Which nodes have the keys. `ring` is that of the buckets' home. */
interface Replicas {
  readonly ring: RingView;
  readonly n: number;
}

/** How long the leader waits for an answer that no writer waits for. */
export const ANSWER_MS = 2_000;

/** Finds out whether some nodes are a majority of each write group of each partition. */
export class Majorities {
  readonly #ring: RingView;
  readonly #n: number;
  readonly #recovering = new Map<NodeId, ReadonlySet<number>>();
  /** The partitions before this one have their majorities. Each is looked at about once, because writers may wait. */
  #partition = 0;

  /** `ring` is that of the bucket's home. */
  constructor(
    ring: RingView,
    n: number,
    members: readonly Pick<CutMember, "node" | "recovering">[],
  ) {
    this.#ring = ring;
    this.#n = n;
    for (const member of members) this.add(member);
  }

  add({ node, recovering }: Pick<CutMember, "node" | "recovering">): void {
    this.#recovering.set(node, new Set(recovering));
  }

  get areComplete(): boolean {
    const whole = { has: (id: NodeId) => this.#recovering.get(id)?.has(this.#partition) === false };
    for (; this.#partition < this.#ring.record.partitions; this.#partition++) {
      const groups = this.#ring.writeGroups(this.#partition, this.#n);
      if (!coversMajorities(groups, whole, this.#n)) return false;
    }
    return true;
  }
}

/**
 * Lets the nodes take their snapshots at one moment. Each holds back its accepts from before its snapshot.
 * When majorities have answered, all are released, and each confirms that it was still holding. So all of those stood
 * still when the last answer came. Writers wait for about one round trip.
 *
 * Returns the nodes that have a snapshot. One that came too late does not count, but its journals can be read.
 */
export async function holdTogether(
  parts: HoldTogetherParts,
  { ring, n }: Replicas,
  id: string,
  hold: HoldAccepts,
  nodes: readonly NodeId[],
): Promise<CutMember[]> {
  const { peers, timers } = parts;
  const tripMs = (node: NodeId) => (ring.isOldOrNewOwner(node) ? peers.roundTripMs(node) : 0);
  const leaseMs = hold.leaseMs + 2 * Math.max(0, ...nodes.map(tripMs));
  const early = new Set<NodeId>();
  const majorities = new Majorities(ring, n, []);
  let onComplete = (): void => {};
  const complete = new Promise<void>((resolve) => {
    onComplete = resolve;
  });
  const holds = nodes.map(async (node) => {
    const asked = await askCut(parts, node, id, { case: "hold", value: { ...hold, leaseMs } });
    const member = asked.type === "answer" ? asked.value.members[0] : undefined;
    if (member?.counts) {
      early.add(node);
      majorities.add(member);
      if (majorities.areComplete) onComplete();
    }
    return member;
  });
  await withinTime(timers, leaseMs, [Promise.race([complete, Promise.all(holds)])]);
  const members = nodes.map(async (node, i) => {
    const wasEarly = early.has(node);
    const released = await askCut(parts, node, id, { case: "release", value: true });
    const member = await holds[i];
    if (member === undefined || released.type !== "answer") return undefined;
    return { ...member, counts: wasEarly && released.value.wasHeld };
  });
  return (await withinTime(timers, leaseMs + ANSWER_MS, members)).filter((each) => !!each);
}

/** The same, led by a node of the home if this one is far from it. So its writers do not wait for a long link. */
export async function holdFromNearby(
  parts: HoldTogetherParts,
  replicas: Replicas,
  id: string,
  hold: HoldAccepts,
  nodes: NodeId[],
): Promise<CutMember[]> {
  const { self, peers } = parts;
  const { ring } = replicas;
  const [leader = self] = peers.rank(nodes.filter((node) => ring.isOldOrNewOwner(node)));
  if (ring.isOldOrNewOwner(self) || peers.roundTripMs(leader) === 0)
    return holdTogether(parts, replicas, id, hold, nodes);
  const step = { case: "lead", value: { hold, nodes } } as const;
  const asked = await askCut(parts, leader, id, step, 2 * (hold.leaseMs + ANSWER_MS));
  return asked.type === "answer" ? asked.value.members : [];
}

/** Asks a node for a step of a cut. */
export function askCut(
  parts: AskInEpochParts,
  node: NodeId,
  id: string,
  step: NonNullable<MessageInitShape<typeof CutCallSchema>["step"]>,
  timeoutMs: number = ANSWER_MS,
): ReturnType<typeof askInEpoch<"cut">> {
  const call = create(CutCallSchema, { id, step } as MessageInitShape<typeof CutCallSchema>);
  return askInEpoch(parts, node, "cut", call, timeoutMs);
}

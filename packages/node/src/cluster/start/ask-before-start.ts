// Asks the other nodes whether they would refuse this one, before it has written anything.
import { bytesEqual, type Identity, type NodeId, sleep } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { NodeHello } from "@coterie/wire";
import type { Lives } from "../../local/storage/lives.ts";
import type { Cluster } from "../peers/cluster.ts";
import { Peers, type PeersParts } from "../peers/peers.ts";
import { whyRemovedIsRefused } from "../peers/removed-node.ts";
import { JoinRefused } from "./ask-to-join.ts";
import { checkOwnAddress } from "./check-own-address.ts";

/** Nodes that hang hold up a start for so long. */
const ASK_MS = 1_000;
/** A refusal can end by itself, such as one for a process of the same id that has just died. */
const PATIENCE_MS = 6_000;
const PAUSE_MS = 300;

interface AskBeforeStartParts extends Omit<PeersParts, "onEvent"> {
  readonly cluster: Pick<Cluster, "self" | "clusterId" | "hello">;
  readonly ring: RingRecord | undefined;
  readonly lives: Lives;
  readonly remembered: ReadonlyMap<NodeId, string>;
  readonly seeds: readonly string[];
  /** The address that this node advertises. */
  readonly address: string;
  readonly listensElsewhere: boolean;
}

/**
 * Throws the `JoinRefused` with which the start would end anyway. The others remember nothing of this question, and it
 * admits nobody: a start that passes it goes through all checks with its life on disk. So in doubt, it passes.
 *
 * Two refusals are left to the start, because they must be stored. A node remembers that it was removed, and a
 * replacement spends its mark (see `Lives.giveUp`). Otherwise either could serve later, while nobody can object.
 */
export async function askBeforeStart(parts: AskBeforeStartParts): Promise<void> {
  const { cluster, ring, lives, remembered, seeds, address, clock, timers, random, dialer } = parts;
  if (lives.isReplacement) return;
  const peers = new Peers({ clock, timers, random, dialer, onEvent: () => {} });
  const proved = new WeakSet<NodeHello>();
  peers.hooks = {
    hello: () => Object.assign(cluster.hello(), { asks: true, epoch: ring?.epoch ?? 0 }),
    onAnswer: (theirs, _, identity) => void (isProved(theirs, identity) && proved.add(theirs)),
    check: () => "asked",
    onUp: () => {},
  };
  const helloAt = (at: string): Promise<NodeHello | undefined> =>
    peers.helloAt(at, ASK_MS).then((theirs) => (theirs && proved.has(theirs) ? theirs : undefined));
  const others = [...new Set([...remembered.values(), ...seeds])].filter((at) => at !== address);
  const untilMs = clock.monotonicMs() + PATIENCE_MS;
  try {
    if (parts.listensElsewhere)
      await checkOwnAddress({ self: cluster.self, address, lives, peers });
    for (;;) {
      const isLast = clock.monotonicMs() >= untilMs;
      const refusal = refusalIn(await hellosOf(others.map(helloAt), parts), parts);
      if (refusal === undefined) return;
      if (refusal.superseded || isLast) throw new JoinRefused(refusal.refused!.message);
      await sleep(timers, PAUSE_MS);
    }
  } finally {
    peers.close();
  }
}

function isProved({ nodeId }: NodeHello, identity: Identity | undefined): boolean {
  return identity === undefined || (identity.kind === "node" && identity.name === nodeId);
}

/** Waits for all answers. At its old address, a node that one member accepts does not wait for the others. */
function hellosOf(
  asked: readonly Promise<NodeHello | undefined>[],
  { lives }: AskBeforeStartParts,
): Promise<NodeHello[]> {
  const hellos: NodeHello[] = [];
  return new Promise((resolve) => {
    const note = (theirs: NodeHello | undefined): void => {
      if (theirs === undefined || theirs.clusterId.length === 0) return;
      hellos.push(theirs);
      if (theirs.refused === undefined && !lives.mayBeCopy) resolve(hellos);
    };
    void Promise.all(asked.map((each) => each.then(note))).then(() => resolve(hellos));
  });
}

/** The answer for which the start would be refused, by the rules of `askToJoin`, `askForObjection` and `Greeting`. */
function refusalIn(
  hellos: readonly NodeHello[],
  { cluster, ring, lives, remembered }: AskBeforeStartParts,
): NodeHello | undefined {
  const { self, clusterId } = cluster;
  // A node whose disk has gone back is accepted when it has marked the disk.
  const refusals = hellos.filter(({ refused, wentBack }) => refused !== undefined && !wentBack);
  const isAccepted = refusals.length < hellos.length;
  if (clusterId.length === 0) return isAccepted ? undefined : refusals[0];
  const own = refusals.filter((theirs) => bytesEqual(theirs.clusterId, clusterId));
  if (own.some(({ refused }) => refused!.message === whyRemovedIsRefused(self))) return undefined;
  const superseded = own.find((theirs) => theirs.superseded);
  const hasOtherOwners = ring !== undefined && oldAndNewOwners(ring).some((id) => id !== self);
  if (lives.mayBeCopy && hasOtherOwners && own.length > 0) return superseded ?? own[0];
  if (isAccepted) return undefined;
  // Another cluster has no say while members may come: they may all be asking as this node does, and not listen yet.
  return superseded ?? (remembered.size === 0 && own.length === 0 ? refusals[0] : undefined);
}

import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { RingReports } from "@coterie/rebalance";
import { wayOut } from "@coterie/rebalance";
import { type NodeStatus, type RingAdvice, RingAdviceSchema } from "@coterie/wire";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { Core } from "../../cluster/core/core.ts";
import { bucketsAtRisk } from "./buckets-at-risk.ts";

export interface RingAdviceParts
  extends Pick<Core, "cluster" | "buckets" | "peers" | "ringRegister"> {
  /** N of new buckets that name none. */
  readonly defaultN: number;
}

/** What the operator can do about lost owners and lost disks, and what that may cost. Undefined if all is well. */
export async function ringAdvice(
  { cluster, buckets, defaultN, peers, ringRegister }: RingAdviceParts,
  reports: RingReports,
  nodes: readonly NodeStatus[],
  maySee: (bucket: string) => boolean,
): Promise<RingAdvice | undefined> {
  const { ring, givenUp, rivals } = cluster;
  const lost = oldAndNewOwners(ring.record)
    .filter((id) => !reports.has(id))
    .sort();
  const recovering = nodes.filter(
    ({ id, recoveringPartitions }) => recoveringPartitions > 0 && ring.isOldOrNewOwner(id),
  );
  const isStuck = recovering.some(({ recoveryStuck }) => recoveryStuck);
  const withoutData = [...new Set([...lost, ...recovering.map(({ id }) => id)])].sort();
  const visible = [...buckets.list(), ...(ring.record.linearizable ?? [])].filter(({ name }) =>
    maySee(name),
  );
  const withKeys = recovering.flatMap(({ id, rows, linearizableKeys }) =>
    rows + linearizableKeys > 0 ? id : [],
  );
  const atRisk = bucketsAtRisk(ring, { lost: withoutData, withKeys }, visible);
  // This comes first, because gossip calls such an owner alive whenever it reaches this node.
  const unnamed = lost.filter((id) => peers.nameFaultOf(id) !== undefined);
  if (unnamed.length > 0) {
    const text = `${nodesInWords(unnamed)} may be running: ${peers.nameFaultOf(unnamed[0]!)}. Repair DNS on the node that has answered, and ask again.`;
    const others = lost.filter((id) => !unnamed.includes(id));
    return create(RingAdviceSchema, { lost: others, withoutData, atRisk, text, undecided: true });
  }
  const mayBeAlive = (id: NodeId): boolean =>
    peers.isUp(id) ||
    nodes.some((node) => node.id === id && ["alive", "suspect"].includes(node.state));
  const unsure = lost.filter(mayBeAlive);
  if (unsure.length > 0) {
    const text = `${nodesInWords(unsure)} may still be alive. Ask again in some seconds.`;
    return create(RingAdviceSchema, { lost, withoutData, atRisk, text, undecided: true });
  }
  const whileNotStuck = recovering.length > 0 ? "running" : "none";
  const way = wayOut({
    ring,
    reports,
    lost,
    givenUp,
    canDecide: rivals.length === 0 && (await ringRegister.hasMajority([...reports.keys()])),
    recoveries: isStuck ? "stuck" : whileNotStuck,
    mayLoseWrites: atRisk.length > 0,
    largestN: Math.max(defaultN, ...replicationFactorsOf(buckets.list())),
  });
  if (way === undefined && withoutData.length === 0) return undefined;
  const { text = "", command = [], flags = [] } = way ?? {};
  const isHidden = command[0] === "bucket" && !maySee(command[2]!);
  const words = isHidden ? command.with(2, "NAME") : [...command];
  return create(RingAdviceSchema, {
    lost,
    withoutData,
    atRisk,
    text,
    undecided: false,
    givenUp: [...givenUp],
    command: words,
    flags: [...flags],
  });
}

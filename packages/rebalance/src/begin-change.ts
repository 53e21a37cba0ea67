import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import { type Owner, type RecordedChange, type RingRecord, RingView } from "@coterie/hash-ring";
import { whyNoClusterRing } from "@coterie/hash-ring/internal";
import { withCells } from "./cell-changes.ts";
import { inCell } from "./cell-rules.ts";
import { type ChangeVerdict, changeInWords, refused } from "./change-orders.ts";
import { DEFAULT_RULES } from "./quorum-rules.ts";
import {
  leavingRegions,
  whyHomeLeaves,
  whyRegionsMixed,
  whyRegionTooSmall,
} from "./region-changes.ts";
import { scanDuties } from "./scan-duties.ts";

/** The ring change that an operator asks for. */
export type ChangeRequest =
  /** Members become owners and get their share of the data. Their cells are chosen, unless they name them. */
  | { readonly kind: "join"; readonly nodes: readonly Owner[] }
  /** Working owners hand over their data. They may join again later. */
  | { readonly kind: "leave"; readonly nodes: readonly NodeId[] }
  /** A member takes the place, weight, zone, region and cell of an owner that will not come back. */
  | ({ readonly kind: "replace" } & Replacement)
  /**
   * Members take the places of several owners that were lost together. In separate changes, each would wait for the
   * other lost nodes.
   */
  | { readonly kind: "replaceAll"; readonly pairs: readonly Replacement[] }
  /** Nodes that will not come back are removed. Their ids are refused for ever. */
  | { readonly kind: "remove"; readonly nodes: readonly NodeId[] }
  | { readonly kind: "weight"; readonly node: NodeId; readonly weight: number }
  /**
   * The owners form other cells. Those in `nodes` go to the cells that they name, and all others to `cell`, if it is
   * given. Without both, the cells are chosen.
   */
  | {
      readonly kind: "regroup";
      readonly nodes?: readonly { readonly id: NodeId; readonly cell: string }[];
      readonly cell?: string;
    };

interface Replacement {
  readonly old: NodeId;
  readonly by: NodeId;
}

/** The options of a change, and what the node that begins it knows of the members. */
export interface BeginChangeOptions {
  /** The id of the change: 16 hexadecimal digits that were never used before. */
  readonly id: string;
  /** Continue although too few old primaries are left to prove that a copy is complete. */
  readonly acceptLoss: boolean;
  /** All members, and whether each one seems to be alive. */
  readonly members: ReadonlyMap<NodeId, boolean>;
  /**
   * Members that may still run although they do not seem to be alive: nobody is sure yet that they are dead, or they
   * are still connected. They cannot be replaced or removed, because they would be refused for ever.
   */
  readonly perhapsAlive?: ReadonlySet<NodeId>;
  /** The bytes per second that each node may copy. Undefined: copying gives way to clients. */
  readonly throttle?: number;
  /** The largest N of the ordinary buckets. Each of several regions needs as many owners. Default 3. */
  readonly largestN?: number;
  /** The N of new buckets. A complete cell has as many owners. */
  readonly defaultN?: number;
  /** The owners whose disks are nearly full. If it can, a join chooses cells with which they copy nothing. */
  readonly full?: ReadonlySet<NodeId>;
  /** The owners that `ring force` has given up. They have no vote, and can copy nothing. */
  readonly givenUp?: ReadonlySet<NodeId>;
}

/** Returns the first record of a ring change, or a sentence that says why the change is refused. */
export function beginChange(
  record: RingRecord,
  request: ChangeRequest,
  options: BeginChangeOptions,
): ChangeVerdict {
  if (record.phase !== "stable") {
    return refused(
      `${changeInWords(record)} is in progress: wait for it, or take it back with \`coterie ring abort\``,
    );
  }
  const nodes = nodesOf(request);
  const why = whyInvalid(record, request, nodes, options);
  if (why !== undefined) return refused(why);
  const asked = ownersAfter(record.owners, request);
  const next = whyOwnersUnfit(record, asked) ?? inCells(record, request, asked, options);
  if (typeof next === "string") return refused(next);
  const isGivenUp = (id: NodeId): boolean =>
    options.givenUp?.has(id) === true && !options.members.get(id);
  const voters = next.filter(({ id }) => !isGivenUp(id));
  const unfit =
    whyHomeLeaves(record, next) ??
    whyRegionTooSmall(record, next, options.largestN ?? DEFAULT_RULES.n) ??
    whyNoMajority(voters.length > 0 ? voters : next, options.members);
  if (unfit !== undefined) return refused(unfit);
  const [leaving] = leavingRegions({ owners: record.owners, next });
  if (leaving !== undefined && request.kind === "remove" && !options.acceptLoss) {
    return refused(
      `region ${leaving} may have acknowledged writes that no other region has: add --accept-loss to give them up`,
    );
  }
  const epoch = record.epoch + 1;
  if (sameOwners(record.owners, next)) {
    if (request.kind === "regroup" && nodes.length === 0 && request.cell === undefined) {
      return refused(
        "nothing would change: these owners, with their zones and weights, can form no better cells",
      );
    }
    if (request.kind !== "remove") return refused("nothing would change");
    // These nodes own nothing, so nothing is copied. They are only refused from now on.
    const removed = [...new Set([...record.removed, ...nodes])].sort();
    return { type: "accepted", record: { ...record, epoch, removed } };
  }
  const change: RecordedChange = {
    id: options.id,
    ...recordedAs(request),
    acceptLoss: options.acceptLoss,
    aborting: false,
    paused: false,
    ...(options.throttle === undefined ? {} : { throttle: options.throttle }),
  };
  const first: RingRecord = { ...record, epoch, phase: "joining", next, change };
  // Other changes may wait until such an owner comes back. One that gives up data is meant to end without it.
  const mustEnd = options.acceptLoss && voters.length < next.length;
  const duties = mustEnd ? scanDuties(new RingView(first), [DEFAULT_RULES]) : [];
  const impossible = duties.find(({ node }) => isGivenUp(node));
  if (impossible === undefined) return { type: "accepted", record: first };
  return refused(
    `${impossible.node} was given up, and this change would wait for it to copy data: \`coterie ring status\` names the command that must come first`,
  );
}

/** A replacement keeps all cells, so that only the new node copies data. */
function inCells(
  record: RingRecord,
  request: ChangeRequest,
  asked: readonly Owner[],
  { defaultN, full }: BeginChangeOptions,
): readonly Owner[] | string {
  if (request.kind === "regroup") {
    const isNamed = request.cell !== undefined || nodesOf(request).length > 0;
    return withCells(record, asked, isNamed ? "named" : "regrouped", defaultN);
  }
  if (request.kind === "replace" || request.kind === "replaceAll") return asked;
  const isNamed = request.kind === "join" && request.nodes.some(({ cell }) => cell !== undefined);
  return withCells(record, asked, isNamed ? "named" : "chosen", defaultN, full);
}

/**
 * Several replacements are recorded as a removal of the old nodes, and `next` says who takes their places. So nodes of
 * version 0.1.0 can carry them out.
 */
function recordedAs(request: ChangeRequest): Pick<RecordedChange, "kind" | "nodes"> {
  return request.kind === "replaceAll"
    ? { kind: "remove", nodes: request.pairs.map(({ old }) => old) }
    : { kind: request.kind, nodes: nodesOf(request) };
}

/** The nodes that the request names. For each replacement: first the old node, then the new one. */
export function nodesOf(request: ChangeRequest): readonly NodeId[] {
  switch (request.kind) {
    case "join":
    case "regroup":
      return request.nodes?.map(({ id }) => id) ?? [];
    case "leave":
    case "remove":
      return request.nodes;
    case "replace":
      return [request.old, request.by];
    case "replaceAll":
      return request.pairs.flatMap(({ old, by }) => [old, by]);
    case "weight":
      return [request.node];
  }
}

function whyInvalid(
  record: RingRecord,
  request: ChangeRequest,
  nodes: readonly NodeId[],
  { members, perhapsAlive }: BeginChangeOptions,
): string | undefined {
  if (nodes.length === 0 && request.kind !== "regroup") return "name at least one node";
  const twice = nodes.find((id, i) => nodes.indexOf(id) !== i);
  if (twice !== undefined) return `${twice} is named twice`;
  const owns = (id: NodeId): boolean => record.owners.some((owner) => owner.id === id);
  const whyCannotJoin = (id: NodeId): string | undefined => {
    if (owns(id)) return `${id} is an owner already`;
    if (record.removed.includes(id)) {
      return `${id} was removed for ever: give the node an empty directory and another id`;
    }
    if (!members.has(id)) return `${id} is not a member: start it with --join first`;
    return members.get(id) ? undefined : `${id} does not answer: start it first`;
  };
  const whyNoOwner = (id: NodeId): string | undefined => {
    if (owns(id)) return undefined;
    return members.has(id)
      ? `${id} owns nothing`
      : `${id} is not an owner: \`coterie ring\` lists them`;
  };
  const whyNotRemovable = (id: NodeId): string | undefined => {
    if (record.removed.includes(id)) return `${id} was removed already`;
    if (!owns(id) && !members.has(id)) {
      return `the node that was asked does not know ${id}: \`coterie members\` lists the nodes that it knows`;
    }
    if (members.get(id)) {
      return `${id} is alive, and would be refused for ever: let it leave, or stop it first`;
    }
    return perhapsAlive?.has(id)
      ? `${id} may still be alive, and would be refused for ever: if it has stopped, try again when \`coterie members\` shows it as dead or left, in some seconds`
      : undefined;
  };
  switch (request.kind) {
    case "join":
      return firstReason(nodes, whyCannotJoin) ?? whyRegionsMixed(record, request.nodes);
    case "leave":
    case "weight":
    case "regroup":
      return firstReason(nodes, whyNoOwner);
    case "replace":
    case "replaceAll": {
      const pairs = request.kind === "replace" ? [request] : request.pairs;
      const old = pairs.map((pair) => pair.old);
      const why = firstReason(old, (id) => whyNoOwner(id) ?? whyNotRemovable(id));
      return (
        why ??
        firstReason(
          pairs.map(({ by }) => by),
          whyCannotJoin,
        )
      );
    }
    case "remove":
      return firstReason(nodes, whyNotRemovable);
  }
}

function firstReason(
  nodes: readonly NodeId[],
  whyNot: (id: NodeId) => string | undefined,
): string | undefined {
  for (const id of nodes) {
    const why = whyNot(id);
    if (why !== undefined) return why;
  }
  return undefined;
}

function ownersAfter(owners: readonly Owner[], request: ChangeRequest): readonly Owner[] {
  switch (request.kind) {
    case "join":
      return byId([...owners, ...request.nodes]);
    case "leave":
    case "remove":
      return owners.filter(({ id }) => !request.nodes.includes(id));
    case "replace":
    case "replaceAll": {
      const pairs = request.kind === "replace" ? [request] : request.pairs;
      return byId(
        owners.map((owner) => {
          const by = pairs.find(({ old }) => old === owner.id)?.by;
          // The new owner takes the seat of the old one, so only that owner's data moves. An owner without a `seat`
          // sits at its own id.
          return by === undefined ? owner : { ...owner, id: by, seat: owner.seat ?? owner.id };
        }),
      );
    }
    case "weight":
      return owners.map((owner) =>
        owner.id === request.node ? { ...owner, weight: request.weight } : owner,
      );
    case "regroup":
      return owners.map((owner) => {
        const cell = request.nodes?.find(({ id }) => id === owner.id)?.cell ?? request.cell;
        return cell === undefined ? owner : inCell(owner, cell);
      });
  }
}

function whyOwnersUnfit({ partitions }: RingRecord, next: readonly Owner[]): string | undefined {
  if (next.length === 0) return "the last owner cannot go: no node would have the data";
  return whyNoClusterRing(next, partitions);
}

/** Refuses a ring in which too few owners are alive for the next step of the register. */
function whyNoMajority(
  next: readonly Owner[],
  members: ReadonlyMap<NodeId, boolean>,
): string | undefined {
  const dead = next.filter(({ id }) => members.get(id) === false).map(({ id }) => id);
  if (2 * dead.length < next.length) return undefined;
  return `after this change, too few of the ${next.length} owners would answer to change the ring again: start ${nodesInWords(dead, " and ")} first, or replace or remove what is gone`;
}

function byId(owners: readonly Owner[]): readonly Owner[] {
  return [...owners].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function sameOwners(a: readonly Owner[], b: readonly Owner[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ id, weight, zone, seat, cell }, i) => {
      const other = b[i]!;
      const same = id === other.id && weight === other.weight && zone === other.zone;
      return same && seat === other.seat && cell === other.cell;
    })
  );
}

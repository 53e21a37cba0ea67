// The refusals of a start that are found before anything is written.
import { CodecError, type NodeId, randomBytes } from "@coterie/core";
import type { Owner, RingRecord } from "@coterie/hash-ring";
import { FEATURE_LEVEL, oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { MetaEntry } from "@coterie/shard-engine";
import type { FirstStart } from "../../local/storage/first-start.ts";
import { Lives } from "../../local/storage/lives.ts";
import { NodeFacts, StartRefused } from "../../local/storage/node-facts.ts";
import { RingRegisterAcceptor } from "../../local/storage/ring-register-acceptor.ts";
import type { StorageNodeConfig } from "../../storage-node-config.ts";
import { isRevocation } from "../access/revocations.ts";
import { storedUsers } from "../access/users.ts";
import { defaultBucket } from "../buckets/bucket-definition.ts";
import { Cluster } from "../peers/cluster.ts";
import type { PeersParts } from "../peers/peers.ts";
import { whyRemovedIsRefused } from "../peers/removed-node.ts";
import { whyUnknownLevel } from "../ring/installed/installed-ring.ts";
import { askBeforeStart } from "./ask-before-start.ts";
import { JoinRefused, otherSeeds } from "./ask-to-join.ts";
import { foundingRing, withFirstCells } from "./founding-ring.ts";

/** How a node that belongs to no cluster yet gets one. */
export type Beginning =
  | ({ readonly type: "init" } & Founding)
  | { readonly type: "join"; readonly seeds: readonly string[] };

/** The settings of a new cluster. */
export interface Founding {
  /** The first owners. If empty, they are this node and all nodes that are found at `seeds`. */
  readonly owners: readonly Owner[];
  readonly partitions: number;
  /** Addresses of nodes that must answer, and belong to no cluster, before one is founded. */
  readonly seeds?: readonly string[];
  /** How long to wait for calls from an older cluster, if there are no seeds. 0 if there can be none. */
  readonly listenMs?: number;
}

interface CheckedStart {
  readonly hasUsers: boolean;
  /** Throws `JoinRefused` if other nodes refuse this one, and writes nothing either. It closes the dialer. */
  askOthers(dialer: PeersParts["dialer"], listen: string): Promise<void>;
}

/**
 * Throws the `StartRefused` or `JoinRefused` with which a node with these stored facts would refuse to start, before it
 * speaks with others. It writes nothing, so a process calls it before it opens the shards.
 */
export async function checkStart(
  { id, idIfNew, address, featureLevel = FEATURE_LEVEL, replicasDefault }: StorageNodeConfig,
  beginning: Beginning | undefined,
  stored: readonly MetaEntry[],
  { clock, random, timers }: Pick<PeersParts, "clock" | "random" | "timers">,
): Promise<CheckedStart> {
  const store = {
    meta: async (prefix: string) => stored.filter(({ key }) => key.startsWith(prefix)),
    putMeta: async () => {},
    installRing: async () => {},
  };
  const facts = new NodeFacts(store);
  const firstStart = await facts.openFirstStart(id, random, idIfNew);
  if (await facts.wasRemoved()) throw new JoinRefused(whyRemovedIsRefused(firstStart.nodeId));
  const isNew = firstStart.cluster === undefined;
  const state = isNew ? undefined : await facts.ringRegister().catch(refuseUnreadable);
  const unknown = state && whyUnknownLevel(state, featureLevel);
  if (unknown !== undefined) throw new StartRefused(unknown);
  const startId = randomBytes(random, 16);
  const lives = await Lives.open({ store, timers, onEvent: () => {}, address, startId, isNew });
  const remembered = new Map(await facts.members());
  remembered.delete(firstStart.nodeId);
  const parts = {
    firstStart,
    lives,
    remembered,
    address,
    defaultN: defaultBucket("", replicasDefault).n,
  };
  const ring = state?.value.record;
  checkBeginning(parts, ring, beginning);
  return {
    hasUsers: (await storedUsers(store)).some((user) => !isRevocation(user)),
    async askOthers(dialer, listen) {
      // A directory without facts is emptied again if the start is refused.
      if (stored.length === 0) return;
      const cluster = new Cluster({
        ...parts,
        startId,
        featureLevel,
        acceptor: (await RingRegisterAcceptor.open(store, random)).id,
        installedRing: { ring: undefined, rivals: new Map(), givenUp: new Set() },
        membership: { others: [] },
      });
      const where = { seeds: beginning?.seeds ?? [], listensElsewhere: listen !== address };
      await askBeforeStart({ ...parts, ...where, cluster, ring, clock, timers, random, dialer });
    },
  };
}

function refuseUnreadable(error: unknown): never {
  if (!(error instanceof CodecError)) throw error;
  throw new StartRefused(
    `this data directory has a ring that this release cannot read (${error.message}): start the newest release that has used it`,
    { cause: error },
  );
}

interface BeginningParts {
  readonly firstStart: FirstStart;
  readonly lives: Pick<Lives, "mayBeCopy" | "isReplacement">;
  readonly remembered: ReadonlyMap<NodeId, string>;
  readonly address: string;
  readonly defaultN: number;
}

/** Throws `StartRefused` if the node cannot come to a cluster in this way, whatever other nodes say. */
export function checkBeginning(
  { firstStart, lives, remembered, address, defaultN }: BeginningParts,
  ring: RingRecord | undefined,
  beginning: Beginning | undefined,
): void {
  if (firstStart.cluster !== undefined) {
    const known = [...remembered.values(), ...(beginning?.seeds ?? [])];
    const isAlone =
      ring === undefined || oldAndNewOwners(ring).every((id) => id === firstStart.nodeId);
    const isRestored = lives.mayBeCopy && lives.isReplacement;
    if (isAlone || !isRestored || known.some((each) => each !== address)) return;
    throw new StartRefused(
      "this data directory was restored, and does not know where the members of its cluster are: give --join ADDR,…; for a cluster of its own, restore it with --new-cluster",
    );
  }
  if (beginning === undefined) {
    throw new StartRefused(
      "this data directory belongs to no cluster yet: give --init to found one, or --join ADDR,… to join one",
    );
  }
  if (beginning.type === "join") {
    otherSeeds(beginning.seeds, address);
  } else if (beginning.owners.length > 0) {
    const first = foundingRing(firstStart.nodeId, beginning.owners, beginning.partitions, defaultN);
    withFirstCells(first, FEATURE_LEVEL, defaultN);
  }
}

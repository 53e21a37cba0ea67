import { type NodeId, toHex } from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import type { LocalState } from "../../local/storage/local-state.ts";
import type { NodePorts } from "../../node-ports.ts";
import type { StorageNodeConfig } from "../../storage-node-config.ts";
import { Access } from "../access/access.ts";
import { Users } from "../access/users.ts";
import { ClockCheck } from "../peers/clock-check.ts";
import { Cluster } from "../peers/cluster.ts";
import { FormerOwners } from "../peers/former-owners.ts";
import { Greeting } from "../peers/greeting.ts";
import { HelloCheck } from "../peers/hello-check.ts";
import { KnownProcesses } from "../peers/known-processes.ts";
import { Membership } from "../peers/membership.ts";
import { Peers } from "../peers/peers.ts";
import { InstalledRing } from "../ring/installed/installed-ring.ts";
import { RingGossip } from "../ring/installed/ring-gossip.ts";
import { connectRingRegister } from "../ring/register/connect-ring-register.ts";
import type { RingRegisterClient } from "../ring/register/ring-register-client.ts";

/** How a node takes part in its cluster: its links to other nodes, the members, the ring in force, the users. */
export interface NodeNetwork {
  readonly clockCheck: ClockCheck;
  readonly peers: Peers;
  readonly installedRing: InstalledRing;
  readonly ringGossip: RingGossip;
  readonly membership: Membership;
  readonly cluster: Cluster;
  readonly formerOwners: FormerOwners;
  readonly processes: KnownProcesses;
  readonly helloCheck: HelloCheck;
  readonly greeting: Greeting;
  readonly ringRegisterClient: RingRegisterClient;
  readonly users: Users;
  readonly access: Access;
}

const NO_OWNERS = [] as const;

/** Each part comes after those that it uses. */
export function buildNodeNetwork(
  { address, featureLevel = FEATURE_LEVEL, tls = "off" }: StorageNodeConfig,
  { clock, timers, random, dialer, onEvent, sharedClock }: NodePorts,
  local: LocalState,
): NodeNetwork {
  const { facts, firstStart, acceptor, startId, lives, remembered } = local;
  const self = firstStart.nodeId;
  const peers = new Peers({ clock, timers, random, dialer, onEvent });
  const installedRing = new InstalledRing({ self, clock, facts, onEvent, featureLevel });
  const base = { ...local, self, address, clock, timers, random, onEvent, peers, installedRing };
  const clockCheck = new ClockCheck({
    self,
    clock,
    isShared: sharedClock !== undefined,
    owners: () => installedRing.ring?.record.owners ?? NO_OWNERS,
    onChange: (reason) => onEvent({ type: "clock", reason }),
  });
  const membership = new Membership(base, local.incarnation);
  const cluster = new Cluster({
    firstStart,
    address,
    startId,
    acceptor: acceptor.id,
    lives,
    remembered,
    installedRing,
    membership,
    featureLevel,
  });
  const formerOwners = new FormerOwners({ ...base, dialer, cluster, membership });
  const processes = new KnownProcesses({ self, acceptor: acceptor.id });
  const helloCheck = new HelloCheck({ ...base, cluster, processes });
  const needsIdentity = tls === "required";
  const greeting = new Greeting({ ...base, cluster, helloCheck, needsIdentity });
  const users = new Users(base);
  const ringGossip = new RingGossip({ ...base, clockCheck, users });
  const proposerId = toHex(startId);
  const ringRegisterClient = connectRingRegister({ ...base, proposerId, processes, ringGossip });
  const isRemoved = (id: NodeId): boolean =>
    installedRing.ring?.record.removed.includes(id) ?? false;
  const access = new Access({ tls, users, isRemoved, formerOwners, onEvent });
  return {
    clockCheck,
    peers,
    installedRing,
    ringGossip,
    membership,
    cluster,
    formerOwners,
    processes,
    helloCheck,
    greeting,
    ringRegisterClient,
    users,
    access,
  };
}

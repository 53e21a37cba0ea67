import { create, RegisterReplySchema, SwimReceivedSchema } from "@coterie/wire";
import { PassLoop } from "../../local/background/pass-loop.ts";
import { DroppedRowRemover } from "../buckets/dropped-row-remover.ts";
import { PartitionService } from "../replicas/partition-service.ts";
import type { Core } from "./core.ts";
import type { Answering, Arrival } from "./feature.ts";

/** How soon a node is told again of a drop or a change of settings. */
const REMINDER_PAUSE_MS = 1_000;
/** How often a node looks at its votes on new buckets. */
const VOTES_PAUSE_MS = 1_000;

/** Keeps the ring of this node up to date, and takes part in choosing the next one. */
export function ringFeature(core: Core): Answering<"ring" | "register"> {
  const { ringGossip, ringRegisterClient, acceptor, buckets } = core;
  return {
    runsBeforeRaise: true,
    work: [ringGossip, ringRegisterClient],
    onRing: () => buckets.hideLinearizableNames(),
    answers: {
      ring: (theirs) => ringGossip.exchange(theirs),
      register: async (request) => {
        const reply = await acceptor.answer(request);
        return create(RegisterReplySchema, reply && { reply });
      },
    },
  };
}

/** Dials the other members, and exchanges with each what all must know. */
export function membersFeature(core: Core): Answering<"swim" | "users"> {
  const { cluster, peers, membership, buckets, users, ringGossip, formerOwners } = core;
  const { tls = "off" } = core.config;
  membership.onForgotten = (id) => {
    // The machine may have been given away, and the certificate of a node gives all permissions.
    const hasLeft = formerOwners.has(id) && !cluster.ring.record.removed.includes(id);
    if (hasLeft && tls !== "off") void users.revokeNode(id);
    for (const each of [core.processes, core.clockCheck, core.greeting]) each.forget(id);
    for (const each of [buckets, users]) each.forgetPeer(id);
  };
  const dial = ({ members }: Arrival): void => {
    for (const [id, address] of core.remembered) {
      // All owners are dialled, also silent ones. An owner that comes back with an empty disk learns from this that its
      // cluster exists.
      if (cluster.isOldOrNewOwner(id)) peers.connectTo(id, address);
    }
    membership.start(members);
  };
  return {
    runsBeforeRaise: true,
    load: async () => {
      await users.load();
      await formerOwners.load();
    },
    work: [core.lives, { start: dial, stop: () => membership.stop() }, formerOwners.loop],
    onRing: (record) => {
      formerOwners.onRing(record);
      membership.forget(record.removed);
    },
    onPeerUp: (id) => {
      void buckets.exchangeWith(id);
      void users.exchangeWith(id);
      if (cluster.hasRing) void ringGossip.agreeWith(id);
    },
    answers: {
      swim: ({ message }, from) => {
        membership.receive(from, message);
        return create(SwimReceivedSchema);
      },
      users: (theirs) => users.exchange(theirs),
    },
  };
}

/** Watches the disk, and shows the partitions on it to other nodes. */
export function storageFeature(core: Core): Answering<"probe" | "scan" | "roots" | "leaves"> {
  const { store, cluster, isQuiet } = core;
  const partitions = new PartitionService(store, () => cluster.ring.record.epoch, isQuiet);
  return {
    runsBeforeRaise: true,
    work: [core.slowness, core.disk.loop],
    answers: {
      probe: (probe) => core.peers.lateness.probe(core.self).then(() => probe),
      scan: (request) => core.copyPace.serve(request, partitions.scan(request)),
      roots: (request) => partitions.compareRoots(request),
      leaves: (request) => partitions.exchangeLeaves(request),
    },
  };
}

/** Votes on new buckets, spreads changes of buckets, and removes the rows of dropped ones. */
export function bucketsFeature(core: Core): Answering<"buckets"> {
  const { timers, buckets, bucketVotes, bucketCreator } = core;
  const openVotes = new PassLoop({
    timers,
    pauseMs: () => (bucketVotes.isEmpty ? undefined : VOTES_PAUSE_MS),
    pass: () => bucketCreator.finishAbandoned(),
  });
  bucketVotes.onVote = () => openVotes.start();
  const bucketReminders = new PassLoop({
    timers,
    pauseMs: () => (buckets.hasChanges ? REMINDER_PAUSE_MS : undefined),
    pass: () => buckets.remindPeers(),
  });
  const droppedRowRemover = new DroppedRowRemover(core).loop;
  return {
    load: () => buckets.load().then(() => bucketVotes.load()),
    work: [openVotes, bucketReminders, droppedRowRemover],
    onRing: () => droppedRowRemover.start(),
    onBucketsChanged: () => {
      bucketReminders.start();
      droppedRowRemover.start();
    },
    answers: { buckets: (theirs) => bucketVotes.answer(theirs) },
  };
}

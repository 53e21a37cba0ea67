import { type NodeId, type Random, randomBytes, type Timers } from "@coterie/core";
import type { ShardMailbox } from "@coterie/shard-engine";
import type { NodeEvent } from "../../node-event.ts";
import type { FirstStart } from "./first-start.ts";
import { Lives } from "./lives.ts";
import { NodeFacts } from "./node-facts.ts";
import { NodeStore } from "./node-store.ts";
import { RingRegisterAcceptor } from "./ring-register-acceptor.ts";

export interface LocalStateParts {
  readonly shards: readonly ShardMailbox[];
  readonly timers: Timers;
  readonly random: Random;
  readonly onEvent: (event: NodeEvent) => void;
}

/**
 * Everything that a node has at its start before it speaks with others: the contents of its data directory, and the ids
 * of this process.
 */
export interface LocalState {
  readonly store: NodeStore;
  readonly facts: NodeFacts;
  readonly firstStart: FirstStart;
  /** The highest SWIM incarnation that this node may have used. */
  readonly incarnation: number;
  readonly acceptor: RingRegisterAcceptor;
  /** 16 random bytes of this process. */
  readonly startId: Uint8Array;
  readonly lives: Lives;
  /** Addresses of the other members, as they were last known. */
  readonly remembered: Map<NodeId, string>;
}

/** What the settings of a node say of its id and address (`StorageNodeConfig`). */
interface NodeNames {
  readonly id?: NodeId;
  readonly idIfNew?: NodeId;
  readonly address: string;
}

/** Reads the data directory, or sets up a new one. Throws `StartRefused` or `StoreFailure`. */
export async function openLocalState(
  { id, idIfNew, address }: NodeNames,
  { shards, timers, random, onEvent }: LocalStateParts,
): Promise<LocalState> {
  const store = new NodeStore(shards);
  const facts = new NodeFacts(store);
  const firstStart = await facts.openFirstStart(id, random, idIfNew);
  const incarnation = await facts.incarnation();
  const acceptor = await RingRegisterAcceptor.open(store, random);
  const startId = randomBytes(random, 16);
  const isNew = firstStart.cluster === undefined;
  const lives = await Lives.open({ store, timers, onEvent, address, startId, isNew });
  const remembered = new Map(await facts.members());
  remembered.delete(firstStart.nodeId);
  const removed = (await facts.ringRegister())?.value.record.removed ?? [];
  for (const gone of removed) if (remembered.delete(gone)) await facts.forgetMember(gone);
  return { store, facts, firstStart, incarnation, acceptor, startId, lives, remembered };
}

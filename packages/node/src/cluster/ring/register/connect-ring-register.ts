import { create } from "@bufbuild/protobuf";
import { type Clock, CodecError, type NodeId, type Random, type Timers } from "@coterie/core";
import { RegisterCallSchema } from "@coterie/wire";
import type {
  RingRegisterAcceptor,
  RingRegisterRequest,
} from "../../../local/storage/ring-register-acceptor.ts";
import type { RingRegisterState } from "../../../local/storage/ring-register-state.ts";
import { StoreFailure } from "../../../local/storage/store-failure.ts";
import type { NodeEvent } from "../../../node-event.ts";
import { askPeer } from "../../peers/ask-peer.ts";
import type { KnownProcesses } from "../../peers/known-processes.ts";
import type { Peers } from "../../peers/peers.ts";
import type { InstalledRing } from "../installed/installed-ring.ts";
import type { RingGossip } from "../installed/ring-gossip.ts";
import { RingRegisterClient } from "./ring-register-client.ts";

export interface ConnectRingRegisterParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** New at every start of the process. */
  readonly proposerId: string;
  readonly acceptor: RingRegisterAcceptor;
  readonly processes: Pick<KnownProcesses, "nodeOfAcceptor">;
  readonly installedRing: InstalledRing;
  readonly ringGossip: Pick<RingGossip, "spread">;
  readonly peers: Peers;
  readonly onEvent: (event: NodeEvent) => void;
}

/** How long an acceptor may take to answer. The proposer asks again meanwhile. */
const ACCEPTOR_TIMEOUT_MS = 2_000;

/**
 * Connects a client of the ring register to the acceptors of all nodes. A state that is found there is put in force
 * here, and sent to the others.
 */
export function connectRingRegister(parts: ConnectRingRegisterParts): RingRegisterClient {
  const { clock, timers, random, proposerId, acceptor, processes } = parts;
  const { installedRing, ringGossip, peers, onEvent } = parts;

  /** The node that said it runs the acceptor, or else the one named in the register. */
  const nodeOf = (id: string): NodeId | undefined => {
    const met = processes.nodeOfAcceptor(id);
    if (met !== undefined) return met;
    const known = installedRing.state?.value.acceptors ?? [];
    for (const [node, each] of known) if (each === id) return node;
    return undefined;
  };

  const send = async (request: RingRegisterRequest): Promise<Uint8Array | undefined> => {
    if (request.acceptor === acceptor.id) return acceptor.answer(request);
    const node = nodeOf(request.acceptor);
    if (node === undefined) return undefined;
    const call = create(RegisterCallSchema, request);
    const asked = await askPeer(peers, node, "register", call, ACCEPTOR_TIMEOUT_MS);
    return asked.type === "answer" && asked.value.reply.length > 0 ? asked.value.reply : undefined;
  };

  const install = async (state: RingRegisterState): Promise<void> => {
    try {
      await installedRing.adopt(state);
      await ringGossip.spread();
    } catch (error) {
      if (!(error instanceof StoreFailure || error instanceof CodecError)) throw error;
      onEvent({ type: "fault", doing: "installing a ring", detail: error.message });
    }
  };

  const onChosen = (state: RingRegisterState): void => void install(state);
  const roundTripMs = (): number => peers.longestRoundTripMs;
  return new RingRegisterClient({ clock, timers, random, proposerId, send, roundTripMs, onChosen });
}

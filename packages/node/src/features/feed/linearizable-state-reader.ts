import { type Ballot, compareBallots } from "@coterie/caspaxos";
import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { LinearizableKey, LinearizableState, ReadOutcome } from "@coterie/quorum";
import {
  isExpired,
  nodesOf,
  readableLinearizableState,
  readVerdict,
} from "@coterie/quorum/internal";
import { type LinearizableProposal, partitionOfRow } from "@coterie/shard-engine";
import { create, ScanLinearizableKeysSchema } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askInEpoch } from "../../cluster/ring/installed/ask-in-epoch.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import { ballotFromWire } from "../../linearizable/linearizable-messages.ts";
import { withinTime } from "../../local/background/within-time.ts";

export type LinearizableStateReaderParts = CoreWith<
  "cluster" | "peers" | "ringGossip" | "clockCheck"
> &
  Pick<LinearizableFeature, "linearizableReplicas" | "registers" | "transactions">;

/** The result of a linearizable read. */
export interface LinearizableKeyState {
  readonly state: LinearizableState | undefined;
  /** As in `KeyState`. */
  readonly ahead: readonly NodeId[];
}

/** What a replica has accepted. One that recovers tells only its ballot, and that counts for no majority. */
interface Told {
  readonly accepted: LinearizableProposal | undefined;
  readonly isDormant?: boolean;
  readonly isRecovering?: true;
}

const NO_STATE = new Uint8Array(0);

/**
 * Reads the keys of one page of a linearizable bucket's feed. An entry names a proposal that its replica has accepted.
 * The cursor may pass it only when no write of that proposal can be acknowledged later:
 *
 * - If a replica has a higher ballot than the majority, a round decides that proposal first.
 * - If the key has the intent of an open transaction, the reader waits for its decision, as a writer does.
 */
export class LinearizableStateReader {
  /** A linearizable key has one majority, whatever region asks. */
  readonly hasReadAlone = false;
  readonly #parts: LinearizableStateReaderParts;
  readonly #n: number;
  readonly #silent: readonly NodeId[];
  readonly #deadlineMs: number;

  constructor(
    parts: LinearizableStateReaderParts,
    n: number,
    silent: readonly NodeId[],
    deadlineMs: number,
  ) {
    this.#parts = parts;
    this.#n = n;
    this.#silent = silent;
    this.#deadlineMs = deadlineMs;
  }

  get leftMs(): number {
    return this.#deadlineMs - this.#parts.clock.monotonicMs();
  }

  /** Undefined for a key that cannot be read now. */
  read(rows: readonly RowKey[]): Promise<(LinearizableKeyState | undefined)[]> {
    return Promise.all(rows.map((rowKey) => this.#read({ rowKey, n: this.#n })));
  }

  async #read(key: LinearizableKey): Promise<LinearizableKeyState | undefined> {
    const { self, timers, clockCheck, linearizableReplicas, registers, transactions } = this.#parts;
    const { intents } = transactions;
    const deadlineMs = this.#deadlineMs;
    const placement = linearizableReplicas.placement(key);
    const nodes = nodesOf(placement.writeGroups).filter((node) => !this.#silent.includes(node));
    const teller = nodes.includes(self) ? self : nodes[0];
    const { lateness } = this.#parts.peers;
    const asked = nodes.map((node) => {
      const asking = this.#ask(node, key, node === teller, placement.epoch);
      // A node that is late already is asked on purpose: see `askJournals`.
      return lateness.isLate(node) ? asking : lateness.unlessLate(node, asking);
    });
    const told = await withinTime(timers, this.leftMs / 2, asked);
    const ballots = new Map<NodeId, Ballot | undefined>();
    for (const [i, each] of told.entries())
      if (each !== undefined && !each.isRecovering) ballots.set(nodes[i]!, each.accepted?.ballot);
    const dormant = new Set(nodes.filter((_, i) => told[i]?.isDormant));
    const verdict = readVerdict(placement, key.n, ballots, dormant);
    if (verdict === undefined) return undefined;
    const order = (each: Told | undefined): number => {
      if (each?.accepted === undefined) return -1;
      return verdict.ballot ? compareBallots(each.accepted.ballot, verdict.ballot) : 1;
    };
    const ahead = nodes.filter((_, i) => told[i] === undefined);
    const isDecided = verdict.isReadable && told.every((each) => order(each) <= 0);
    if (isDecided && verdict.ballot === undefined) return { state: undefined, ahead };
    const bytes = told.find((each) => order(each) === 0 && each!.accepted!.state.length > 0);
    const state = isDecided && bytes ? readableLinearizableState(bytes.accepted!.state) : undefined;
    if (state && state.intent === undefined && !isExpired(state, clockCheck.clusterMs))
      return { state, ahead };
    const stored: ReadOutcome = await (isDecided
      ? registers.read(key, deadlineMs)
      : registers.choose(key, deadlineMs));
    let read = await intents.lookThrough(key, stored, { deadlineMs });
    if (read.type === "ok" && read.isUnsettled) {
      // A later intent has later entries.
      const failed = await intents.settle(key, read.state!.intent!.attempt, { deadlineMs });
      read = failed ?? (await intents.read(key, { deadlineMs }));
    }
    return read.type === "ok" ? { state: read.state, ahead } : undefined;
  }

  /** Undefined if the replica does not say. */
  async #ask(
    node: NodeId,
    key: LinearizableKey,
    wantsState: boolean,
    epoch: number,
  ): Promise<Told | undefined> {
    const { cluster, linearizableReplicas } = this.#parts;
    const options = { epoch, deadlineMs: this.#deadlineMs };
    const want = wantsState ? "state" : "ballot";
    const read = await linearizableReplicas.readAccepted(node, key, want, options);
    if (read.type === "accepted") return read;
    if (read.type !== "refused" || read.reason !== "recovering") return undefined;
    // It accepts proposals meanwhile, so its journal must not hold up the feed for as long as it recovers.
    const scan = create(ScanLinearizableKeysSchema, {
      epoch,
      partition: partitionOfRow(key.rowKey, cluster.ring.record.partitions),
      from: key.rowKey,
      limit: 1,
      ballots: true,
      acceptsLoss: true,
    });
    const leftMs = Math.max(1, this.leftMs);
    const page = await askInEpoch(this.#parts, node, "scanLinearizableKeys", scan, leftMs);
    if (page.type !== "answer") return undefined;
    const ballot = page.value.keys.find(({ rowKey }) => bytesEqual(rowKey, key.rowKey))?.ballot;
    const accepted = ballot && { ballot: ballotFromWire(ballot), state: NO_STATE };
    return { accepted, isRecovering: true };
  }
}

import { type NodeId, type RowKey, toHex } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { LinearizableState } from "@coterie/quorum";
import {
  type CutVote,
  cutVerdict,
  decidingRowOf,
  readableLinearizableState,
  settled,
} from "@coterie/quorum/internal";
import { partitionOfRow } from "@coterie/shard-engine";
import type { Cut, SnapshotKey } from "@coterie/wire";
import { AS_TRANSFER, TRANSFER_WORK_MS } from "../../../cluster/peers/transfer-window.ts";
import { ballotFromWire } from "../../../linearizable/linearizable-messages.ts";
import { withinTime } from "../../../local/background/within-time.ts";
import { ANSWER_MS, askCut, type HoldTogetherParts } from "./hold-together.ts";

/** The states that are in memory at a time have about this many bytes, unless one of them is larger. */
const STATES_BYTES = 1 << 20;

/** A key as a cut has it. */
export interface CutKey {
  readonly rowKey: RowKey;
  /** With its intent settled. */
  readonly state: LinearizableState | undefined;
  /** Its value can change although no majority accepts anything new for it. */
  readonly mustRenew: boolean;
}

/** Where the state of a key is. */
interface Found {
  readonly rowKey: RowKey;
  /** Undefined if the key has no state. */
  readonly holder: NodeId | undefined;
  readonly bytes: number;
  readonly isDecided: boolean;
}

/** A member has not answered. The others must not go on without it, because a key would then have two states. */
export class CutLost extends Error {
  readonly node: NodeId;

  constructor(node: NodeId, reason: string) {
    super(reason);
    this.node = node;
  }
}

/** Reads keys from the snapshots of a cut. All members tell their ballots, and one sends each state. */
export class CutKeys {
  readonly #parts: HoldTogetherParts;
  readonly #ring: RingView;
  readonly #n: number;
  readonly #cut: Cut;

  /** `ring` is that of the bucket's home. */
  constructor(parts: HoldTogetherParts, ring: RingView, n: number, cut: Cut) {
    this.#parts = parts;
    this.#ring = ring;
    this.#n = n;
    this.#cut = cut;
  }

  /** The first of these keys, as many as fit into a page. Throws `CutLost`. */
  async read(rows: readonly RowKey[]): Promise<CutKey[]> {
    const [found = []] = inPortions(await this.#find(rows));
    const states = await this.#statesOf(found);
    const firstKeys = await this.#commitsOf(states.flatMap((state) => decidingRowOf(state) ?? []));
    const keys: CutKey[] = [];
    for (const [i, { rowKey, isDecided }] of found.entries()) {
      const firstRow = decidingRowOf(states[i]);
      const state = settled(states[i], firstRow && firstKeys.get(toHex(firstRow)));
      keys.push({ rowKey, state, mustRenew: !isDecided || firstRow !== undefined });
    }
    return keys;
  }

  /** What these first keys list, by their rows in hexadecimal. */
  async #commitsOf(rows: readonly RowKey[]) {
    const lists = new Map<string, Pick<LinearizableState, "commits">>();
    if (rows.length === 0) return lists;
    const distinct = [...new Map(rows.map((rowKey) => [toHex(rowKey), rowKey])).values()];
    for (const portion of inPortions(await this.#find(distinct))) {
      for (const [i, state] of (await this.#statesOf(portion)).entries()) {
        // The rows of a list are views, which would keep the whole answer in memory.
        const commits = state?.commits?.map((commit) => ({ ...commit, rows: [] }));
        if (commits !== undefined) lists.set(toHex(portion[i]!.rowKey), { commits });
      }
    }
    return lists;
  }

  /** Asks every member, also one that has none of the keys: its answer confirms that the ring is still the same. */
  async #find(rows: readonly RowKey[]): Promise<Found[]> {
    const { members } = this.#cut;
    const { partitions } = this.#ring.record;
    const groups = rows.map((rowKey) =>
      this.#ring.writeGroups(partitionOfRow(rowKey, partitions), this.#n),
    );
    const votes = rows.map((): (CutVote & { readonly bytes: number })[] => []);
    await Promise.all(
      members.map(async ({ node, counts }) => {
        const own = [...rows.keys()].filter((i) =>
          groups[i]!.some((group) => group.includes(node)),
        );
        const keys = await this.#ask(
          node,
          own.map((i) => rows[i]!),
          false,
        );
        for (const [at, { ballot, stateBytes: bytes, isRecovering }] of keys.entries()) {
          const vote = { node, ballot: ballot && ballotFromWire(ballot), bytes };
          votes[own[at]!]!.push({ counts: counts && !isRecovering, ...vote });
        }
      }),
    );
    const nearest = this.#parts.peers.rank(members.map(({ node }) => node));
    return rows.map((rowKey, i) => {
      const { ballot, holders, isDecided } = cutVerdict(groups[i]!, this.#n, votes[i]!);
      const holder = ballot && nearest.find((node) => holders.includes(node));
      const bytes = votes[i]!.find(({ node }) => node === holder)?.bytes ?? 0;
      return { rowKey, holder, bytes: rowKey.length + bytes, isDecided };
    });
  }

  async #statesOf(found: readonly Found[]): Promise<(LinearizableState | undefined)[]> {
    const states: (LinearizableState | undefined)[] = found.map(() => undefined);
    const holders = new Set(found.flatMap(({ holder }) => holder ?? []));
    await Promise.all(
      [...holders].map(async (node) => {
        const own = [...found.keys()].filter((i) => found[i]!.holder === node);
        const keys = await this.#ask(
          node,
          own.map((i) => found[i]!.rowKey),
          true,
        );
        for (const [at, { state }] of keys.entries()) {
          states[own[at]!] = readableLinearizableState(state);
          if (states[own[at]!] === undefined)
            throw new CutLost(node, "a newer release has written one of its keys");
        }
      }),
    );
    return states;
  }

  async #ask(node: NodeId, rows: RowKey[], withStates: boolean): Promise<SnapshotKey[]> {
    const { self, timers } = this.#parts;
    const step = { case: "read", value: { rows, withStates } } as const;
    const asking = askCut(
      this.#parts,
      node,
      this.#cut.id,
      step,
      withStates ? AS_TRANSFER : ANSWER_MS,
    );
    // This node's own disk may hang, and has no deadline.
    const [asked] =
      node === self ? await withinTime(timers, TRANSFER_WORK_MS, [asking]) : [await asking];
    if (asked?.type !== "answer") throw new CutLost(node, asked?.reason ?? "it does not answer");
    return asked.value.keys;
  }
}

function* inPortions(keys: readonly Found[]): Iterable<Found[]> {
  let portion: Found[] = [];
  let bytes = 0;
  for (const key of keys) {
    if (portion.length > 0 && bytes + key.bytes > STATES_BYTES) {
      yield portion;
      [portion, bytes] = [[], 0];
    }
    portion.push(key);
    bytes += key.bytes;
  }
  yield portion;
}

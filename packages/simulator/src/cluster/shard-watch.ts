import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { decodeRingRecord } from "@coterie/hash-ring/internal";
import {
  type CollectionQuestion,
  type CommitResult,
  type MintCommand,
  parseRowKey,
  rowHashOf,
  type ShardMailbox,
  type Staged,
  type WriteCommand,
  type WriteListener,
} from "@coterie/shard-engine";
import { operationsOf } from "@coterie/versions";
import type { EventLog } from "../world/event-log.ts";
import type { Geography } from "../world/geography.ts";
import type { World } from "../world/world.ts";
import type { HintWatch } from "./hint-watch.ts";
import type { ProtocolState } from "./protocol-state.ts";
import { statesOfStep } from "./step-state.ts";
import { wrapped } from "./wrapped-shard.ts";

type RowWrite = Exclude<Extract<WriteCommand, { rowKey: RowKey }>, { type: "linearizable" }>;

/**
 * Watches every write to a shard from outside. It knows which nodes durably hold an operation. It reports a dot that is
 * given twice, and an operation that is minted again although its row holds it.
 */
export class ShardWatch {
  /** How often a disk, or a part of one, was lost. */
  losses = 0;
  readonly #log: EventLog;
  readonly #geography: Geography;
  readonly #reach: (state: ProtocolState) => void;
  readonly #keys = new Map<number, string>();
  readonly #dots = new Map<string, string>();
  readonly #timesMinted = new Map<string, number>();
  readonly #keyOf = new Map<string, string>();
  /** For each operation, the nodes that ever committed it, and those that have not lost it since. */
  readonly #committers = new Map<string, Set<NodeId>>();
  readonly #holders = new Map<string, Set<NodeId>>();
  /** For each node and key, the operations that were committed there since the row was last dropped. */
  readonly #heldRows = new Map<string, Set<string>>();
  readonly #crowdedKeys = new Set<string>();
  /** The ring that each node installed last, encoded. */
  readonly #rings = new Map<NodeId, Uint8Array>();
  /** Every ring that a node has installed, by its epoch. */
  readonly ringsByEpoch = new Map<number, RingRecord>();
  /** Sentences about what must not happen and did. */
  readonly reusedDots: string[] = [];
  readonly needlessMints: string[] = [];
  readonly strays: string[] = [];

  readonly hints: HintWatch;
  /** Called for every write when its coordinator has staged it. */
  onMint: (node: NodeId, key: string, tombstone: boolean) => void = () => {};
  /** Called with a write, and with the whole row that it has made. */
  onVersions: ((key: string, versions: Uint8Array, command: MintCommand) => void) | undefined;
  /** Called for every hint before it is staged. */
  onHint: (node: NodeId, key: string) => void = () => {};

  constructor({ log, geography }: World, hints: HintWatch, reach: (state: ProtocolState) => void) {
    this.#log = log;
    this.#geography = geography;
    this.hints = hints;
    this.#reach = reach;
  }

  /** Keys with more retried operations than their writes can name. Older ones may come up again. */
  get crowdedKeys(): ReadonlySet<string> {
    return this.#crowdedKeys;
  }

  /**
   * How often each operation was minted. This is more than once if a retry reached a node that did not know the
   * operation.
   */
  get timesMinted(): ReadonlyMap<string, number> {
    return this.#timesMinted;
  }

  /** For each operation, the nodes that have committed it, and have not lost it until now. */
  copyHolders(): ReadonlyMap<string, readonly NodeId[]> {
    return new Map([...this.#holders].map(([operation, nodes]) => [operation, [...nodes]]));
  }

  /** Number of nodes that ever committed the operation, in the one of `regions` that has the fewest. */
  committersOf(operationId: string, regions: readonly string[] = []): number {
    const nodes = [...(this.#committers.get(operationId) ?? [])];
    const countIn = (region: string): number =>
      nodes.filter((node) => this.#geography.regionOf(node) === region).length;
    return Math.min(nodes.length, ...regions.map(countIn));
  }

  /**
   * Whether no operation that matters is held by this node alone. A copy in another region counts only if that is the
   * first one: the others may leave the ring, and hand over only what a quorum of them has.
   */
  canLose(node: NodeId, matters: (operationId: string) => boolean): boolean {
    const geography = this.#geography;
    const regions = [geography.regionOf(node), geography.regions[0]];
    const keeps = (other: NodeId): boolean =>
      other !== node && regions.includes(geography.regionOf(other));
    for (const [operation, holders] of this.#holders) {
      if (holders.has(node) && ![...holders].some(keeps) && matters(operation)) return false;
    }
    return true;
  }

  /** The node's disk is lost, so it holds nothing any more. */
  lose(node: NodeId): void {
    this.losses++;
    for (const holders of this.#holders.values()) holders.delete(node);
    for (const place of [...this.#heldRows.keys()]) {
      if (place.startsWith(`${node} `)) this.#heldRows.delete(place);
    }
    this.hints.lose(node);
  }

  watch(node: NodeId, mailbox: ShardMailbox): ShardMailbox {
    return wrapped(mailbox, {
      ask: (kind, question) => {
        const isVote = kind === "collection" && (question as CollectionQuestion).type === "vote";
        if (isVote) this.#reach("collection voted");
        return mailbox.ask(kind, question);
      },
      writeFor: (command, listener) => {
        if (command.type === "keepHint") this.onHint(node, this.#nameOf(command.rowKey));
        const listeners = [...this.#watchesOf(node, command, mailbox), listener];
        mailbox.writeFor(command, {
          onStaged: (staged) => {
            for (const each of listeners) each.onStaged?.(staged);
          },
          onCommitted: (commit, staged) => {
            for (const each of listeners) each.onCommitted(commit, staged);
          },
        });
      },
    });
  }

  #watchesOf(node: NodeId, command: WriteCommand, mailbox: ShardMailbox): WriteListener[] {
    // Linearizable keys have no operations that replicas merge. Their clients judge them.
    if (command.type === "linearizable") return [];
    if (command.type === "page")
      return command.writes.map((each) => this.#watchWrite(node, each, mailbox));
    if ("rowKey" in command) return [this.#watchWrite(node, command, mailbox)];
    return [
      { onCommitted: (commit, staged) => this.#onStep(node, command, commit, staged, mailbox) },
    ];
  }

  /**
   * Reports steps of ring changes and collection rounds when they are durable. After a restart a node installs the ring
   * that was in force, and that is no step.
   */
  #onStep(
    node: NodeId,
    command: WriteCommand,
    { type }: CommitResult,
    staged: Staged,
    mailbox: ShardMailbox,
  ): void {
    // The commit of a refused command fails as well, because there is nothing to write.
    if (type === "failed" && staged.type !== "refused") return;
    if (command.type === "installRing" && staged.type !== "refused") {
      const before = this.#rings.get(node);
      this.#rings.set(node, command.record);
      if (before !== undefined && bytesEqual(before, command.record)) return;
      const record = decodeRingRecord(command.record);
      this.ringsByEpoch.set(record.epoch, record);
      const { phase, owners, removed } = record;
      const isOut = owners.every(({ id }) => id !== node) && !removed.includes(node);
      if (phase === "stable" && isOut) void this.hints.left(node, mailbox);
    }
    if (command.type === "delete" && staged.type === "collected") {
      for (const { rowKey, causality, folded } of command.rows)
        if (folded !== undefined) this.hints.folded(node, this.#nameOf(rowKey), causality, folded);
    }
    for (const state of statesOfStep(command, staged)) this.#reach(state);
  }

  #watchWrite(node: NodeId, command: RowWrite, mailbox: ShardMailbox): WriteListener {
    const key = this.#nameOf(command.rowKey);
    const isHint = command.type === "keepHint" || (command.type === "mint" && command.asFallback);
    const sweep = isHint ? this.hints.checkShard(command.rowKey, mailbox) : undefined;
    let operations: string[] = [];
    let hinted: Uint8Array | undefined;
    let wasHalfFull = false;
    const onStaged = (result: Staged): void => {
      operations = this.#onStaged(node, key, command, result);
      if (command.type === "keepHint") hinted = command.versions;
      else if (isHint && result.type === "minted") hinted = result.versions;
      if (result.type !== "refused" && (isHint || command.type === "dropHint")) {
        void this.hints.staged(mailbox, command.rowKey, hinted).then((was) => {
          wasHalfFull = was;
        });
      }
    };
    const onCommitted = (result: CommitResult): void => {
      this.#onCommitted(node, key, operations, result);
      if (result.type === "failed") return;
      if (hinted !== undefined) {
        const versions = hinted;
        void sweep?.then((at) => this.hints.kept(node, key, versions, at));
      }
      if (command.type === "dropRow") this.#dropped(node, key);
      if (command.type === "dropHint")
        void this.hints.dropped(node, key, command, mailbox, wasHalfFull);
    };
    return { onStaged, onCommitted };
  }

  /** Returns the operations that are durable here, or durably overwritten, once this write is durable. */
  #onStaged(node: NodeId, key: string, command: RowWrite, result: Staged): string[] {
    if (result.type === "refused") {
      this.#log.add(node, `refuses a ${command.type}: ${result.detail}`, key);
      this.#reach("shard refuses a write");
      if (command.type === "keepHint" && result.reason === "overloaded") this.#reach("hints full");
      return [];
    }
    if (command.type === "dropHint") {
      const { stillFor } = command;
      const what = stillFor === undefined ? "drops a hint" : `keeps a hint for ${stillFor} alone`;
      this.#log.add(node, what, key);
      if (stillFor === undefined) this.#reach("hint dropped");
      return [];
    }
    if (command.type === "dropRow") {
      this.#log.add(node, "drops a row that it gave up", key);
      this.#reach("leftover dropped");
      return [];
    }
    if (command.type !== "mint") {
      const { present: operations, followed, crowded } = operationsOf(command.versions);
      if (crowded) this.#crowdedKeys.add(key);
      this.#log.add(node, `${command.type}s [${operations.join(" ")}]`, key);
      if (command.type === "keepHint") this.#reach("hint kept");
      for (const operation of operations) this.#checkKey(node, key, operation);
      return [...operations, ...followed];
    }
    if (result.type !== "minted") return [];
    this.onVersions?.(key, result.versions, command);
    const { present: operations, followed, crowded } = operationsOf(result.versions);
    if (crowded) this.#crowdedKeys.add(key);
    if (command.asFallback === true) this.#reach("write without primaries");
    const how = `${result.wasStoredBefore ? "finds" : "mints"}${command.asFallback ? " in a hint" : ""}`;
    const set = `context ${command.encodedContext.length} bytes -> [${operations.join(" ")}]`;
    this.#log.add(node, `${how} ${command.operationId}, ${set}`, key);
    if (result.wasStoredBefore) this.#reach("retry finds its operation");
    if (operations.length > 1) this.#reach("siblings");
    if (!result.wasStoredBefore) {
      this.onMint(node, key, command.tombstone);
      this.#keyOf.set(command.operationId, key);
      this.#onMinted(node, command, result, operations);
    } else if (command.retry && command.bucket.mode === "siblings") {
      // A retry that finds its operation has a new dot if it has left a marked twin.
      const { actor, counter } = result.dot;
      if (!this.#dots.has(`${actor}:${counter}`)) this.#onMinted(node, command, result, []);
    }
    return [...operations, ...followed];
  }

  #checkKey(node: NodeId, key: string, operation: string): void {
    const own = this.#keyOf.get(operation);
    if (own === undefined || own === key) return;
    this.strays.push(`${node} has put ${operation}, which wrote ${own}, to ${key}`);
  }

  #onMinted(
    node: NodeId,
    { operationId, retry, isUpdate }: MintCommand,
    { dot: { actor, counter } }: Extract<Staged, { type: "minted" }>,
    operations: readonly string[],
  ): void {
    const dot = `${actor}:${counter}`;
    const other = this.#dots.get(dot);
    if (other !== undefined) {
      this.reusedDots.push(`${node} gave dot ${dot} to ${operationId}; ${other} has it already`);
    }
    this.#dots.set(dot, operationId);
    const times = (this.#timesMinted.get(operationId) ?? 0) + 1;
    this.#timesMinted.set(operationId, times);
    if (times > 1) this.#reach("operation minted twice");
    // The retry of an update may leave a marked twin of its first change, while it applies a later one anew.
    const versionsMax = retry && isUpdate ? 2 : 1;
    if (operations.filter((operation) => operation === operationId).length > versionsMax) {
      this.needlessMints.push(`${node} minted ${operationId} again, though its row held it`);
    }
  }

  #onCommitted(
    node: NodeId,
    key: string,
    operations: readonly string[],
    result: CommitResult,
  ): void {
    if (result.type === "failed") {
      if (operations.length === 0) return;
      this.#log.add(node, `cannot commit: ${result.detail}`, key);
      this.#reach("commit fails");
      return;
    }
    const place = `${node} ${key}`;
    const held = this.#heldRows.get(place) ?? new Set();
    this.#heldRows.set(place, held);
    for (const operation of operations) {
      // What a row holds is counted already. When a node loses a row or its disk, both `#heldRows` and `#holders`
      // forget it.
      if (held.has(operation)) continue;
      held.add(operation);
      for (const nodes of [this.#committers, this.#holders]) {
        const those = nodes.get(operation);
        if (those === undefined) nodes.set(operation, new Set([node]));
        else those.add(node);
      }
    }
  }

  /** The node may still have a hint of the key. It is safer to assume that it holds too little. */
  #dropped(node: NodeId, key: string): void {
    for (const operation of this.#heldRows.get(`${node} ${key}`) ?? []) {
      this.#holders.get(operation)?.delete(node);
    }
    this.#heldRows.delete(`${node} ${key}`);
  }

  /**
   * The name of the key in the workload. Runs use few keys again and again, so names are cached by 53 bits of their
   * hash.
   */
  #nameOf(rowKey: RowKey): string {
    const { high, low } = rowHashOf(rowKey);
    const hash = high * 0x20_0000 + (low >>> 11);
    let key = this.#keys.get(hash);
    if (key === undefined) {
      key = String.fromCharCode(...parseRowKey(rowKey).key);
      this.#keys.set(hash, key);
    }
    return key;
  }
}

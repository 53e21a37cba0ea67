import type { RingView } from "@coterie/hash-ring";
import { partitionOfRow, rowsOnDisk } from "@coterie/shard-engine";
import type { Violation } from "../checkers/violation.ts";
import { textOf } from "../clients/client-answer.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { History } from "../history/history.ts";
import type { World, WorldOptions } from "../world/world.ts";
import { type Message, MessageReader } from "./messages.ts";
import {
  RECORDING_FORMAT,
  type RecordedCall,
  type RecordedMessage,
  type RecordedRing,
  type RecordedRows,
  type RecordedState,
  type RecordedVersion,
  type Recording,
} from "./recording.ts";

/** Each bucket of a run has this N. */
const N = 3;

/** What is known of a place, to notice what has changed. */
interface SeenMachine {
  readonly states: RecordedState[];
  readonly rows: RecordedRows[];
  /** The rows of the disk as text, by key. */
  held: ReadonlyMap<string, string>;
  revision: readonly [object, number] | undefined;
}

interface Watched {
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly history: History;
}

/** Looks at a run between its events, and writes down what has changed. The run does not notice. */
export class Recorder {
  #watched: Watched | undefined;
  readonly #places: SeenMachine[] = [];
  /** The place behind each address that nodes ever had. */
  readonly #addresses = new Map<string, number>();
  readonly #messages: Message[] = [];
  readonly #cuts = new Map<string, { from: number; to: number; fromMs: number; toMs?: number }>();
  readonly #pastCuts: { from: number; to: number; fromMs: number; toMs?: number }[] = [];
  readonly #rings: { atMs: number; ring: RingView }[] = [];
  readonly #rowOf = new Map<string, Uint8Array>();
  /** When each sentence about a broken rule appeared. */
  readonly #noticedMs = new Map<string, number>();

  /** To be given to the world of the run. */
  readonly options: Pick<WorldOptions, "onFrame" | "onRest">;

  constructor() {
    const reader = new MessageReader((keeper, key, primary) =>
      this.#keepsHint(keeper, key, primary),
    );
    this.options = {
      onFrame: (frame) => {
        for (const message of reader.messagesOf(frame)) {
          if (message.key !== undefined) this.#messages.push(message);
        }
      },
      onRest: () => this.#look(),
    };
  }

  watch(watched: Watched): void {
    this.#watched = watched;
  }

  /** What was seen until now. */
  recording(violations: readonly Violation[]): Recording {
    this.#look();
    const { world, history } = this.#watched!;
    return {
      format: RECORDING_FORMAT,
      seed: world.seed,
      violations: violations.map((violation) => ({
        ...violation,
        atMs: this.#noticedMs.get(violation.detail),
      })),
      endMs: rounded(world.time.monotonicMs()),
      places: this.#places.map(({ states, rows }) => ({ states, rows })),
      messages: this.#messages.flatMap((message) => this.#messageOf(message)),
      calls: callsOf(history),
      cuts: [...this.#pastCuts, ...this.#cuts.values()].map((cut) => ({ toMs: undefined, ...cut })),
      rings: this.#rings.map(({ atMs, ring }) => this.#ringOf(atMs, ring)),
      log: world.log.events.map(({ atMs, who, what, key }) => ({
        atMs: rounded(atMs),
        who,
        what,
        key,
      })),
    };
  }

  #look(): void {
    if (this.#watched === undefined) return;
    const { world, cluster } = this.#watched;
    const atMs = rounded(world.time.monotonicMs());
    for (const [index, machine] of cluster.nodes.entries()) {
      this.#places[index] ??= { states: [], rows: [], held: new Map(), revision: undefined };
      this.#addresses.set(machine.address, index).set(machine.id, index);
      this.#lookAt(this.#places[index]!, machine, atMs);
    }
    const { hints, reusedDots, needlessMints, strays } = cluster.watch;
    for (const sentences of [reusedDots, needlessMints, strays, hints.droppedEarly]) {
      for (const sentence of sentences) {
        if (!this.#noticedMs.has(sentence)) this.#noticedMs.set(sentence, atMs);
      }
    }
    this.#lookAtNetwork(atMs);
    this.#lookAtRing(atMs);
  }

  #lookAt(place: SeenMachine, machine: SimulatedMachine, atMs: number): void {
    const { id: node, isPaused, isRunning, clock, disk, storageNode } = machine;
    const state = isPaused ? "asleep" : isRunning ? "up" : "off";
    const epoch = storageNode?.ring?.record.epoch;
    const last = place.states.at(-1);
    if (
      last?.node !== node ||
      last.state !== state ||
      last.epoch !== epoch ||
      last.clockMs !== clock.offsetMs ||
      last.commitMs !== disk.commitMs
    ) {
      const { commitMs } = disk;
      place.states.push({ atMs, node, state, epoch, clockMs: clock.offsetMs, commitMs });
    }
    const [store, revision] = disk.revision;
    if (place.revision?.[0] === store && place.revision[1] === revision) return;
    place.revision = [store, revision];
    this.#lookAtDisk(place, machine, atMs);
  }

  #lookAtDisk(place: SeenMachine, { disk }: SimulatedMachine, atMs: number): void {
    const found = new Map<string, RecordedVersion[]>();
    for (const { rowKey, key, versions, hintFor } of rowsOnDisk(disk.copy())) {
      const name = textOf(key);
      this.#rowOf.set(name, rowKey);
      const siblings = (versions?.siblings ?? []).map(({ operationId, tombstone }) => ({
        operation: operationId,
        isDeleted: tombstone,
        hintFor,
      }));
      found.set(name, [...(found.get(name) ?? []), ...siblings]);
    }
    const held = new Map([...found].map(([key, versions]) => [key, JSON.stringify(versions)]));
    for (const key of new Set([...place.held.keys(), ...held.keys()])) {
      if (place.held.get(key) === held.get(key)) continue;
      place.rows.push({ atMs, key, versions: found.get(key) ?? [] });
    }
    place.held = held;
  }

  #lookAtNetwork(atMs: number): void {
    const { world, cluster } = this.#watched!;
    for (const [from, { address }] of cluster.nodes.entries()) {
      for (const [to, other] of cluster.nodes.entries()) {
        const name = `${from} ${to}`;
        const cut = this.#cuts.get(name);
        const isCut = from !== to && world.network.isHeld(address, other.address);
        if (isCut === (cut !== undefined)) continue;
        if (cut === undefined) this.#cuts.set(name, { from, to, fromMs: atMs });
        else {
          this.#cuts.delete(name);
          this.#pastCuts.push({ ...cut, toMs: atMs });
        }
      }
    }
  }

  #lookAtRing(atMs: number): void {
    const { cluster } = this.#watched!;
    // Before the cluster is founded there is no ring.
    if (cluster.nodes.every(({ storageNode }) => storageNode?.ring === undefined)) return;
    const { ring } = cluster;
    if (this.#rings.at(-1)?.ring !== ring) this.#rings.push({ atMs, ring });
  }

  #ringOf(atMs: number, ring: RingView): RecordedRing {
    const { epoch, phase, partitions } = ring.record;
    const primaries = [...this.#rowOf].map(
      ([key, rowKey]) => [key, ring.allPrimaries(partitionOfRow(rowKey, partitions), N)] as const,
    );
    return { atMs, epoch, phase, primaries: Object.fromEntries(primaries) };
  }

  #messageOf({
    number: _,
    phase: __,
    carrier,
    from,
    to,
    key,
    ...facts
  }: Message): RecordedMessage[] {
    if (key === undefined) return [];
    return [
      {
        from: this.#addresses.get(from) ?? from,
        to: this.#addresses.get(to) ?? to,
        key,
        ...facts,
        sentMs: rounded(carrier.sentMs),
        dueMs: rounded(carrier.dueMs),
        endedMs: carrier.endedMs === undefined ? undefined : rounded(carrier.endedMs),
        isLost: carrier.state === "lost",
      },
    ];
  }

  #keepsHint(keeper: string, key: string, primary: string): boolean {
    const place = this.#places[this.#addresses.get(keeper) ?? -1];
    const rows = place?.rows.findLast((each) => each.key === key);
    return rows?.versions.some(({ hintFor }) => hintFor.includes(primary)) === true;
  }
}

function callsOf(history: History): RecordedCall[] {
  const writes = [...history.writes].map(({ operationId, ...call }) => ({
    ...call,
    operations: [operationId],
  }));
  const reads = history.reads.map(({ returned, ...call }) => ({ ...call, operations: returned }));
  return [...writes, ...reads]
    .sort((a, b) => a.startMs - b.startMs)
    .map(({ client, kind, key, startMs, endMs, outcome, operations }) => ({
      client,
      kind,
      key,
      startMs: rounded(startMs),
      endMs: Number.isFinite(endMs) ? rounded(endMs) : undefined,
      outcome,
      operations,
    }));
}

/** Microseconds are enough, and make a smaller file. */
function rounded(ms: number): number {
  return Math.round(ms * 1_000) / 1_000;
}

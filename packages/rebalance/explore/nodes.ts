import { isWhole, mayConfirm, Recoveries } from "./recoveries.ts";
import type { Phase } from "./rings.ts";
import type { Setting } from "./setting.ts";
import {
  ANSWERS,
  COORDINATOR,
  firstWorld,
  has,
  KNOWS_COLLECTION,
  NOTHING,
  nodesIn,
  OPERATION,
  OWED,
  placeOf,
  plus,
  READ,
  ROW,
  SCANNED,
  SERVES,
  STAGED,
  VALUE,
  type World,
  WRITE,
} from "./world.ts";

type Step = [event: string, World];

/** For each row that a node can have, how an event names it. */
const ROW_NAMES = ["nothing", "the value", "the tombstone"];

/** The steps that single nodes take. `phases` are all ring records of the run, the newest last. */
export class Nodes {
  readonly #setting: Setting;
  readonly #recoveries: Recoveries;

  constructor(setting: Setting) {
    this.#setting = setting;
    this.#recoveries = new Recoveries(setting);
  }

  /** At first no node has the key, except for the old value that a collection round has missed at `ghostAt`. */
  first(history: number): World {
    const { nodes, history: asked, ghostAt } = this.#setting;
    const operation = asked === "collected" ? READ : WRITE;
    return firstWorld(
      history,
      operation,
      nodes.map((id) => (id === ghostAt ? { [ROW]: VALUE } : { [KNOWS_COLLECTION]: 1 })),
    );
  }

  *steps(world: World, phases: readonly Phase[]): Generator<Step> {
    for (let node = 0; node < nodesIn(world); node++) {
      yield* this.#learns(world, node, phases);
      yield* this.#answers(world, node, phases);
      yield* this.#scans(world, node, phases);
      yield* this.#drops(world, node, phases);
    }
    yield* this.#recoveries.steps(world, phases);
  }

  /** See `Recoveries.wantedEpoch`. */
  wantedEpoch(world: World, phases: readonly Phase[]): number | undefined {
    return this.#recoveries.wantedEpoch(world, phases);
  }

  /** The node hears of a newer ring record. It may have missed those in between. */
  *#learns(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    const { without, nodes } = this.#setting;
    const at = placeOf(node);
    const present = phases[world[at + SERVES]!]!;
    for (const [serves, phase] of phases.entries()) {
      if (phase.record.epoch <= present.record.epoch) continue;
      const after = [...world];
      after[at + SERVES] = serves;
      if (without !== "the epoch is compared when the row is written") after[at + STAGED] = 0;
      const { change } = phase.record;
      if (change?.id !== present.record.change?.id) {
        const keepsScans =
          without === "scans for another change do not count" ||
          (without === "a gainer scans in joining" && change !== undefined);
        if (!keepsScans) after[at + SCANNED] = 0;
      }
      yield [`${nodes[node]} serves under ${phase.name}`, after];
    }
    if (without === "a phase is durable before a node serves under it" && world[at + SERVES]! > 0) {
      yield [`${nodes[node]} restarts under the first ring`, world.with(at + SERVES, 0)];
    }
  }

  /**
   * A request of the operation under way reaches the node. It may have been sent under any record that the coordinator
   * has served under.
   */
  *#answers(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    if (world[OPERATION] === READ) yield* this.#answersRead(world, node, phases);
    else yield* this.#answersWrite(world, node, phases);
  }

  /**
   * Only answers that lack what the read must find are followed, because any other answer makes the read right. After a
   * collection it is the other way round: only an answer with the old value can make the read wrong.
   */
  *#answersRead(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    const { nodes, history } = this.#setting;
    const row = world[placeOf(node) + ROW]!;
    const answers = plus(world[ANSWERS]!, node);
    const isNew = answers !== world[ANSWERS] && this.#counts(world, node);
    const isWrong = history === "collected" ? row !== NOTHING : row < world[OWED]!;
    if (!isNew || !isWrong || !isWhole(world, node) || !this.#isAsked(world, node, phases)) return;
    yield [`${nodes[node]} answers the read: ${ROW_NAMES[row]}`, world.with(ANSWERS, answers)];
  }

  /** The node writes the row, and its answer counts if it comes in time. */
  *#answersWrite(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    const { without, nodes } = this.#setting;
    const at = placeOf(node);
    const operation = world[OPERATION]!;
    const row = world[at + ROW]!;
    const answers = plus(world[ANSWERS]!, node);
    const isNew = answers !== world[ANSWERS] && this.#counts(world, node);
    const waitsForRing =
      without !== "a node that lost its disk hears of the newest ring before it confirms writes";
    if (waitsForRing && !mayConfirm(world, node, phases)) return;
    const name = operation === WRITE ? "write" : "delete";
    const written = world.with(at + ROW, Math.max(row, operation)).with(at + STAGED, 0);
    const confirmed = isNew ? written.with(ANSWERS, answers) : written;
    if (without === "the epoch is compared when the row is written") {
      if (world[at + STAGED] === operation) {
        yield [`${nodes[node]} commits the ${name}`, confirmed];
      } else if (isNew && this.#isAsked(world, node, phases)) {
        yield [`${nodes[node]} accepts the ${name}`, world.with(at + STAGED, operation)];
      }
    } else if ((isNew || row < operation) && this.#isAsked(world, node, phases)) {
      yield [`${nodes[node]} has the ${name} on disk`, confirmed];
    }
  }

  /** Whether the coordinator counts the node's answer. Under another record it asks all nodes again. */
  #counts(world: World, node: number): boolean {
    const { without } = this.#setting;
    return (
      world[placeOf(node) + SERVES] === world[COORDINATOR] ||
      without === "answers under another epoch do not count" ||
      without === "the epoch is compared when the row is written" ||
      without === "the epoch is compared at all"
    );
  }

  /**
   * Whether the node takes part in the operation. This depends on the record under which the node serves. If epochs are
   * not compared, it depends on the coordinator's record.
   */
  #isAsked(world: World, node: number, phases: readonly Phase[]): boolean {
    const coordinator = world[COORDINATOR]!;
    const serves = world[placeOf(node) + SERVES]!;
    const compares = this.#setting.without !== "the epoch is compared at all";
    if (compares && serves > coordinator) return false;
    const { writes, reads } = phases[compares ? serves : coordinator]!;
    const asked = world[OPERATION] === READ ? reads : writes.reduce((all, group) => all | group, 0);
    return has(asked, node);
  }

  /** The node copies the partition from one source, if it has a duty to. */
  *#scans(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    const { without, nodes } = this.#setting;
    const at = placeOf(node);
    // A node that has not heard of the change has no duties yet, unless that condition is taken away.
    const scansEarly = without === "a gainer scans in joining";
    const { record, sources } = scansEarly ? phases.at(-1)! : phases[world[at + SERVES]!]!;
    if (record.phase !== "joining" || record.change?.aborting) return;
    for (const source of nodes.keys()) {
      if (!has(sources[node]!, source) || has(world[at + SCANNED]!, source)) continue;
      if (!isWhole(world, source)) continue;
      const theirs = phases[world[placeOf(source) + SERVES]!]!.record.change;
      const isJoining = theirs?.id === record.change!.id && !theirs.aborting;
      if (without !== "a source is scanned in joining" && !isJoining) continue;
      // A gainer that hears of a collection round which it has missed discards its row, and copies from all sources
      // again.
      const hasMissedRound =
        world[at + KNOWS_COLLECTION]! < world[placeOf(source) + KNOWS_COLLECTION]! &&
        without !== "a gainer is told of collections as it copies";
      const held = hasMissedRound ? NOTHING : world[at + ROW]!;
      const scanned = hasMissedRound ? 0 : world[at + SCANNED]!;
      const after = [...world];
      const isFull = nodes[node] === this.#setting.fullAt;
      after[at + ROW] = isFull ? held : Math.max(held, world[placeOf(source) + ROW]!);
      after[at + SCANNED] = plus(scanned, source);
      if (hasMissedRound) after[at + KNOWS_COLLECTION] = 1;
      yield [`${nodes[node]} copies what ${nodes[source]} has`, after];
    }
  }

  /** A node that lost the partition deletes its row, when all owners have everything that the row has. */
  *#drops(world: World, node: number, phases: readonly Phase[]): Generator<Step> {
    const { without, nodes } = this.#setting;
    const at = placeOf(node);
    const { owners, reads, record } = phases[world[at + SERVES]!]!;
    if (world[at + ROW] === NOTHING) return;
    const dropsEarly =
      without === "losers keep their rows until the ring is stable" && record.phase === "switched";
    const keepers = dropsEarly ? reads : owners;
    if (keepers === 0 || has(keepers, node)) return;
    const isCovered = [...nodes.keys()].every(
      (other) => !has(keepers, other) || world[placeOf(other) + ROW]! >= world[at + ROW]!,
    );
    if (isCovered || dropsEarly) {
      yield [`${nodes[node]} deletes its row`, world.with(at + ROW, NOTHING)];
    }
  }
}

import { type RingRecord, RingView } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { nextStep } from "@coterie/rebalance";
import type { CoreWith } from "../../cluster/core/core.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import { faultEvent } from "../../node-event.ts";

export type RingChangeDriverParts = CoreWith<
  | "installedRing"
  | "ringRegister"
  | "reportPoller"
  | "ringRegisterClient"
  | "acceptor"
  | "membership"
>;

const PASS_PAUSE_MS = 500;
/** Owners that are alive are ranked by id, from 0. Each waits its rank times this long before it tries a step. */
const TAKEOVER_WAIT_MS = 2_000;
const REGISTER_TIMEOUT_MS = 5_000;

/**
 * Moves a ring change from phase to phase (docs/internals/ring-changes.md). It polls all nodes for their progress, and
 * writes the next ring record when `nextStep` allows it.
 *
 * Every old and new owner runs a driver. Of those that are alive, the one with the lowest id acts, and the others try
 * at longer intervals in case it cannot. Two drivers at once do no harm, because each step is a compare-and-set on the
 * ring register.
 */
export class RingChangeDriver {
  readonly #parts: RingChangeDriverParts;
  readonly loop: PassLoop;
  /** The newest version of the ring register that this node has seen. */
  #registerVersion = 0;
  #acceptedVersion = 0;
  /** When this node first saw that version, or last had its turn. On the monotonic clock. */
  #waitingSinceMs = 0;

  constructor(parts: RingChangeDriverParts) {
    this.#parts = parts;
    const { timers, onEvent } = parts;
    // Errors are logged, not thrown. Otherwise an unreadable ring record would crash every owner in turn.
    const report = (error: unknown): void => onEvent(faultEvent("changing the ring", error));
    this.loop = new PassLoop({
      timers,
      pauseMs: () => PASS_PAUSE_MS,
      pass: () => this.#pass().catch(report),
    });
  }

  /**
   * If it is this node's turn, has `#drive` try the next step of a running change. In two rare cases it must first
   * bring the register up to date ("The ring register" in docs/internals/ring-changes.md).
   */
  async #pass(): Promise<void> {
    const { clock, installedRing, acceptor, ringRegister, ringRegisterClient } = this.#parts;
    const { state } = installedRing;
    if (state === undefined) return;
    const { record, version } = state.value;
    // Over long links, many nodes have accepted a record for a while before they hear that it was chosen. Their reads
    // would interrupt its proposer, so their turns begin anew.
    const hasJustAccepted =
      acceptor.acceptedVersion > Math.max(version, this.#acceptedVersion) &&
      ringRegisterClient.travelMs > 0;
    if (version !== this.#registerVersion || hasJustAccepted)
      this.#waitingSinceMs = clock.monotonicMs();
    this.#acceptedVersion = acceptor.acceptedVersion;
    this.#registerVersion = version;
    if (!this.#isOurTurn(record)) return;
    // This node has accepted a newer record, whose proposer may have crashed before it told anybody. A read finds out
    // whether the record was chosen.
    if (acceptor.acceptedVersion > version) {
      const mayBeUnderWay =
        clock.monotonicMs() - this.#waitingSinceMs < ringRegisterClient.travelMs;
      if (!mayBeUnderWay) await ringRegisterClient.read(REGISTER_TIMEOUT_MS);
      return;
    }
    // Restart the wait, also if there is nothing to do. Otherwise it would soon be the turn of all owners at once.
    this.#waitingSinceMs = clock.monotonicMs();
    // First, owners that are new or have a new disk become acceptors, because the next step needs their votes.
    if ((await ringRegister.renewAcceptors(state.value)) === "mayHaveChanged") return;
    if (record.change !== undefined && !record.change.paused) await this.#drive(record);
  }

  #isOurTurn(record: RingRecord): boolean {
    const { self, clock, membership, ringRegisterClient } = this.#parts;
    const alive = oldAndNewOwners(record)
      .filter((id) => id === self || membership.stateOf(id) === "alive")
      .sort();
    const rank = alive.indexOf(self);
    const waitMs = Math.max(TAKEOVER_WAIT_MS, ringRegisterClient.travelMs);
    return rank >= 0 && clock.monotonicMs() - this.#waitingSinceMs >= rank * waitMs;
  }

  /** Asks all nodes for their reports, and writes the next phase if they allow it. */
  async #drive(record: RingRecord): Promise<void> {
    const { ringRegister, reportPoller, installedRing } = this.#parts;
    const reports = await reportPoller.poll();
    const step = nextStep(new RingView(record), reports, installedRing.givenUp);
    if (step.type !== "advance" || this.loop.isStopped) return;
    await ringRegister.replaceRecord((current) =>
      current.epoch === record.epoch
        ? { type: "accepted", record: step.record }
        : { type: "refused", reason: "another step came first" },
    );
  }
}

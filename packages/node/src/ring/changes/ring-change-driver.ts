import type { Clock, NodeId, Timers } from "@coterie/core";
import { oldAndNewOwners, type RingRecord, RingView } from "@coterie/hash-ring";
import { nextStep } from "@coterie/rebalance";
import { PassLoop } from "../../background/pass-loop.ts";
import type { Membership } from "../../cluster/membership.ts";
import { faultEvent, type NodeEvent } from "../../node-event.ts";
import type { RingRegisterAcceptor } from "../../storage/ring-register-acceptor.ts";
import type { InstalledRing } from "../installed/installed-ring.ts";
import type { ClusterRingRegister } from "../register/cluster-ring-register.ts";
import type { RingRegisterClient } from "../register/ring-register-client.ts";
import type { RingReportPoller } from "./ring-report-poller.ts";

export interface RingChangeDriverParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly installedRing: Pick<InstalledRing, "state" | "givenUp">;
  readonly ringRegister: Pick<ClusterRingRegister, "replaceRecord" | "renewAcceptors">;
  readonly reportPoller: Pick<RingReportPoller, "poll">;
  readonly ringRegisterClient: Pick<RingRegisterClient, "read">;
  readonly acceptor: Pick<RingRegisterAcceptor, "acceptedVersion">;
  readonly membership: Pick<Membership, "stateOf">;
  readonly onEvent: (event: NodeEvent) => void;
}

const PASS_PAUSE_MS = 500;
/** Among the owners that are alive, the second by id waits this long before each try, the third twice as long. */
const TAKEOVER_WAIT_MS = 2_000;
const REGISTER_TIMEOUT_MS = 5_000;

/**
 * Drives ring changes (docs/ring-changes.md) in the background. Any old or new owner may do so: each step is a
 * compare-and-set on the ring register, so two drivers do no harm. Normally the first one that is alive does it. The
 * others try in longer intervals, in case that one cannot.
 */
export class RingChangeDriver {
  readonly #parts: RingChangeDriverParts;
  readonly #loop: PassLoop;
  /** The newest version of the ring register that this node has seen. */
  #version = 0;
  /** When this node first saw that version, or last tried a step. On the monotonic clock. */
  #waitingSinceMs = 0;

  constructor(parts: RingChangeDriverParts) {
    this.#parts = parts;
    const { timers, onEvent } = parts;
    // An error is only reported. If an unreadable record ended the process, it would end one owner after the other.
    const report = (error: unknown): void => onEvent(faultEvent("changing the ring", error));
    this.#loop = new PassLoop({
      timers,
      pauseMs: () => PASS_PAUSE_MS,
      pass: () => this.#pass().catch(report),
    });
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#loop.stop();
  }

  /** If it is this node's turn: brings the register up to date, and tries the next step of a running change. */
  async #pass(): Promise<void> {
    const { clock, installedRing, acceptor, ringRegister, ringRegisterClient } = this.#parts;
    const { state } = installedRing;
    if (state === undefined) return;
    const { record, version } = state.value;
    if (version !== this.#version) this.#waitingSinceMs = clock.monotonicMs();
    this.#version = version;
    if (!this.#isOurTurn(record)) return;
    // This node has accepted a newer record, whose proposer may have crashed before it told anybody. A read finds out
    // whether the record was chosen.
    if (acceptor.acceptedVersion > version) {
      await ringRegisterClient.read(REGISTER_TIMEOUT_MS);
      return;
    }
    // First, owners that are new or have a new disk become acceptors of the register. The next step needs their votes.
    if ((await ringRegister.renewAcceptors(state.value)) === "attempted") return;
    if (record.change !== undefined && !record.change.paused) await this.#drive(record);
  }

  #isOurTurn(record: RingRecord): boolean {
    const { self, clock, membership } = this.#parts;
    const alive = oldAndNewOwners(record)
      .filter((id) => id === self || membership.stateOf(id) === "alive")
      .sort();
    const turn = alive.indexOf(self);
    return turn >= 0 && clock.monotonicMs() - this.#waitingSinceMs >= turn * TAKEOVER_WAIT_MS;
  }

  /** Asks all nodes for their reports, and writes the next phase if they allow it. */
  async #drive(record: RingRecord): Promise<void> {
    const { clock, ringRegister, reportPoller, installedRing } = this.#parts;
    // This node has had its turn, so it waits again. Otherwise, during a long copy, all owners would poll in every
    // pass.
    this.#waitingSinceMs = clock.monotonicMs();
    const reports = await reportPoller.poll();
    const step = nextStep(new RingView(record), reports, installedRing.givenUp);
    if (step.type !== "advance" || this.#loop.isStopped) return;
    await ringRegister.replaceRecord((current) =>
      current.epoch === record.epoch
        ? { type: "accepted", record: step.record }
        : { type: "refused", reason: "another step came first" },
    );
  }
}

import { setTimeout as pause } from "node:timers/promises";
import { FailedAttempts, judgeFailure } from "@coterie/client/core";
import { Error_Code } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { cliErrorOf } from "../cluster/client-error.ts";
import {
  type Admin,
  type Call,
  type ClusterAdmin,
  callOf,
  type Method,
  type RequestOf,
  type ResponseOf,
} from "../cluster/cluster-admin.ts";

/** How long one node may take for one answer. */
const ANSWER_MS = 30_000;
const PAUSE_MS = 500;
/** A node that has not answered is asked last for this long. */
const DOUBT_MS = 10_000;

/** Besides refusals, these errors do not pass by waiting. A node that lacks a call answers with one of them. */
const LASTING: ReadonlySet<Error_Code> = new Set([Error_Code.UNSPECIFIED, Error_Code.INTERNAL]);

/**
 * Open connections to the nodes of a cluster, for commands that ask thousands of times. Each question may go to any
 * node and may be repeated.
 */
export class NodePool {
  readonly #clients = new Map<string, Admin>();
  readonly #doubtedUntil = new Map<string, number>();
  readonly #patienceMs: number;
  #turn = 0;

  /** A question that no node answers fails after `patienceMs`. */
  constructor(cluster: ClusterAdmin, addresses: readonly string[], patienceMs: number) {
    this.#patienceMs = patienceMs;
    for (const address of new Set(addresses)) this.#clients.set(address, cluster.open(address));
  }

  /** Asks another node each time, and then the others until one answers. Throws `CliError`. */
  ask<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.#untilAnswered(callOf(method, request), false);
  }

  /** The same for a call that changes something. If no node confirms it, the error says whether it is in doubt. */
  write<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.#untilAnswered(callOf(method, request), true);
  }

  async #untilAnswered<T>(call: Call<T>, writes: boolean): Promise<T> {
    const untilMs = performance.now() + this.#patienceMs;
    const attempts = new FailedAttempts();
    for (;;) {
      let reason = "";
      for (const address of this.#inOrder()) {
        const result = await call(this.#clients.get(address)!, { timeoutMs: ANSWER_MS });
        if (result.type === "ok") return result.response;
        reason = result.error.message;
        attempts.add(judgeFailure(result.error, writes));
        if (attempts.isRefused || LASTING.has(result.error.code)) {
          throw cliErrorOf(attempts.error({}), reason);
        }
        if (result.isSilent) this.#doubtedUntil.set(address, performance.now() + DOUBT_MS);
      }
      if (performance.now() > untilMs) throw cliErrorOf(attempts.error({}), reason);
      await pause(PAUSE_MS);
    }
  }

  /** Sends an empty request once to every node, whatever they answer. */
  async tellAll(method: Method, timeoutMs: number): Promise<void> {
    const call = callOf(method, {});
    await Promise.all([...this.#clients.values()].map((admin) => call(admin, { timeoutMs })));
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }

  #inOrder(): readonly string[] {
    const addresses = [...this.#clients.keys()];
    const turn = this.#turn++ % addresses.length;
    const ordered = [...addresses.slice(turn), ...addresses.slice(0, turn)];
    const monotonicMs = performance.now();
    const isDoubted = (address: string): number =>
      Number((this.#doubtedUntil.get(address) ?? 0) > monotonicMs);
    return ordered.sort((a, b) => isDoubted(a) - isDoubted(b));
  }
}

/** Explains the error that nodes of earlier releases cause, because they lack the call. */
export async function onNewNodes<T>(
  work: () => Promise<T>,
  what = "save or restore whole clusters",
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof CliError && /does not implement the method/.test(error.message))) {
      throw error;
    }
    const advice = "upgrade all nodes first";
    throw new CliError(
      "unavailable",
      `a node runs an older version, which cannot ${what}: ${advice}`,
    );
  }
}

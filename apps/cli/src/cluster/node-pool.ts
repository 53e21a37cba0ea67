import { setTimeout as pause } from "node:timers/promises";
import { FailedAttempts, judgeFailure } from "@coterie/client/core";
import type { Bucket } from "@coterie/wire";
import { lacksCall, lacksIndexes } from "@coterie/wire/internal";
import { CliError } from "../cli-error.ts";
import { refusedBy } from "./ask-cluster.ts";
import { cliErrorOf } from "./client-error.ts";
import {
  type Admin,
  type ClusterAdmin,
  callOf,
  type Method,
  type RequestOf,
  type ResponseOf,
} from "./cluster-admin.ts";
import { MemberAddresses } from "./member-addresses.ts";
import { passes } from "./passing-errors.ts";
import { signOfLife, whileAlive } from "./while-alive.ts";

interface Member {
  readonly id: string;
  readonly address: string;
}

/** How long a node that shows signs of life may take for one answer. A slow link may need minutes for a page. */
const ANSWER_MS = 900_000;
const PAUSE_MS = 500;
/** A node that has not answered is asked last for this long. */
const DOUBT_MS = 10_000;
/** These calls move the rows of work that has an end. Each answer is progress. */
const MOVES_ROWS: ReadonlySet<Method> = new Set(["readClusterBackup", "readRows", "restoreRows"]);

/**
 * Open connections to the nodes of a cluster, for commands that ask thousands of times. Each question may go to any
 * node and may be repeated.
 */
export class NodePool {
  readonly #cluster: ClusterAdmin;
  readonly #given: readonly string[];
  readonly #advertised: MemberAddresses;
  #members: readonly Member[] = [];
  readonly #clients = new Map<string, Admin>();
  readonly #doubtedUntil = new Map<string, number>();
  /** The address of each question that has no answer yet. */
  readonly #asked: string[] = [];
  readonly #patienceMs: number;
  /** When rows were last read or written. */
  #progressMs = Number.NEGATIVE_INFINITY;
  #turn = 0;
  #isClosed = false;

  /**
   * A question that no node answers fails `patienceMs` after each was first asked in vain. It waits on while other
   * questions move rows, because a busy cluster may pass over the same one many times.
   */
  constructor(cluster: ClusterAdmin, addresses: readonly string[], patienceMs: number) {
    this.#patienceMs = patienceMs;
    this.#cluster = cluster;
    this.#given = addresses;
    this.#advertised = new MemberAddresses(cluster);
  }

  /** Also asks these members of the cluster, as far as their addresses lead to it. */
  add(clusterId: Uint8Array, members: readonly Member[]): void {
    this.#members = members;
    this.#advertised.offer(
      clusterId,
      members.map(({ address }) => address),
    );
  }

  /** Asks another node each time, and then the others until one answers. Throws `CliError`. */
  ask<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.#untilAnswered(method, request, false);
  }

  /** The same for a call that changes something. If no node confirms it, the error says whether it is in doubt. */
  write<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.#untilAnswered(method, request, true);
  }

  async #untilAnswered<M extends Method>(
    method: M,
    request: RequestOf<M>,
    writes: boolean,
  ): Promise<ResponseOf<M>> {
    const call = callOf(method, request);
    let sinceMs: number | undefined;
    const attempts = new FailedAttempts();
    for (;;) {
      let reason = "";
      for (const address of this.#inOrder()) {
        // A follower that is stopped does not wait for its questions. They must not keep the process alive.
        if (this.#isClosed) throw new CliError("unavailable", "the command has ended");
        const client = this.#clientAt(address);
        this.#asked.push(address);
        const result = await whileAlive(call(client, { timeoutMs: ANSWER_MS }), () =>
          signOfLife(client),
        );
        this.#asked.splice(this.#asked.indexOf(address), 1);
        if (result.type === "ok") {
          if (MOVES_ROWS.has(method)) this.#progressMs = performance.now();
          return result.response;
        }
        reason = result.error.message;
        attempts.add(judgeFailure(result.error, writes));
        if (attempts.isRefused || passes(refusedBy(result.error)) !== "soon") {
          throw cliErrorOf(attempts.error({}), reason);
        }
        if (result.isSilent) this.#doubtedUntil.set(address, performance.now() + DOUBT_MS);
      }
      // To find out that the only connection is dead may take long. Then a new one must still get its chance.
      sinceMs ??= performance.now();
      const untilMs = Math.max(sinceMs, this.#progressMs) + this.#patienceMs;
      if (performance.now() > untilMs) throw cliErrorOf(attempts.error({}), reason);
      await pause(PAUSE_MS);
    }
  }

  /** Sends an empty request once to every member, whatever they answer. One that is out of reach gets it by relay. */
  async tellAll(method: Method, timeoutMs: number): Promise<void> {
    const call = callOf(method, {});
    const addresses = this.#inOrder();
    await Promise.all(
      this.#members.map(({ id: nodeId, address }) => {
        const client = this.#clientAt(addresses.includes(address) ? address : addresses[0]!);
        return call(client, { timeoutMs, nodeId });
      }),
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#advertised.close();
    for (const client of this.#clients.values()) client.close();
  }

  #clientAt(address: string): Admin {
    const client = this.#clients.get(address) ?? this.#cluster.open(address);
    this.#clients.set(address, client);
    return client;
  }

  #inOrder(): readonly string[] {
    const addresses = [...new Set([...this.#given, ...this.#advertised.proved()])];
    const turn = this.#turn++ % addresses.length;
    const ordered = [...addresses.slice(turn), ...addresses.slice(0, turn)];
    const monotonicMs = performance.now();
    const isDoubted = (address: string): number =>
      Number((this.#doubtedUntil.get(address) ?? 0) > monotonicMs);
    // A dead connection is noticed only after half a minute. Meanwhile it must not collect the other questions.
    const open = (address: string): number => this.#asked.filter((each) => each === address).length;
    return ordered.sort((a, b) => isDoubted(a) - isDoubted(b) || open(a) - open(b));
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
    if (!(error instanceof CliError && (lacksCall(error) || lacksIndexes(error)))) {
      throw error;
    }
    throw tooOld(what);
  }
}

/** For a bucket that was asked to have indexes. An older node ignores that part of a request. */
export function checkHasIndexes({ name, indexes }: Bucket): void {
  if (indexes.length === 0) throw tooOld(`keep an index, so bucket "${name}" has none`);
}

function tooOld(what: string): CliError {
  const advice = "upgrade all nodes first";
  return new CliError(
    "unavailable",
    `a node runs an older version, which cannot ${what}: ${advice}`,
  );
}

import {
  attemptsInWords,
  FailedAttempts,
  isSilence,
  judgeFailure,
  type VainAttempt,
} from "@coterie/client/core";
import type { UnaryResult } from "@coterie/transport-grpc/client";
import { Error_Code, type Error as Failure } from "@coterie/wire";
import type { CliError } from "../../cli-error.ts";
import { CLUSTER_ADVICE, cliErrorOf } from "./client-error.ts";

export interface Ask<T> {
  /** A host name may come again, once for each of its IP addresses. */
  readonly addresses: readonly string[];
  /** When the caller stops waiting, in the time of `monotonicMs`. */
  readonly endMs: number;
  /** A call of either kind can be repeated without harm. A read is never in doubt. */
  readonly kind: "read" | "write";
  readonly call: (address: string, timeoutMs: number) => Promise<UnaryResult<T>>;
  readonly monotonicMs: () => number;
}

/** With less time than this, no further node is asked. */
const SHARE_MS_MIN = 50;
/** A node on another continent takes this long to connect and answer. Smaller shares could all be too short. */
const FAR_MS = 3_000;
/** It gets that time only if this much is left for the others. */
const SPARE_MS = 1_000;
/** However many addresses are left, the time is cut into no more shares. No node could answer within a tiny one. */
const SHARES_MAX = 4;

/** One address may be a load balancer, whose next connection reaches another node. */
const TRIES_OF_ONE_ADDRESS = 3;

/**
 * Asks one node after the other until one carries out the request or the deadline has passed. Each node gets an equal
 * share of the remaining time, so that a node that hangs leaves time for the next one. Throws `CliError`. The SDK
 * decides what the failed attempts mean, as for reads and writes of data.
 */
export async function askCluster<T>(ask: Ask<T>): Promise<T> {
  const { addresses, endMs, call, monotonicMs } = ask;
  const attempts = new FailedAttempts();
  const vain = new Map<string, VainAttempt>();
  const isOne = new Set(addresses).size === 1;
  const tries: readonly string[] = isOne
    ? Array(Math.max(TRIES_OF_ONE_ADDRESS, addresses.length)).fill(addresses[0])
    : addresses;
  for (const [tried, address] of tries.entries()) {
    const leftMs = endMs - monotonicMs();
    if (tried > 0 && leftMs < SHARE_MS_MIN) break;
    const leastMs = leftMs > FAR_MS + SPARE_MS ? FAR_MS : 1;
    const shares = Math.min(SHARES_MAX, new Set(tries.slice(tried)).size);
    const result = await call(address, Math.max(leastMs, leftMs / shares));
    if (result.type === "ok") return result.response;
    attempts.add(judgeFailure(result.error, ask.kind === "write"));
    if (attempts.isRefused && !attempts.inDoubt) throw refusedBy(result.error);
    const { code, message: reason } = result.error;
    vain.set(address, { address, reason, refusal: result.isSilent ? undefined : Error_Code[code] });
    // Some calls are about the node that answers, such as a copy of its files. They must not be done twice.
    if (attempts.isRefused || (isOne && attempts.inDoubt)) break;
  }
  const lastOfEach = [...vain.values()];
  const isUnreachable = !attempts.inDoubt && lastOfEach.every(isSilence);
  const advice = isUnreachable ? ` (${CLUSTER_ADVICE})` : "";
  throw cliErrorOf(attempts.error({}), `${attemptsInWords(lastOfEach)}${advice}`);
}

/** The error that ends a command after one node has refused it. */
export function refusedBy(failure: Failure): CliError {
  const attempts = new FailedAttempts();
  attempts.add(judgeFailure(failure, false));
  return cliErrorOf(attempts.error({}), failure.message);
}

import { isIPv4 } from "node:net";
import { parseAddress } from "@coterie/core";
import { lookUp, type NameFault } from "./look-up.ts";

/** If the addresses of a name are known from before, a connection waits this long for newer ones. */
const FRESH_MS = 250;

export interface Found {
  readonly addresses: readonly string[];
  /** DNS is late or has failed, so the addresses are those of an earlier lookup. */
  readonly isOld: boolean;
}

interface Lookup {
  readonly found: Promise<Found>;
  readonly end: AbortController;
  /** It goes on as long as one of these wants it. */
  readonly users: Set<HostNames>;
}

// By name, for the whole process.
const running = new Map<string, Lookup>();
const known = new Map<string, readonly string[]>();

/**
 * One client's use of host names. Each connection looks its name up anew, because addresses change. A lookup outlives
 * the connection that began it, and later ones share it. So slow DNS delays a connection and does not prevent it. While
 * DNS fails, the last known addresses are used.
 */
export class HostNames {
  /** Rejects with a `NameFault`. The signal ends only this wait for newer addresses. */
  find(name: string, signal: AbortSignal): Promise<Found> {
    const { found, users } = running.get(name) ?? begin(name);
    users.add(this);
    const addresses = known.get(name);
    if (addresses === undefined) return found;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(resolve, FRESH_MS, { addresses, isOld: true });
      signal.addEventListener("abort", () => clearTimeout(timer), { once: true });
      void found.then(resolve, reject).finally(() => clearTimeout(timer));
    });
  }

  /** Ends the lookups that no other client wants. */
  cancel(): void {
    for (const [name, { end, users }] of running) {
      if (!users.delete(this) || users.size > 0) continue;
      running.delete(name);
      end.abort();
    }
  }
}

function begin(name: string): Lookup {
  const end = new AbortController();
  const found = lookUp(name, end.signal)
    .finally(() => end.signal.aborted || running.delete(name))
    .then(
      (addresses) => {
        known.set(name, addresses);
        return { addresses, isOld: false };
      },
      (fault: NameFault) => {
        if (fault.isUnknown) known.delete(name);
        const addresses = known.get(name);
        if (addresses === undefined) throw fault;
        return { addresses, isOld: true };
      },
    );
  const lookup = { found, end, users: new Set<HostNames>() };
  running.set(name, lookup);
  return lookup;
}

/** Whether a host needs no lookup. Node's test for IPv6 takes milliseconds to compile, and a name has no colon. */
export function isIp(host: string): boolean {
  return isIPv4(host) || host.includes(":");
}

/**
 * For a caller that asks one address after the other, each for a short time. Waits until DNS has found one of their
 * names, for `timeoutMs` at most. Returns the addresses, with those last whose names are not found yet.
 */
export async function foundNamesFirst(
  addresses: readonly string[],
  timeoutMs: number,
): Promise<readonly string[]> {
  const names = new HostNames();
  const found = new Set<string>();
  const timers: NodeJS.Timeout[] = [];
  const after = (ms: number) => new Promise((resolve) => timers.push(setTimeout(resolve, ms)));
  const lookups = addresses.map(async (address) => {
    const host = parseAddress(address)?.host;
    if (host !== undefined && !isIp(host)) await names.find(host, new AbortController().signal);
    found.add(address);
  });
  // The first address keeps its place unless its name is clearly slower than another.
  const enough = Promise.any(lookups).then(() => Promise.race([lookups[0], after(FRESH_MS)]));
  await Promise.race([enough, after(timeoutMs)]).catch(() => {});
  names.cancel();
  for (const timer of timers) clearTimeout(timer);
  if (found.has(addresses[0]!)) return addresses;
  return addresses.toSorted((a, b) => Number(found.has(b)) - Number(found.has(a)));
}

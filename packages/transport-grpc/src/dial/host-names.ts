// Host names. The system's resolver decides what a name means. Each connection looks its name up anew, because
// addresses change. A lookup cannot be cancelled, and holds a thread of Node's pool until the resolver gives up. So
// connections share the lookup of a name, and use its last known addresses while DNS is late or fails.

import dns from "node:dns";
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { NAME_FAULTS } from "@coterie/wire";

/** If the addresses of a name are known from before, connections wait this long for a lookup. */
const FRESH_MS = 250;
/** As in `net.connect`: the system asks only for the kinds of address that this machine has. */
const HINTS = process.platform === "win32" ? 0 : dns.ADDRCONFIG;

export interface Found {
  /** In the order in which they should be tried. */
  readonly addresses: readonly string[];
  /** DNS is late or has failed, so the addresses are those of an earlier lookup. */
  readonly isOld: boolean;
}

/** What this process knows of a name. */
interface Name {
  /** Those of the last lookup that succeeded. "No such name" keeps them: it may come from a public name server. */
  addresses: readonly string[];
  /** The addresses that were given up, the latest one last. */
  passedOver: readonly string[];
  /** Why the last lookup has failed. Undefined while one runs. */
  fault?: string | undefined;
  /** Set while a lookup runs. Resolves to true if it has found addresses in time. */
  isFresh?: Promise<boolean> | undefined;
}

const names = new Map<string, Name>();

/** Rejects with a sentence that begins with "DNS". */
export async function findAddresses(text: string): Promise<Found> {
  const name: Name = names.get(text) ?? { addresses: [], passedOver: [] };
  names.set(text, name);
  name.isFresh ??= new Promise((resolve) => {
    if (name.addresses.length > 0) setTimeout(resolve, FRESH_MS, false).unref();
    void lookUp(text, name).then(resolve);
  });
  const isOld = !(await name.isFresh);
  if (name.addresses.length === 0) throw new Error(whyNotFound(text));
  const place = (address: string): number => name.passedOver.indexOf(address);
  return { addresses: name.addresses.toSorted((a, b) => place(a) - place(b)), isOld };
}

async function lookUp(text: string, name: Name): Promise<boolean> {
  name.fault = undefined;
  await lookup(text, { all: true, hints: HINTS }).then(
    (found) => {
      name.addresses = [...new Set(found.map(({ address }) => address))];
    },
    ({ code, message }: NodeJS.ErrnoException) => {
      name.fault =
        code === "ENOTFOUND"
          ? `${NAME_FAULTS.unknown} the name ${text}`
          : `${whyNotFound(text)} (${code ?? message})`;
    },
  );
  name.isFresh = undefined;
  return name.fault === undefined;
}

/** The last known IP addresses of a name. Empty if there are none. */
export function knownAddresses(text: string): readonly string[] {
  return names.get(text)?.addresses ?? [];
}

/** Makes the next connections try the other addresses of the name first. */
export function passOver(text: string, address: string): void {
  const name = names.get(text);
  if (name === undefined) return;
  const others = name.passedOver.filter((ip) => ip !== address && name.addresses.includes(ip));
  name.passedOver = [...others, address];
}

/** Why the name has no new address so far. The sentence begins with "DNS". */
export function whyNotFound(text: string): string {
  return names.get(text)?.fault ?? `${NAME_FAULTS.silent} for the name ${text}`;
}

/** Whether a host needs no lookup. Node's test for IPv6 takes milliseconds to compile, and a name has no colon. */
export function isIp(host: string): boolean {
  return isIPv4(host) || host.includes(":");
}

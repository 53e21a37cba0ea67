// Host names. The system's resolver decides what a name means. Its lookups cannot be cancelled, and each holds a thread
// of Node's pool until the resolver gives up. So this file decides which lookups run, and who waits for them.
import { lookup as askSystem } from "node:dns/promises";
import { isIPv4 } from "node:net";

/** If the addresses of a name are known from before, connections wait this long for a lookup. */
const FRESH_MS = 250;
/** A resolver waits at least a second for a name server. A lookup that took this long has met a silent one. */
const SILENT_MS = 900;

export interface Found {
  /** In the order in which they should be tried. */
  readonly addresses: readonly string[];
  /** DNS is late or has failed, so the addresses are those of an earlier lookup. */
  readonly isOld: boolean;
}

/** What this process knows of a name. */
interface Name {
  readonly text: string;
  /** Those of the last lookup that succeeded. */
  addresses: readonly string[];
  /** The addresses that were given up, the latest one last. */
  passedOver: readonly string[];
  /** The last lookup has failed after a long time. */
  wasSilent: boolean;
  /** The result of the lookup that waits or runs. */
  found?: Promise<Found> | undefined;
}

const names = new Map<string, Name>();
/** The lookups that wait for a thread, in the order of their arrival. Each waits as long as a client wants it. */
const waiting = new Map<Name, { readonly users: Set<HostNames>; run(): Promise<void> }>();
let running = 0;

/**
 * One client's use of host names. Each connection looks its name up anew, because addresses change. A lookup outlives
 * the connection that began it, and later ones share it. So slow DNS delays a connection and does not prevent it. While
 * DNS is late or fails, the last known addresses are used.
 */
export class HostNames {
  /** Rejects with a sentence that begins with "DNS". */
  async find(text: string): Promise<Found> {
    const name: Name = names.get(text) ?? { text, addresses: [], passedOver: [], wasSilent: false };
    names.set(text, name);
    name.found ??= enqueue(name);
    waiting.get(name)?.users.add(this);
    runLookups();
    const { addresses, isOld } = await name.found;
    const place = (address: string): number => name.passedOver.indexOf(address);
    return { addresses: addresses.toSorted((a, b) => place(a) - place(b)), isOld };
  }

  /** Drops the waiting lookups that no other client wants. Their promises are never settled. */
  cancel(): void {
    for (const [name, { users }] of waiting) {
      if (!users.delete(this) || users.size > 0) continue;
      waiting.delete(name);
      name.found = undefined;
    }
  }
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

function enqueue(name: Name): Promise<Found> {
  return new Promise((resolve, reject) => {
    const useOld = (): void => resolve({ addresses: name.addresses, isOld: true });
    const timer =
      name.addresses.length > 0 ? setTimeout(useOld, name.wasSilent ? 0 : FRESH_MS) : undefined;
    const run = async (): Promise<void> => {
      const beganMs = performance.now();
      try {
        const found = await askSystem(name.text, { all: true });
        name.addresses = [...new Set(found.map(({ address }) => address))];
        name.wasSilent = false;
        resolve({ addresses: name.addresses, isOld: false });
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        const isUnknown = code === "ENOTFOUND";
        name.wasSilent = performance.now() - beganMs >= SILENT_MS;
        // After a silent name server, the resolver asks the next one. That is often a public one, which knows no
        // internal name. So only a prompt answer shows that a name is gone.
        if (isUnknown && !name.wasSilent) name.addresses = [];
        if (name.addresses.length > 0) useOld();
        else if (isUnknown) reject(new Error(`DNS does not know the name ${name.text}`));
        else reject(new Error(`${dnsIsSilent(name.text)} (${code ?? message})`));
      }
      clearTimeout(timer);
      name.found = undefined;
    };
    waiting.set(name, { users: new Set(), run });
  });
}

/**
 * Node gives lookups half of its pool, which is two threads by default. We take half of these, and leave the others to
 * the program. A name that was silent waits behind the others. A name that has no address yet may take one more thread,
 * so that one silent name among the seeds does not keep a program from starting.
 */
function runLookups(): void {
  const share = Math.max(1, (Number(process.env["UV_THREADPOOL_SIZE"]) || 4) >> 2);
  const inOrder = [...waiting].sort(([a], [b]) => Number(a.wasSilent) - Number(b.wasSilent));
  for (const [name, { run }] of inOrder) {
    const isNew = name.addresses.length === 0 && !name.wasSilent;
    if (running >= share + Number(isNew)) continue;
    waiting.delete(name);
    running++;
    void run().then(() => {
      running--;
      runLookups();
    });
  }
}

export function dnsIsSilent(name: string): string {
  return `DNS has not answered for the name ${name}`;
}

/** Whether a host needs no lookup. Node's test for IPv6 takes milliseconds to compile, and a name has no colon. */
export function isIp(host: string): boolean {
  return isIPv4(host) || host.includes(":");
}

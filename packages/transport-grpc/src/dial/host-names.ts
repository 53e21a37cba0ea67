// Host names. The system's resolver decides what a name means. Its lookups cannot be cancelled, and each holds a thread
// of Node's pool until the resolver gives up. So this file decides which lookups run, and who waits for them.

import dns from "node:dns";
import { lookup } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { NAME_FAULTS } from "@coterie/wire/internal";
import { CAN_ASK_SERVERS, isUnknownToFirstServer, untilAnswered } from "./name-servers.ts";

const POOL_DEFAULT = 4;
/** If the addresses of a name are known from before, connections wait this long for a lookup. */
const FRESH_MS = 250;
/** A resolver waits at least a second for a name server. A lookup that took this long has met a silent one. */
const SILENT_MS = 900;
/** If a lookup has waited this long for a thread, the name servers are asked whether they answer for its name. */
const QUEUED_MS = 50;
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

/** A lookup that waits for a thread. */
interface Waiting {
  /** It waits as long as one of these wants it. */
  readonly users: Set<HostNames>;
  /** What the name servers do when they are asked directly. */
  servers: "not asked" | "silent" | "answered";
  /** Aborted when the wait is over. */
  readonly over: AbortController;
  run(): Promise<void>;
}

const names = new Map<string, Name>();
/** In the order of their arrival. */
const waiting = new Map<Name, Waiting>();
const running = new Set<Name>();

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
    for (const [name, { users, over }] of waiting) {
      if (!users.delete(this) || users.size > 0) continue;
      waiting.delete(name);
      over.abort();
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
      const fault = await lookUp(name);
      clearTimeout(timer);
      name.found = undefined;
      if (fault === undefined) resolve({ addresses: name.addresses, isOld: false });
      else if (name.addresses.length > 0) useOld();
      else reject(new Error(fault));
    };
    const over = new AbortController();
    const wait: Waiting = { users: new Set(), servers: "not asked", over, run };
    waiting.set(name, wait);
    if (!CAN_ASK_SERVERS) return;
    const queued = setTimeout(async () => {
      wait.servers = "silent";
      if (await untilAnswered(name.text, over.signal)) wait.servers = "answered";
      runLookups();
    }, QUEUED_MS);
    over.signal.addEventListener("abort", () => clearTimeout(queued));
  });
}

/** Asks the system, and notes what it says of the name. Returns a sentence if it gives no address. */
async function lookUp(name: Name): Promise<string | undefined> {
  const beganMs = performance.now();
  try {
    name.addresses = await askSystem(name);
    name.wasSilent = false;
    return undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    name.wasSilent = performance.now() - beganMs >= SILENT_MS;
    if (code !== "ENOTFOUND") return `${dnsIsSilent(name.text)} (${code ?? message})`;
    if (name.addresses.length > 0 && (await isGone(name))) name.addresses = [];
    return `${NAME_FAULTS.unknown} the name ${name.text}`;
  }
}

async function askSystem(name: Name): Promise<readonly string[]> {
  running.add(name);
  try {
    const found = await lookup(name.text, { all: true, hints: HINTS });
    return [...new Set(found.map(({ address }) => address))];
  } finally {
    running.delete(name);
    queueMicrotask(runLookups);
  }
}

/**
 * Whether the system's "no such name" can be believed. If the first name server is silent or fails, the resolver asks
 * the next one. That is often a public one, which knows no internal name.
 */
async function isGone({ text, wasSilent }: Name): Promise<boolean> {
  return !wasSilent && (!CAN_ASK_SERVERS || isUnknownToFirstServer(text, SILENT_MS));
}

/**
 * Node gives lookups half of its pool, which is two threads by default. We take half of these, and leave the others to
 * the program. A promising name may take one more thread. So silent names do not hold it up, however many they are.
 */
function runLookups(): void {
  const poolSize = threadsOfPool();
  const threads = (poolSize + 1) >> 1;
  const share = Math.max(1, poolSize >> 2);
  const place = (name: Name): number => (isPromising(name) ? 0 : 1 + Number(name.wasSilent));
  for (const [name, { over, run }] of [...waiting].sort(([a], [b]) => place(a) - place(b))) {
    if (running.size >= Math.min(threads, share + Number(isPromising(name)))) return;
    waiting.delete(name);
    over.abort();
    void run();
  }
}

/**
 * libuv reads the size of its pool once. A program that sets the variable itself, as dotenv does, may come too late. So
 * a larger size counts only if the process has started with it, which only Linux shows.
 */
function threadsOfPool(): number {
  const asked = Number(process.env["UV_THREADPOOL_SIZE"]) || POOL_DEFAULT;
  if (asked <= POOL_DEFAULT) return asked;
  try {
    const atStart = /(?:^|\0)UV_THREADPOOL_SIZE=(\d+)/.exec(
      readFileSync("/proc/self/environ", "latin1"),
    );
    return Math.min(asked, Number(atStart?.[1]) || POOL_DEFAULT);
  } catch {
    return POOL_DEFAULT;
  }
}

/** Where the name servers cannot be asked, a name without an address gets one chance. */
function isPromising(name: Name): boolean {
  if (CAN_ASK_SERVERS) return waiting.get(name)?.servers === "answered";
  return name.addresses.length === 0 && !name.wasSilent;
}

/** Why the name has no new address so far. The sentence begins with "DNS". */
export function whyNotFound(text: string): string {
  const wait = waiting.get(names.get(text)!);
  if (wait === undefined || wait.servers === "silent") return dnsIsSilent(text);
  const others = [...running].map((name) => name.text).join(" and ");
  return `${NAME_FAULTS.busy} with ${others}, so the lookup of ${text} waits for a thread`;
}

function dnsIsSilent(name: string): string {
  return `${NAME_FAULTS.silent} for the name ${name}`;
}

/** Whether a host needs no lookup. Node's test for IPv6 takes milliseconds to compile, and a name has no colon. */
export function isIp(host: string): boolean {
  return isIPv4(host) || host.includes(":");
}

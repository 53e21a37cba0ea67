// Finds the addresses of a host name. The system's own lookup cannot be cancelled and keeps the process alive. Node
// runs only two at a time, so two silent names would stop every lookup of the program. Therefore we read /etc/hosts and
// ask the name servers ourselves, which needs no thread. The system is asked only for what that cannot find.
import type { ResolverOptions } from "node:dns";
import { lookup, Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { hostname } from "node:os";

/** Whether two files say how names are found. Other systems have further rules, and Deno would ask for permissions. */
const HAS_FILES =
  process.platform === "linux" && !("deno" in process.versions || "bun" in process.versions);
/** Names that other sources than DNS may have: those of this machine, of multicast DNS, and short IPv4 addresses. */
const SPECIAL = /^(?:(?:.+\.)?localhost|[^.]+\.local|[\d.]+)$/;
/**
 * A resolver ignores a slow answer once it has repeated its question. So each server is asked by a patient resolver,
 * and then also by one that soon makes up for a lost packet. Both give up after about 15 s.
 */
const PATIENT: ResolverOptions = { timeout: 5_000, tries: 2 };
const EAGER: ResolverOptions = { timeout: 1_000, tries: 4 };
/** A name server gets this long before the next one is asked as well. */
const NEXT_SERVER_MS = 400;
/** A later server is often a public one. If it does not know a name, the earlier ones get this much more time. */
const EARLIER_SERVERS_MS = 1_500;
/** Some name servers drop questions for one kind of address. The other kind does not wait longer for it (RFC 8305). */
const OTHER_KIND_MS = 50;
/** If the name servers have refused a name within this time, the system will not take long either. */
const PROMPT_MS = 500;
const NOT_FOUND = new Set(["ENOTFOUND", "ENODATA", "EBADNAME"]);

/** A name has no address. The message is a sentence that begins with "DNS". */
export class NameFault extends Error {
  /** Whether DNS has said that there is no such name. Otherwise it has failed. */
  readonly isUnknown: boolean;

  constructor(name: string, code: string) {
    const isUnknown = NOT_FOUND.has(code);
    super(isUnknown ? `DNS does not know the name ${name}` : `${dnsIsSilent(name)} (${code})`);
    this.isUnknown = isUnknown;
  }
}

export function dnsIsSilent(name: string): string {
  return `DNS has not answered for the name ${name}`;
}

/** Resolves to at least one IP address, or rejects with a `NameFault`. The signal cancels what can be cancelled. */
export async function lookUp(name: string, signal: AbortSignal): Promise<readonly string[]> {
  const settings = HAS_FILES ? textOf("/etc/resolv.conf") : undefined;
  if (settings === undefined) return askSystem(name, signal);
  const plain = name.toLowerCase().replace(/\.$/, "");
  const listed = addressesInHosts(textOf("/etc/hosts") ?? "", plain);
  if (listed.length > 0) return listed;
  if (SPECIAL.test(plain)) return askSystem(name, signal);
  const beganMs = performance.now();
  let code = "ENOTFOUND";
  for (const fullName of fullNames(name, settings, process.env)) {
    const found = signal.aborted ? "ECANCELLED" : await askServers(fullName, signal);
    if (typeof found !== "string") return found;
    if (!NOT_FOUND.has(found)) code = found;
  }
  if (performance.now() - beganMs < PROMPT_MS) return askSystem(name, signal);
  throw new NameFault(name, code);
}

function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return undefined;
  }
}

/** See hosts(5). `name` is in lower case. */
export function addressesInHosts(text: string, name: string): string[] {
  const lines = text.toLowerCase().split("\n");
  return lines.flatMap((line) => {
    if (!line.includes(name)) return [];
    const [address = "", ...names] = line.replace(/#.*/, "").trim().split(/\s+/);
    return names.includes(name) && isIP(address) !== 0 ? [address] : [];
  });
}

/** The names to ask for, in order: `name` itself, and `name` in each search domain. See resolv.conf(5). */
export function fullNames(name: string, settings: string, env: NodeJS.ProcessEnv): string[] {
  if (name.endsWith(".")) return [name];
  const linesOf = (keyword: RegExp): string[] =>
    [...settings.matchAll(keyword)].map(([, rest]) => rest!);
  const search =
    env["LOCALDOMAIN"] ??
    linesOf(/^(?:search|domain)[ \t]+([^#;\n]*)/gm).at(-1) ??
    hostname().replace(/^[^.]*\.?/, "");
  const options = [...linesOf(/^options[ \t]+(.*)/gm), env["RES_OPTIONS"]].join(" ");
  const dotsMin = Number([...options.matchAll(/\bndots:(\d+)/g)].at(-1)?.[1] ?? 1);
  const domains = search.split(/\s+/).filter((domain) => domain !== "" && domain !== ".");
  const searched = domains.map((domain) => `${name}.${domain}`);
  return name.split(".").length > dotsMin ? [name, ...searched] : [...searched, name];
}

/** Resolves to the addresses, or to the code of an error. */
function askServers(name: string, signal: AbortSignal): Promise<string[] | string> {
  const servers = new Resolver().getServers();
  const questions = [PATIENT, EAGER].flatMap((options) =>
    servers.map((server) => ({ server, options })),
  );
  const over = new AbortController();
  const timers: NodeJS.Timeout[] = [];
  return new Promise((resolve) => {
    const end = (result: string[] | string): void => {
      resolve(result);
      over.abort();
      for (const timer of timers) clearTimeout(timer);
    };
    const codes: string[] = [];
    let asked = 0;
    const ask = async (index: number): Promise<void> => {
      if (index !== asked || index === questions.length) return;
      asked++;
      timers.push(setTimeout(ask, NEXT_SERVER_MS, index + 1));
      const result = await askServer(questions[index]!, name, over.signal);
      if (over.signal.aborted) return;
      if (typeof result !== "string") return end(result);
      const isLast = codes.push(result) === asked;
      if (NOT_FOUND.has(result))
        timers.push(setTimeout(end, isLast ? 0 : EARLIER_SERVERS_MS, result));
      else if (codes.length < questions.length) await ask(index + 1);
      else end(codes.find((code) => NOT_FOUND.has(code)) ?? result);
    };
    signal.addEventListener("abort", () => end("ECANCELLED"), { signal: over.signal });
    if (servers.length === 0) end("ENOSERVER");
    else void ask(0);
  });
}

/** Resolves to the addresses, those of IPv4 first, or to the code of an error. */
async function askServer(
  { server, options }: { server: string; options: ResolverOptions },
  name: string,
  signal: AbortSignal,
): Promise<string[] | string> {
  const resolver = new Resolver(options);
  resolver.setServers([server]);
  const cancel = (): void => resolver.cancel();
  signal.addEventListener("abort", cancel);
  let timer: NodeJS.Timeout | undefined;
  const questions = [resolver.resolve4(name), resolver.resolve6(name)].map(async (question) => {
    const addresses = await question;
    if (addresses.length > 0) timer ??= setTimeout(cancel, OTHER_KIND_MS);
    return addresses;
  });
  const answers = await Promise.allSettled(questions);
  clearTimeout(timer);
  signal.removeEventListener("abort", cancel);
  const addresses = answers.flatMap((answer) =>
    answer.status === "fulfilled" ? answer.value : [],
  );
  if (addresses.length > 0) return addresses;
  const codes = answers.flatMap((answer): string[] =>
    answer.status === "rejected" ? [answer.reason.code] : [],
  );
  return codes.find((code) => !NOT_FOUND.has(code)) ?? "ENOTFOUND";
}

/** The end of the queue of the system's lookups. This process runs one at a time, so the program can run another. */
let lastInQueue: Promise<unknown> = Promise.resolve();

function askSystem(name: string, signal: AbortSignal): Promise<string[]> {
  const asked = lastInQueue.then(async () => {
    if (signal.aborted) throw new NameFault(name, "ECANCELLED");
    try {
      return (await lookup(name, { all: true })).map(({ address }) => address);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      throw new NameFault(name, code ?? message);
    }
  });
  lastInQueue = asked.catch(() => {});
  return asked;
}

// Questions that go to the name servers directly. They need no thread and can be cancelled, but they do not follow all
// settings of the system. So they only tell how the name servers behave. Addresses come from the system's resolver.
import { Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { hostname } from "node:os";

/** Whether two files say how names are found. Other systems have further rules, and Deno would ask for permissions. */
export const CAN_ASK_SERVERS =
  process.platform === "linux" && !("deno" in process.versions || "bun" in process.versions);
/** The default of the system's resolver for each name server. */
const TIMEOUT_MS = 5_000;
/** The system finds these without a name server: the names of this machine, and those of multicast DNS. */
const LOCAL = /^(?:(?:.+\.)?localhost|[^.]+\.local)$/;

type Reply = "found" | "unknown" | "failed" | "silent";

/**
 * Resolves to true when it is likely that the system's lookup of the name will meet no silence, whatever its result.
 * It goes on asking while the name servers are silent, and resolves to false when the signal ends that.
 */
export async function untilAnswered(name: string, signal: AbortSignal): Promise<boolean> {
  const plain = name.toLowerCase().replace(/\.$/, "");
  const listed = textOf("/etc/hosts").toLowerCase().replace(/#.*/g, "").split(/\s+/);
  if (LOCAL.test(plain) || listed.includes(plain)) return true;
  while (!signal.aborted) if ((await ask(name, "all", signal)) !== "silent") return true;
  return false;
}

/** Whether the first name server says, within this time, that the name has no address. */
export async function isUnknownToFirstServer(name: string, timeoutMs: number): Promise<boolean> {
  return (await ask(name, "first", AbortSignal.timeout(timeoutMs))) === "unknown";
}

async function ask(name: string, servers: "first" | "all", signal: AbortSignal): Promise<Reply> {
  let resolver: Resolver;
  try {
    resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });
    if (servers === "first") resolver.setServers(resolver.getServers().slice(0, 1));
  } catch {
    return "failed";
  }
  signal.addEventListener("abort", () => resolver.cancel());
  let reply: Reply = "unknown";
  for (const fullName of fullNames(name, textOf("/etc/resolv.conf"), process.env)) {
    if (signal.aborted) return "silent";
    try {
      await resolver.resolve4(fullName);
      return "found";
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ETIMEOUT" || code === "ECANCELLED") return "silent";
      // The name exists, and may have an address of IPv6. So the search ends here.
      if (code === "ENODATA") break;
      if (code !== "ENOTFOUND") reply = "failed";
    }
  }
  return reply;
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

function textOf(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}

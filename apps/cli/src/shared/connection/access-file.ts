import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { formatAddress, parseAddress } from "@coterie/core";

/** Options of commands, and the settings in a file that stand for them. The first that is there counts. */
const SETTINGS = {
  cluster: ["cluster", "advertise", "listen"],
  tlsCert: ["tls-cert"],
  tlsKey: ["tls-key"],
  tlsCa: ["tls-ca"],
} as const;

/**
 * Takes the cluster and the certificate of a command from its `--config` file, if the command line and the environment
 * do not name them. The file of a node's settings will do: then the command asks that node, with its certificate.
 */
export async function applyAccessFile(command: CommandUnknownOpts): Promise<void> {
  const path = command.getOptionValue("config") as string | undefined;
  if (path === undefined) return;
  // Loaded only if needed, because it makes the start of a command longer.
  const { readConfigFile } = await import("../input/config-file.ts");
  const content = (readConfigFile(path).content ?? {}) as Readonly<Record<string, unknown>>;
  for (const [option, names] of Object.entries(SETTINGS)) {
    const source = command.getOptionValueSource(option);
    const value = names.map((name) => content[name]).find((each) => each !== undefined);
    if ((source !== undefined && source !== "default") || value === undefined) continue;
    command.setOptionValueWithSource(option, reachable(String(value)), "config");
  }
}

/** A node that listens at all addresses of its machine can be asked at 127.0.0.1 there. */
function reachable(value: string): string {
  const address = parseAddress(value);
  const isAny = address?.host === "0.0.0.0" || address?.host === "::";
  return isAny ? formatAddress({ host: "127.0.0.1", port: address.port }) : value;
}

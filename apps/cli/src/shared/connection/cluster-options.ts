import {
  type Command,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
} from "@commander-js/extra-typings";
import type { CertificateFiles } from "@coterie/transport-grpc/client";
import { CliError } from "../../cli-error.ts";
import { flagOf } from "../input/flag-words.ts";
import { type OptionsOf, sharedOptions } from "../input/option-types.ts";
import { applyAccessFile } from "./access-file.ts";

/** Where a cluster is, and with which certificate a command connects to it. */
export type ClusterAccess = OptionsOf<typeof addAccessOptions>;

/** The options of every command that uses a cluster. */
export type ClusterOptions = OptionsOf<typeof addClusterOptions>;

export const DEFAULT_CLUSTER = "127.0.0.1:7400";
const TIMEOUT_MS = 5_000;
const TIMEOUT_HELP = "deadline of the whole command in milliseconds";

/** The options for `ClusterAccess`. */
export const addAccessOptions = sharedOptions((command: Command) =>
  command
    .hook("preAction", async (_, used) => {
      await applyAccessFile(used);
      checkCertificate(used);
    })
    .addOption(
      new Option("--cluster <addr,…>", "addresses of one or more nodes of the cluster")
        .default(DEFAULT_CLUSTER)
        .env("COTERIE_CLUSTER"),
    )
    .addOption(
      new Option("--tls-cert <file>", "your certificate, if the cluster has TLS").env(
        "COTERIE_TLS_CERT",
      ),
    )
    .addOption(
      new Option("--tls-key <file>", "its private key (default: the .key file beside it)").env(
        "COTERIE_TLS_KEY",
      ),
    )
    .addOption(
      new Option("--tls-ca <file>", "the cluster's authority (default: ca.crt beside it)").env(
        "COTERIE_TLS_CA",
      ),
    )
    .option("--config <file>", "YAML file with these four settings, or with those of a node"),
);

/**
 * Throws `CliError` if the command line names parts of a certificate without the certificate itself. The connection
 * would not be encrypted. The environment may have them for other commands.
 */
function checkCertificate(command: CommandUnknownOpts): void {
  if (command.getOptionValue("tlsCert")) return;
  const part = (["tlsKey", "tlsCa"] as const).find(
    (name) => command.getOptionValueSource(name) === "cli",
  );
  if (part === undefined) return;
  throw new CliError(
    "usage",
    `${flagOf(part)} needs --tls-cert: a cluster with TLS asks for a certificate`,
  );
}

/** The certificate of a command. Undefined if it has none. */
export function certificateOf({
  tlsCert: cert,
  tlsKey: key,
  tlsCa: ca,
}: ClusterAccess): CertificateFiles | undefined {
  return cert === undefined || cert === "" ? undefined : { cert, key, ca };
}

export const addClusterOptions = sharedOptions(
  (command: Command, timeoutMs: number = TIMEOUT_MS, timeoutHelp: string = TIMEOUT_HELP) =>
    addAccessOptions(command)
      .hook("preAction", (_, used) => notePatience(used))
      .addOption(
        new Option("--timeout-ms <ms>", timeoutHelp)
          .argParser(wholeNumber(1, 3_600_000))
          .default(timeoutMs)
          .env("COTERIE_TIMEOUT_MS"),
      )
      .option("--json", "print the result, or the error, as one line of JSON"),
);

/** Set if the user has named a timeout above the usual one. */
export interface Patience {
  readonly patienceMs?: number;
}

/** A long default does not count. With it, a wrong address would take as long to be reported. */
function notePatience(command: CommandUnknownOpts): void {
  const timeoutMs = Number(command.getOptionValue("timeoutMs"));
  if (command.getOptionValueSource("timeoutMs") !== "default" && timeoutMs > TIMEOUT_MS)
    command.setOptionValue("patienceMs", timeoutMs);
}

/** A parser for commander. */
export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It is not a whole number from ${min} to ${max}.`);
  };
}

import { readFileSync, unwatchFile, watchFile } from "node:fs";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { CoterieError, connect, type Store } from "@coterie/client";
import { type Address, parseAddress } from "@coterie/core";
import type { Gateway } from "@coterie/gateway";
import { CliError } from "../../cli-error.ts";
import { cliErrorOf } from "../../shared/connection/client-error.ts";
import { clusterAddresses } from "../../shared/connection/cluster-address.ts";
import { addAccessOptions, certificateOf } from "../../shared/connection/cluster-options.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { Supervisor } from "../../shared/process/supervisor.ts";
import { GATEWAY_PORT, startGateway } from "./start-gateway.ts";
import { tokensIn } from "./token-file.ts";

const CERTIFICATE_CHECK_MS = 5_000;

function declare(command: Command) {
  const own = command
    .addOption(
      new Option("--listen <host:port>", "where to serve HTTP. Port 0 picks a free one")
        .argParser(address)
        .default(address(`127.0.0.1:${GATEWAY_PORT}`), `127.0.0.1:${GATEWAY_PORT}`),
    )
    .option(
      "--metrics-listen <host:port>",
      "also serve /metrics here, without a token and without data",
      address,
    )
    .option(
      "--https-cert <file>",
      "serve HTTPS with this certificate, which is read again when it changes",
    )
    .option("--https-key <file>", "its private key")
    .option(
      "--token-file <file>",
      "requests need one of the tokens in this file, one on each line. A missing file is created with a new token",
    )
    .option("--insecure", "accept remote connections without HTTPS or without a token")
    .option(
      "--allow-origin <origin>",
      "let the web pages of this origin use the gateway (repeatable)",
      origins,
    )
    .option(
      "--allow-host <name>",
      "without a token: also answer to this host name (repeatable)",
      hosts,
    )
    .option("--json", "print one line of JSON when the gateway is ready");
  return addAccessOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (options) => {
    checkExposure(options);
    const { tokenFile } = options;
    const tell = (): void => note(terminal, `coterie: created ${tokenFile} with a new token`);
    const tokens = tokenFile === undefined ? [] : tokensIn(tokenFile, tell);
    const certificate = readCertificate(options);
    const supervisor = new Supervisor();
    try {
      await using store = await connectPatiently(terminal, options, supervisor);
      if (store === undefined) return;
      const { listen, allowOrigin: origins = [], allowHost: hosts = [] } = options;
      const metricsAt = options.metricsListen && usable(options.metricsListen);
      const settings = { ...usable(listen), store, certificate, tokens, origins, hosts, metricsAt };
      const gateway = await startGateway(
        terminal,
        settings,
        `--listen${metricsAt ? " or --metrics-listen" : ""}`,
      );
      const stopWatching = watchCertificate(terminal, options, gateway);
      if (options.json) printJson(terminal, { url: gateway.url });
      else print(terminal, gateway.url);
      await supervisor.stopAsked;
      stopWatching();
      await gateway.close();
    } finally {
      supervisor.leave();
    }
  });
}

export const help = (program: string): string => `
The gateway keeps no data, so any number of them can run. With --tls-cert, it has that user's permissions, and needs
--token-file. /openapi.json describes all requests. Ctrl-C or SIGTERM lets running requests finish.

Other machines can connect only with HTTPS and a token, or with --insecure. No web page can use the gateway unless you
allow its origin.

Examples:
  ${program} http
  curl -X PUT localhost:${GATEWAY_PORT}/v1/buckets/notes/keys/hello -d world
  ${program} http --allow-origin http://localhost:5173
  ${program} http --listen 0.0.0.0:${GATEWAY_PORT} --https-cert api.crt --https-key api.key --token-file tokens`;

function address(text: string): Address {
  const parsed = parseAddress(text);
  if (parsed !== undefined) return parsed;
  throw new InvalidArgumentError(`Use HOST:PORT, such as 127.0.0.1:${GATEWAY_PORT}.`);
}

/** `[::]` means every address, also on a machine without IPv6, as it does for a node. */
function usable(listen: Address): Address {
  if (listen.host !== "::") return listen;
  const own = Object.values(networkInterfaces()).flat();
  return own.some((each) => each?.family === "IPv6") ? listen : { ...listen, host: "0.0.0.0" };
}

function origins(text: string, before: string[] = []): string[] {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (
    url !== undefined &&
    /^https?:$/.test(url.protocol) &&
    url.href === `${url.origin}/` &&
    !text.includes("*")
  )
    return [...before, url.origin];
  throw new InvalidArgumentError(
    "Name one origin, such as https://shop.example, without a path or *.",
  );
}

function hosts(text: string, before: string[] = []): string[] {
  if (/^[\w.-]+$/.test(text)) return [...before, text];
  throw new InvalidArgumentError("Name one host, such as gateway.internal, without a port.");
}

function checkExposure(options: Options): void {
  const hasToken = options.tokenFile !== undefined;
  const { host } = options.listen;
  const isLoopback =
    ["localhost", "::1"].includes(host) || (isIPv4(host) && host.startsWith("127."));
  if (!isLoopback && !options.insecure && !(hasToken && options.httpsCert !== undefined)) {
    throw new CliError(
      "usage",
      `other machines can reach ${host}, so the gateway needs --https-cert, --https-key and --token-file. In a network that you trust, pass --insecure`,
    );
  }
  if (!hasToken && certificateOf(options) !== undefined) {
    throw new CliError(
      "usage",
      `without a token, everybody who reaches the gateway would have the permissions of ${options.tlsCert}: pass --token-file. A file that does not exist is created with a new token`,
    );
  }
}

function read(flag: string, file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    throw new CliError("usage", `${flag}: cannot read ${file}: ${(error as Error).message}`);
  }
}

function readCertificate({
  httpsCert,
  httpsKey,
}: Options): { cert: string; key: string } | undefined {
  if (httpsCert === undefined && httpsKey === undefined) return undefined;
  if (httpsCert === undefined || httpsKey === undefined)
    throw new CliError("usage", "HTTPS needs both --https-cert and --https-key");
  const pair = { cert: read("--https-cert", httpsCert), key: read("--https-key", httpsKey) };
  try {
    if (pair.cert === "" || pair.key === "") throw new Error("a file is empty");
    createSecureContext(pair);
    return pair;
  } catch (error) {
    const fact = `${httpsCert} and ${httpsKey} are not a certificate and its private key in PEM`;
    throw new CliError("usage", `${fact} (${(error as Error).message})`);
  }
}

/** Returns the function that ends the watch. */
function watchCertificate(terminal: Terminal, options: Options, gateway: Gateway): () => void {
  const files = [options.httpsCert, options.httpsKey].filter((file) => file !== undefined);
  const renew = (): void => {
    try {
      gateway.renew(readCertificate(options)!);
    } catch (error) {
      note(terminal, `coterie: the old certificate stays in use: ${(error as Error).message}`);
    }
  };
  for (const file of files) watchFile(file, { interval: CERTIFICATE_CHECK_MS }, renew);
  return () => {
    for (const file of files) unwatchFile(file);
  };
}

/** A gateway is often started together with its cluster. Undefined if it is stopped before a node answers. */
async function connectPatiently(
  terminal: Terminal,
  options: Options,
  supervisor: Supervisor,
): Promise<Store | undefined> {
  const addresses = clusterAddresses(options.cluster);
  const { callerTracer: tracer } = await import("@coterie/gateway");
  for (let told = ""; !supervisor.isStopAsked; await sleep(200)) {
    try {
      return await connect(addresses, {
        name: "coterie http",
        tls: certificateOf(options),
        tracer,
      });
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      const { message } = cliErrorOf(error);
      if (!error.retryable) throw cliErrorOf(error);
      if (message !== told) note(terminal, `coterie: waiting for the cluster: ${message}`);
      told = message;
    }
  }
  return undefined;
}

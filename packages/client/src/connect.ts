import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { hostname } from "node:os";
import { ADDRESS_FORM, parseAddress } from "@coterie/core";
import {
  CertificateFault,
  type CertificateFiles,
  certificateInEnvironment,
  DialCredentials,
  GrpcDialer,
  OwnCertificates,
  proxyTrust,
} from "@coterie/transport-grpc/client";
import { KvService } from "@coterie/wire";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { CoterieError, openStore, type Store, type StoreOptions } from "./core.ts";
import { distrustsServer } from "./links/attempts-in-words.ts";

export interface ConnectOptions extends StoreOptions {
  /**
   * The certificate of this client, for a cluster with TLS. `coterie certs client` makes one. Default: the environment
   * variables `COTERIE_TLS_CERT`, `COTERIE_TLS_KEY` and `COTERIE_TLS_CA`, or no encryption. `false`: no encryption.
   *
   * `{ ca }` encrypts without a certificate of this client, for a proxy that ends TLS. `true` encrypts in any case:
   * with what the environment names, or else with the authorities that Node.js trusts.
   */
  readonly tls?: CertificateFiles | { readonly ca: string | Uint8Array } | boolean | undefined;
  /**
   * Credentials of `@grpc/grpc-js` 1.13 or newer, in place of `tls`. From Node.js 25 on, an IP address reaches the
   * server and `checkServerIdentity` with a dot at its end, as in `10.0.0.1.`. If a proxy refuses that server name, use
   * `tls`.
   */
  readonly credentials?: ChannelCredentials;
}

const ADDRESS_DEFAULT = "127.0.0.1:7400";
const ADVICE_WITHOUT_CERTIFICATE =
  "For a proxy that ends TLS, pass its authority as tls: { ca }, and use a name that its certificate has. Nodes need a certificate of the client: pass tls: { cert }";

/** The argument of `connect` if there is only one. */
export interface ConnectTarget extends ConnectOptions {
  /** `host:port` of some nodes. Default: the environment variable `COTERIE_CLUSTER`, or 127.0.0.1:7400. */
  readonly addresses?: string | readonly string[] | undefined;
}

/**
 * Connects to a cluster over gRPC. `addresses` are `host:port` of some of its nodes, separated by commas or as a
 * list. The client learns the others from them. Default: the environment variable `COTERIE_CLUSTER`, or
 * 127.0.0.1:7400. Addresses can also be part of the options: `connect("db1:7400")`,
 * `connect({ addresses: ["db1:7400", "db2:7400"], timeoutMs: 2_000 })`. Rejects with a `CoterieError` if none of
 * them answers in time, or if one is not an address.
 */
export function connect(
  addresses?: string | readonly string[],
  options?: ConnectOptions,
): Promise<Store>;
export function connect(target: ConnectTarget): Promise<Store>;
export async function connect(
  first?: string | readonly string[] | ConnectTarget,
  second: ConnectOptions = {},
): Promise<Store> {
  const target: ConnectTarget = isAddresses(first)
    ? { ...second, addresses: first }
    : { ...second, ...first };
  const { addresses = process.env["COTERIE_CLUSTER"] || ADDRESS_DEFAULT, ...rest } = target;
  const { credentials, tls, onWarning = warnInProcess, ...options } = rest;
  if (credentials && tls)
    throw new CoterieError("INVALID", "connect takes either credentials or tls");
  const list = typeof addresses === "string" ? addresses.split(",") : addresses;
  const seeds = list.map((address) => address.trim()).filter((address) => address !== "");
  if (seeds.length === 0) throw new CoterieError("INVALID", `no address is given: ${ADDRESS_FORM}`);
  const bad = seeds.find((seed) => parseAddress(seed) === undefined && !isTarget(seed));
  if (bad !== undefined) throw new CoterieError("INVALID", `"${bad}" is not ${ADDRESS_FORM}`);
  const files = credentials ? undefined : filesOf(tls);
  const chosen = credentials ?? (files && credentialsOf(files));
  if (chosen !== undefined && typeof chosen._createSecureConnector !== "function") {
    throw new CoterieError(
      "INVALID",
      "credentials must be channel credentials of @grpc/grpc-js 1.13 or newer: for the files of a certificate, use the option tls",
    );
  }
  const dialer = new GrpcDialer(
    KvService.method.connect,
    chosen === undefined ? {} : { credentials: chosen },
  );
  const keystream = (secret: Uint8Array, outputLength: number): Uint8Array =>
    createHash("shake256", { outputLength }).update(secret).digest();
  const ports = { dialer, keystream, aboutProcess, asyncStorage: new AsyncLocalStorage() };
  const region = options.region ?? (process.env["COTERIE_REGION"]?.trim() || undefined);
  const zone = options.zone ?? (process.env["COTERIE_ZONE"]?.trim() || undefined);
  return openStore(seeds, ports, { onWarning, ...options, region, zone }).catch((error) => {
    const isDistrust = error.code === "UNAVAILABLE" && distrustsServer(error);
    if (files === undefined || files.cert !== undefined || !isDistrust) throw error;
    throw new CoterieError("UNAVAILABLE", `${error.message}. ${ADVICE_WITHOUT_CERTIFICATE}`, {
      cause: error,
    });
  });
}

function aboutProcess(): string {
  try {
    return `${hostname()}, process ${process.pid}`;
  } catch {
    // Deno tells the name of the host only with a permission.
    return `process ${process.pid}`;
  }
}

function warnInProcess(sentence: string): void {
  process.emitWarning(sentence, "CoterieWarning");
}

function credentialsOf({ cert, key, ca }: Partial<CertificateFiles>): ChannelCredentials {
  if (cert === undefined && key !== undefined)
    throw new CoterieError(
      "INVALID",
      "tls has a key and no cert: pass the certificate of that key as cert",
    );
  try {
    return new DialCredentials(
      cert === undefined ? proxyTrust(ca) : new OwnCertificates({ cert, key, ca }),
    );
  } catch (error) {
    if (!(error instanceof CertificateFault)) throw error;
    throw new CoterieError("INVALID", error.message, { cause: error });
  }
}

/** Reads the option `tls`. Undefined: no encryption. Other clients take the contents of files as bytes, as here. */
function filesOf(tls: unknown): Partial<CertificateFiles> | undefined {
  const inEnvironment = certificateInEnvironment(process.env);
  if (tls === true) return inEnvironment ?? { ca: process.env["COTERIE_TLS_CA"] || undefined };
  if (!tls) return tls === undefined || tls === null ? inEnvironment : undefined;
  if (typeof tls !== "object" || Array.isArray(tls) || tls instanceof Uint8Array)
    throw new CoterieError("INVALID", "tls must be true, false, { ca } or { cert, key, ca }");
  const { cert, key, ca, ...others } = tls as Record<string, unknown>;
  const other = Object.keys(others).find((name) => others[name] !== undefined);
  if (other !== undefined)
    throw new CoterieError(
      "INVALID",
      `tls has no option "${other}". Its options are cert, key, ca`,
    );
  const texts = Object.entries({ cert, key, ca }).map(([name, value]) => {
    if (value instanceof Uint8Array) return [name, Buffer.from(value).toString()];
    if (value === undefined || value === null || typeof value === "string")
      return [name, value ?? undefined];
    throw new CoterieError("INVALID", `tls.${name} must be the path of a PEM file, or its text`);
  });
  return Object.fromEntries(texts);
}

/** Whether gRPC resolves the address itself, such as `dns:///db:7400` or `unix:/run/coterie.sock`. */
function isTarget(seed: string): boolean {
  return /^(dns|unix):.*\//.test(seed);
}

function isAddresses(first: unknown): first is string | readonly string[] | undefined {
  return first === undefined || typeof first === "string" || Array.isArray(first);
}

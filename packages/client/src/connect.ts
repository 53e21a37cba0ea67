import { AsyncLocalStorage } from "node:async_hooks";
import { createHash } from "node:crypto";
import { ADDRESS_FORM, parseAddress } from "@coterie/core";
import {
  CertificateFault,
  type CertificateFiles,
  certificateInEnvironment,
  DialCredentials,
  GrpcDialer,
  OwnCertificates,
} from "@coterie/transport-grpc/client";
import { KvService } from "@coterie/wire";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { CoterieError, openStore, type Store, type StoreOptions } from "./core/index.ts";

export interface ConnectOptions extends StoreOptions {
  /**
   * The certificate of this client, for a cluster with TLS. `coterie certs client` makes one. Default: the environment
   * variables `COTERIE_TLS_CERT`, `COTERIE_TLS_KEY` and `COTERIE_TLS_CA`, or no encryption. `false`: no encryption.
   */
  readonly tls?: CertificateFiles | false | undefined;
  /** Credentials of `@grpc/grpc-js` 1.13 or newer, in place of `tls`. */
  readonly credentials?: ChannelCredentials;
}

const ADDRESS_DEFAULT = "127.0.0.1:7400";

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
  if (credentials && tls) onWarning("connect has both credentials and tls, and ignores tls");
  const list = typeof addresses === "string" ? addresses.split(",") : addresses;
  const seeds = list.map((address) => address.trim()).filter((address) => address !== "");
  if (seeds.length === 0) throw new CoterieError("INVALID", `no address is given: ${ADDRESS_FORM}`);
  const bad = seeds.find((seed) => parseAddress(seed) === undefined && !isTarget(seed));
  if (bad !== undefined) throw new CoterieError("INVALID", `"${bad}" is not ${ADDRESS_FORM}`);
  const chosen = credentials ?? credentialsOf(tls);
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
  const ports = { dialer, keystream, asyncStorage: new AsyncLocalStorage() };
  const region = options.region ?? (process.env["COTERIE_REGION"]?.trim() || undefined);
  const zone = options.zone ?? (process.env["COTERIE_ZONE"]?.trim() || undefined);
  return openStore(seeds, ports, { onWarning, ...options, region, zone });
}

function warnInProcess(sentence: string): void {
  process.emitWarning(sentence, "CoterieWarning");
}

function credentialsOf(tls: ConnectOptions["tls"]): ChannelCredentials | undefined {
  const files = tls ?? certificateInEnvironment(process.env);
  if (!files) return undefined;
  try {
    return new DialCredentials(new OwnCertificates(files));
  } catch (error) {
    if (!(error instanceof CertificateFault)) throw error;
    throw new CoterieError("INVALID", error.message, { cause: error });
  }
}

/** Whether gRPC resolves the address itself, such as `dns:///db:7400` or `unix:/run/coterie.sock`. */
function isTarget(seed: string): boolean {
  return /^(dns|unix):.*\//.test(seed);
}

function isAddresses(first: unknown): first is string | readonly string[] | undefined {
  return first === undefined || typeof first === "string" || Array.isArray(first);
}

import type { Identity } from "@coterie/core";
import type { Access, NodeEvent } from "@coterie/node";
import {
  CertificateFault,
  type Certificates,
  DialCredentials,
  OwnCertificates,
  type SecureServerOptions,
} from "@coterie/transport-grpc";
import {
  type Chain,
  endMsOf,
  expiryInWords,
  firstToExpire,
  OpenConnections,
} from "@coterie/transport-grpc/client";
import type { NodeSettings } from "./config/node-settings.ts";
import { StartFailure } from "./start-failure.ts";

/** How often replaced files are looked for, and open connections are judged again. */
const LOOK_MS = 1_000;
const DAY_MS = 86_400_000;
/** The log warns each day from this time before the certificate expires. */
const WARN_MS = 14 * DAY_MS;
/** A user counts for this long after its last connection, so that nightly jobs count all day. */
const USER_MEMORY_MS = 2 * DAY_MS;

/** For the metrics. Times are in milliseconds since the Unix epoch. */
export interface TlsCondition {
  /** The first end in this node's chain. */
  readonly expiresMs: number;
  /** The first end among the authorities of that chain. */
  readonly authorityExpiresMs: number;
  /** The first end among the chains with which recent users last connected. 0 without users. */
  readonly clientExpiresMs: number;
  readonly refusedConnections: number;
}

interface SeenUser {
  readonly identity: Identity;
  readonly chain: Chain;
  readonly expiresMs: number;
  seenMs: number;
  warnedMs: number;
}

function wrongFile(why: string): StartFailure {
  return new StartFailure("usage", `--tls-cert: ${why}`);
}

/** The certificates of a node that runs with TLS. They are read again when their files are replaced. */
export class NodeCertificates {
  readonly credentials: DialCredentials;
  readonly server: SecureServerOptions;
  readonly #certificates: OwnCertificates;
  readonly #onEvent: (event: NodeEvent) => void;
  readonly #connections: OpenConnections;
  readonly #users = new Map<string, SeenUser>();
  #access: Access | undefined;
  #refused = 0;
  #timer: NodeJS.Timeout | undefined;
  #warnedMs = Number.NEGATIVE_INFINITY;

  private constructor(
    certificates: OwnCertificates,
    config: NodeSettings,
    onEvent: (event: NodeEvent) => void,
  ) {
    const isPlainAllowed = config["tls-optional"];
    this.#certificates = certificates;
    const connections = new OpenConnections({
      certificates,
      whyRevoked: (...asked) => this.#access?.whyRevoked(...asked),
      onAdmitted: (identity, chain) => this.#see(identity, chain),
    });
    this.#connections = connections;
    this.credentials = new DialCredentials(certificates, isPlainAllowed, connections);
    this.server = {
      certificates,
      connections,
      isPlainAllowed,
      onPlain: (from) => onEvent({ type: "plainConnection", from }),
      onRefused: (from, reason) => {
        this.#refused++;
        onEvent({ type: "connectionRefused", from, reason });
      },
    };
    this.#onEvent = onEvent;
  }

  /** Undefined if the node runs without TLS. Throws `StartFailure`. */
  static open(
    config: NodeSettings,
    onEvent: (event: NodeEvent) => void,
  ): NodeCertificates | undefined {
    const { "tls-cert": cert, "tls-key": key, "tls-ca": ca, id } = config;
    if (cert === undefined) return undefined;
    try {
      const certificates = new OwnCertificates(
        { cert, key, ca },
        {
          read: ({ identity, expires }: Certificates) =>
            onEvent({ type: "certificate", name: identity.name, expires: expires.toISOString() }),
          fault: (reason) => onEvent({ type: "certificateFault", reason }),
        },
      );
      const { identity } = certificates.current;
      if (identity.kind !== "node") {
        throw wrongFile(`${cert} is for a user: give the node a certificate of its own`);
      }
      if (id !== undefined && id !== identity.name) {
        throw wrongFile(`${cert} is for node ${identity.name}, and this is node ${id}`);
      }
      return new NodeCertificates(certificates, config, onEvent);
    } catch (error) {
      if (!(error instanceof CertificateFault)) throw error;
      // A timer or an agent may be about to write these files, and a fast clock may soon be set.
      throw new StartFailure("failed", `--tls-cert: ${error.message}`, { cause: error });
    }
  }

  /** The id that the certificate gives to the node. */
  get nodeId(): string {
    return this.#certificates.current.identity.name;
  }

  get condition(): TlsCondition {
    const { expires, chain = [] } = this.#certificates.current;
    const ends = [...this.#users.values()].map(({ expiresMs }) => expiresMs);
    return {
      expiresMs: expires.getTime(),
      authorityExpiresMs: endMsOf(firstToExpire(chain.length > 1 ? chain.slice(1) : chain)),
      clientExpiresMs: ends.reduce((a, b) => Math.min(a, b), ends[0] ?? 0),
      refusedConnections: this.#refused,
    };
  }

  /** From now on, looks for replaced files, and for certificates that end or that `access` refuses. */
  watch(access: Access): void {
    this.#access = access;
    this.#look();
    this.#timer = setInterval(() => this.#look(), LOOK_MS).unref();
  }

  #look(): void {
    const nowMs = Date.now();
    this.#connections.review(nowMs);
    this.#warnOfUsers(nowMs);
    const { expires, identity, chain = [] } = this.#certificates.current;
    if (expires.getTime() - nowMs > WARN_MS || nowMs - this.#warnedMs < DAY_MS) return;
    this.#warnedMs = nowMs;
    this.#onEvent({ type: "certificateFault", reason: `it ${expiryInWords(chain, identity)}` });
  }

  #see(identity: Identity, chain: Chain): void {
    if (identity.kind !== "user") return;
    const warnedMs = this.#users.get(identity.name)?.warnedMs ?? Number.NEGATIVE_INFINITY;
    const expiresMs = endMsOf(firstToExpire(chain));
    this.#users.set(identity.name, { identity, chain, expiresMs, seenMs: Date.now(), warnedMs });
  }

  #warnOfUsers(nowMs: number): void {
    for (const { kind, name } of this.#connections.identities) {
      const seen = kind === "user" ? this.#users.get(name) : undefined;
      if (seen !== undefined) seen.seenMs = nowMs;
    }
    for (const [user, seen] of this.#users) {
      if (nowMs - seen.seenMs > USER_MEMORY_MS) this.#users.delete(user);
      if (seen.expiresMs - nowMs > WARN_MS || nowMs - seen.warnedMs < DAY_MS) continue;
      seen.warnedMs = nowMs;
      const reason = `it ${expiryInWords(seen.chain, seen.identity)}`;
      this.#onEvent({ type: "clientCertificateExpires", user, reason });
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}

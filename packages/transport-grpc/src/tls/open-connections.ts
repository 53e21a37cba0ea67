import type { TLSSocket } from "node:tls";
import type { Identity } from "@coterie/core";
import {
  type Chain,
  chainOf,
  endMsOf,
  firstToExpire,
  isTrusted,
  presentedBy,
} from "./certificate-chain.ts";
import type { Certificates, OwnCertificates } from "./certificates.ts";

export interface OpenConnectionsOptions {
  readonly certificates: OwnCertificates;
  /** Why the cluster refuses a certificate although it is valid. The serial number is hexadecimal. */
  readonly whyRevoked: (
    identity: Identity,
    serial: string,
    isDialled?: boolean,
  ) => string | undefined;
  /** Called for each connection that is admitted, with the chain of its other end. */
  readonly onAdmitted?: (identity: Identity, chain: Chain) => void;
}

interface Connection {
  readonly socket: TLSSocket;
  readonly identity: Identity;
  /** The chains that the two ends have shown in the handshake. */
  readonly theirs: Chain;
  readonly ours: Chain;
  /** Each lets one session end in order. Undefined if this end has dialled: then the other end does that. */
  readonly drains: Set<() => void> | undefined;
  /** When the connection is cut, in wall time. */
  endMs: number;
}

/** Sessions have this long to answer their running calls before their connection is cut. */
const DRAIN_MS = 3_000;
/** Connections that must end for the same reason do so spread over this time, so that quorums go on. */
const SPREAD_MS = 10_000;

/**
 * The TLS connections of a node, in both directions. TLS checks a certificate once, and a connection may last for
 * months. `review` ends those that would not be accepted any more:
 *
 * - If the certificate is revoked, the connection is cut.
 * - If a certificate expires or its authority is dropped, the other end has usually renewed it long ago. So sessions
 *   first answer their running calls, and their callers connect again with the present certificates.
 */
export class OpenConnections {
  readonly #options: OpenConnectionsOptions;
  readonly #all = new Set<Connection>();
  /** The accepted connections, by the address of their other end as grpc-js writes it. */
  readonly #accepted = new Map<string, Connection>();
  /** The files by which each connection was last judged. */
  readonly #judgedBy = new WeakMap<Connection, Certificates>();

  constructor(options: OpenConnectionsOptions) {
    this.#options = options;
  }

  /** Who is connected, once for each connection. */
  get identities(): Identity[] {
    return [...this.#all].map(({ identity }) => identity);
  }

  /** Watches a connection whose handshake has succeeded, or returns why it is refused. */
  admit(socket: TLSSocket, identity: Identity, side: "accepted" | "dialled"): string | undefined {
    const { certificates, whyRevoked, onAdmitted } = this.#options;
    const { chain: ours = [], authorities = [] } = certificates.current;
    const theirs = chainOf(presentedBy(socket), authorities);
    const why = whyRevoked(identity, theirs[0]!.serialNumber, side === "dialled");
    if (why !== undefined) return why;
    const drains = side === "accepted" ? new Set<() => void>() : undefined;
    const expiresMs = endMsOf(firstToExpire([...theirs, ...ours]));
    // Whoever comes back with the same certificate keeps the connection to the end.
    const isSpread = drains !== undefined && expiresMs - Date.now() > SPREAD_MS + DRAIN_MS;
    const endMs = expiresMs - (isSpread ? Math.random() * SPREAD_MS : 0);
    const connection: Connection = { socket, identity, theirs, ours, drains, endMs };
    const peer = `${socket.remoteAddress}:${socket.remotePort}`;
    this.#all.add(connection);
    if (drains !== undefined) this.#accepted.set(peer, connection);
    socket.once("close", () => {
      this.#all.delete(connection);
      if (this.#accepted.get(peer) === connection) this.#accepted.delete(peer);
    });
    onAdmitted?.(identity, theirs);
    return undefined;
  }

  /** Calls `drain` shortly before the connection from `peer` is cut. Returns a function that cancels this. */
  beforeEnd(peer: string, drain: () => void): () => void {
    const drains = this.#accepted.get(peer)?.drains?.add(drain);
    return () => void drains?.delete(drain);
  }

  /** Call this about once a second. */
  review(nowMs: number = Date.now()): void {
    const { certificates, whyRevoked } = this.#options;
    const { current } = certificates;
    for (const connection of this.#all) {
      const { socket, identity, theirs, drains } = connection;
      if (this.#judgedBy.get(connection) !== current) this.#judge(connection, current, nowMs);
      if (
        nowMs >= connection.endMs ||
        whyRevoked(identity, theirs[0]!.serialNumber, drains === undefined) !== undefined
      ) {
        socket.destroy();
      } else if (drains !== undefined && nowMs >= connection.endMs - DRAIN_MS) {
        for (const drain of drains) drain();
        drains.clear();
      }
    }
  }

  /** Sets an early end if the connection rests on a root that is not trusted any more. */
  #judge(connection: Connection, current: Certificates, nowMs: number): void {
    this.#judgedBy.set(connection, current);
    const { theirs, ours, drains } = connection;
    if ([theirs, ours].every((chain) => isTrusted(chain, current.authorities ?? []))) return;
    // The end that has dialled cannot drain, so it lets the other one go first.
    const waitMs = DRAIN_MS + SPREAD_MS * (Math.random() + (drains === undefined ? 1 : 0));
    connection.endMs = Math.min(connection.endMs, nowMs + waitMs);
  }
}

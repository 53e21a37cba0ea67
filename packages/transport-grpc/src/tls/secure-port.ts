import { constants } from "node:crypto";
import { createServer as createTcpServer, type Server, type Socket } from "node:net";
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type TLSSocket,
  type Server as TlsServer,
} from "node:tls";
import { formatAddress, type Identity, identityInWords } from "@coterie/core";
import { identityInNames } from "./certificate-identity.ts";
import type { Certificates, OwnCertificates } from "./certificates.ts";
import type { OpenConnections } from "./open-connections.ts";
import { refuseCalls } from "./refuse-calls.ts";
import { certificateFault } from "./tls-fault.ts";

export interface SecureServerOptions {
  readonly certificates: OwnCertificates;
  /** Refuses revoked certificates, and ends connections whose certificates do not count any more. */
  readonly connections?: OpenConnections;
  /** Connections without encryption are accepted as well, while a cluster changes over to TLS. */
  readonly isPlainAllowed?: boolean;
  /** Called for each connection without encryption that is accepted. */
  readonly onPlain?: (from: string) => void;
  /** Called for each connection that is refused, with a sentence. */
  readonly onRefused?: (from: string, reason: string) => void;
}

/** The first byte of each TLS connection: the type of a record with a handshake message. */
const HANDSHAKE = 0x16;
/** A connection must say what it is within this time. */
const HELLO_MS = 10_000;
const HUNG_UP =
  "the other end has ended the connection during the TLS handshake. If it does not trust this node, it says why itself";

/**
 * Listens for connections with TLS, and hands on those whose other end has a certificate of this cluster. The others
 * get a sentence that says what is wrong. The first byte tells TLS from plain text, so both can use one port.
 */
export class SecurePort {
  readonly #options: SecureServerOptions;
  readonly #accept: (connection: Socket) => void;
  readonly #tls: TlsServer;
  readonly #servers: Server[] = [];
  /** Connections that are not handed on yet. */
  readonly #waiting = new Set<Socket>();
  #certificates: Certificates;

  constructor(options: SecureServerOptions, accept: (connection: Socket) => void) {
    this.#options = options;
    this.#accept = accept;
    this.#certificates = options.certificates.current;
    this.#tls = createTlsServer(
      {
        ...withoutResumption(this.#certificates),
        requestCert: true,
        // Those without a valid certificate are told what is wrong. `#judge` keeps them from the services.
        rejectUnauthorized: false,
        ALPNProtocols: ["h2"],
        handshakeTimeout: HELLO_MS,
      },
      (secured) => this.#judge(secured),
    );
    this.#tls.on("tlsClientError", (error: Error & { readonly reason?: string }, secured) => {
      if (secured.remoteAddress === undefined) return; // it has ended, and `#secure` has said so
      this.#forget(secured);
      this.#refused(secured, `the TLS handshake failed: ${error.reason ?? error.message}`);
      secured.destroy(); // a client that has vanished would leave it open
    });
  }

  /** Resolves to the port. */
  listen(host: string, port: number): Promise<number> {
    const server = createTcpServer({ noDelay: true }, (socket) => this.#look(socket));
    return new Promise((resolve, reject) => {
      // This listener stays. A connection that cannot be accepted is an error too, and must not end the process.
      server.on("error", reject);
      server.listen({ host, port }, () => {
        this.#servers.push(server);
        resolve((server.address() as { port: number }).port);
      });
    });
  }

  /** Takes no further connections. Those that were handed on stay open. */
  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const socket of waiting) socket.destroy();
  }

  /** Waits for the first byte of a connection, and decides by it. */
  #look(socket: Socket): void {
    this.#waiting.add(socket);
    const timer = setTimeout(() => socket.destroy(), HELLO_MS);
    const end = (): void => {
      clearTimeout(timer);
      this.#waiting.delete(socket);
    };
    socket.once("close", end);
    socket.on("error", () => {});
    socket.once("readable", () => {
      const begin = socket.read() as Buffer | null;
      if (begin === null) return;
      clearTimeout(timer);
      socket.unshift(begin);
      if (begin[0] === HANDSHAKE) this.#secure(socket);
      else {
        end();
        this.#takePlain(socket);
      }
    });
  }

  #secure(socket: Socket): void {
    const { current } = this.#options.certificates;
    if (current !== this.#certificates) {
      this.#certificates = current;
      this.#tls.setSecureContext(withoutResumption(current));
    }
    // A client that does not trust this node ends the connection. Afterwards its address cannot be asked for.
    const from = addressOf(socket);
    socket.prependOnceListener("close", () => {
      if (this.#waiting.has(socket)) this.#options.onRefused?.(from, HUNG_UP);
    });
    this.#tls.emit("connection", socket);
  }

  #takePlain(socket: Socket): void {
    if (this.#options.isPlainAllowed) {
      this.#options.onPlain?.(addressOf(socket));
      this.#accept(socket);
    } else {
      this.#refuse(
        socket,
        "this node accepts only connections with TLS: give a certificate with --tls-cert, COTERIE_TLS_CERT or the option `tls`",
      );
    }
  }

  #judge(secured: TLSSocket): void {
    secured.on("error", () => {});
    this.#forget(secured);
    const fault = this.#faultOf(secured);
    if (fault === undefined) this.#accept(secured);
    else this.#refuse(secured, fault);
  }

  /** The connection is not waiting any more. */
  #forget(secured: TLSSocket): void {
    for (const socket of this.#waiting) {
      const isSame = socket.remotePort === secured.remotePort;
      if (isSame && socket.remoteAddress === secured.remoteAddress) this.#waiting.delete(socket);
    }
  }

  #faultOf(secured: TLSSocket): string | undefined {
    const { subjectaltname, raw } = secured.getPeerCertificate();
    if (raw === undefined) {
      return "this node answers only those who have a certificate: make one with `coterie certs client`, and give it with --tls-cert, COTERIE_TLS_CERT or the option `tls`";
    }
    const identity = identityInNames(subjectaltname);
    if (!secured.authorized) return certificateFault(secured, identity);
    return (
      strangerFault(identity, this.#certificates.identity) ??
      this.#options.connections?.admit(secured, identity!, "accepted")
    );
  }

  #refuse(connection: Socket, reason: string): void {
    this.#refused(connection, reason);
    refuseCalls(connection, reason);
  }

  #refused(connection: Socket, reason: string): void {
    this.#options.onRefused?.(addressOf(connection), reason);
  }
}

/**
 * A resumed TLS session skips the check of the certificate, which may have expired since. Node keeps no sessions on a
 * server, so without tickets each connection makes a full handshake.
 */
function withoutResumption({ options }: Certificates): SecureContextOptions {
  return { ...options, secureOptions: constants.SSL_OP_NO_TICKET };
}

/** The address of the other end. `?` if the connection has ended. */
function addressOf({ remoteAddress, remotePort = 0 }: Socket): string {
  return remoteAddress === undefined
    ? "?"
    : formatAddress({ host: remoteAddress, port: remotePort });
}

function strangerFault(other: Identity | undefined, own: Identity): string | undefined {
  if (other === undefined)
    return "the certificate names no node or user of a cluster: make one with `coterie certs`";
  if (other.cluster === own.cluster) return undefined;
  return `the certificate of ${identityInWords(other)} is for cluster ${other.cluster}, and node ${own.name} belongs to cluster ${own.cluster}`;
}

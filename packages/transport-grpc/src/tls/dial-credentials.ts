import type { OutgoingHttpHeaders } from "node:http2";
import type { Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { type Identity, identityInWords, parseAddress } from "@coterie/core";
import { ChannelCredentials, credentials as Credentials } from "@grpc/grpc-js";
import { isIp } from "../dial/host-names.ts";
import { openSocket } from "../dial/open-socket.ts";
import { identityInNames } from "./certificate-identity.ts";
import type { Certificates, OwnCertificates, ProxyTrust } from "./certificates.ts";
import type { OpenConnections } from "./open-connections.ts";
import { certificateFault, isCutOff, speaksNoTls } from "./tls-fault.ts";

type CreateConnector = ChannelCredentials["_createSecureConnector"];

/** A connection on which HTTP/2 can begin. */
export interface Secured {
  readonly socket: Socket;
  readonly isEncrypted: boolean;
  /** What the credentials add to a call, such as a token. */
  readonly headersFor?: (path: string) => Promise<OutgoingHttpHeaders>;
}

/** The key of the method that our own connections use. */
const SECURE = Symbol("secure");

/**
 * Begins TLS on a connection to `authority` (`host:port`), with our credentials or with those of any copy of grpc-js.
 * The signal destroys what is opened here.
 */
export async function secureWith(
  credentials: ChannelCredentials,
  socket: Socket,
  authority: string,
  signal: AbortSignal,
): Promise<Secured> {
  if (credentials instanceof DialCredentials) return credentials[SECURE](socket, authority, signal);
  if (typeof credentials._createSecureConnector !== "function")
    throw new TypeError("these are no channel credentials of @grpc/grpc-js 1.13 or newer");
  const host = parseAddress(authority)?.host ?? "";
  // grpc-js always sends a server name, and Node refuses an IP address there. With a dot at its end,
  // Node takes it, and still looks for that IP address in the certificate.
  const options = isIp(host) ? { "grpc.ssl_target_name_override": `${host}.` } : {};
  const connector = credentials._createSecureConnector({ scheme: "dns", path: authority }, options);
  signal.addEventListener("abort", () => connector.destroy());
  await connector.waitForReady();
  const made = await connector.connect(socket).catch((error: Error | string) => {
    throw typeof error === "string" ? new Error(error) : error;
  });
  const headersFor = async (path: string): Promise<OutgoingHttpHeaders> => {
    const service_url = `https://${host}${path.slice(0, path.lastIndexOf("/"))}`;
    const ofCalls = connector.getCallCredentials();
    return (await ofCalls.generateMetadata({ method_name: path, service_url })).toHttp2Headers();
  };
  return { socket: made.socket, isEncrypted: made.secure, headersFor };
}

/**
 * Connects to nodes with this process's certificates. The other end must be a node of the same cluster, whatever its
 * address is. So certificates need not name addresses, and grpc-js's own credentials, which check them, cannot be used.
 * With a `ProxyTrust`, the other end must have a certificate for the host that was dialled, as on the web.
 */
export class DialCredentials extends ChannelCredentials {
  readonly #certificates: OwnCertificates | ProxyTrust;
  readonly #isPlainAllowed: boolean;
  readonly #connections: OpenConnections | undefined;

  /** `isPlainAllowed`: connects without encryption to a node that does not speak TLS yet. */
  constructor(
    certificates: OwnCertificates | ProxyTrust,
    isPlainAllowed = false,
    connections?: OpenConnections,
  ) {
    super();
    this.#connections = connections;
    this.#certificates = certificates;
    this.#isPlainAllowed = isPlainAllowed;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  /** For clients of grpc-js that users make with these credentials. */
  override _createSecureConnector(
    ...[target, options, callCredentials]: Parameters<CreateConnector>
  ): ReturnType<CreateConnector> {
    const insecure = Credentials.createInsecure();
    const { waitForReady, getCallCredentials, destroy } = insecure._createSecureConnector(
      target,
      options,
      callCredentials,
    );
    return {
      waitForReady,
      getCallCredentials,
      destroy,
      connect: async (plain) => {
        const { signal } = new AbortController();
        const { socket, isEncrypted } = await this[SECURE](plain, target.path, signal);
        return { socket, secure: isEncrypted };
      },
    };
  }

  async [SECURE](socket: Socket, authority: string, signal: AbortSignal): Promise<Secured> {
    const host = parseAddress(authority)?.host ?? "";
    const place = { host: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
    try {
      const own = "current" in this.#certificates ? this.#certificates.current : this.#certificates;
      const secured = await secure(socket, host, own, this.#connections);
      return { socket: secured, isEncrypted: true };
    } catch (error) {
      if (!speaksNoTls(error as Error)) throw error;
      if (this.#isPlainAllowed)
        return { socket: await openSocket(place, signal), isEncrypted: false };
      throw new Error(
        isCutOff(error as Error)
          ? "the connection ended before TLS began: the node may be restarting, or it does not speak TLS"
          : "the node does not speak TLS: connect without a certificate, or start the node with one",
      );
    }
  }
}

/** Begins TLS on a connection. Rejects with a sentence, or with the error of the socket. */
function secure(
  socket: Socket,
  host: string,
  own: Certificates | ProxyTrust,
  connections: OpenConnections | undefined,
): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const secured = connectTls({
      socket,
      secureContext: own.context,
      ALPNProtocols: ["h2"],
      // An IP address is not allowed there.
      ...(host === "" || isIp(host) ? {} : { servername: host }),
      // Node would cut the connection at once, and its error says nothing of the certificate. `faultOf` decides below.
      ...("identity" in own
        ? { rejectUnauthorized: false, checkServerIdentity: () => undefined }
        : { rejectUnauthorized: true, host }),
    });
    const end = (): void => reject(Object.assign(new Error("closed"), { code: "ECONNRESET" }));
    // This listener stays for good. An error without a listener would end the process.
    secured.on("error", reject);
    secured.once("close", end);
    secured.once("secureConnect", () => {
      secured.off("close", end);
      const fault = "identity" in own ? faultOf(secured, own, connections) : undefined;
      if (fault === undefined) {
        resolve(secured);
        return;
      }
      secured.destroy();
      reject(new Error(fault));
    });
  });
}

/** Why the other end is not to be trusted. Undefined if it is a node of the own cluster. */
function faultOf(
  secured: TLSSocket,
  own: Certificates,
  connections: OpenConnections | undefined,
): string | undefined {
  const identity = identityInNames(secured.getPeerCertificate().subjectaltname);
  if (!secured.authorized) return certificateFault(secured, identity);
  return nodeFault(identity, own.identity) ?? connections?.admit(secured, identity!, "dialled");
}

/** Why the other end is not a node of the own cluster. Undefined if it is. */
function nodeFault(other: Identity | undefined, own: Identity): string | undefined {
  if (other === undefined) return "its certificate names no node of a cluster";
  if (other.kind !== "node")
    return `it has the certificate of ${identityInWords(other)}, not that of a node`;
  if (other.cluster === own.cluster) return undefined;
  return `node ${other.name} belongs to cluster ${other.cluster}, and the certificate of ${identityInWords(own)} is for cluster ${own.cluster}`;
}

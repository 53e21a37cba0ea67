import { duplexPair } from "node:stream";
import { connect, createServer, type TLSSocket } from "node:tls";
import { whyNotValidYet, whyWrongPurpose } from "./certificate-chain.ts";
import {
  CertificateFault,
  type CertificateFiles,
  type Certificates,
  OwnCertificates,
  whyUntrusted,
} from "./certificates.ts";

/**
 * Checks files before they are installed. After all that a node checks when it reads them, they make a handshake with
 * themselves in memory. So OpenSSL applies its other rules too, such as path lengths and name constraints. Throws
 * `CertificateFault`.
 */
export async function checkCertificate(files: CertificateFiles): Promise<Certificates> {
  const { current } = new OwnCertificates(files);
  const { chain = [], authorities = [] } = current;
  const untrusted = whyUntrusted(chain, authorities, files.cert, files.ca ?? "ca.crt");
  if (untrusted !== undefined) throw new CertificateFault(untrusted);
  const why =
    whyWrongPurpose(chain, current.identity) ??
    whyNotValidYet(chain) ??
    (await whyHandshakeFails(current));
  if (why !== undefined) throw new CertificateFault(`${files.cert} cannot be used: ${why}`);
  return current;
}

async function whyHandshakeFails({ options, identity }: Certificates): Promise<string | undefined> {
  const [clientEnd, serverEnd] = duplexPair();
  for (const end of [clientEnd, serverEnd]) end.on("error", () => {});
  const both = { ...options, rejectUnauthorized: false };
  const server = createServer({ ...both, requestCert: true });
  const client = connect({ ...both, socket: clientEnd, checkServerIdentity: () => undefined });
  try {
    const accepted = await new Promise<TLSSocket>((resolve, reject) => {
      client.on("error", reject);
      server.on("tlsClientError", reject).on("secureConnection", resolve);
      server.emit("connection", serverEnd);
    });
    accepted.on("error", () => {});
    // A user is never the server.
    const judges = identity.kind === "node" ? [accepted, client] : [accepted];
    const code = judges.find(({ authorized }) => !authorized)?.authorizationError;
    if (code === undefined) return undefined;
    return `TLS refuses its chain (${code}). \`openssl verify -CAfile CA -untrusted FILE FILE\` tells more`;
  } catch (error) {
    return `the TLS handshake fails: ${(error as Error).message}`;
  } finally {
    client.destroy();
  }
}

import { type Identity, identityOfUris } from "@coterie/core";

/** What grpc-js knows of the other end of a call. The certificate is only there if it is valid. */
interface AuthContext {
  readonly sslPeerCertificate?: { readonly subjectaltname?: string | undefined } | undefined;
}

/**
 * Who the other end of a call has proved to be. Undefined without encryption, and also if the connection has just
 * ended. So where encryption is required, an unknown identity must be refused.
 */
export function identityOf(call: { getAuthContext(): AuthContext | null }): Identity | undefined {
  try {
    return identityInNames(call.getAuthContext()?.sslPeerCertificate?.subjectaltname);
  } catch {
    return undefined; // grpc-js asks a socket that is gone
  }
}

/**
 * Entries of a certificate's "subject alternative name", as Node writes them: `URI:coterie://shop/node/n1, DNS:db1`.
 * Node quotes a value that could be taken for several.
 */
const ENTRY = /(?:^|, )([A-Za-z ]+):("(?:[^"\\]|\\.)*"|[^",]*)/gy;

/** Reads who a certificate was made for. Undefined if it was not made for a node or user of a cluster. */
export function identityInNames(alternativeNames: string | undefined): Identity | undefined {
  return identityOfUris(entriesOf(alternativeNames, "URI"));
}

/** The host names and IP addresses of a certificate. */
export function hostsInNames(alternativeNames: string | undefined): string[] {
  return entriesOf(alternativeNames, "DNS", "IP Address");
}

function entriesOf(alternativeNames = "", ...types: readonly string[]): string[] {
  return [...alternativeNames.matchAll(ENTRY)].flatMap(([, type, value]) =>
    types.includes(type!) ? [value!] : [],
  );
}

// Makes X.509 certificates: an authority for a cluster, and what it signs for nodes and users.
import "reflect-metadata"; // The library needs it, and does not import it by itself.
import { webcrypto } from "node:crypto";
import { isIP } from "node:net";
import { type Identity, urisOfIdentity } from "@coterie/core";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";

/** A certificate and its private key, both as PEM. */
export interface Issued {
  readonly certificate: string;
  readonly key: string;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const DAY_MS = 86_400_000;
/** Certificates are valid from a moment before now, because the clocks of machines differ. */
const CLOCKS_DIFFER_MS = 3_600_000;

/** Creates the authority of a cluster. */
export async function createAuthority(cluster: string, days: number): Promise<Issued> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [cluster] }, { O: ["Coterie cluster"] }],
    keys,
    signingAlgorithm: ALGORITHM,
    ...validity(days),
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificate: certificate.toString("pem"), key: await exported(keys.privateKey) };
}

/** The name of the cluster whose authority this is. Undefined if `createAuthority` has not made it. */
export function clusterOf(authority: string): string | undefined {
  return new X509Certificate(authority).subjectName.getField("CN")[0];
}

/**
 * Signs a new certificate. `hosts` are names and IP addresses of a node. Only clients that check them need them, such
 * as those of gRPC in other languages.
 */
export async function issue(
  authority: Issued,
  identity: Identity,
  hosts: readonly string[],
  days: number,
): Promise<Issued> {
  const issuer = new X509Certificate(authority.certificate);
  const signingKey = await webcrypto.subtle.importKey(
    "pkcs8",
    PemConverter.decodeFirst(authority.key),
    ALGORITHM,
    false,
    ["sign"],
  );
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const { notBefore, notAfter } = validity(days);
  const isNode = identity.kind === "node";
  const usages = isNode
    ? [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]
    : [ExtendedKeyUsage.clientAuth];
  const certificate = await X509CertificateGenerator.create({
    subject: [{ CN: [identity.name] }],
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey,
    signingAlgorithm: ALGORITHM,
    notBefore,
    // A certificate that outlives its authority would stop working before its own end, and surprise its owner.
    notAfter: new Date(Math.min(notAfter.getTime(), issuer.notAfter.getTime())),
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension(usages),
      new SubjectAlternativeNameExtension([
        ...urisOfIdentity(identity).map((value) => ({ type: "url", value }) as const),
        ...hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const),
      ]),
      await AuthorityKeyIdentifierExtension.create(issuer),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificate: certificate.toString("pem"), key: await exported(keys.privateKey) };
}

function validity(days: number): { notBefore: Date; notAfter: Date } {
  const nowMs = Date.now();
  return {
    notBefore: new Date(nowMs - CLOCKS_DIFFER_MS),
    notAfter: new Date(nowMs + days * DAY_MS),
  };
}

async function exported(key: webcrypto.CryptoKey): Promise<string> {
  return PemConverter.encode(await webcrypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY");
}

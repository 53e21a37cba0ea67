// A certificate works only as long as each authority above it does. OpenSSL checks that in a handshake, and decides who
// gets in. These functions find the same chain without one: for new files, and for open connections.
import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import type { Identity } from "@coterie/core";

/** A certificate, its issuer, the issuer of that one, and so on. */
export type Chain = readonly X509Certificate[];

/** The extended key usages of RFC 5280, section 4.2.1.12. */
const PURPOSES = { serverAuth: "1.3.6.1.5.5.7.3.1", clientAuth: "1.3.6.1.5.5.7.3.2" } as const;

/** All certificates of a PEM text. Throws if one is damaged. */
export function certificatesIn(text: string): X509Certificate[] {
  const found = text.match(/-----BEGIN ((?:\w+ )?CERTIFICATE)-----[^-]+-----END \1-----/g) ?? [];
  return found.map((each) => new X509Certificate(each));
}

/**
 * The chain from the first of `presented` upwards, as far as issuers are found. As in OpenSSL, the trusted
 * `authorities` come first. An authority may be there twice if it was renewed with its key: the later end counts.
 */
export function chainOf(presented: Chain, authorities: readonly X509Certificate[]): Chain {
  const chain = presented.slice(0, 1);
  const candidates = [authorities, presented.slice(1)].flatMap((some) =>
    [...some].sort((a, b) => endMsOf(b) - endMsOf(a)),
  );
  for (const last of chain) {
    if (isRoot(last)) break;
    const issuer = candidates.find(
      (each) => !chain.includes(each) && last.checkIssued(each) && last.verify(each.publicKey),
    );
    if (issuer !== undefined) chain.push(issuer);
  }
  return chain;
}

/** Whether the chain ends in a root among the authorities. An intermediate authority is not enough for OpenSSL. */
export function isTrusted(chain: Chain, authorities: readonly X509Certificate[]): boolean {
  const last = chain.at(-1)!;
  return (
    isRoot(last) &&
    authorities.some(({ raw }) => raw.equals(last.raw)) &&
    chain.slice(1, -1).every(({ ca }) => ca)
  );
}

function isRoot(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

export function endMsOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

/** The member of the chain that expires first. Of equal ones the highest, because it must be renewed first. */
export function firstToExpire(chain: Chain): X509Certificate {
  return chain.reduce((first, each) => (endMsOf(each) <= endMsOf(first) ? each : first));
}

/** A subject or an issuer on one line, in quotes. Node has none for an empty name. */
export function nameInWords(name: string | undefined): string {
  return `"${(name ?? "").replaceAll("\n", ", ")}"`;
}

/** Says when the chain ends, which member ends it, and what to do. */
export function expiryInWords(chain: Chain, { kind, name }: Identity): string {
  const first = firstToExpire(chain);
  const endMs = endMsOf(first);
  const ends = `${endMs < Date.now() ? "expired" : "expires"} on ${new Date(endMs).toISOString()}`;
  return first === chain[0]
    ? `${ends}: renew it, as with \`coterie certs ${kind === "node" ? "node" : "client"} ${name} --renew\``
    : `depends on the authority ${nameInWords(first.subject)}, which ${ends}: renew the authority, and then the certificate`;
}

/** Says which purpose the chain lacks. A certificate that names no purposes has all. */
export function whyWrongPurpose(chain: Chain, { kind }: Identity): string | undefined {
  const needed: readonly (keyof typeof PURPOSES)[] =
    kind === "node" ? ["serverAuth", "clientAuth"] : ["clientAuth"];
  for (const each of chain) {
    // Node's `keyUsage` is the extended key usage, in numbers. Deno has the plain one there, in words.
    const usages = each.keyUsage?.filter((usage) => /^\d/.test(usage)) ?? [];
    const lacking = needed.find(
      (purpose) => usages.length > 0 && !usages.includes(PURPOSES[purpose]),
    );
    if (lacking === undefined) continue;
    const who = each === chain[0] ? "it" : `its authority ${nameInWords(each.subject)}`;
    return `${who} lacks the extended key usage ${lacking}, and a ${kind} needs ${needed.join(" and ")}`;
  }
  return undefined;
}

/** Says from when the chain is valid, if it is not yet. */
export function whyNotValidYet(chain: Chain): string | undefined {
  const fromMs = Math.max(...chain.map(({ validFrom }) => Date.parse(validFrom)));
  if (fromMs <= Date.now()) return undefined;
  return `it is not valid before ${new Date(fromMs).toISOString()}: wait, or compare the clocks`;
}

/** The certificate of the other end, and its issuers. Node links a root to itself. */
export function presentedBy(socket: TLSSocket): Chain {
  const found = new Set<DetailedPeerCertificate>([socket.getPeerCertificate(true)]);
  for (const { issuerCertificate } of found) if (issuerCertificate) found.add(issuerCertificate);
  return [...found].flatMap(({ raw }) => (raw === undefined ? [] : [new X509Certificate(raw)]));
}

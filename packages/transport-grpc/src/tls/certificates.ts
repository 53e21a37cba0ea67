import { createPrivateKey, type X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import { type Identity, identityInWords } from "@coterie/core";
import {
  type Chain,
  certificatesIn,
  chainOf,
  endMsOf,
  expiryInWords,
  firstToExpire,
  isTrusted,
  nameInWords,
  whyNotValidYet,
  whyWrongPurpose,
} from "./certificate-chain.ts";
import { identityInNames } from "./certificate-identity.ts";

/**
 * The certificate of a node or user. Each field is the path of a PEM file, or its text. The others can be left out if
 * they lie beside the certificate: `n1.key` beside `n1.crt`, and `ca.crt`.
 */
export interface CertificateFiles {
  readonly cert: string;
  readonly key?: string | undefined;
  /** The authorities that are trusted. */
  readonly ca?: string | undefined;
}

/** Certificates that were read and fit together. */
export interface Certificates {
  readonly identity: Identity;
  /** When the first certificate of the chain expires, which may be that of an authority. */
  readonly expires: Date;
  /** The certificate and its issuers, as far as the files have them. */
  readonly chain?: Chain;
  /** The authorities that are trusted. */
  readonly authorities?: readonly X509Certificate[];
  readonly context: SecureContext;
  /** What `context` was made of, for `tls.Server.setSecureContext`. */
  readonly options: SecureContextOptions;
}

/** The certificates cannot be used. The message is a sentence that says why and what to do. */
export class CertificateFault extends Error {
  override readonly name = "CertificateFault";
}

/** The certificate that the environment names for clients and nodes, if it does. */
export function certificateInEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
): CertificateFiles | undefined {
  const cert = environment["COTERIE_TLS_CERT"] || undefined;
  const key = environment["COTERIE_TLS_KEY"] || undefined;
  const ca = environment["COTERIE_TLS_CA"] || undefined;
  return cert === undefined ? undefined : { cert, key, ca };
}

/** Files are looked at again when a connection begins, but not more often than this. */
const LOOK_MS = 1_000;
const OTHER_KEY = "its private key belongs to another certificate";

/**
 * The certificates of this process. Files that were replaced are read again, and count for new connections. If they
 * cannot be used, the earlier ones stay.
 */
export class OwnCertificates {
  readonly #files: Required<CertificateFiles>;
  readonly #onRead: (certificates: Certificates) => void;
  readonly #onFault: (reason: string) => void;
  #current: Certificates;
  #state: string;
  #lookedMs: number;
  /**
   * The files' state when they could not be used, and how often they were read in it. Several files are never replaced
   * at once, so the second look reports the fault. Later looks go on, because a certificate may become valid.
   */
  #faulty = { state: "", looks: 0 };

  /** Throws `CertificateFault`. */
  constructor(
    files: CertificateFiles,
    on: {
      readonly read?: (certificates: Certificates) => void;
      readonly fault?: (reason: string) => void;
    } = {},
  ) {
    this.#files = withNeighbours(files);
    this.#onRead = on.read ?? (() => {});
    this.#onFault = on.fault ?? (() => {});
    this.#state = stateOf(this.#files);
    this.#current = readCertificates(this.#files, this.#onFault);
    this.#lookedMs = performance.now();
  }

  get current(): Certificates {
    if (performance.now() - this.#lookedMs >= LOOK_MS) this.refresh();
    return this.#current;
  }

  /** Reads the files again if they have changed. */
  refresh(): void {
    this.#lookedMs = performance.now();
    const state = stateOf(this.#files);
    if (state === this.#state) return;
    try {
      const next = readCertificates(this.#files);
      const [now, then] = [next.identity, this.#current.identity].map(identityInWords);
      if (now !== then || next.identity.cluster !== this.#current.identity.cluster) {
        throw new CertificateFault(`the new certificate is for ${now}, and this is ${then}`);
      }
      const early = whyNotValidYet(next.chain);
      if (early !== undefined)
        throw new CertificateFault(`the new certificate cannot be used: ${early}`);
      this.#current = next;
    } catch (error) {
      if (!(error instanceof CertificateFault)) throw error;
      if (this.#faulty.state !== state) this.#faulty = { state, looks: 0 };
      if (++this.#faulty.looks === 2) this.#onFault(error.message);
      return;
    }
    this.#state = state;
    this.#onRead(this.#current);
  }
}

function withNeighbours({ cert, key, ca }: CertificateFiles): Required<CertificateFiles> {
  if (isText(cert) && (key === undefined || ca === undefined)) {
    throw new CertificateFault(
      "a certificate that is given as text needs its key and its ca as well",
    );
  }
  return {
    cert,
    key: key ?? cert.replace(/(\.[^./\\]+)?$/, ".key"),
    ca: ca ?? join(dirname(cert), "ca.crt"),
  };
}

function isText(source: string): boolean {
  return source.includes("-----BEGIN ");
}

/** Changes when a file is replaced or rewritten, or may be read by others than before. */
function stateOf({ cert, key, ca }: Required<CertificateFiles>): string {
  const states = [cert, key, ca].map((source) => {
    if (source === undefined || isText(source)) return "";
    try {
      const { ino, size, ctimeMs } = statSync(source);
      return `${ino} ${size} ${ctimeMs}`;
    } catch (error) {
      return String((error as NodeJS.ErrnoException).code);
    }
  });
  return states.join(", ");
}

/**
 * Throws `CertificateFault`. With `warn`, a node's certificate may lack a purpose: a lone node dials nobody, so
 * it works without `clientAuth`.
 */
function readCertificates(
  files: Required<CertificateFiles>,
  warn?: (reason: string) => void,
): Required<Certificates> {
  const options = {
    cert: read("certificate", files.cert),
    key: read("private key", files.key!),
    ca: read("authority", files.ca!),
  };
  const named = isText(files.cert) ? "the certificate" : files.cert;
  const namedCa = isText(files.ca!) ? "the ca" : files.ca!;
  const authorities = parse(options.ca, namedCa);
  const presented = parse(options.cert, named);
  const identity = identityIn(presented, named);
  const chain = chainOf(presented, authorities);
  // A user's authority need only be known to the nodes.
  const untrusted = whyUntrusted(chain, authorities, named, namedCa);
  if (identity.kind === "node" && untrusted !== undefined) throw new CertificateFault(untrusted);
  const expires = new Date(endMsOf(firstToExpire(chain)));
  if (expires.getTime() < Date.now()) {
    throw new CertificateFault(
      `the certificate of ${identityInWords(identity)} in ${named} ${expiryInWords(chain, identity)}`,
    );
  }
  if (options.key.includes("ENCRYPTED")) {
    throw new CertificateFault(
      `${named} cannot be used: its private key has a passphrase: remove it with \`openssl pkey\``,
    );
  }
  const unfit = whyWrongPurpose(chain, identity);
  if (unfit !== undefined) {
    if (warn === undefined || identity.kind !== "node")
      throw new CertificateFault(`${named} cannot be used: ${unfit}`);
    warn(`other nodes will refuse ${named}: ${unfit}`);
  }
  try {
    const context = createSecureContext(options);
    // OpenSSL compares the two only if they are of one type, such as RSA.
    if (!chain[0]!.checkPrivateKey(createPrivateKey(options.key))) throw new Error(OTHER_KEY);
    return { identity, expires, chain, authorities, options, context };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === "ERR_OSSL_X509_KEY_VALUES_MISMATCH" ? OTHER_KEY : message;
    throw new CertificateFault(`${named} cannot be used: ${why}`);
  }
}

/** Who the first certificate of a file is for. Throws `CertificateFault`. */
function identityIn(presented: Chain, named: string): Identity {
  const [first, ...later] = presented.map(({ subjectAltName }) => identityInNames(subjectAltName));
  if (first !== undefined) return first;
  throw new CertificateFault(
    later.some((identity) => identity !== undefined)
      ? `${named} is in the wrong order: put the certificate of the node or user first, and its authorities after it`
      : `${named} names no node or user of a cluster: make one with \`coterie certs\`, or have it signed with one URI coterie://CLUSTER/node/ID or coterie://CLUSTER/user/NAME`,
  );
}

/** Says which authority is missing. Undefined if the chain is complete. */
export function whyUntrusted(
  chain: Chain,
  authorities: readonly X509Certificate[],
  named: string,
  namedCa: string,
): string | undefined {
  if (isTrusted(chain, authorities)) return undefined;
  const signer = chain.slice(1, -1).find(({ ca }) => !ca);
  if (signer !== undefined)
    return `${named} depends on ${nameInWords(signer.subject)}, which is no authority`;
  return `${namedCa} does not have the authority of ${named}, so nodes would not trust it. ${nameInWords(chain.at(-1)!.issuer)} is missing: a root belongs into ${namedCa}, an intermediate authority at the end of ${named}`;
}

/** What a client without a certificate trusts. The other end is then a proxy that ends TLS, and no node. */
export interface ProxyTrust {
  readonly context: SecureContext;
}

/** `ca` is the path of a PEM file, or its text. Default: the authorities of Node.js. Throws `CertificateFault`. */
export function proxyTrust(ca: string | undefined): ProxyTrust {
  if (ca === undefined) return { context: createSecureContext() };
  const text = read("authority", ca);
  parse(text, isText(ca) ? "the ca" : ca);
  return { context: createSecureContext({ ca: text }) };
}

function read(what: string, source: string): string {
  if (isText(source)) return source;
  try {
    const text = readFileSync(source, "utf8");
    if (isText(text)) return text;
  } catch (error) {
    throw new CertificateFault(`the ${what} cannot be read: ${(error as Error).message}`);
  }
  throw new CertificateFault(`the ${what} ${source} is no PEM file, which begins with -----BEGIN`);
}

function parse(text: string, named: string): X509Certificate[] {
  try {
    const found = certificatesIn(text);
    if (found.length > 0) return found;
  } catch (error) {
    throw new CertificateFault(`${named} is no certificate: ${(error as Error).message}`);
  }
  throw new CertificateFault(`${named} is no certificate: it has no whole block BEGIN CERTIFICATE`);
}

import { createPrivateKey, X509Certificate } from "node:crypto";
import { join } from "node:path";
import { createAuthority, type Issued, issue } from "../../cluster/access/authority.ts";
import { AUTHORITY, CertificateFolder } from "../../cluster/access/certificate-folder.ts";
import type { ClusterDirectory } from "./cluster-directory.ts";

const CLUSTER = "dev";
const USER = "admin";
const DAYS = 365;
/** An authority that ends within 30 days is replaced. */
const LEFT_MS_MIN = 30 * 86_400_000;

/** Paths of certificates. */
export interface DevCertificates {
  readonly ofNode: (id: string) => string;
  /** This user administers the cluster. */
  readonly ofUser: string;
}

/**
 * Makes the certificates of a local cluster, new ones at each start. So they never expire while somebody tries things
 * out. The authority is kept, because it may have signed the certificates of further users.
 */
export async function certificatesFor(
  { path }: Pick<ClusterDirectory, "path">,
  nodes: readonly string[],
): Promise<DevCertificates> {
  const folder = new CertificateFolder(join(path, "certs"));
  const authority = keptAuthority(folder) ?? (await createAuthority(CLUSTER, DAYS));
  folder.write(AUTHORITY, authority);
  const shared = { cluster: CLUSTER, isAdmin: false };
  for (const name of nodes) {
    const hosts = ["localhost", "127.0.0.1"];
    folder.write(name, await issue(authority, { ...shared, kind: "node", name }, hosts, DAYS));
  }
  const admin = { cluster: CLUSTER, kind: "user", name: USER, isAdmin: true } as const;
  folder.write(USER, await issue(authority, admin, [], DAYS));
  return { ofNode: (id) => folder.file(id, "crt"), ofUser: folder.file(USER, "crt") };
}

/** Undefined if the authority of an earlier start is missing, unreadable or near its end. */
function keptAuthority(folder: CertificateFolder): Issued | undefined {
  try {
    const authority = folder.authority();
    const certificate = new X509Certificate(authority.certificate);
    const lasts = Date.parse(certificate.validTo) - Date.now() > LEFT_MS_MIN;
    // A start that was killed may have written only one of the two files.
    return lasts && certificate.checkPrivateKey(createPrivateKey(authority.key))
      ? authority
      : undefined;
  } catch {
    return undefined;
  }
}

import { OwnCertificates } from "@coterie/transport-grpc/client";
import { type ClusterAccess, certificateOf } from "../../shared/connection/cluster-options.ts";
import { certificateId } from "./certificate-file.ts";

/** The user whose certificate a command has. Undefined without TLS, and with the certificate of a node. */
export function ownUser(access: ClusterAccess): string | undefined {
  const certificate = certificateOf(access);
  if (certificate === undefined) return undefined;
  const { kind, name } = new OwnCertificates(certificate).current.identity;
  return kind === "user" ? name : undefined;
}

/** The revocations that would shut out the command itself. */
export function ownCertificateIds(access: ClusterAccess): string[] {
  const certificate = certificateOf(access);
  if (certificate === undefined) return [];
  const { identity, chain = [] } = new OwnCertificates(certificate).current;
  return [certificateId(chain[0]!)!, `${identity.kind}/${identity.name}`];
}

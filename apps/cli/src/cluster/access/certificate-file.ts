import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type Chain,
  certificatesIn,
  chainOf,
  identityInNames,
} from "@coterie/transport-grpc/client";
import { CliError } from "../../cli-error.ts";

/** The certificate in a file and its issuers, also those in the ca.crt beside it. Throws `CliError`. */
export function readChain(path: string): Chain {
  const ca = join(dirname(path), "ca.crt");
  return chainOf(read(path), existsSync(ca) ? read(ca) : []);
}

function read(path: string): Chain {
  try {
    const bytes = readFileSync(path);
    const found = certificatesIn(bytes.toString());
    return found.length > 0 ? found : [new X509Certificate(bytes)];
  } catch (error) {
    throw new CliError("usage", `${path} cannot be read: ${(error as Error).message}`);
  }
}

/** The name by which a cluster revokes this certificate. Undefined if it is for no node or user. */
export function certificateId({
  subjectAltName,
  serialNumber,
}: X509Certificate): string | undefined {
  const identity = identityInNames(subjectAltName);
  return identity && `${identity.kind}/${identity.name}/${serialNumber.replace(/^0+(?=.)/, "")}`;
}

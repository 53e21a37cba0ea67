import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CliError } from "../../cli-error.ts";
import { renameDurably } from "../../shared/output/durable-files.ts";
import { behindLinks } from "../../shared/output/user-file.ts";
import type { Issued } from "./authority.ts";

/** The name of the authority's files. No node or user can have it. */
export const AUTHORITY = "ca";

/**
 * A directory with the certificates of a cluster: NAME.crt and NAME.key for each node and user, and ca.crt and ca.key
 * for the authority. Only the owner of the files can read keys.
 */
export class CertificateFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  file(name: string, kind: "crt" | "key"): string {
    return join(this.path, `${name}.${kind}`);
  }

  has(name: string): boolean {
    return existsSync(this.file(name, "crt")) || existsSync(this.file(name, "key"));
  }

  /** The names of all certificates. */
  names(): string[] {
    try {
      const files = readdirSync(this.path).filter((file) => file.endsWith(".crt"));
      return files.map((file) => file.slice(0, -".crt".length)).sort();
    } catch (error) {
      throw new CliError("usage", `--dir ${this.path}: ${(error as Error).message}`);
    }
  }

  /** The certificates of all authorities that are trusted. Their keys may be lost. Throws `CliError`. */
  authorities(): string {
    return existsSync(this.file(AUTHORITY, "crt"))
      ? readFileSync(this.file(AUTHORITY, "crt"), "utf8")
      : this.authority().certificate;
  }

  /** Throws `CliError` if the files are missing. */
  authority(): Issued {
    const key = this.file(AUTHORITY, "key");
    if (existsSync(this.file(AUTHORITY, "crt")) && !existsSync(key)) {
      const cure = "copy it there from its safe place, and take it away again afterwards";
      throw new CliError("usage", `${key} is missing, and signs all certificates: ${cure}`);
    }
    try {
      return {
        certificate: readFileSync(this.file(AUTHORITY, "crt"), "utf8"),
        key: readFileSync(key, "utf8"),
      };
    } catch (error) {
      throw new CliError(
        "usage",
        `the authority cannot be read: ${(error as Error).message}. \`coterie certs ca\` creates one; --dir names its directory`,
      );
    }
  }

  /** Writes both files, each as a whole, so that a running node never reads a half. Throws `CliError`. */
  write(name: string, { certificate, key }: Issued): void {
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      replaceFile(this.file(name, "key"), key, 0o600);
      replaceFile(this.file(name, "crt"), certificate, 0o644);
    } catch (error) {
      throw new CliError(
        "storage",
        `the certificate cannot be written: ${(error as Error).message}`,
      );
    }
  }
}

function replaceFile(name: string, text: string, mode: number): void {
  // Where a certificate is a link to another directory, programs read it there.
  const path = behindLinks(name);
  const half = `${path}.new`;
  rmSync(half, { force: true });
  writeFileSync(half, text, { mode, flag: "wx", flush: true });
  renameDurably(half, path);
}

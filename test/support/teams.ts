import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect, type Store } from "@coterie/client";
import { DialCredentials, OwnCertificates } from "@coterie/transport-grpc";
import { expect } from "vitest";
import type { Finished } from "./coterie-process.ts";
import { PATIENCE_MS } from "./eventually.ts";
import type { RealCluster } from "./real-cluster.ts";

/** The users of a cluster with TLS. */
export class Teams {
  readonly #cluster: RealCluster;

  private constructor(cluster: RealCluster) {
    this.#cluster = cluster;
  }

  /** Restarts the nodes with TLS, and creates "admin" and these users, each with the flags of `user set`. */
  static async begin(cluster: RealCluster, users: Record<string, string>): Promise<Teams> {
    const teams = new Teams(cluster);
    const certs = join(cluster.directory, "certs");
    const ids = cluster.nodes.map(({ id }) => id);
    const clients = ["admin --admin", ...Object.keys(users)].map((name) => `client ${name}`);
    for (const words of ["ca --cluster-name shop", `node ${ids.join(" ")}`, ...clients]) {
      const { code, stderr } = await cluster.run(["certs", ...words.split(" "), "--dir", certs]);
      expect(code, stderr).toBe(0);
    }
    await Promise.all(ids.map((id) => cluster.end(id)));
    cluster.certificates = certs;
    await Promise.all(ids.map((id) => cluster.restart(id)));
    for (const [name, flags] of Object.entries(users))
      if (flags !== "")
        await cluster.changeUser("set", name, ...flags.split(" "), ...teams.flagsOf("admin"));
    return teams;
  }

  tlsOf(user: string): { cert: string } {
    return { cert: join(this.#cluster.directory, "certs", `${user}.crt`) };
  }

  flagsOf(user: string): string[] {
    return ["--tls-cert", this.tlsOf(user).cert];
  }

  /** The flags for a gateway of this user, and the headers that its requests need. */
  gatewayOf(user: string): { flags: string[]; headers: Record<string, string> } {
    const [file, token] = [join(this.#cluster.directory, "tokens"), "0123456789abcdef"];
    writeFileSync(file, token);
    const flags = [...this.flagsOf(user), "--token-file", file];
    return { flags, headers: { authorization: `Bearer ${token}` } };
  }

  credentialsOf(user: string): DialCredentials {
    return new DialCredentials(new OwnCertificates(this.tlsOf(user)));
  }

  connect(user: string): Promise<Store> {
    return connect(this.#cluster.addresses, { tls: this.tlsOf(user), timeoutMs: PATIENCE_MS });
  }

  run(user: string, ...words: string[]): Promise<Finished> {
    return this.#cluster.run([...words, ...this.flagsOf(user)]);
  }
}

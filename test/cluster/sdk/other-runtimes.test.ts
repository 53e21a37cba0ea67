import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cleanEnvironment } from "../../support/coterie-process.ts";
import { PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

/** The arguments with which each runtime starts a program. Deno gets only the permissions that the manual names. */
const RUNTIMES = {
  bun: ["run", "--no-install"],
  deno: [
    "run",
    "--allow-net",
    "--allow-env",
    "--allow-read",
    "--no-lock",
    "--no-config",
    "--node-modules-dir=manual",
  ],
};
const isMissing = (name: string): boolean =>
  !process.env["CI"] && spawnSync(name, ["--version"]).status !== 0;

describe.skipIf(Object.keys(RUNTIMES).every(isMissing))(
  "the SDK (needs bun and deno on the PATH)",
  () => {
    let cluster: RealCluster;
    // The cluster may be in /dev/shm, where Deno reads nothing without all permissions.
    const directory = temporaryDirectory();
    const certs = (): string => join(directory.path, "certs");

    beforeAll(async () => {
      // Such a node serves clients with TLS and without.
      cluster = await RealCluster.start(1, ["--replicas-default", "1"]);
      for (const words of ["ca --cluster-name shop", "node n1", "client app --admin"])
        expect(await cluster.run(["certs", ...words.split(" "), "--dir", certs()])).toMatchObject({
          code: 0,
        });
      for (const words of ["ca --cluster-name shop", "client app"])
        await cluster.run(["certs", ...words.split(" "), "--dir", join(directory.path, "other")]);
      await cluster.end("n1");
      cluster.certificates = certs();
      cluster.options = [...cluster.options, "--tls-optional"];
      await cluster.restart("n1");
    });
    afterAll(() => cluster.stop().finally(directory.remove));

    for (const [name, words] of Object.entries(RUNTIMES)) {
      test.skipIf(isMissing(name)).each(["with", "without"])(
        `writes, lists, watches, locks and closes on ${name}, %s TLS`,
        async (how) => {
          const env = {
            ...cleanEnvironment(),
            COTERIE_CLUSTER: cluster.addresses.replace("127.0.0.1", "localhost"),
            ...(how === "with" && { COTERIE_TLS_CERT: join(certs(), "app.crt") }),
            DENO_DIR: join(directory.path, "deno"),
            DENO_NO_UPDATE_CHECK: "1",
            DO_NOT_TRACK: "1",
          };
          const options = { cwd: import.meta.dirname, env, timeout: PATIENCE_MS };
          const args = [
            ...words,
            "other-runtimes.mjs",
            `${name}-${how}`,
            join(directory.path, "other/ca.crt"),
          ];
          expect(await promisify(execFile)(name, args, options)).toEqual({
            stdout: "done\n",
            stderr: "",
          });
        },
      );
    }
  },
);

// An administrator passes every check of permissions. So a check that has become stricter shows only with other users.
import { execFile, execFileSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { CoterieProcess, command } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { withTsx } from "../support/readme-block.ts";
import { DATA_PARENT, RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import { Teams } from "../support/teams.ts";
import { fixture, fixturePath, LAST_RELEASE } from "./releases.ts";

/** The buckets that the program of the last release uses. */
const BUCKETS = "accounts,saas,notes,titles,orders";
/** The flags of `user set`. */
const PERMISSIONS = `--read ${BUCKETS} --write ${BUCKETS}`;

async function run(step: string, cluster: string, cert: string): Promise<string> {
  const words = [...withTsx(fixturePath(LAST_RELEASE, "program.ts")), step];
  const env = { ...process.env, COTERIE_CLUSTER: cluster, COTERIE_TLS_CERT: cert };
  return (await promisify(execFile)(process.execPath, words, { env, timeout: PATIENCE_MS })).stdout;
}

test("the program of the last release fills a new cluster as a user with few permissions", async () => {
  const cluster = await RealCluster.start(3);
  onTestFinished(() => cluster.stop());
  const teams = await Teams.begin(cluster, { app: PERMISSIONS });
  await run("write", cluster.addresses, teams.tlsOf("app").cert);
  // Some steps catch an error, and go on.
  for (const { id } of cluster.nodes)
    expect(cluster.log(id)).not.toMatch(/has no (right|permission) to/);
});

test("the program of the last release reads its stored data as a user with few permissions", async () => {
  const directory = temporaryDirectory(DATA_PARENT);
  onTestFinished(() => directory.remove());
  execFileSync("tar", ["-xzf", fixturePath(LAST_RELEASE, "data.tar.gz"), "-C", directory.path]);
  const data = join(directory.path, "data");
  const certs = join(data, "certs");
  const dev = new CoterieProcess(["dev", "--tls", "--json", "--base-port", "0", "--data", data]);
  try {
    const { nodes } = JSON.parse(await dev.firstLine()) as { nodes: { address: string }[] };
    const cluster = nodes.map(({ address }) => address).join(",");
    for (const words of [
      ["certs", "client", "app", "--dir", certs],
      ["user", "set", "app", ...PERMISSIONS.split(" "), "--tls-cert", join(certs, "admin.crt")],
    ])
      await eventually(async () =>
        expect(await command(words, cluster)).toMatchObject({ code: 0 }),
      );
    for (const [step, output] of Object.entries({
      read: "expected.txt",
      resume: "expected-resume.txt",
    }))
      expect(await run(step, cluster, join(certs, "app.crt"))).toBe(fixture(LAST_RELEASE, output));
  } finally {
    dev.signal("SIGTERM");
    await dev.finished;
  }
});

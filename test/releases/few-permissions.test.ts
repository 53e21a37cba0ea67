// An administrator passes every check of permissions. So a check that has become stricter shows only with other users.
import { execFile, execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { CoterieProcess, command } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { withTsx } from "../support/readme-block.ts";
import { DATA_PARENT, RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import { Teams } from "../support/teams.ts";
import { COMMITS, fixture, fixturePath } from "./releases.ts";

/** The buckets that the program of each release uses, and those of them whose settings or feed it changes. */
const NEEDS: Readonly<Record<string, { readonly uses: string; readonly administers?: string }>> = {
  f98fe97: { uses: "blobs,flags,visits,people,carts" },
  bfb511c: { uses: "baskets,hits,posts,accounts,notes,sessions,locks" },
  "92ca22a": { uses: "online,polls,cursors,drafts", administers: "sessions,cache,messages" },
  ca76d36: { uses: "views,stock,archive,cursors,sessions", administers: "posts" },
  "40537d5": { uses: "cursors,notes,locks", administers: "shop" },
  "492fe111": { uses: "visits,accounts,locks", administers: "notes" },
  "8a2ee48e": { uses: "accounts,tenant-*,locks", administers: "notes" },
  "2ed8f48e": { uses: "accounts,seats,notes,files,locks/shop-*" },
  fe0d8e5f: { uses: "accounts,seats,notes,titles,polls,baskets,locks" },
};

/** The flags of `user set`. */
function permissionsOf(commit: string): string {
  const { uses, administers } = NEEDS[commit]!;
  return `--read ${uses} --write ${uses}${administers ? ` --admin ${administers}` : ""}`;
}

async function run(commit: string, step: string, cluster: string, cert: string): Promise<string> {
  const words = [...withTsx(fixturePath(commit, "program.ts")), step];
  const env = { ...process.env, COTERIE_CLUSTER: cluster, COTERIE_TLS_CERT: cert };
  return (await promisify(execFile)(process.execPath, words, { env, timeout: PATIENCE_MS })).stdout;
}

test.each(COMMITS)(
  "the program of %s fills a new cluster as a user with few permissions",
  async (commit) => {
    const cluster = await RealCluster.start(3);
    onTestFinished(() => cluster.stop());
    const teams = await Teams.begin(cluster, { app: permissionsOf(commit) });
    await run(commit, "write", cluster.addresses, teams.tlsOf("app").cert);
    // Some steps catch an error, and go on.
    for (const { id } of cluster.nodes) expect(cluster.log(id)).not.toContain("has no right to");
  },
);

test.each(COMMITS)(
  "the program of %s reads its stored data as a user with few permissions",
  async (commit) => {
    const directory = temporaryDirectory(DATA_PARENT);
    onTestFinished(() => directory.remove());
    execFileSync("tar", ["-xzf", fixturePath(commit, "data.tar.gz"), "-C", directory.path]);
    const data = join(directory.path, "data");
    const certs = join(data, "certs");
    const dev = new CoterieProcess(["dev", "--tls", "--json", "--base-port", "0", "--data", data]);
    try {
      const { nodes } = JSON.parse(await dev.firstLine()) as { nodes: { address: string }[] };
      const cluster = nodes.map(({ address }) => address).join(",");
      for (const words of [
        ["certs", "client", "app", "--dir", certs],
        [
          "user",
          "set",
          "app",
          ...permissionsOf(commit).split(" "),
          "--tls-cert",
          join(certs, "admin.crt"),
        ],
      ])
        await eventually(async () =>
          expect(await command(words, cluster)).toMatchObject({ code: 0 }),
        );
      for (const [step, output] of Object.entries({
        read: "expected.txt",
        resume: "expected-resume.txt",
      }))
        if (existsSync(fixturePath(commit, output)))
          expect(await run(commit, step, cluster, join(certs, "app.crt"))).toBe(
            fixture(commit, output),
          );
    } finally {
      dev.signal("SIGTERM");
      await dev.finished;
    }
  },
);

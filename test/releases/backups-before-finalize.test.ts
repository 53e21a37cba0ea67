// Until `upgrade finalize`, an operator may go back, and then has only the earlier release to restore a backup.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CoterieProcess, program } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { Teams } from "../support/teams.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";

const SETTINGS = ["--replicas-default", "1"];
const WRITES = [
  "bucket create notes --mode lww --ttl 1d --index byTag=tag",
  "bucket set notes --ttl 2d",
  "feed enable notes",
  'put notes a {"tag":"x"} --json-value --group g',
  "bucket create seats --mode linearizable",
  "put seats a ada",
  "put carts a milk",
  "incr hits a",
];

async function startWith(build: string): Promise<RealCluster> {
  const cluster = await RealCluster.start(1, SETTINGS, 1, () => build);
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function succeed(cluster: RealCluster, words: string[], build?: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(words, build ? { program: build } : {});
  expect(code, `${words.join(" ")}: ${stderr}`).toBe(0);
  return stdout;
}

test.skipIf(withoutRelease !== undefined)(
  "the last release restores the backups that this build makes of its upgraded cluster",
  async () => {
    const released = (await releasedBuild()).program;
    const cluster = await startWith(released);
    const teams = await Teams.begin(cluster, { nightly: "", shop: "" });
    await cluster.end("n1");
    cluster.programOf = () => program;
    await cluster.restart("n1");
    const users = ["user set nightly --backup", "user set shop --write notes,locks/shop-*"];
    for (const line of [...users, ...WRITES])
      await succeed(cluster, [...line.split(" "), ...teams.flagsOf("admin")]);

    const [plain, followed] = ["plain", "followed"].map((name) =>
      join(cluster.directory, name),
    ) as [string, string];
    const saving = ["backup", "--cluster", cluster.addresses, ...teams.flagsOf("nightly")];
    await succeed(cluster, [...saving, "--whole-cluster", plain]);
    const follower = new CoterieProcess([...saving, "--whole-cluster", followed, "--follow"]);
    await eventually(() => succeed(cluster, ["restore", followed, "--check"])).finally(() =>
      follower.signal("SIGTERM"),
    );
    await follower.finished;

    for (const [backup, build] of [plain, followed].flatMap(
      (each) =>
        [
          [each, released],
          [each, program],
        ] as const,
    )) {
      const target = await startWith(build);
      await succeed(target, ["restore", backup], build);
      for (const [words, value] of Object.entries({
        "notes a --group g": "x",
        "seats a": "ada",
        "carts a": "milk",
        "hits a": "1",
      }))
        expect(await succeed(target, ["get", ...words.split(" ")])).toContain(value);
      const listed = JSON.parse(await succeed(target, ["user", "list", "--json"])).users;
      expect(
        listed.map(({ backup = false, write }: { backup?: boolean; write: string[] }) => [
          backup,
          write,
        ]),
      ).toEqual([
        [true, []],
        [false, ["locks/shop-*", "notes"]],
      ]);
    }
  },
);

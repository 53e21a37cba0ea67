import { counter } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { Teams } from "../../support/teams.ts";

test("while TLS is optional, one run of a program is enough to log each permission that it lacks", async () => {
  const cluster = await RealCluster.start(1, ["--replicas-default", "1"]);
  onTestFinished(() => cluster.stop());
  cluster.options = [...cluster.options, "--tls-optional"];
  const teams = await Teams.begin(cluster, { job: "--write hits,locks/own", stranger: "" });
  await using admin = await teams.connect("admin");
  for (const name of ["prices", "invoices"]) await admin.bucket(name, { mode: "lww" }).put("k", 1);
  await (await admin.lock("first")).release();

  await using job = await teams.connect("job");
  for (const name of ["prices", "invoices"]) await job.bucket(name, { mode: "lww" }).get("k");
  expect(await job.bucket("hits", { type: counter() }).increment("k")).toMatchObject({ value: 1 });
  const locks = job.bucket("locks", { mode: "linearizable" });
  await locks.atomic().put("a", 1).put("own", 1).put("consumer/queue/3", 1).commit();
  await using stranger = await teams.connect("stranger");
  await stranger.bucket("prices", { mode: "lww" }).put("k", 2);

  const logged = (): string =>
    cluster
      .log("n1")
      .split("\n")
      .filter((line) => line.includes('"isEnforced":false'))
      .map((line) => JSON.parse(line).reason)
      .join("\n");
  for (const lack of [
    'job has no permission to read bucket "prices"',
    'job has no permission to read bucket "invoices"',
    'job has no permission to read bucket "hits", so its increments and updates will return no value',
    'job has no permission to write "locks/a"',
    'job has no permission to write "locks/consumer/queue/3"',
    'stranger has no permission to write bucket "prices"',
  ])
    await eventually(() => expect(logged()).toContain(lack));
  expect(logged()).not.toMatch(/write "locks\/own"|bucket "queue"/);
});

import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { expect, onTestFinished, test } from "vitest";
import { CoterieProcess, coterie } from "../support/coterie-process.ts";
import { RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import {
  containerIn,
  containerOf,
  imageVariables,
  nodeWithTls,
  objectsIn,
  withTls,
} from "./manifests.ts";

// A node with these settings is reached by other machines, so it could refuse them.
test("a node accepts the settings file for systemd, which has a certificate", async () => {
  const file = join(import.meta.dirname, "../../packaging/systemd/node.yaml");
  const { code, stdout, stderr } = await coterie(["node", "--config", file, "--print-config"]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(stdout).toContain("/etc/coterie/n1.crt");
});

test("a node accepts the settings of a pod with TLS", async () => {
  const { args, variables } = nodeWithTls("coterie-0");
  expect(variables).toMatchObject({ COTERIE_TLS_CERT: "/certs/coterie-0.crt" });
  const { code, stderr } = await coterie([...args, "--print-config"], { env: variables });
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
});

test("the container that people start by hand accepts only connections with TLS", async () => {
  const page = readFileSync(
    join(import.meta.dirname, "../../docs/reference/run-your-own-cluster.md"),
    "utf8",
  );
  const [command] = /^docker run [^`]+/m.exec(page)!;
  const given = [...command.matchAll(/--env (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]);
  const env = { ...imageVariables(), ...Object.fromEntries(given) };
  const { code, stdout, stderr } = await coterie(["node", "--print-config", "--json"], { env });
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(JSON.parse(stdout)).toMatchObject({
    insecure: { value: false },
    "tls-cert": { value: "/certs/n1.crt" },
    listen: { value: "10.0.0.1:7400" },
  });
});

test("each way in which Prometheus finds the pods leads to the port of their metrics", () => {
  const { metadata, spec } = objectsIn("statefulset.yaml")[0].spec.template;
  const { variables } = containerOf("statefulset.yaml", "StatefulSet", "coterie-0");
  const port = Number(variables["COTERIE_STATUS_LISTEN"]!.split(":").at(-1));
  expect(metadata.annotations).toMatchObject({ "prometheus.io/port": `${port}` });

  const monitor = objectsIn("pod-monitor.yaml")[0].spec;
  expect(metadata.labels).toMatchObject(monitor.selector.matchLabels);
  const name = monitor.podMetricsEndpoints[0].port;
  expect(spec.containers[0].ports).toContainEqual({ name, containerPort: port });

  const page = readFileSync(join(import.meta.dirname, "../../docs/kubernetes.md"), "utf8");
  const [, portName, serviceName] = /names: \[_(\w+)\._tcp\.([\w-]+)\./.exec(page)!;
  const service = objectsIn("services.yaml").find((each) => each.metadata.name === serviceName);
  expect(service.spec).toMatchObject({ clusterIP: "None", publishNotReadyAddresses: true });
  expect(service.spec.ports).toContainEqual(expect.objectContaining({ name: portName, port }));
});

test("the job for backups saves the whole cluster to its volume, in a directory with its name, also if it runs twice", async () => {
  const cluster = await RealCluster.start(1);
  try {
    const { args, variables } = containerOf("backup.yaml", "CronJob", "monday");
    expect(variables).toMatchObject({ COTERIE_CLUSTER: "coterie:7400", JOB: "monday" });
    const volume = join(cluster.directory, "backups");
    const here = args.map((word) => word.replace("/backups", volume));
    const { code, stdout } = await cluster.run(here);
    expect(code).toBe(0);
    expect(stdout).toContain(` saved to ${join(volume, "monday")} in `);
    const again = await cluster.run(here);
    expect(again).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("the complete backup"),
    });
    // Without the flag, a job that always names the same directory must not pass for a new backup.
    expect(await cluster.run(here.filter((word) => word !== "--once"))).toMatchObject({ code: 2 });
    appendFileSync(join(volume, "monday/rows-00"), "x");
    expect((await cluster.run(here)).stderr).toContain("rows-00 is damaged");
  } finally {
    await cluster.stop();
  }
});

test("the unit and the manifest of a following backup run one command, which waits for its cluster until SIGTERM", async () => {
  const pod = containerIn(withTls(objectsIn("following-backup.yaml")[1]), "backup");
  expect(pod.variables).toMatchObject({
    COTERIE_CLUSTER: "coterie:7400",
    COTERIE_TLS_CERT: "/certs/admin.crt",
  });
  const unit = readFileSync(
    join(import.meta.dirname, "../../packaging/systemd/coterie-backup.service"),
    "utf8",
  );
  const writable = /^ReadWritePaths=(.+)$/m.exec(unit)![1]!;
  const argsIn = (volume: string): string[] =>
    pod.args.map((word) => word.replace("/backups", volume));
  expect(unit).toContain(`\nExecStart=/usr/bin/env coterie ${argsIn(writable).join(" ")}\n`);

  const volume = temporaryDirectory();
  onTestFinished(volume.remove);
  const [port] = await freePorts(1);
  const args = [...argsIn(volume.path), "--cluster", `127.0.0.1:${port}`, "--timeout-ms", "200"];
  const follower = new CoterieProcess(args);
  onTestFinished(() => follower.signal("SIGKILL"));
  expect(await follower.firstLine()).toContain("waiting for the cluster");
  expect(await coterie(args)).toMatchObject({ code: 2, stderr: expect.stringContaining("in use") });
  follower.signal("SIGTERM");
  expect(await follower.finished).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("stopped"),
  });
});

test("the pod for a restore has the volume, the certificate and the network of the follower, and needs no cluster", () => {
  const [follower, restorer] = objectsIn("following-backup.yaml").slice(1).map(withTls);
  const { volumes, securityContext, containers } = follower.spec.template.spec;
  const [{ image, env, volumeMounts }] = containers;
  expect(restorer.spec).toMatchObject({
    replicas: 0,
    template: {
      metadata: { labels: { "coterie-client": "true" } },
      spec: {
        volumes,
        securityContext,
        containers: [{ image, env, volumeMounts, command: ["sleep", "infinity"] }],
      },
    },
  });
});

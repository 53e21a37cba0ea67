import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CoterieProcess, command } from "../support/coterie-process.ts";
import { RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import {
  type Container,
  composeContainers,
  composeServices,
  containerIn,
  objectsIn,
  withTls,
} from "./manifests.ts";
import { commandsOf, pasteIn } from "./page.ts";

const KEY = "/v1/buckets/carts/keys/ada";
const PROBES = ["startupProbe", "livenessProbe", "readinessProbe"];
const [deployment, service, policy, budget] = objectsIn("gateway.yaml");
/** Stands for the port 9400 of the gateway that was started last. */
let metricsPort: number;

/** Runs the gateway of a container until the test ends, at a free port in place of `port`. Returns the free port. */
async function start(
  { args, variables }: Container,
  port: number,
  cluster: string,
): Promise<number> {
  // 127.1 is short for 127.0.0.1. The gateway does not know that, so it asks for the flags that other machines need.
  const listen = new RegExp(`^--listen=(\\[::\\]|0\\.0\\.0\\.0):${port}$`);
  expect(args).toContainEqual(expect.stringMatching(listen));
  metricsPort = (await freePorts(1))[0]!;
  const here = args.map((word) =>
    word.replace(listen, "--listen=127.1:0").replace("=[::]:9400", `=127.0.0.1:${metricsPort}`),
  );
  const gateway = new CoterieProcess(here, { env: { ...variables, COTERIE_CLUSTER: cluster } });
  onTestFinished(async () => {
    gateway.signal("SIGTERM");
    expect((await gateway.finished).code).toBe(0);
  });
  return Number(new URL(await gateway.firstLine()).port);
}

async function send(options: https.RequestOptions, body?: string): Promise<[number, string]> {
  const { request } = options.protocol === "https:" ? https : http;
  const sent = request({ host: "127.0.0.1", agent: false, ...options }).end(body);
  const [answer] = await once(sent, "response");
  return [answer.statusCode, await text(answer)];
}

/** Starts the gateway of a Deployment, and sends its probes. A kubelet has no token, and checks no certificate. */
async function startPod(manifest: typeof deployment, cluster: string, root = ""): Promise<number> {
  const [container] = manifest.spec.template.spec.containers;
  const { args, variables } = containerIn(manifest, "coterie-gateway");
  const mounted = (word: string): string => word.replace(/(?<=^|=)\/(?=certs|https)/, `${root}/`);
  const values = Object.entries(variables).map(([name, value]) => [name, mounted(value)]);
  const here = { args: args.map(mounted), variables: Object.fromEntries(values) };
  const port = await start(here, service.spec.ports[0].port, cluster);
  for (const probe of PROBES) {
    const { path, port: name, scheme = "HTTP" } = container[probe].httpGet;
    expect(container.ports).toContainEqual({ name, containerPort: service.spec.ports[0].port });
    const protocol = `${scheme.toLowerCase()}:`;
    expect(await send({ protocol, port, path, rejectUnauthorized: false })).toEqual([
      200,
      '{"ok":true}',
    ]);
  }
  return port;
}

describe("without TLS", () => {
  let cluster: RealCluster;
  beforeAll(async () => {
    cluster = await RealCluster.start(1);
  });
  afterAll(() => cluster?.stop());

  /** Writes and reads a key under each of these names of the gateway. */
  async function expectNames(port: number, names: readonly string[]): Promise<void> {
    for (const name of names) {
      const to = { port, path: KEY, headers: { host: `${name}:7470` } };
      expect(await send({ ...to, method: "PUT" }, name)).toEqual([200, expect.any(String)]);
      expect(await send(to)).toEqual([200, name]);
    }
    expect((await send({ port, path: KEY, headers: { host: "shop.example" } }))[0]).toBe(403);
  }

  test("the gateway of compose.yaml is healthy, and serves the host and other containers, if they have its token", async () => {
    const { ports, healthcheck, volumes } = composeServices()["gateway"]!;
    expect(ports).toEqual(["127.0.0.1:7470:7470"]);
    expect(volumes).toEqual(["gateway:/data"]);
    const container = composeContainers().get("gateway")!;
    const mounted = container.args.map((word) => word.replace("=/data/", `=${cluster.directory}/`));
    const port = await start({ ...container, args: mounted }, 7470, cluster.addresses);
    const [, program, ...args] = healthcheck.test.map((word) =>
      word.replace(":7470/", `:${port}/`),
    );
    expect(args.join()).toContain(`:${port}/readyz`);
    expect(spawnSync(program!, args).status).toBe(0);
    const file = join(cluster.directory, "token");
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const authorization = `Bearer ${readFileSync(file, "utf8").trim()}`;
    for (const host of ["localhost:7470", "gateway:7470"]) {
      const put = { port, path: KEY, method: "PUT" };
      expect((await send({ ...put, headers: { host } }, "a"))[0]).toBe(401);
      expect((await send({ ...put, headers: { host, authorization } }, "a"))[0]).toBe(200);
    }
  });

  test("a gateway's pod passes its probes, and answers to each name of its service", async () => {
    const port = await startPod(deployment, cluster.addresses);
    const endings = ["", ".default", ".default.svc", ".default.svc.cluster.local"];
    await expectNames(
      port,
      endings.map((ending) => service.metadata.name + ending),
    );
  });
});

const hasOpenSsl = /^OpenSSL [3-9]/.test(String(spawnSync("openssl", ["version"]).stdout));

test.runIf(hasOpenSsl)(
  "with the secrets of the manual, a pod needs HTTPS and the token, and is no administrator (needs OpenSSL 3)",
  async () => {
    const directory = temporaryDirectory();
    onTestFinished(directory.remove);
    const file = (...path: string[]): string => join(directory.path, ...path);
    const prepare = commandsOf("Prepare").replaceAll(/^docker .*\n/gm, "");
    const calls = pasteIn(directory.path, prepare + commandsOf("HTTP gateways"));
    expect(readdirSync(file("certs")).join()).not.toMatch(/gateway|ca\.key/);
    const cwd = import.meta.dirname;
    expect(spawnSync("git", ["check-ignore", "../../gateway/tokens"], { cwd }).status).toBe(0);

    const manifest = withTls(deployment);
    const { containers, volumes } = manifest.spec.template.spec;
    for (const { name, mountPath } of containers[0].volumeMounts) {
      const { secretName } = volumes.find((each: { name: string }) => each.name === name).secret;
      const call = calls.find(
        (each) => each.startsWith("create secret") && each.includes(` ${secretName} `),
      )!;
      mkdirSync(file("pod", mountPath), { recursive: true });
      for (const [, flag, source] of call.matchAll(/--([\w-]+)=(\S+)/g)) {
        const target = { cert: "tls.crt", key: "tls.key" }[flag!] ?? "";
        cpSync(file(source!), file("pod", mountPath, target), { recursive: true });
      }
    }

    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const certificate = ["--tls-cert", file("certs/coterie-0.crt")];
    const alone = "node --init --init-wait-ms 0 --partitions 8 --replicas-default 1".split(" ");
    const place = ["--listen", address, "--data", file("data")];
    const node = new CoterieProcess([...alone, ...place, ...certificate]);
    onTestFinished(async () => {
      node.signal("SIGKILL");
      await node.finished;
    });
    await node.firstLine();
    const grant = calls.find((each) => each.includes(" user set "))!.split("-- coterie ")[1]!;
    expect(await command([...grant.split(" "), ...certificate], address)).toMatchObject({
      code: 0,
    });
    const port = await startPod(manifest, address, file("pod"));

    const [scrape] = objectsIn("gateway-monitor.yaml")[0].spec.podMetricsEndpoints;
    const ca = readFileSync(file("https/tls.crt"));
    const stranger = { protocol: "https:", port, path: KEY, ca, servername: service.metadata.name };
    const authorization = `Bearer ${readFileSync(file("gateway/tokens"), "utf8").trim()}`;
    const client = { ...stranger, headers: { authorization } };
    expect(await send({ ...client, method: "PUT" }, "milk")).toEqual([200, expect.any(String)]);
    expect(await send(client)).toEqual([200, "milk"]);
    expect((await send(stranger))[0]).toBe(401);
    expect(
      (await send({ ...client, path: "/v1/buckets/wages/keys/ada", method: "PUT" }, "1"))[0],
    ).toBe(403);
    expect(containers[0].ports).toContainEqual({ name: scrape.port, containerPort: 9400 });
    const [, metrics] = await send({ port: metricsPort, path: "/metrics" });
    expect(metrics).toContain("coterie_http_requests_total");
    expect((await send({ port: metricsPort, path: KEY }))[0]).toBe(404);
  },
);

test("each selector matches either nodes or gateways, and gateways admit no client that the nodes refuse", () => {
  const labelsOf = (owner: typeof deployment) => owner.spec.template.metadata.labels;
  const [statefulSet] = objectsIn("statefulset.yaml");
  const matched = ({ spec }: typeof deployment): string[] => {
    const selector = spec.podSelector ?? spec.selector;
    const wanted = Object.entries(selector.matchLabels ?? selector);
    return [statefulSet, deployment]
      .filter((owner) => wanted.every(([name, value]) => labelsOf(owner)[name] === value))
      .map(({ kind }) => kind);
  };
  const files = [
    "services.yaml",
    "disruption-budget.yaml",
    "pod-monitor.yaml",
    "network-policy.yaml",
  ];
  for (const each of [statefulSet, ...files.flatMap(objectsIn)])
    expect(matched(each)).toEqual(["StatefulSet"]);
  for (const each of [deployment, service, policy, budget, ...objectsIn("gateway-monitor.yaml")])
    expect(matched(each)).toEqual(["Deployment"]);

  const [, clients] = objectsIn("network-policy.yaml")[0].spec.ingress[0].from;
  expect(labelsOf(deployment)).toMatchObject(clients.podSelector.matchLabels);
  expect(policy.spec.ingress).toEqual([
    { ports: [{ port: 7470 }], from: [clients] },
    { ports: [{ port: 9400 }] },
  ]);
});

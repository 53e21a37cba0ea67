import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CoterieProcess } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { composeContainers, containerOf } from "./manifests.ts";
import { Pod } from "./pod.ts";
import { PodNetwork } from "./pod-network.ts";
import { StatefulSet } from "./stateful-set.ts";

// It takes minutes, so it is a proof: `npm run proof -- kubernetes`.
const isProof = process.env["COTERIE_PROOFS"] === "1";
const skipped = isProof ? "" : " (skipped: it is one of the long proofs)";

/**
 * Runs what packaging/kubernetes would run: the same programs with the same environment, names and probes. A pod has an
 * address of its own, which changes with each start. There is no Kubernetes and no container engine.
 */
describe.runIf(isProof)(`the manifests for Kubernetes${skipped}`, () => {
  const directory = temporaryDirectory();
  let network: PodNetwork;
  let nodes: StatefulSet;
  let client: CoterieProcess;

  beforeAll(() => {
    // A proof that cannot run must not count as passed.
    const whyNot = PodNetwork.whyNot();
    if (whyNot !== undefined) throw new Error(`this proof ${whyNot}`);
    network = new PodNetwork(directory.path);
    nodes = new StatefulSet(network, directory.path);
  });

  afterAll(async () => {
    client?.signal("SIGKILL");
    await nodes?.scale(0);
    network?.close();
    directory.remove();
  });

  /** Starts the job that creates the cluster. With few partitions, data moves in a moment. */
  const initJob = (...more: string[]): Pod => {
    const name = "coterie-init";
    const { args, variables } = containerOf("init-job.yaml", "Job", name);
    const container = { args: [...args, "--partitions", "8", ...more], variables };
    return new Pod({ name, container, network, volumes: directory.path });
  };

  /** Waits until the gateway of a pod is ready, and writes and reads a key through it. */
  const expectGateway = async ({ address }: Pod, tokenFile?: string): Promise<void> => {
    const url = `http://${address}:7470`;
    await eventually(async () => expect((await fetch(`${url}/readyz`)).status).toBe(200));
    const token = tokenFile && readFileSync(tokenFile, "utf8").trim();
    const headers = token ? { authorization: `Bearer ${token}` } : {};
    const key = `${url}/v1/buckets/carts/keys/ada`;
    await eventually(async () =>
      expect((await fetch(key, { method: "PUT", headers, body: "milk" })).status).toBe(200),
    );
    expect(await (await fetch(key, { headers })).text()).toBe("milk");
  };

  test("three pods and the job, all started at once, form one cluster", async () => {
    const job = initJob("--json");
    await nodes.scale(3);
    const { stdout, stderr } = await job.finished();
    expect(stderr).toBe("");
    const owners = ["coterie-0", "coterie-1", "coterie-2"];
    expect(JSON.parse(stdout)).toMatchObject({ existed: false, owners });
    await nodes.ready();
  });

  test("a gateway finds the nodes through their service, and ends in order", async () => {
    const name = "coterie-gateway";
    const container = containerOf("gateway.yaml", "Deployment", name);
    const gateway = new Pod({ name, container, network, volumes: directory.path });
    await expectGateway(gateway);
    gateway.signal("SIGTERM");
    expect((await gateway.finished()).code).toBe(0);
  });

  test("a client writes on while each pod gets another address, and one has lost its volume", async () => {
    client = new CoterieProcess(["--import", "tsx", join(import.meta.dirname, "client.ts")], {
      via: network.add("client").via,
      program: process.execPath,
      cwd: join(import.meta.dirname, "../.."),
      env: { COTERIE_CLUSTER: "coterie:7400" },
    });
    await client.firstLine();
    for (const index of [0, 1, 2]) {
      const { address } = nodes.pods[index]!;
      // The next pod is replaced when this one is ready again. So its data must be back by then.
      await nodes.replace(index, { isVolumeLost: index === 1 });
      expect(nodes.pods[index]!.address).not.toBe(address);
    }
  });

  test("five pods share the data, and after `ring leave` three have all of it again", async () => {
    await nodes.scale(5);
    await nodes.ready();
    for (const change of ["join", "leave"]) {
      const done = await nodes.pods[0]!.exec("ring", change, "coterie-3", "coterie-4");
      expect(done).toMatchObject({ code: 0 });
    }
    await nodes.scale(3);
  });

  test("the client reads every acknowledged write, and none has failed", async () => {
    client.signal("SIGTERM");
    const { stdout } = await client.finished;
    const result = JSON.parse(stdout.trim().split("\n").at(-1)!);
    expect(result).toMatchObject({ failures: [], lost: [] });
    expect(result.acknowledged).toBeGreaterThan(100);
  });

  test("the job may run again", async () => {
    const { stdout } = await initJob("--json").finished();
    expect(JSON.parse(stdout)).toMatchObject({ existed: true });
  });

  test("a job that waits for a pod ends when its own pod is deleted", async () => {
    const job = initJob("--cluster", "coterie-9.coterie-nodes:7400");
    await eventually(() => expect(job.log).toMatch(/^waiting for coterie-9/));
    job.signal("SIGTERM");
    expect((await job.finished()).code).toBe(143);
  });

  test("the containers of compose.yaml create their cluster without a job", async () => {
    await nodes.scale(0);
    const pods = [...composeContainers()].map(([name, container]) => {
      const pod = new Pod({ name, container, network, volumes: directory.path });
      network.name(`${name}.default.svc`, [pod.address]);
      return pod;
    });
    for (const pod of pods.slice(0, -1)) await pod.ready();
    await expectGateway(pods.at(-1)!, join(pods.at(-1)!.volume, "token"));
    const { stdout } = await pods[0]!.exec("status", "--json");
    const status = JSON.parse(stdout) as { nodes: { id: string; owner: boolean }[] };
    expect(status.nodes.map(({ id, owner }) => [id, owner])).toEqual([
      ["n1", true],
      ["n2", true],
      ["n3", true],
    ]);
    for (const pod of pods) pod.signal("SIGTERM");
    for (const pod of pods) expect((await pod.finished()).code).toBe(0);
  });
});

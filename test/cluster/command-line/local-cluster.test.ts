import { spawn } from "node:child_process";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { ClusterNotWhole, freePorts, LocalCluster } from "@coterie/local-cluster";
import { afterAll, expect, test } from "vitest";
import { program } from "../../support/coterie-process.ts";
import { PATIENCE_MS } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

async function specOf(id: string) {
  const [port] = await freePorts(1);
  const dataDirectory = join(directory.path, id);
  return { id, address: `127.0.0.1:${port}`, dataDirectory, logFile: `${dataDirectory}.log` };
}

test("a node that dies is started again, and left alone when it dies at every start", async () => {
  let command = program;
  const told: string[] = [];
  let isOver = (): void => {};
  const over = new Promise<void>((resolve) => {
    isOver = resolve;
  });
  const cluster: LocalCluster = new LocalCluster({
    specs: [await specOf("mortal")],
    program: () => [command],
    founding: { owners: 1, settings: ["--init-wait-ms", "0"] },
    restart: { afterMs: 10, failedStartsMax: 2 },
    events: {
      back: () => {
        told.push("back");
        command = "false";
        cluster.node("mortal").signal("SIGKILL");
      },
      died: (_, reason) => void told.push(reason),
      gaveUp: () => {
        told.push("gave up");
        isOver();
      },
    },
  });
  await cluster.start(PATIENCE_MS);
  cluster.node("mortal").signal("SIGKILL");
  await over;
  await cluster.stop();
  const killed = "it was ended by SIGKILL";
  const failed = "it ended with exit code 1";
  expect(told).toEqual([killed, "back", killed, failed, failed, "gave up"]);
});

test("a node that is started while it is being stopped begins anew, and has not died", async () => {
  const deaths: string[] = [];
  const cluster = new LocalCluster({
    specs: [await specOf("restless")],
    program: () => [program],
    founding: { owners: 1, settings: ["--init-wait-ms", "0"] },
    restart: { afterMs: 10, failedStartsMax: 2 },
    events: { died: (_, reason) => void deaths.push(reason) },
  });
  await cluster.start(PATIENCE_MS);
  const node = cluster.node("restless");
  const { pid } = node;
  const stopped = node.stop("SIGKILL");
  node.start();
  expect(await stopped).toMatchObject({ signal: "SIGKILL" });
  expect(await node.served()).toBeUndefined();
  expect(node.pid).not.toBe(pid);
  expect(deaths).toEqual([]);
  await cluster.stop();
});

test("a cluster that does not come up says which node ended, and why", async () => {
  const [well, ill] = [await specOf("well"), await specOf("ill")];
  const cluster = new LocalCluster({
    specs: [well, ill],
    program: ({ id }) => (id === "ill" ? ["false"] : [program]),
    founding: { owners: 2 },
  });
  const failure = await cluster.start(PATIENCE_MS).catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(ClusterNotWhole);
  expect(String(failure)).toContain("node ill did not start: it ended with exit code 1");
  await cluster.stop();
  expect(cluster.node("well").pid).toBeUndefined();
});

test("to stop a node whose program is not there ends no other process", async () => {
  const spec = { ...(await specOf("missing")), logFile: join(directory.path, "missing.log") };
  const script = `
    import { LocalCluster } from "@coterie/local-cluster";
    const specs = [${JSON.stringify(spec)}];
    const program = () => ["/no/such/program"];
    const node = new LocalCluster({ specs, program, founding: "over" }).nodes[0];
    node.start();
    node.signal("SIGCONT");
    await node.stop();
    console.log("still here");`;
  // A process group of its own, which a signal to the whole group does not leave.
  const child = spawn(process.execPath, ["--input-type=module", "--eval", script], {
    cwd: import.meta.dirname,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  expect(await text(child.stdout)).toBe("still here\n");
});

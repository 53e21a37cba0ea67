// Nodes, commands and the SDK with name servers that are slow or silent. The test replaces /etc/resolv.conf, so it
// starts itself again in a network and a mount namespace of its own.
import { execFile, spawnSync } from "node:child_process";
import { lookup } from "node:dns/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { connect } from "@coterie/client";
import { adminClient } from "@coterie/transport-grpc";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { FaultyProxy } from "../../failures/faulty-proxy.ts";
import { CoterieProcess, coterie } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { NameServers, NO_SUCH_NAME, SERVER_FAILURE } from "../../support/name-servers.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

const UNSHARE = ["-rnm", "sh", "-c", 'ip link set lo up && exec "$@"', "-"];
const NEVER = Number.POSITIVE_INFINITY;
const run = promisify(execFile);

if (process.env["TEST_IS_ISOLATED"] === undefined) {
  const canIsolate = spawnSync("unshare", [...UNSHARE, "true"]).status === 0;
  test.skipIf(!canIsolate)(
    "a slow or silent name harms only its own node (needs Linux)",
    async () => {
      const vitest = [
        "node_modules/vitest/vitest.mjs",
        "run",
        "cluster/cluster/host-names.test.ts",
      ];
      const options = {
        cwd: new URL("../..", import.meta.url),
        env: { ...process.env, TEST_IS_ISOLATED: "1" },
      };
      const { stdout } = await run(
        "unshare",
        [...UNSHARE, process.execPath, ...vitest],
        options,
      ).catch((error) => {
        throw new Error(`${error.stdout}${error.stderr}`);
      });
      expect(stdout).toMatch(/passed/);
    },
  );
} else {
  describe("with name servers of its own", inIsolation);
}

function inIsolation(): void {
  const directory = temporaryDirectory();
  let servers: NameServers;
  let cluster: RealCluster;

  beforeAll(async () => {
    servers = await NameServers.start(
      directory.path,
      "other.test shop.test",
      "127.0.0.1 localhost listed gone-but-listed\n",
    );
    const places = [1, 2, 3].map((i) => {
      servers.records.set(`db${i}.test`, ["127.0.0.1"]);
      return { listen: `127.0.0.1:750${i}`, advertise: `db${i}.test:750${i}`, via: [] };
    });
    cluster = await RealCluster.startAt(places, ["--insecure"]);
  });
  afterEach(() => {
    servers.delayMs = () => 0;
    servers.errorOf = () => undefined;
    servers.setOptions("");
  });
  afterAll(async () => {
    await cluster.stop();
    servers.close();
    directory.remove();
  });

  /** The id of the node that answers at this host and the port of n1, or the error. */
  async function answerAt(host: string, timeoutMs = PATIENCE_MS): Promise<string> {
    const client = adminClient(`${host}:7501`, { timeoutMs });
    const result = await client.getStatus({});
    client.close();
    return result.type === "ok" ? result.response.answeredBy : result.error.message;
  }

  test("/etc/hosts and localhost need no name server", async () => {
    servers.delayMs = () => NEVER;
    expect([await answerAt("listed"), await answerAt("localhost")]).toEqual(["n1", "n1"]);
  });

  test("a name is found in a search domain, and the one of its addresses that answers is used", async () => {
    servers.records.set("many.shop.test", ["::1", "127.0.0.9", "127.0.0.1"]);
    expect(await answerAt("many")).toBe("n1");
  });

  test("an address of IPv4 is used although it comes after one of IPv6", async () => {
    servers.records.set("both.test", ["::1", "127.0.0.1"]);
    servers.delayMs = (_, __, isIpv6) => (isIpv6 ? 0 : 120);
    expect(await answerAt("both.test")).toBe("n1");
  });

  /** Starts a node that is new, at an address that has this port. `all.test` leads first to it, and last to n1. */
  async function startNewNode(port: number, ...flags: string[]) {
    const ips = [1, 2, 3, 4, 5].map((last) => `127.0.0.${last}`);
    servers.records.set("all.test", ips);
    const own = { host: ips[0]!, port };
    const targets = [own, own, own, { ...own, port: 7501 }];
    const proxies = await Promise.all(
      targets.map((to, i) => FaultyProxy.before(to, ips[i + 1]!, { port })),
    );
    const data = join(directory.path, `new${port}`);
    const words = `node --id new${port} --listen 127.0.0.1:${port} --data ${data} --json`;
    const node = new CoterieProcess([...words.split(" "), ...flags]);
    onTestFinished(async () => {
      node.signal("SIGTERM");
      await node.finished;
      for (const proxy of proxies) proxy.close();
    });
    return node;
  }

  test.each(["is in no cluster", "hangs"])(
    "clients reach the member behind a name whose first node %s",
    async (state) => {
      const port = state === "hangs" ? 7504 : 7505;
      const node = await startNewNode(port, "--join", "127.0.0.1:1");
      await eventually(() => expect(node.stdout + node.stderr).toMatch(/no cluster yet/));
      if (state === "hangs") node.signal("SIGSTOP");
      try {
        const address = `all.test:${port}`;
        const listed = await coterie([
          "bucket",
          "list",
          "--cluster",
          address,
          "--timeout-ms",
          `${PATIENCE_MS}`,
        ]);
        expect(listed).toMatchObject({ code: 0 });
        await using store = await connect(address, {
          discover: false,
          connectTimeoutMs: PATIENCE_MS,
        });
        await store.bucket("b", { merge: "lww" }).put("k", 1, { timeoutMs: PATIENCE_MS });
      } finally {
        node.signal("SIGCONT");
      }
    },
  );

  test("a changed address is used, and the last one serves while DNS is silent", async () => {
    servers.records.set("moves.test", ["127.0.0.9"]);
    expect(await answerAt("moves.test")).toMatch(/ECONNREFUSED 127.0.0.9/);
    servers.records.set("moves.test", ["127.0.0.1"]);
    await eventually(async () => expect(await answerAt("moves.test")).toBe("n1"));
    servers.delayMs = () => NEVER;
    expect(await answerAt("moves.test")).toBe("n1");
  });

  test("the last address serves while the first name server fails and the second does not know the name", async () => {
    servers.records.set("inner.shop.test", ["127.0.0.1"]);
    expect(await answerAt("inner")).toBe("n1");
    servers.errorOf = (server) => (server === 0 ? SERVER_FAILURE : NO_SUCH_NAME);
    await expect(lookup("inner")).rejects.toMatchObject({ code: "ENOTFOUND" });
    expect([await answerAt("inner"), await answerAt("inner")]).toEqual(["n1", "n1"]);
  });

  test("a machine without IPv6 asks for no such address", async () => {
    // The resolver does not count 127.0.0.1 and ::1 as addresses of the machine.
    await run("ip", ["address", "add", "192.0.2.1/32", "dev", "lo"]);
    onTestFinished(
      async () => void (await run("ip", ["address", "del", "192.0.2.1/32", "dev", "lo"])),
    );
    servers.records.set("four.test", ["127.0.0.1"]);
    const kinds = new Set<string>();
    servers.delayMs = (name, _, isIpv6) => {
      if (name === "four.test") kinds.add(isIpv6 ? "IPv6" : "IPv4");
      return 0;
    };
    expect(await answerAt("four.test")).toBe("n1");
    expect([...kinds]).toEqual(["IPv4"]);
  });

  test("the errors of calls, commands and the SDK name DNS", async () => {
    servers.delayMs = () => NEVER;
    expect(await answerAt("mute.test", 200)).toBe("DNS has not answered for the name mute.test");
    await expect(connect("mute.test:1", { connectTimeoutMs: 300 })).rejects.toThrow(
      /DNS has not answered/,
    );
    for (const words of [["status"], ["get", "b", "k"]]) {
      const { stderr } = await cluster.run([
        ...words,
        "--cluster",
        "mute.test:1",
        "--timeout-ms",
        "500",
      ]);
      expect(stderr).toMatch(/DNS has not answered/);
    }
  });

  /** Returns a list of addresses: so many whose lookups outlast the test, and then n1 under the name `host`. */
  function afterSilentNames(count: number, host: string): string {
    servers.delayMs = (name) => (name.startsWith("gone") ? NEVER : 0);
    servers.setOptions("timeout:30 attempts:5");
    const silent = Array.from({ length: count }, (_, i) => `gone${i}.test:1`);
    return [...silent, `${host}:7501`].join();
  }

  /** Returns what a program prints. It does not wait for the lookups that still run at its end. */
  async function printedBy(code: string): Promise<string> {
    const program = `
      const { connect } = await import("@coterie/client");
      ${code}
      process.kill(process.pid, "SIGINT");`;
    const options = { timeout: PATIENCE_MS, env: { ...process.env, UV_THREADPOOL_SIZE: "64" } };
    const ended = await run(
      process.execPath,
      ["--input-type=module", "-e", program],
      options,
    ).catch((error) => error);
    expect(ended).toMatchObject({ signal: "SIGINT" });
    return ended.stdout;
  }

  test.each([
    ["in DNS", "db1.test"],
    ["in a search domain", "short"],
    ["in /etc/hosts", "gone-but-listed"],
  ])(
    "with more threads, silent names hold up neither a seed %s nor the lookups of the program",
    async (_, host) => {
      for (const name of ["payments.test", "short.shop.test"])
        servers.records.set(name, ["127.0.0.1"]);
      const printed = await printedBy(`
      await connect("${afterSilentNames(20, host)}", { discover: false, connectTimeoutMs: ${PATIENCE_MS} });
      console.log((await (await import("node:dns/promises")).lookup("payments.test")).address);`);
      expect(printed).toBe("127.0.0.1\n");
    },
  );

  test.each([
    [2, "status", /n1/],
    [20, "status", /n1/],
    [2, "put silent k v", /./],
  ])(
    "after %i silent names, the command %s reaches the healthy one",
    async (count, words, printed) => {
      const flags = [
        "--cluster",
        afterSilentNames(count, "db1.test"),
        "--timeout-ms",
        `${PATIENCE_MS}`,
      ];
      const command = new CoterieProcess([...words.split(" "), ...flags]);
      onTestFinished(() => command.signal("SIGKILL"));
      await eventually(() => expect(command.stdout).toMatch(printed));
    },
  );

  test("if each lookup takes longer than an attempt to connect, commands work and a restarted node takes writes", async () => {
    await cluster.end("n3");
    for (const i of [1, 2, 3, 4]) servers.records.set(`slow${i}.test`, ["127.0.0.1"]);
    servers.setOptions("timeout:10");
    servers.delayMs = () => 4_000;
    const status = cluster.run([
      "status",
      "--cluster",
      "slow1.test:7501,slow2.test:7501,slow3.test:7501,slow4.test:7501",
      "--timeout-ms",
      "12000",
    ]);
    await cluster.restart("n3");
    await using store = await connect(cluster.node("n3").address, {
      discover: false,
      connectTimeoutMs: PATIENCE_MS,
    });
    await eventually(() => store.bucket("b", { merge: "lww" }).put("k", 1, { w: 3 }));
    expect(await status).toMatchObject({ code: 0 });
  });

  test("a node that cannot look up the others says so, advises no ring change, and recovers with DNS", async () => {
    await cluster.end("n3");
    servers.delayMs = () => NEVER;
    await cluster.restart("n3");
    const ofN3 = ["--cluster", cluster.node("n3").address];
    const { stdout } = await eventually(async () => {
      const status = await cluster.run(["status", ...ofN3]);
      expect(status.stdout).toMatch(
        /n3 does not reach most nodes.* On n3, DNS has not answered for the name db[12].test/,
      );
      return status;
    });
    const { stdout: ofRing } = await cluster.run(["ring", "status", ...ofN3]);
    expect(stdout + ofRing).not.toMatch(/replace|remove|force|Start n|Give up/);
    servers.delayMs = () => 0;
    await cluster.settled();
  });

  test("a node joins through a name that stands after many silent names", async () => {
    const node = await startNewNode(7507, "--join", afterSilentNames(20, "db1.test"));
    onTestFinished(() => node.signal("SIGKILL"));
    await eventually(() => expect(node.stdout + node.stderr).toMatch(/joined the cluster/));
  });

  test("a node that may create a cluster joins the one behind a name that leads first to itself", async () => {
    const node = await startNewNode(7506, "--init", "--join", "all.test:7506");
    await eventually(() =>
      expect(node.stdout + node.stderr).toMatch(/(joined the|created a) cluster/),
    );
    expect(node.stdout + node.stderr).toMatch(/joined the cluster/);
  });
}

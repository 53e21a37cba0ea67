// Certificates that OpenSSL has signed, by the recipe in the manual. Skipped without OpenSSL 3.
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runHere } from "../../../apps/cli/test/run-here.ts";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";

const hasOpenSsl = /^OpenSSL [3-9]/.test(String(spawnSync("openssl", ["version"]).stdout));
const hasPrlimit = spawnSync("prlimit", ["--version"]).status === 0;
const manual = readFileSync(
  new URL("../../../docs/reference/security.md", import.meta.url),
  "utf8",
);
const recipe = /## Use your own authority.*?```sh\n(.*?)```/s.exec(manual)![1]!;
const AUTHORITY = `authority() {
  name=$1 days=$2 constraints=$3; shift 3
  openssl req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $name.key \\
    -out $name.crt -subj /CN=$name -days $days -addext basicConstraints=critical,$constraints "$@"
}`;

let directory: string;
const processes: CoterieProcess[] = [];
const file = (name: string): string => join(directory, name);

/** Runs a script that may use the function `sign` of the recipe. */
function shell(script: string): void {
  const sign = /^sign\(\).*?^}/ms.exec(recipe)![0];
  execFileSync("sh", ["-ec", [AUTHORITY, sign, script].join("\n")], {
    cwd: directory,
    stdio: "pipe",
  });
}

async function startNode(id: string, ...flags: string[]) {
  const [address = "", status = ""] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const running = new CoterieProcess([
    ...["node", "--listen", address, "--status-listen", status, "--json", ...flags],
    ...["--data", file(`data-${processes.length}`), "--tls-cert", file(`${id}.crt`)],
  ]);
  processes.push(running);
  await eventually(() => expect(running.stdout, running.stderr).toContain('{"node":'));
  const run = (who: string, ...words: string[]) =>
    runHere([
      ...words,
      "--cluster",
      address,
      "--tls-cert",
      file(`${who}.crt`),
      "--timeout-ms",
      "30000",
    ]);
  const administer = async (...words: string[]): Promise<void> => {
    const { code, stderr } = await run("admin", ...words);
    expect(code, stderr).toBe(0);
  };
  const metric = async (name: string): Promise<number> => {
    const text = await (await fetch(`http://${status}/metrics`)).text();
    return Number(new RegExp(`^coterie_${name} (.*)`, "m").exec(text)?.[1]);
  };
  return { address, running, run, administer, metric };
}

const found = () => startNode("n1", "--init", "--init-wait-ms", "0", "--partitions", "64");
const daysUntil = (ms: number): number => Math.round((ms - Date.now()) / 86_400_000);

describe.skipIf(!hasOpenSsl)(
  "with a root, and an intermediate authority that ends in three days",
  () => {
    let node: Awaited<ReturnType<typeof startNode>>;
    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), "authority-"));
      shell(
        `authority root 900 CA:TRUE; authority issuing 3 CA:TRUE,pathlen:0 -CA root.crt -CAkey root.key\n${recipe}`,
      );
      node = await found();
    }, 120_000);
    afterAll(async () => {
      for (const each of processes) each.signal("SIGKILL");
      await Promise.all(processes.map(({ finished }) => finished));
      rmSync(directory, { recursive: true });
    });

    test.each(["n1", "admin", "till"])(
      "`certs check` accepts %s until the end of the authority",
      async (name) => {
        const { code, stdout } = await runHere(["certs", "check", file(`${name}.crt`), "--json"]);
        expect(code, stdout).toBe(0);
        expect(daysUntil(Date.parse(JSON.parse(stdout).expires))).toBe(3);
      },
    );

    const uri = "URI:coterie://shop/node/n1";
    const sign = `sign x serverAuth,clientAuth ${uri}`;
    const by = (issuer: string, rest: string) =>
      `authority issuing 3 ${rest} -CA ../${issuer}.crt -CAkey ../${issuer}.key; ${sign}`;
    test.each([
      ["lacks the extended key usage clientAuth", `sign x serverAuth ${uri}`],
      ["lacks the extended key usage serverAuth", `sign x clientAuth ${uri}`],
      ['authority "CN=issuing" lacks', by("root", "CA:TRUE -addext extendedKeyUsage=serverAuth")],
      ["which is no authority", by("root", "CA:FALSE")],
      ["TLS refuses its chain", by("root", "CA:TRUE -addext 'nameConstraints=permitted;URI:bank'")],
      ['"CN=issuing" is missing', `${sign}; openssl x509 -in x.crt -out y; mv y x.crt`],
      ['"CN=root" is missing', `${sign}; cp issuing.crt ca.crt`],
      ["wrong order", `${sign}; cat issuing.crt x.crt > y; mv y x.crt`],
      [
        "has a passphrase",
        `${sign}; openssl pkey -in x.key -aes128 -passout pass:abcd -out y; mv y x.key`,
      ],
      ["belongs to another certificate", `${sign}; openssl genpkey -algorithm ed25519 -out x.key`],
      ["coterie://CLUSTER/node/ID", "sign x serverAuth,clientAuth DNS:db1"],
    ])("`certs check` says: %s", async (cause, script) => {
      shell(`mkdir -p bad; cp ca.crt issuing.* bad; cd bad; ${script}`);
      const { code, stderr } = await runHere(["certs", "check", file("bad/x.crt")]);
      expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(cause) });
    });

    test("only the second URI makes a first administrator, and the refusal names it", async () => {
      expect((await node.run("till", "user", "list")).stderr).toContain("coterie://shop/admin");
      await node.administer("user", "set", "till", "--read", "*");
      await node.administer("bucket", "create", "carts", "--n", "1");
      await node.administer("put", "carts", "k", "v");
    });

    test("metrics and warnings go by the authority", async () => {
      for (const name of ["certificate", "authority", "client_certificate"]) {
        expect(daysUntil(1_000 * (await node.metric(`${name}_expiry_timestamp_seconds`)))).toBe(3);
      }
      expect(node.running.stderr).toMatch(/CN=issuing.*needs attention/);
      await eventually(() => expect(node.running.stderr).toMatch(/"user":"till".*CN=issuing/));
    });

    test("a revoked certificate loses its open connection, and its user goes on with a new one", async () => {
      for (const kind of ["crt", "key"]) copyFileSync(file(`till.${kind}`), file(`stolen.${kind}`));
      await using store = await connect(node.address, { tls: { cert: file("stolen.crt") } });
      const get = () => store.bucket("carts").get("k");
      await eventually(get);
      shell("sign till clientAuth URI:coterie://shop/user/till");
      await node.administer("certs", "revoke", file("stolen.crt"));
      await eventually(() => expect(get()).rejects.toThrow(/is revoked/));
      expect(await node.run("till", "get", "carts", "k")).toMatchObject({ stdout: "v" });
      expect(await node.metric("connections_refused_total")).toBeGreaterThan(0);
    });

    test("an administrator cannot revoke the certificate in use", async () => {
      expect(await node.run("admin", "certs", "revoke", file("admin.crt"))).toMatchObject({
        code: 2,
      });
    });

    test("revoked certificates and removed nodes stay out after a restore, until that is taken back", async () => {
      const { running } = await startNode("n2", "--join", node.address);
      await eventually(async () =>
        expect((await node.run("admin", "members")).stdout).toContain("n2"),
      );
      running.signal("SIGTERM");
      await eventually(() => node.administer("ring", "remove", "n2"));
      await node.administer("backup", "--whole-cluster", file("backup"));
      await eventually(async () =>
        expect(await node.metric("last_backup_timestamp_seconds")).toBeGreaterThan(
          Date.now() / 1_000 - 3_600,
        ),
      );
      const fresh = await found();
      await fresh.administer("restore", file("backup"));
      for (const who of ["n2", "stolen"]) {
        expect((await fresh.run(who, "get", "carts", "k")).stderr).toMatch(/revoked/);
      }
      await fresh.administer("certs", "revoke", "node/n2", "--undo");
      expect(await fresh.run("n2", "get", "carts", "k")).toMatchObject({ stdout: "v" });
    });

    test("a restore into the same cluster does not repeat a revocation that was taken back", async () => {
      await node.administer("certs", "revoke", file("stolen.crt"), "--undo");
      await node.administer("restore", file("backup"), "--merge");
      expect(await node.run("stolen", "get", "carts", "k")).toMatchObject({ stdout: "v" });
    });

    test("a removed node that starts at another address ends, says why, and remembers it", async () => {
      const [port] = await freePorts(1);
      for (const isTold of [true, false]) {
        const removed = new CoterieProcess([
          ...["node", "--listen", `127.0.0.1:${port}`, "--join", node.address],
          ...["--data", file("data-1"), "--tls-cert", file("n2.crt")],
        ]);
        processes.push(removed);
        const { code, stderr } = await removed.finished;
        expect(code).toBe(6);
        expect(stderr).toContain("n2 was removed from the cluster for good");
        expect(stderr.includes("the other members refuse this node"), stderr).toBe(isTold);
      }
      const copy = new CoterieProcess(["restore", file("data-1"), file("saved"), "--new-cluster"]);
      expect(await copy.finished).toMatchObject({ code: 0 });
    });

    test("a node without clientAuth serves alone, with a warning", async () => {
      shell("sign lone serverAuth URI:coterie://shop/node/lone");
      const lone = await startNode("lone", "--init", "--init-wait-ms", "0", "--partitions", "64");
      await lone.administer("user", "list");
      expect(lone.running.stderr).toContain("lacks the extended key usage clientAuth");
    });

    test.skipIf(!hasPrlimit)("a node without file descriptors says so", async () => {
      execFileSync("prlimit", ["--pid", String(node.running.pid), "--nofile=3"]);
      await eventually(() => expect(node.running.stderr).toMatch(/limit of open files/));
    });
  },
);

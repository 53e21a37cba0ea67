import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readmeSnippet } from "../../tools/checks/readme-snippet.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";
import { withTsx } from "../support/readme-block.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const run = promisify(execFile);

let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await MemoryCluster.start();
});
afterAll(() => cluster.stop());

async function example(name: string): Promise<string> {
  const { stdout } = await run(process.execPath, withTsx(join(root, "examples", name)), {
    env: { ...process.env, COTERIE_CLUSTER: cluster.addresses },
  });
  return stdout;
}

/** Runs TypeScript in examples/, where the packages can be imported. */
async function runBlock(block: string): Promise<string> {
  const file = join(root, "examples", `.readme-${process.pid}.ts`);
  writeFileSync(file, `${block}\nexport {};\n`);
  try {
    return await example(basename(file));
  } finally {
    rmSync(file);
  }
}

test("the quick start of the README ends with the conflict resolved", async () => {
  const told = await runBlock(readmeSnippet(root)!);
  expect(told).toContain("kind: 'value'");
  expect(told).toContain("value: [ 'bread', 'eggs', 'milk' ]");
});

test("the front page of the manual shows the same program", () => {
  expect(readmeSnippet(join(root, "docs"))).toBe(readmeSnippet(root));
});

test("the ten lines of the client's README do what they say", async () => {
  expect(await runBlock(readmeSnippet(join(root, "packages/client"))!)).toContain("[ 'milk' ]");
  await using store = await cluster.connect();
  expect((await store.bucket<string>("notes").get("n1")).kind).toBe("value");
});

test("the blocks of the page on the SDK are one program, which prints what their comments say", async () => {
  const page = readFileSync(join(root, "docs/sdk.md"), "utf8");
  const program = [...page.matchAll(/^```ts\n([\s\S]*?)^```/gm)].map(([, block]) => block).join("");
  const promised = [...program.matchAll(/console\.log.*\/\/ (.*\n)/g)].map(([, line]) => line);
  expect(promised).toHaveLength(7);
  expect(await runBlock(program)).toBe(promised.join(""));
});

test("the program of the page on the feed prints its change", async () => {
  const page = readFileSync(join(root, "docs/feed.md"), "utf8");
  expect(await runBlock(/^```ts\n([\s\S]*?)^```/m.exec(page)![1]!)).toBe("tea 3\n");
});

test.each(["indexes", "tenants"])(
  "the program of the page on %s prints what its comments say",
  async (name) => {
    const page = readFileSync(join(root, `docs/${name}.md`), "utf8");
    const program = [...page.matchAll(/^```ts\n([\s\S]*?)^```/gm)]
      .map(([, block]) => block)
      .join("");
    const promised = [...program.matchAll(/console\.log.*\/\/ (.*\n)/g)].map(([, line]) => line);
    expect(await runBlock(program)).toBe(promised.join(""));
  },
);

test("the program of the page on groups prints what its comments say", async () => {
  // The page on indexes has a bucket of this name, with another mode.
  const page = readFileSync(join(root, "docs/groups-and-ranges.md"), "utf8").replaceAll(
    '"orders"',
    '"grouped-orders"',
  );
  const program = [...page.matchAll(/^```ts\n([\s\S]*?)^```/gm)].map(([, block]) => block).join("");
  const promised = [...program.matchAll(/console\.log.*\/\/ (.*\n)/g)].map(([, line]) => line);
  expect(await runBlock(program)).toBe(promised.join(""));
});

test("the shopping cart keeps what devices add at once, and what one takes out stays out", async () => {
  const told = await example("shopping-cart.ts");
  expect(told).toContain("the cart has milk, tea\n");
  expect(told).toContain("and then bread\n");
});

test("a session lives while it is used, ends when it is idle, and stays ended after a logout", async () => {
  expect(await example("session-cache.ts")).toBe(
    "the busy session: ada\nthe idle session: nobody\nafter the logout: nobody\n",
  );
});

test("coterie touch extends a session, and says why if it cannot", async () => {
  const coterie = (line: string) => cluster.run(line.split(" "));
  await coterie("bucket create logins --mode lww");
  await coterie("put logins ada x --ttl 1h");
  await coterie("put plain ada x");
  expect(await coterie("touch logins ada --ttl 30d --json")).toMatchObject({
    code: 0,
    stdout: '{"found":true}\n',
  });
  const [, expiry] = /expires (.*?Z)/.exec((await coterie("get logins ada")).stderr)!;
  expect((Date.parse(expiry!) - Date.now()) / 86_400_000).toBeCloseTo(30, 1);
  for (const [line, code, cause] of [
    ["logins bob --ttl 1h", 3, 'has no key "bob"'],
    ["typo ada --ttl 1h", 3, 'no bucket "typo"'],
    ["logins ada", 2, "has no ttl"],
    ["logins ada --ttl 0s", 2, "--ttl"],
    ["plain ada --ttl 1h", 2, "keeps siblings"],
  ] as const) {
    expect(await coterie(`touch ${line}`)).toMatchObject({
      code,
      stderr: expect.stringContaining(cause),
    });
  }
});

test("the counter done right counts every view, the one done wrong does not", async () => {
  const told = await example("counter.ts");
  expect(told).toContain("right: 100 of 100");
  expect(told).toContain("simplest: 100 of 100");
  const [, wrong] = /wrong: (\d+) of 100/.exec(told)!;
  expect(Number(wrong)).toBeLessThan(100);
});

test("the rate limiter lets five calls of each user pass in a window", async () => {
  expect(await example("rate-limiter.ts")).toBe(
    "ada: 5 of 8 calls pass\nbob: 3 of 3 calls pass\nin the next window, ada: 2 of 2 calls pass\n",
  );
});

test("a tenant keeps its quota, and is exported and deleted without its neighbour", async () => {
  expect((await example("tenant.ts")).split("\n")).toEqual([
    "a second Ada signs up: false",
    "3 of 10 reports pass",
    "acme has 2 users",
    'acme/addresses ada@example.com "u1"',
    'acme/addresses bob@example.com "u2"',
    "acme/quotas reports 3",
    'acme/users u1 {"email":"ada@example.com","plan":"free"}',
    'acme/users u2 {"email":"bob@example.com","plan":"free"}',
    "5 keys are deleted",
    "acme-labs still has 2 keys",
    "",
  ]);
});

test("of twenty people who want a name at once, one gets it", async () => {
  expect(await example("unique-names.ts")).toBe(
    "20 people want the name, and 1 has it\nthe store agrees: true\n",
  );
});

test("a transfer that one clerk has left half done is finished by another, once", async () => {
  const told = await example("money-transfer.ts");
  expect(told).toContain("meanwhile: alice 70, bob 0");
  expect(told).toContain("after: alice 70, bob 30");
});

test("a machine that was paused under its lock is fenced off when another one has written", async () => {
  expect(await example("one-at-a-time.ts")).toBe(`machine 1 has the lock
machine 1 has written
machine 1 stands still
machine 2 has the lock
machine 2 has written
machine 1 is fenced off
the report has parts of machine 1, machine 2
`);
});

/**
 * Debian's Python, with the packages protobuf-compiler, protobuf-compiler-grpc, python3-grpcio and python3-protobuf.
 */
const python = "/usr/bin/python3";
const hasPythonGrpc = [
  spawnSync("protoc", ["--version"]),
  spawnSync("which", ["grpc_python_plugin"]),
  spawnSync(python, ["-c", "import grpc, google.protobuf"]),
].every(({ status }) => status === 0);

/** Leads to a node. When a request has this word, the node gets it, and the client's connection breaks. */
async function breakingAt(word: string, address: string) {
  let breaks = 0;
  const server = createServer((client) => {
    const [host, port] = address.split(":");
    const node = connect(Number(port), host).on("error", () => {});
    node.pipe(client.on("error", () => {}));
    client.on("end", () => node.end());
    client.on("data", (bytes) => {
      node.write(bytes);
      if (!bytes.includes(word)) return;
      breaks++;
      node
        .unpipe(client)
        .once("data", () => node.end())
        .resume();
      client.destroy();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    breaks: () => breaks,
    [Symbol.dispose]: () => server.close(),
  };
}

test.skipIf(!hasPythonGrpc)(
  "Python settles what two clients of this SDK wrote at once, and retries a put whose answer is lost (skipped where protoc, its gRPC plugin or python3-grpcio are missing)",
  async () => {
    const generated = mkdtempSync(join(tmpdir(), "coterie-python-"));
    try {
      const proto = join(root, "proto");
      const files = readdirSync(join(proto, "coterie/v1")).map((file) => `coterie/v1/${file}`);
      const plugin = spawnSync("which", ["grpc_python_plugin"], { encoding: "utf8" }).stdout.trim();
      const to = [`--python_out=${generated}`, `--grpc_out=${generated}`];
      const through = `--plugin=protoc-gen-grpc=${plugin}`;
      await run("protoc", ["-I", proto, ...to, through, ...files], { cwd: proto });
      await using store = await cluster.connect();
      const book = store.bucket<string[]>("guestbook");
      await book.put("entries", ["ada"], "unseen");
      await book.put("entries", ["grace"], "unseen");
      expect((await book.get("entries")).kind).toBe("siblings");
      using first = await breakingAt("barbara", cluster.addresses.split(",")[0]!);
      const COTERIE_CLUSTER = `${first.address},${cluster.addresses}`;
      const env = { ...process.env, PYTHONPATH: generated, COTERIE_CLUSTER };
      const { stdout } = await run(
        python,
        [join(root, "examples/python/guestbook.py"), "barbara"],
        { env },
      );
      expect(JSON.parse(stdout)).toEqual(["ada", "barbara", "grace"]);
      expect(first.breaks()).toBeGreaterThan(0);
      expect(await book.get("entries")).toMatchObject({
        kind: "value",
        value: ["ada", "barbara", "grace"],
      });
    } finally {
      rmSync(generated, { recursive: true, force: true });
    }
  },
);

/** The plugin of the old module github.com/golang/protobuf knows neither `--version` nor optional fields. */
const hasGoPlugin = ["protoc", "protoc-gen-go"].every(
  (name) => spawnSync(name, ["--version"]).status === 0,
);

test.skipIf(!hasGoPlugin)(
  "protoc makes one Go package of all files, without further options (skipped where protoc-gen-go is missing or too old)",
  async () => {
    const generated = mkdtempSync(join(tmpdir(), "coterie-go-"));
    try {
      const cwd = join(root, "proto");
      const files = readdirSync(join(cwd, "coterie/v1")).map((file) => `coterie/v1/${file}`);
      await run("protoc", [`--go_out=${generated}`, ...files], { cwd });
      for (const file of files) {
        const code = readFileSync(join(generated, file.replace(".proto", ".pb.go")), "utf8");
        expect(code).toContain("\npackage coteriev1\n");
      }
    } finally {
      rmSync(generated, { recursive: true, force: true });
    }
  },
);

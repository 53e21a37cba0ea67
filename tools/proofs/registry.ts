// Publishes all packages to a Verdaccio on loopback, and uses them from there as a stranger would. The Verdaccio gets
// other libraries from the registry that npm is configured with, but never asks it for our names. Its storage, its
// user and npm's cache are in a temporary folder.
import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { readmeSnippet, whyOtherOutput } from "../checks/readme-snippet.ts";
import { runSnippet } from "../checks/run-snippet.ts";
import { manifestAt } from "../packing/manifest.ts";
import { brokenLinks } from "../packing/pages.ts";
import { publishablePackages, root } from "../workspace.ts";

const VERDACCIO = "verdaccio@6.10.4";
const INTERRUPT_AFTER = 5;

const { only } = parseArgs({ options: { only: { type: "string" } } }).values;
if (only !== undefined && only !== "libraries" && only !== "command") {
  console.error("--only takes libraries (with the interruption) or command");
  process.exit(2);
}

const folder = mkdtempSync(join(tmpdir(), "coterie-registry-"));
const packages = publishablePackages();
const { version } = manifestAt(root);
const running = new Set<ChildProcess>();

/** Starts a program in a process group of its own, so that `stop` also ends what it starts. */
function start(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
  const child = spawn(command[0]!, command.slice(1), {
    cwd,
    env,
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  running.add(child);
  const closed = once(child, "close").finally(() => running.delete(child));
  return { child, closed, lines: createInterface({ input: child.stdout }) };
}

async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  const closed = once(child, "close");
  process.kill(-child.pid!, signal);
  await closed;
}

function emptyFolder(name: string): string {
  mkdirSync(join(folder, name));
  return join(folder, name);
}

async function startVerdaccio(): Promise<string> {
  const home = emptyFolder("verdaccio");
  const flags = [
    "--ignore-scripts",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
  ];
  execFileSync("npm", ["install", "--prefix", home, ...flags, VERDACCIO], { cwd: home });
  const uplink = execFileSync("npm", ["config", "get", "registry"], { encoding: "utf8" }).trim();
  const ours = { access: "$all", publish: "$authenticated" };
  const config = {
    storage: "storage",
    auth: { htpasswd: { file: "htpasswd" } },
    uplinks: { npm: { url: uplink } },
    packages: { "@coterie/*": ours, coterie: ours, "**": { access: "$all", proxy: "npm" } },
    max_body_size: "100mb",
    web: { enable: false },
    log: { type: "stderr", level: "error" },
  };
  writeFileSync(join(home, "config.yaml"), JSON.stringify(config));
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const url = `http://127.0.0.1:${(probe.address() as AddressInfo).port}/`;
  await once(probe.close(), "close");
  const program = join(home, "node_modules/.bin/verdaccio");
  const { child } = start([program, "--config", "config.yaml", "--listen", url], home, process.env);
  for (let tries = 0; !(await fetch(`${url}-/ping`).catch(() => undefined))?.ok; tries++) {
    assert(running.has(child) && tries < 600, "Verdaccio has not started");
    await sleep(100);
  }
  return url;
}

/** Makes a user, and returns the line of an .npmrc that logs in. */
async function logIn(url: string): Promise<string> {
  const answer = await fetch(`${url}-/user/org.couchdb.user:publisher`, {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ name: "publisher", password: randomUUID() }),
  });
  const { token } = (await answer.json()) as { token: string };
  return `${url.slice("http:".length)}:_authToken=${token}`;
}

/** An environment in which npm has these settings in place of the user's. */
function withNpmrc(name: string, lines: readonly string[]): NodeJS.ProcessEnv {
  const path = join(folder, `${name}.npmrc`);
  writeFileSync(path, lines.join("\n"));
  const kept = Object.entries(process.env).filter(([key]) => !/^npm_config_(?!nodedir)/i.test(key));
  return { ...Object.fromEntries(kept), npm_config_userconfig: path };
}

async function interrupt({ child, lines }: ReturnType<typeof start>): Promise<void> {
  let count = 0;
  for await (const _ of lines) if (++count === INTERRUPT_AFTER) break;
  assert.equal(count, INTERRUPT_AFTER, "the first run has failed");
  child.stdout.resume();
  await stop(child, "SIGINT");
}

async function publish(url: string): Promise<void> {
  const release = ["node", "--import", "tsx", "tools/packing/release.ts", url];
  // The checks install libraries from the user's registry. The user's setting for our scope must not divert our
  // packages: it leads to a path at which the Verdaccio takes nothing.
  const settings = [`registry=${url}`, `@coterie:registry=${url}not/here/`];
  const stranger = spawnSync(release[0]!, release.slice(1), {
    cwd: root,
    env: withNpmrc("nobody", settings),
    encoding: "utf8",
  });
  assert.match(stranger.stderr, /log in first/);
  const env = withNpmrc("publisher", [...settings, await logIn(url)]);

  if (only !== "command") await interrupt(start(release, root, env));
  const second = start(release, root, env);
  const said: string[] = [];
  for await (const line of second.lines) said.push(line);
  assert.deepEqual(await second.closed, [0, null]);
  const names = said.map((line) => line.slice(0, line.lastIndexOf("@")));
  assert.deepEqual(names.toSorted(), [...packages.keys(), "coterie"].sort());
  for (const [at, name] of names.entries()) {
    const answer = await fetch(`${url}${name.replace("/", "%2f")}/${version}`);
    const { dependencies = {} } = (await answer.json()) as {
      dependencies?: Record<string, string>;
    };
    assert(answer.ok, `the registry lacks ${name}`);
    for (const need of packages.get(name)?.needs ?? []) {
      assert.equal(dependencies[need], version);
      assert(names.indexOf(need) < at, `${name} was published before ${need}`);
    }
  }
  const skipped = said.filter((line) => line.endsWith("is there already")).length;
  assert(only === "command" || (skipped >= INTERRUPT_AFTER && skipped < names.length));
  console.log(`published ${names.length} packages: ${skipped} were there from an interrupted run`);
}

/** Installs one package in an empty folder, and returns that folder and the packages in it. */
function install(short: string, env: NodeJS.ProcessEnv): { project: string; installed: string[] } {
  const project = emptyFolder(short);
  execFileSync("npm", ["install", "--prefix", project, `@coterie/${short}`], { cwd: project, env });
  const within = (path: string): string[] => readdirSync(join(project, "node_modules", path));
  const installed = [
    ...within("@coterie"),
    ...within(".").filter((name) => !/^(\.|@coterie$)/.test(name)),
  ];
  assert.deepEqual(brokenLinks(join(project, "node_modules/@coterie", short)), []);
  console.log(`npm install @coterie/${short} brings ${installed.join(", ")}`);
  return { project, installed };
}

function useLibraries(env: NodeJS.ProcessEnv): void {
  for (const short of ["swim", "hash-ring", "vector-clock", "phi-accrual"]) {
    const { project } = install(short, env);
    const readme = join(project, "node_modules/@coterie", short);
    const { status, stdout, stderr } = runSnippet(project, "readme", readmeSnippet(readme)!);
    assert.equal(status, 0, stderr);
    assert.equal(whyOtherOutput(readme, stdout), undefined);
    console.log("  and the example of its installed README runs");
  }
  const { project, installed } = install("quorum", env);
  assert.deepEqual(
    installed.filter((name) => /shard-engine|sqlite|^node$/.test(name)),
    [],
  );
  assert.equal(runSnippet(project, "entry", 'import "@coterie/quorum";').status, 0);
}

async function useCommand(env: NodeJS.ProcessEnv): Promise<void> {
  const project = emptyFolder("command");
  console.error("npx coterie dev");
  const npx = ["npx", "--yes", "coterie"];
  const dev = start([...npx, "dev", "--json", "--base-port", "0"], project, env);
  const { value: line } = await dev.lines[Symbol.asyncIterator]().next();
  assert(line !== undefined, "npx coterie dev has ended");
  const { nodes } = JSON.parse(line) as { nodes: { address: string }[] };
  const coterie = (...args: string[]): string =>
    execFileSync("npx", [...npx.slice(1), ...args], {
      cwd: project,
      env: { ...env, COTERIE_CLUSTER: nodes[0]!.address },
      encoding: "utf8",
    });
  coterie("put", "carts", "alice", "milk");
  assert.equal(coterie("get", "carts", "alice").trim(), "milk");
  assert(existsSync(join(project, ".coterie/dev")));
  await stop(dev.child, "SIGTERM");
  console.log(
    `npx coterie dev starts ${nodes.length} nodes in an empty folder, which return what was put`,
  );
}

async function cleanUp(): Promise<void> {
  for (const child of running) await stop(child, "SIGTERM");
  rmSync(folder, { recursive: true, force: true });
}

for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => void cleanUp().finally(() => process.exit(130)));
try {
  console.error(`starting ${VERDACCIO}`);
  const url = await startVerdaccio();
  await publish(url);
  const user = withNpmrc("user", [
    `registry=${url}`,
    `cache=${join(folder, "cache")}`,
    "audit=false",
    "fund=false",
    "loglevel=error",
  ]);
  if (only !== "command") useLibraries(user);
  if (only !== "libraries") await useCommand(user);
} finally {
  await cleanUp();
}

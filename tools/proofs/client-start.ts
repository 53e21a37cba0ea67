// Measures how soon a new process can use the packed client, in turns with the AWS SDK's client for DynamoDB. Ours must
// have its first answer from three real nodes. The other only has to begin its first request, to a stub on loopback.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { packSelfContained } from "../packing/tarballs.ts";
import { publishablePackages, root } from "../workspace.ts";

const AWS_SDK = "@aws-sdk/client-dynamodb@3.1189.0";
const TURNS = 15;

const OURS = `const beganMs = performance.now();
const { connect } = await import("@coterie/client");
const store = await connect(process.argv[2]);
const read = await store.bucket("carts", { encoding: "utf8" }).get("alice");
console.log(performance.now() - beganMs);
if (read.value !== "milk") throw new Error(JSON.stringify(read));
await store.close();`;

const THEIRS = `import { subscribe } from "node:diagnostics_channel";
subscribe("http.client.request.start", () => console.log(performance.now() - beganMs));
const beganMs = performance.now();
const { DynamoDBClient, GetItemCommand } = await import("@aws-sdk/client-dynamodb");
const credentials = { accessKeyId: "dummy", secretAccessKey: "dummy" };
const client = new DynamoDBClient({ endpoint: process.argv[2], region: "us-east-1", credentials });
await client.send(new GetItemCommand({ TableName: "carts", Key: { id: { S: "alice" } } }));
client.destroy();`;

const execute = promisify(execFile);
const temporary = mkdtempSync(join(tmpdir(), "coterie-client-start-"));
/** No setting or credential of the user reaches the programs. */
const env = { PATH: process.env["PATH"], HOME: temporary, AWS_EC2_METADATA_DISABLED: "true" };

/** Returns the folder of a new project with this package and program. */
async function install(name: string, source: string, program: string): Promise<string> {
  const cwd = join(temporary, name);
  mkdirSync(cwd);
  writeFileSync(join(cwd, "package.json"), "{}");
  writeFileSync(join(cwd, "first.mjs"), program);
  await execute("npm", ["install", "--ignore-scripts", "--no-audit", "--prefer-offline", source], {
    cwd,
  });
  const { packages } = JSON.parse(readFileSync(join(cwd, "package-lock.json"), "utf8"));
  const kib = Number.parseInt((await execute("du", ["-sk", "node_modules"], { cwd })).stdout, 10);
  console.log(
    `${name}: ${Object.keys(packages).length - 1} packages, ${(kib / 1024).toFixed(1)} MiB on disk`,
  );
  return cwd;
}

async function measureMs(cwd: string, address: string): Promise<number> {
  const { stdout } = await execute(process.execPath, ["first.mjs", address], {
    cwd,
    env,
    timeout: 30_000,
  });
  return Number.parseFloat(stdout);
}

/** Prints and returns the median. The first turn only warms the caches. */
function report(subject: string, timesMs: readonly number[]): number {
  const sorted = timesMs
    .slice(1)
    .map(Math.round)
    .sort((a, b) => a - b);
  const median = sorted[sorted.length >> 1]!;
  console.log(`${subject}: median ${median} ms (${sorted[0]} to ${sorted.at(-1)}, ${TURNS} turns)`);
  return median;
}

const command = join(root, "apps/cli/bin/coterie");
const dev = spawn(
  command,
  ["dev", "--json", "--base-port", "0", "--data", join(temporary, "data")],
  { env, stdio: ["ignore", "pipe", "inherit"] },
);
const closed = once(dev, "close");
const stub = createServer((_, response) => response.end("{}")).listen(0, "127.0.0.1");
try {
  const [line] = await Promise.race([once(dev.stdout, "data"), closed]);
  const cluster: string = JSON.parse(String(line)).nodes[0].address;
  const endpoint = `http://127.0.0.1:${(stub.address() as AddressInfo).port}`;
  await execute(command, ["put", "carts", "alice", "milk", "--cluster", cluster], { env });
  const client = await packSelfContained(publishablePackages().get("@coterie/client")!, temporary);
  const ours = await install("coterie", client.path, OURS);
  const theirs = await install("aws", AWS_SDK, THEIRS);
  const [oursMs, theirsMs]: [number[], number[]] = [[], []];
  for (let turn = 0; turn <= TURNS; turn++) {
    oursMs.push(await measureMs(ours, cluster));
    theirsMs.push(await measureMs(theirs, endpoint));
  }
  const answerMs = report("@coterie/client, import to first answer", oursMs);
  const requestMs = report(`${AWS_SDK}, import to first request`, theirsMs);
  process.exitCode = answerMs < requestMs ? 0 : 1;
} finally {
  stub.close();
  dev.kill("SIGTERM");
  await closed;
  rmSync(temporary, { recursive: true, force: true });
}

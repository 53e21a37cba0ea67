// Three nodes of Garage for the proof `speed`. They get their layout, a bucket and a key from Garage's own commands.
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually } from "../../support/eventually.ts";

/** Each row gets the setup with which Garage is fastest at it. */
export type GarageUse = "reads" | "writes";

const SETUPS: Readonly<Record<GarageUse, string>> = {
  // A read syncs nothing, and syncs would only make the filling long.
  reads: 'db_engine = "lmdb"',
  writes: 'db_engine = "sqlite"\nmetadata_fsync = true',
};
/** The load program has the same names. */
const [BUCKET, REGION] = ["speed", "garage"];
const CONFIG = "garage.toml";

/** The arguments of a node that runs in its own directory. */
export const GARAGE_ARGUMENTS: readonly string[] = ["--config", CONFIG, "server"];

/** `ports` has the three ports for clients, and then the three for other nodes. */
export function configureGarage(
  directories: readonly string[],
  ports: readonly number[],
  use: GarageUse,
): void {
  const secret = randomBytes(32).toString("hex");
  for (const [index, directory] of directories.entries()) {
    const [client, peer] = [index, 3 + index].map((at) => `"127.0.0.1:${ports[at]}"`);
    const lines = [
      SETUPS[use],
      'metadata_dir = "meta"',
      'data_dir = "data"',
      "replication_factor = 3",
      `rpc_secret = "${secret}"`,
      `rpc_bind_addr = ${peer}`,
      `rpc_public_addr = ${peer}`,
      `s3_api.s3_region = "${REGION}"`,
      `k2v_api.api_bind_addr = ${client}`,
    ];
    writeFileSync(join(directory, CONFIG), lines.join("\n"), { mode: 0o600 });
  }
}

/** Makes a cluster of nodes that listen. Resolves to the environment of the load program. */
export async function foundGarage(directories: readonly string[]): Promise<Record<string, string>> {
  const first = directories[0]!;
  for (const [index, directory] of directories.entries()) {
    const node = await garage(directory, "node id --quiet");
    // By themselves, the nodes would find each other only after the first requests have failed.
    for (const other of directories.slice(0, index)) await garage(other, `node connect ${node}`);
    await garage(first, `layout assign --zone z${index} --capacity 10G ${node.split("@")[0]}`);
  }
  await garage(first, "layout apply --version 1");
  for (const directory of directories) {
    await eventually(async () => {
      const layout = await garage(directory, "layout show");
      if (!layout.includes("layout version: 1"))
        throw new Error(`Garage has this layout: ${layout}`);
    });
  }
  const [id, secret] = [`GK${randomBytes(12).toString("hex")}`, randomBytes(32).toString("hex")];
  await garage(first, `bucket create ${BUCKET}`);
  await garage(first, `key import --yes ${id} ${secret}`);
  await garage(first, `bucket allow ${BUCKET} --key ${id} --read --write`);
  return { K2V_KEY_ID: id, K2V_SECRET: secret };
}

/** Runs a command at the node in this directory. */
async function garage(cwd: string, command: string): Promise<string> {
  const args = ["--config", CONFIG, ...command.split(" ")];
  const { stdout } = await promisify(execFile)("garage", args, { cwd, env: garageEnvironment() });
  return stdout.trim();
}

/** Garage's variables would override its file, and could lead a command to another cluster. */
export function garageEnvironment(): NodeJS.ProcessEnv {
  const others = Object.entries(process.env).filter(([name]) => !name.startsWith("GARAGE_"));
  return { ...Object.fromEntries(others), RUST_LOG: "error" };
}

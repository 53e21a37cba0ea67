import assert from "node:assert/strict";
import { join } from "node:path";
import { connect } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import type { RingChangeState } from "@coterie/wire";
import { ClusterAdmin } from "../../apps/cli/src/shared/connection/cluster-admin.ts";
import { command } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import { type TestNames, testNames } from "../support/test-names.ts";
import { KEYS, type Trial } from "./trial.ts";

/** More than N, so that no node has every key. */
const OWNERS = ["n1", "n2", "n3", "n4"];
/** A member that owns nothing. */
export const SPARE = "n5";

const BUCKETS = { lww: "lww", siblings: "siblings", types: "types", exact: "linearizable" };

/**
 * The cluster behind the bad networks, and a stranger: another cluster, whose node has the same id and certificate as
 * the first one here. The nodes advertise names, so that each client can have its own idea of where these lead. They
 * take connections with and without TLS.
 */
export class Testbed {
  names!: TestNames;
  owners: readonly string[] = OWNERS;
  cluster!: RealCluster;
  stranger!: RealCluster;
  /** In the order of the nodes. */
  statusPorts: readonly number[] = [];
  readonly #directory = temporaryDirectory();

  private constructor() {}

  /** With `size`, the cluster has so many nodes as `coterie dev --nodes` starts them, without names and TLS. */
  static async start(size?: number): Promise<Testbed> {
    const bed = new Testbed();
    try {
      await (size === undefined ? bed.#start() : bed.#startPlain(size));
      return bed;
    } catch (error) {
      await bed.stop();
      throw error;
    }
  }

  get members(): readonly string[] {
    return this.cluster.nodes.map(({ id }) => id);
  }

  get directory(): string {
    return this.#directory.path;
  }

  /** The file of a node's or a user's certificate. */
  certificate(name: string): string {
    return join(this.directory, "certs", `${name}.crt`);
  }

  /** Runs a command that asks only `--cluster` over a sound network, and returns what it prints last. */
  async json(line: string): Promise<ReturnType<typeof JSON.parse>> {
    const stdout = await run(`${line} --json --cluster ${this.cluster.addresses}`);
    return JSON.parse(stdout.trim().split("\n").at(-1)!);
  }

  /** The ring change in progress, as a majority of the owners knows it. */
  async ringChange(): Promise<RingChangeState | undefined> {
    const cluster = new ClusterAdmin({ cluster: this.cluster.addresses, timeoutMs: PATIENCE_MS });
    const { state } = await cluster.ask("getRingChange", { newest: true });
    return state?.id ? state : undefined;
  }

  /** Returns a backup with a bucket that has `KEYS`. The stranger drops that bucket, so it takes no rows of it. */
  async backupOfStranger(trial: Trial): Promise<string> {
    await using store = await this.stranger.connect();
    const bucket = store.bucket(trial.name, { merge: "lww", definition: { n: 1 } });
    await bucket.putMany(KEYS.map((key) => ({ key, value: trial.value(key) })));
    const backup = join(this.directory, trial.name);
    await run(`backup --whole-cluster ${backup} --cluster ${this.stranger.addresses}`);
    await store.dropBucket(trial.name);
    return backup;
  }

  async stop(): Promise<void> {
    await Promise.all([this.cluster?.stop(), this.stranger?.stop()]);
    this.#directory.remove();
  }

  async #startPlain(size: number): Promise<void> {
    this.stranger = await RealCluster.start(1);
    this.cluster = await RealCluster.start(size);
    this.owners = this.members;
    await this.#createBuckets();
  }

  async #createBuckets(): Promise<void> {
    for (const [name, mode] of Object.entries(BUCKETS))
      await eventually(() => this.json(`bucket create ${name} --mode ${mode}`));
  }

  async #start(): Promise<void> {
    this.names = testNames(this.directory);
    const ids = [...OWNERS, SPARE];
    const made = ["ca", `node ${ids.join(" ")} balancer`, "client admin --admin"];
    for (const words of made) await run(`certs ${words} --dir ${join(this.directory, "certs")}`);
    const count = ids.length + 1;
    const ports = await freePorts(2 * count);
    this.statusPorts = ports.slice(count);
    const place = (id: string, index: number, host: string) => {
      const port = ports[index]!;
      // This process does not know the names. It must not hear of them, or it would ask the real name servers.
      const own = { COTERIE_ADVERTISE: `${host}:${port}`, COTERIE_TLS_CERT: this.certificate(id) };
      const env = {
        ...this.names("127.0.0.1"),
        ...own,
        COTERIE_STATUS_LISTEN: `127.0.0.1:${this.statusPorts[index]}`,
      };
      const via = ["env", ...Object.entries(env).map((pair) => pair.join("="))];
      return { listen: `127.0.0.1:${port}`, via };
    };
    const places = ids.map((id, index) => place(id, index, `${id}.test`));
    const options = ["--tls-optional"];
    this.stranger = await RealCluster.startAt([place("n1", ids.length, "127.0.0.1")], options);
    this.cluster = await RealCluster.startAt(places, options, OWNERS.length);
    await eventually(() => this.json("certs revoke node/balancer"));
    await this.#createBuckets();
    // With this much to copy, a throttled join lasts while the next commands are tried.
    const direct = { discover: false, timeoutMs: PATIENCE_MS, connectTimeoutMs: PATIENCE_MS };
    await using store = await connect(this.cluster.addresses, direct);
    const ballast = Array.from({ length: 200 }, (_, i) => ({
      key: `k${i}`,
      value: "x".repeat(4_000),
    }));
    await store.bucket("ballast", { merge: "lww" }).putMany(ballast);
  }
}

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await command(line.split(" "));
  assert.equal(code, 0, `${line}: ${stderr}`);
  return stdout;
}

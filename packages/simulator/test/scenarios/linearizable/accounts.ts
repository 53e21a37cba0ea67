import { decodeUtf8, encodeUtf8, type NodeId } from "@coterie/core";
import type { Regions } from "@coterie/wire";
import {
  type BackupRow,
  BucketMode,
  CreateBucketRequestSchema,
  create,
  DeleteRequestSchema,
  type Error_Code,
  GetRequestSchema,
  PutRequestSchema,
  ReadClusterBackupRequestSchema,
  RepairRequestSchema,
  RestoreRowsRequestSchema,
} from "@coterie/wire";
import { expect } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

/** The linearizable bucket of these scenarios. */
export const BUCKET = { name: "accounts", mode: BucketMode.LINEARIZABLE };

interface WriteOptions {
  readonly bucket?: string;
  readonly ifVersion?: number;
  readonly regions?: Regions;
  readonly fence?: number;
  readonly operationId?: Uint8Array;
  readonly retry?: boolean;
  readonly sinceEpoch?: number;
  readonly timeoutMs?: number;
  readonly expiresAtMs?: number;
}

/** A cluster with a linearizable bucket, and one client that asks the node that it is told. */
export class Accounts {
  readonly scenario: Scenario;

  private constructor(scenario: Scenario) {
    this.scenario = scenario;
  }

  static async begin(options: ScenarioOptions = { nodes: 3 }, home?: string): Promise<Accounts> {
    const accounts = new Accounts(await Scenario.begin(options));
    await accounts.createBucket(BUCKET.name, 3, home);
    return accounts;
  }

  async createBucket(name: string, n = 3, home?: string): Promise<void> {
    const { operators } = this.#node(this.scenario.cluster.nodes[0]!.id);
    const request = create(CreateBucketRequestSchema, { bucket: { ...BUCKET, name, n, home } });
    const created = await this.#until(operators.createBucket(request));
    expect(created).toMatchObject({ existed: false, bucket: { n } });
  }

  put(at: NodeId, key: string, value: string, options: WriteOptions = {}) {
    return this.#until(this.send(at, key, value, options));
  }

  /** Begins a put. Time does not pass by itself until its answer. */
  async send(at: NodeId, key: string, value: string, options: WriteOptions = {}) {
    const place = { bucket: BUCKET.name, key: encodeUtf8(key), value: encodeUtf8(value) };
    const request = create(PutRequestSchema, { ...place, ...options });
    return told(await this.#node(at).clients.serve("put", request));
  }

  async delete(at: NodeId, key: string, options: WriteOptions = {}) {
    const place = { bucket: BUCKET.name, key: encodeUtf8(key) };
    const request = create(DeleteRequestSchema, { ...place, ...options });
    return told(await this.#until(this.#node(at).clients.serve("delete", request)));
  }

  get(at: NodeId, key: string) {
    return this.#until(this.sendGet(at, key));
  }

  /** Begins a get. Time does not pass by itself until its answer. */
  async sendGet(at: NodeId, key: string) {
    const request = create(GetRequestSchema, { bucket: BUCKET.name, key: encodeUtf8(key) });
    const answer = await this.#node(at).clients.serve("get", request);
    if (answer.$typeName === "coterie.v1.Error") throw new Error(answer.message);
    return answer.siblings.map(({ value }) => decodeUtf8(value)).join() || undefined;
  }

  /** Lets all recoveries end with the data that is left, as `coterie repair --accept-loss` does. */
  async acceptLoss(at: NodeId): Promise<void> {
    const { repairs } = this.#node(at).operators;
    await this.#until(repairs.begin(create(RepairRequestSchema, { acceptLoss: true })));
    await this.scenario.run(60_000);
    for (const { id } of this.scenario.cluster.nodes) {
      const { recoveringPartitions } = await this.scenario.machine(id).stats();
      expect(recoveringPartitions, id).toEqual([]);
    }
  }

  /** Reads all rows through one node, as `coterie backup` does. */
  async backUp(at: NodeId): Promise<BackupRow[]> {
    const rows: BackupRow[] = [];
    for (let partition = 0; partition < 16; partition++) {
      const range = create(ReadClusterBackupRequestSchema, { partition, end: partition + 1 });
      const page = await this.#until(this.#node(at).operators.clusterBackup.read(range));
      if (page.$typeName === "coterie.v1.Error") throw new Error(page.message);
      expect(page.buckets.map(({ name }) => name)).toContain(BUCKET.name);
      rows.push(...page.rows);
    }
    return rows;
  }

  async restore(at: NodeId, rows: BackupRow[], minEpoch = 0) {
    const request = create(RestoreRowsRequestSchema, { rows, minEpoch });
    return this.#until(this.#node(at).operators.clusterBackup.restore(request, 10_000));
  }

  /** How many linearizable keys are on the disk of each node. */
  get held(): Record<NodeId, number> {
    const count = ({
      spaces,
    }: ReturnType<Scenario["machine"]>["disk"] extends { copy(): infer S } ? S : never) =>
      spaces.linearizableKeys.range(new Uint8Array(), undefined, 1_000).length;
    return Object.fromEntries(
      this.scenario.cluster.nodes.map(({ id, disk }) => [id, count(disk.copy())]),
    );
  }

  #node(id: NodeId) {
    return this.scenario.machine(id).storageNode!;
  }

  #until<T>(call: Promise<T>): Promise<T> {
    return this.scenario.world.until(call, 60_000);
  }
}

/** The version of a write, or why it was refused. */
export function told(answer: { readonly $typeName: string; version?: number | undefined }) {
  if (answer.$typeName !== "coterie.v1.Error") return { version: answer.version! };
  const { code, version } = answer as unknown as { code: Error_Code; version?: number };
  return version === undefined ? { code } : { code, version };
}

import { BucketMode } from "@coterie/wire";
import type { Violation } from "../../checkers/violation.ts";
import { createBucket } from "../create-bucket.ts";
import { SdkProcess } from "../sdk-process.ts";
import { BucketOperator, TENANT } from "./bucket-operator.ts";
import { DAY_MS, LifecycleClient, type LifecycleParts } from "./lifecycle-client.ts";
import { TenantKeys } from "./tenant-keys.ts";
import { SESSIONS, TouchedSessions } from "./touched-sessions.ts";

interface LifecycleOptions extends LifecycleParts {
  readonly areClocksRight: boolean;
  /** Whether some generations of the bucket are linearizable. */
  readonly linearizable: boolean;
  /** Whether the SDK writes to it too, over unreliable connections. */
  readonly sdk: boolean;
}

const PATIENCE_MS = 3_600_000;

/** Clients that touch sessions, and clients of a bucket that an operator drops, creates and changes meanwhile. */
export class Lifecycle {
  readonly #options: LifecycleOptions;
  readonly #client: LifecycleClient;
  readonly #sessions: TouchedSessions;
  readonly #keys: TenantKeys;
  readonly #work: Promise<unknown>;

  private constructor(options: LifecycleOptions, app: SdkProcess | undefined) {
    const modes = [BucketMode.SIBLINGS, BucketMode.LWW];
    if (options.linearizable) modes.push(BucketMode.LINEARIZABLE, BucketMode.LINEARIZABLE);
    const client = new LifecycleClient(options);
    const operator = new BucketOperator(options, client, modes);
    this.#options = options;
    this.#client = client;
    this.#sessions = new TouchedSessions(options, client);
    this.#keys = new TenantKeys(options, client, operator);
    this.#work = Promise.all([
      client.repeat(50 * 2 ** (options.world.seed % 4), () => operator.act()),
      client.repeat(200, () => this.#sessions.beginAndEnd()),
      client.repeat(200, () => this.#keys.putInAnyGeneration()),
      app?.disturbUntil(() => client.isOver),
      app && client.repeat(120, () => this.#keys.useSdk(app.store)).then(() => app.store.close()),
      // Two of each, because one often waits for a node that is away.
      ...[1, 2].flatMap(() => [
        client.repeat(80, () => this.#sessions.touch()),
        client.repeat(120, () => this.#keys.put()),
        client.repeat(120, () => this.#keys.get()),
      ]),
    ]);
  }

  static async begin(options: LifecycleOptions): Promise<Lifecycle> {
    const { world, cluster } = options;
    await createBucket(world, cluster, SESSIONS);
    await createBucket(world, cluster, { ...SESSIONS, name: TENANT, ttlMs: DAY_MS });
    const app = options.sdk
      ? await SdkProcess.start({ name: "tenant-app", ...options })
      : undefined;
    return new Lifecycle(options, app);
  }

  get tally(): Readonly<Record<string, number>> {
    return this.#client.tally;
  }

  /** Whether the last disk with this operation must not be lost. */
  isPromised(operation: string): boolean {
    return this.#sessions.promised.has(operation) || this.#keys.isPromised(operation);
  }

  async stop(): Promise<void> {
    this.#client.isOver = true;
    await this.#options.world.until(this.#work, PATIENCE_MS);
  }

  /** Call this when the nodes agree. */
  async judge(): Promise<Violation[]> {
    const { world, areClocksRight } = this.#options;
    await world.until(
      Promise.all([this.#sessions.judge(areClocksRight), this.#keys.judge()]),
      PATIENCE_MS,
    );
    this.#client.close();
    return this.#client.violations;
  }
}

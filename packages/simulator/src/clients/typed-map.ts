import { create } from "@bufbuild/protobuf";
import { below, pick, type Random } from "@coterie/core";
import { type Change, ChangeSchema } from "@coterie/wire";
import { faultsOfMap, type MapChange } from "../checkers/maps.ts";
import type { World } from "../world/world.ts";
import { bytesOf } from "./client-answer.ts";
import type { TypedClient } from "./typed-client.ts";

const COUNTERS = [
  ["stats", "likes"],
  ["stats", "views"],
];
/** Increments of one counter. Its value must stay exact. */
const INCREMENTS_MAX = 50;
const TAGS = ["a", "b", "c"];
const REGISTERS = ["title", "author"];

export interface TypedMapOptions {
  readonly key: string;
  readonly world: World;
  readonly random: Random;
  /** Whether its clients only call `Update`, as programs in other languages do. A node then looks up each attempt. */
  readonly isPlain: boolean;
}

/**
 * A key with a map that all clients change. They count in two counters, and clear one or both of them. Beside these
 * stand a set, a flag and two registers, which must not suffer from that.
 */
export class TypedMap {
  readonly key: string;
  readonly changes: MapChange[] = [];
  readonly #options: TypedMapOptions;
  readonly #increments = COUNTERS.map(() => 0);
  #values = 0;

  constructor(options: TypedMapOptions) {
    this.key = options.key;
    this.#options = options;
  }

  /** Makes some changes without a pause, so that earlier ones are still on their way. */
  async change(client: TypedClient): Promise<void> {
    for (let left = 1 + below(this.#options.random, 6); left > 0; left--)
      await this.#changeOnce(client);
  }

  /** Sentences about what is wrong with the value that a reader gets in the end. */
  faultsOf(shown: unknown): string[] {
    return faultsOfMap(this.changes, shown);
  }

  async #changeOnce(client: TypedClient): Promise<void> {
    const { random } = this.#options;
    const dice = below(random, 10);
    const counter = below(random, COUNTERS.length);
    const strict = below(random, 3) > 0;
    // When a counter is full, nothing is cleared any more. So its last increments must be there in the end.
    const isFull = this.#increments.includes(INCREMENTS_MAX);
    if (isFull || dice < 2) await this.#write(client, strict);
    else if (dice === 2) await this.#clear(client, COUNTERS[counter]!, strict);
    else if (dice === 3) await this.#clear(client, ["stats"], strict);
    else await this.#increment(client, counter, strict);
  }

  async #increment(client: TypedClient, counter: number, strict: boolean): Promise<void> {
    const path = COUNTERS[counter]!;
    const by = 2 ** this.#increments[counter]!++;
    const beganMs = this.#nowMs();
    const outcome = await client.increment(this.key, by, { path, strict });
    const call = { path, strict, beganMs, endMs: this.#nowMs(), outcome };
    this.changes.push({ type: "increment", by, ...call });
  }

  async #clear(client: TypedClient, path: readonly string[], strict: boolean): Promise<void> {
    const call = await this.#update(client, path, { case: "clear", value: true }, strict);
    this.changes.push({ type: "clear", ...call });
  }

  async #write(client: TypedClient, strict: boolean): Promise<void> {
    const { random } = this.#options;
    const type = pick(random, ["add", "set", "enable"] as const);
    if (type === "enable") {
      const call = await this.#update(client, ["open"], { case: type, value: true }, strict);
      this.changes.push({ type, value: true, ...call });
      return;
    }
    const field = type === "add" ? "tags" : pick(random, REGISTERS);
    const value = type === "add" ? pick(random, TAGS) : `v${++this.#values}`;
    const act = { case: type, value: bytesOf(JSON.stringify(value)) };
    this.changes.push({ type, value, ...(await this.#update(client, [field], act, strict)) });
  }

  async #update(client: TypedClient, path: readonly string[], act: Change["act"], strict: boolean) {
    const beganMs = this.#nowMs();
    const change = create(ChangeSchema, { path: [...path], act });
    const { isPlain } = this.#options;
    const sent = await client.updateField(this.key, change, { strict, isPlain });
    return { path, strict, beganMs, ...sent };
  }

  #nowMs(): number {
    return this.#options.world.time.monotonicMs();
  }
}

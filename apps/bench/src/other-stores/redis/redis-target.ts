import { type LoadTarget, nameOf } from "../../load/load-target.ts";
import { OtherStoreError } from "../other-store-error.ts";
import type { RedisConnection } from "./redis-connection.ts";

interface Write {
  readonly name: string;
  readonly value: Buffer;
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * Redis under load. Each write has reached a replica before it counts (`WAIT 1`). WAIT holds up its connection, so the
 * writes that come meanwhile are sent together, and share the next one. Reads have a connection of their own. With 64
 * clients, this is twice as fast as a connection for each client.
 */
export class RedisTarget implements LoadTarget {
  readonly readsBeforeWrites = 0;
  readonly conflicts = 0;
  readonly #reader: RedisConnection;
  readonly #writer: RedisConnection;
  readonly #timeoutMs: number;
  #gathered: Write[] = [];
  #isBusy = false;

  /** `close` also closes both connections. */
  constructor(reader: RedisConnection, writer: RedisConnection, timeoutMs: number) {
    this.#reader = reader;
    this.#writer = writer;
    this.#timeoutMs = timeoutMs;
  }

  async read(key: number): Promise<number> {
    return (await this.#reader.get(nameOf(key))) === null ? 0 : 1;
  }

  insert(key: number, { buffer, byteOffset, length }: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      const value = Buffer.from(buffer, byteOffset, length);
      this.#gathered.push({ name: nameOf(key), value, resolve, reject });
      if (this.#isBusy) return;
      this.#isBusy = true;
      void this.#write();
    });
  }

  update(key: number, value: Uint8Array): Promise<void> {
    return this.insert(key, value);
  }

  close(): void {
    this.#reader.destroy();
    this.#writer.destroy();
  }

  async #write(): Promise<void> {
    for (;;) {
      // The clients that have just got their answers send their next writes in this turn.
      await new Promise((resolve) => setImmediate(resolve));
      if (this.#gathered.length === 0) break;
      const writes = this.#gathered;
      this.#gathered = [];
      try {
        const sent = writes.map(({ name, value }) => this.#writer.set(name, value));
        const [replicas] = await Promise.all([this.#writer.wait(1, this.#timeoutMs), ...sent]);
        if (replicas < 1)
          throw new OtherStoreError("NOREPLICAS", "no replica had the write in time");
        for (const { resolve } of writes) resolve();
      } catch (error) {
        for (const { reject } of writes) reject(error);
      }
    }
    this.#isBusy = false;
  }
}

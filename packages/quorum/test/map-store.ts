import type { QuorumStore } from "../src/replicated/quorum-store.ts";

/** A store in memory. A test replaces `around` to delay or break its calls. */
export class MapStore implements QuorumStore {
  readonly records = new Map<string, string>();
  calls = 0;
  around: <T>(call: () => T, method: keyof QuorumStore) => T | Promise<T> = (call) => call();

  get(key: string) {
    this.calls++;
    return this.around(() => this.records.get(key), "get");
  }

  compareAndSet(key: string, expected: string | undefined, next: string | undefined) {
    this.calls++;
    return this.around(() => {
      if (this.records.get(key) !== expected) return false;
      if (next === undefined) this.records.delete(key);
      else this.records.set(key, next);
      return true;
    }, "compareAndSet");
  }

  keys() {
    return this.around(() => [...this.records.keys()], "keys");
  }

  /** Lets all calls fail, or those of one method. */
  fail(only?: keyof QuorumStore): void {
    this.around = (call, method) =>
      method === (only ?? method) ? Promise.reject(new Error("connection refused")) : call();
  }

  hang(): void {
    this.around = () => new Promise(() => {});
  }

  heal(): void {
    this.around = (call) => call();
  }
}

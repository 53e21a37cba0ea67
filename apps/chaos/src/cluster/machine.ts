import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { NodeProcess, NodeSpec } from "@coterie/local-cluster";
import { quarantine } from "@coterie/storage-node";

/** A machine. Its directory outlives its processes. */
export class Machine {
  /** The name of the node in the network. */
  readonly place: string;
  readonly process: NodeProcess;
  #retired = false;

  constructor(place: string, process: NodeProcess) {
    this.place = place;
    this.process = process;
  }

  get id(): string {
    return this.process.id;
  }

  get spec(): NodeSpec {
    return this.process.spec;
  }

  get isUp(): boolean {
    return this.process.isWanted && this.process.isServing;
  }

  /** Operators have given the node up, so it is not started again. */
  retire(): void {
    this.#retired = true;
  }

  start(): void {
    if (!this.#retired) this.process.start();
  }

  /** Erases the disk. The next start finds an empty directory. The node must not run. */
  wipe(): void {
    const { dataDirectory } = this.spec;
    // The directory itself stays, because a file system may be mounted there.
    for (const name of readdirSync(dataDirectory)) {
      rmSync(join(dataDirectory, name), { recursive: true });
    }
  }

  /** Moves damaged files aside, as an operator does. The node must not run. Returns what was done. */
  async putDamagedAside(): Promise<string> {
    const { shards } = await quarantine(this.spec.dataDirectory);
    return `has ${shards.length} damaged files put aside`;
  }
}

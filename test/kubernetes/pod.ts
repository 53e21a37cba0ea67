import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CoterieProcess, type Finished } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import type { Container } from "./manifests.ts";
import type { PodNetwork } from "./pod-network.ts";

export interface PodParts {
  readonly name: string;
  readonly container: Container;
  readonly network: PodNetwork;
  /** The directory that has the volumes of all pods. */
  readonly volumes: string;
}

/**
 * A pod with one container. Its program is process 1 in a process namespace of its own, as in a container. The pause of
 * `preStop` is left out.
 */
export class Pod {
  readonly address: string;
  /** The directory that stands for /data. */
  readonly volume: string;
  readonly #parts: PodParts;
  readonly #via: readonly string[];
  readonly #process: CoterieProcess;
  #isOver = false;

  constructor(parts: PodParts) {
    const { name, container, network, volumes } = parts;
    this.#parts = parts;
    const { address, via } = network.add(name);
    this.address = address;
    this.#via = via;
    this.volume = join(volumes, name);
    // New volumes often have this directory.
    mkdirSync(join(this.volume, "lost+found"), { recursive: true });
    const args = container.args.map((word) => word.replace("=/data/", `=${this.volume}/`));
    this.#process = new CoterieProcess(args, {
      via: [...via, "unshare", "--pid", "--fork", "--kill-child", "--mount-proc"],
      env: { ...container.variables, COTERIE_DATA: this.volume },
    });
    void this.#process.finished.then(() => {
      this.#isOver = true;
    });
  }

  /** What the program has logged so far. */
  get log(): string {
    return this.#process.stderr;
  }

  /** Resolves when the node serves and lacks no data. Rejects if its program ends before. */
  async ready(): Promise<void> {
    const isReady = await eventually(async () => {
      if (this.#isOver) return false;
      const { ok } = await fetch(`http://${this.address}:9400/readyz/data`);
      if (!ok) throw new Error(`${this.#parts.name} is not ready: ${this.log}`);
      return true;
    });
    if (!isReady) throw new Error(`${this.#parts.name} has ended: ${this.log}`);
  }

  /** Runs a command of `coterie` in the pod, as `kubectl exec` does. */
  exec(...args: string[]): Promise<Finished> {
    return new CoterieProcess(args, { via: this.#via }).finished;
  }

  /** Sends a signal to process 1 of the container. From outside, it is the child of `unshare`. */
  signal(signal: NodeJS.Signals): void {
    if (this.#isOver) return;
    const { pid } = this.#process;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
    // It has ended, or has not begun. The id 0 would mean the whole group of this process.
    if (children.trim() === "") return;
    process.kill(Number(children.trim()), signal);
  }

  /** Resolves when the program has ended. Then the pod is gone, and its address is free. */
  async finished(): Promise<Finished> {
    const finished = await this.#process.finished;
    this.#parts.network.remove(this.#parts.name);
    return finished;
  }
}

import type { SimulatedCluster } from "../../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../../cluster/simulated-machine.ts";
import type { World } from "../../world/world.ts";

const LOOK_MS = 50;

/** Calls `look` regularly, and returns a function that stops it. Rings still change after the clients have ended. */
export function keepLooking(world: World, look: () => void): () => void {
  let isStopped = false;
  const again = (): void => {
    look();
    if (!isStopped) world.time.after(LOOK_MS, again);
  };
  again();
  return () => {
    isStopped = true;
  };
}

/** Watches the machines from one moment on, to tell whether a cursor that was caught up then has cause to expire. */
export class ExpiryCauses {
  readonly #cluster: SimulatedCluster;
  readonly #n: number;
  readonly #home: string | undefined;
  readonly #disks: ReadonlyMap<SimulatedMachine, object>;
  readonly #generation: number;
  /** For each partition, the machines that have been its primaries ever since, on the same disk. */
  #steady: (readonly SimulatedMachine[])[];
  #wasForced = false;

  /** `home` is that of a linearizable bucket in a cluster with regions. */
  constructor(cluster: SimulatedCluster, n: number, home?: string) {
    this.#home = home;
    this.#cluster = cluster;
    this.#n = n;
    const serving = cluster.nodes.filter(({ storageNode }) => storageNode?.ring !== undefined);
    const whole = serving.filter((node) => !cluster.mending.has(node));
    this.#disks = new Map(whole.map((node) => [node, node.disk.revision[0]]));
    this.#generation = Math.min(
      ...serving.map(({ storageNode }) => storageNode!.register!.generation),
    );
    this.#steady = Array(serving[0]?.storageNode?.ring?.record.partitions ?? 1).fill(whole);
    this.look();
  }

  /** To be called more often than a ring change can complete. */
  look(): void {
    const { nodes, gone } = this.#cluster;
    if (nodes.every(({ storageNode }) => storageNode?.ring === undefined)) return;
    const whole = this.#cluster.ring;
    const ring = this.#home === undefined ? whole : whole.atHome(this.#home);
    this.#wasForced ||= nodes.some(
      ({ storageNode }) => (storageNode?.register?.generation ?? 0) > this.#generation,
    );
    const isIntact = (node: SimulatedMachine): boolean =>
      !gone.has(node) && node.disk.revision[0] === this.#disks.get(node);
    this.#steady = this.#steady.map((steady, partition) =>
      steady.filter((node) => isIntact(node) && ring.isPrimary(node.id, partition, this.#n)),
    );
  }

  /** `aloneIn`: the region that has served the cursor during a cut. Only its replicas are witnesses then. */
  hasCause(aloneIn: string | undefined): boolean {
    this.look();
    const mayWitness = ({ region }: SimulatedMachine): boolean => !aloneIn || region === aloneIn;
    return this.#wasForced || this.#steady.some((steady) => !steady.some(mayWitness));
  }
}

import { bytesEqual } from "@coterie/core";
import type { ClusterAdmin } from "./cluster-admin.ts";

const PROBE_MS = 5_000;
/** An address that has not led to the cluster is tried again after this time. */
const AGAIN_MS = 10_000;

/**
 * The advertised addresses that lead to the cluster from this machine. Behind a tunnel or a load balancer, such an
 * address leads nowhere. It may also lead to another cluster: 127.0.0.1:7400 is a different place on each machine. So
 * a command sends nothing to an address before a node there has named the right cluster. Nobody waits for that.
 */
export class MemberAddresses {
  readonly #cluster: ClusterAdmin;
  #clusterId: Uint8Array = new Uint8Array(0);
  #offered: readonly string[] = [];
  readonly #proved = new Set<string>();
  readonly #triedMs = new Map<string, number>();
  readonly #probes = new Set<{ close(): void }>();

  constructor(cluster: ClusterAdmin) {
    this.#cluster = cluster;
  }

  /** Takes the addresses that the members of this cluster advertise, in place of the earlier ones. */
  offer(clusterId: Uint8Array, addresses: readonly string[]): void {
    if (!bytesEqual(clusterId, this.#clusterId)) {
      this.#proved.clear();
      this.#triedMs.clear();
    }
    this.#clusterId = clusterId;
    this.#offered = addresses.filter((address) => address !== "");
    this.proved();
  }

  /** The addresses that have led to the cluster so far. The others are tried meanwhile. */
  proved(): readonly string[] {
    for (const address of this.#offered) {
      const isDue = performance.now() >= (this.#triedMs.get(address) ?? -AGAIN_MS) + AGAIN_MS;
      if (isDue && !this.#proved.has(address)) void this.#probe(address);
    }
    return this.#offered.filter((address) => this.#proved.has(address));
  }

  close(): void {
    this.#offered = [];
    for (const probe of this.#probes) probe.close();
  }

  async #probe(address: string): Promise<void> {
    this.#triedMs.set(address, performance.now());
    const client = this.#cluster.openForData(address);
    this.#probes.add(client);
    const result = await client.getTopology({}, { timeoutMs: PROBE_MS });
    this.#probes.delete(client);
    client.close();
    if (result.type === "ok" && bytesEqual(result.response.clusterId, this.#clusterId))
      this.#proved.add(address);
  }
}

import { bytesEqual, type NodeId } from "@coterie/core";
import type { NodeStore } from "../../local/storage/node-store.ts";

const META = "founding/";

/**
 * Remembers which first owners have started. The bootstrap node grants each first owner once that it may start without
 * data, because nothing was written yet. The grant is durable before the owner hears of it, and belongs to the data
 * directory that asked first. An owner that comes back with another directory has lost its data, and starts recovering.
 */
export class FoundingGrants {
  readonly #store: NodeStore;

  constructor(store: NodeStore) {
    this.#store = store;
  }

  /** The bootstrap node's own grant comes first. A bootstrap node without one has lost its data, and refuses all. */
  async grantBootstrapNode(bootstrapNode: NodeId, directoryId: Uint8Array): Promise<void> {
    await this.#store.putMeta(META + bootstrapNode, directoryId.slice());
  }

  /** `hasStarted`: the owner was met in this cluster before. Without a grant, it started while this node was away. */
  async grant(
    bootstrapNode: NodeId,
    owner: NodeId,
    directoryId: Uint8Array,
    hasStarted: boolean,
  ): Promise<boolean> {
    const given = await this.#given(owner);
    if (given !== undefined) return bytesEqual(given, directoryId);
    if (hasStarted || (await this.#given(bootstrapNode)) === undefined) return false;
    await this.#store.putMeta(META + owner, directoryId.slice());
    return true;
  }

  async #given(owner: NodeId): Promise<Uint8Array | undefined> {
    const key = META + owner;
    return (await this.#store.meta(key)).find((entry) => entry.key === key)?.value;
  }
}

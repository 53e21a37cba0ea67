import { bytesEqual, type NodeId } from "@coterie/core";
import {
  type Causality,
  causalityOf,
  decodeCausality,
  decodeVersions,
  EMPTY_VERSIONS,
  EncodedSet,
  encodeVersions,
  type Mode,
  mergeEncoded,
  mergeVersions,
  subsumes,
  type VersionSet,
} from "@coterie/versions";

const EMPTY = encodeVersions(EMPTY_VERSIONS);
const NOBODY: readonly NodeId[] = [];

/** The causality that a replica has reported. */
interface Report {
  readonly node: NodeId;
  causality: Uint8Array;
}

/**
 * Merges the replies to one read. Pure. One replica sends its version set, the others only its *causality*: the clock
 * and the dots, without values. Encodings are canonical, so equal causality is equal bytes, and usually nothing must be
 * decoded before the answer. Throws `CodecError` when a replica has sent something that is not a version set.
 */
export class ReadMerge {
  readonly #mode: Mode;
  /** One report for each node. */
  #reports: readonly Report[] = [];
  #unresolved: readonly Report[] = [];
  #encoded: Uint8Array | undefined;
  /** The causality of the merged set. */
  #causality: Uint8Array = EMPTY;
  /** The decoded causality, once it was needed. */
  #decoded: Causality | undefined;
  #versions: VersionSet | undefined;

  constructor(mode: Mode) {
    this.#mode = mode;
  }

  /** Whether a replica has sent its version set. Before that, causality cannot be judged. */
  get hasVersions(): boolean {
    return this.#encoded !== undefined;
  }

  /** The merged version set. */
  get encoded(): Uint8Array {
    return this.#encoded ?? EMPTY;
  }

  /** Whether none of the replicas has ever seen a version. */
  get isEmpty(): boolean {
    return bytesEqual(this.#causality, EMPTY);
  }

  /** Nodes whose causality shows versions that are missing here, in the order of their answers. */
  get unresolved(): readonly NodeId[] {
    return this.#unresolved.length === 0 ? NOBODY : this.#unresolved.map(({ node }) => node);
  }

  /**
   * Adds a replica's version set (undefined: it has no such row). Returns the nodes of which every version is merged
   * now: this one, and those whose causality had to wait for these versions. `isChecked`: the bytes are known to be
   * valid, so the first set is not decoded.
   */
  addVersions(node: NodeId, encoded: Uint8Array = EMPTY, isChecked = false): readonly NodeId[] {
    const causality = causalityOf(encoded);
    if (this.#encoded === undefined) {
      if (!isChecked) this.#versions = decodeVersions(encoded);
      this.#become(encoded, causality);
    } else if (!bytesEqual(causality, this.#causality)) {
      const merged = this.#mergedWith(encoded);
      this.#become(merged, causalityOf(merged));
    }
    let known: readonly NodeId[] = [this.#resolve(node, causality)];
    for (const other of this.#unresolved) {
      if (this.#isKnown(other.causality))
        known = [...known, this.#resolve(other.node, other.causality)];
    }
    return known;
  }

  /**
   * Adds a replica's causality (undefined: it has no such row). Returns the node, or nobody if its causality shows
   * versions that the merged set lacks: then the node waits until they are added.
   */
  addCausality(node: NodeId, causality: Uint8Array = EMPTY): readonly NodeId[] {
    if (this.#isKnown(causality)) return [this.#resolve(node, causality)];
    this.forget(node);
    this.#unresolved = [...this.#unresolved, { node, causality }];
    return NOBODY;
  }

  /** Stops waiting for the versions of `node`. */
  forget(node: NodeId): void {
    if (this.#unresolved.length === 0) return;
    this.#unresolved = this.#unresolved.filter((other) => other.node !== node);
  }

  /** Whether `node` has reported exactly the merged set. */
  holds(node: NodeId): boolean {
    const report = this.#reports.find((other) => other.node === node);
    return report !== undefined && bytesEqual(report.causality, this.#causality);
  }

  /** Returns the nodes that lack a part of the merged set, and assumes from then on that they have it. */
  takeStale(): readonly NodeId[] {
    let stale = NOBODY;
    for (const report of this.#reports) {
      if (bytesEqual(report.causality, this.#causality)) continue;
      stale = [...stale, report.node];
      report.causality = this.#causality;
    }
    return stale;
  }

  #mergedWith(encoded: Uint8Array): Uint8Array {
    if (this.#mode === "types")
      return mergeEncoded("types", new EncodedSet(this.encoded), new EncodedSet(encoded)).bytes;
    this.#versions ??= decodeVersions(this.encoded);
    this.#versions = mergeVersions(this.#mode, this.#versions, decodeVersions(encoded));
    return encodeVersions(this.#versions);
  }

  #isKnown(causality: Uint8Array): boolean {
    if (bytesEqual(causality, this.#causality) || bytesEqual(causality, EMPTY)) return true;
    this.#decoded ??= decodeCausality(this.#causality);
    return subsumes(this.#decoded, decodeCausality(causality));
  }

  #resolve(node: NodeId, causality: Uint8Array): NodeId {
    const report = this.#reports.find((other) => other.node === node);
    if (report === undefined) this.#reports = [...this.#reports, { node, causality }];
    else report.causality = causality;
    this.forget(node);
    return node;
  }

  #become(encoded: Uint8Array, causality: Uint8Array): void {
    this.#encoded = encoded;
    this.#causality = causality;
    this.#decoded = undefined;
  }
}

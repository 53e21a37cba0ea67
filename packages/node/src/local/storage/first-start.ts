import {
  assert,
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  type NodeId,
  type Random,
  randomBytes,
  toHex,
} from "@coterie/core";

const FORMAT = 1;

/**
 * What a data directory knows of its node. It is written before any other node hears of this one, and read first at
 * every start.
 */
export interface FirstStart {
  readonly nodeId: NodeId;
  /** 16 random bytes, drawn with the directory. Another directory with the same node id is another node. */
  readonly directoryId: Uint8Array;
  /** Set when the node joins a cluster, and never changed. */
  readonly cluster: JoinedCluster | undefined;
}

/** Which cluster a node belongs to. */
export interface JoinedCluster {
  /** 16 random bytes. */
  readonly id: Uint8Array;
  /** The number of partitions, Q. */
  readonly partitions: number;
  /** The node that founded it and remembers which first owners have started (see `FoundingGrants`). */
  readonly bootstrapNode: NodeId;
}

/** The record of a directory's first start. */
export function newFirstStart(nodeId: NodeId, random: Random): FirstStart {
  return { nodeId, directoryId: randomBytes(random, 16), cluster: undefined };
}

/**
 * The record of the first start for a copy that leaves its cluster. It becomes another node, with this id, and founds a
 * new cluster at its first start. Rows stay where they are, so the hash space is split as before. Throws
 * `CodecError`.
 */
export function firstStartOfRestoredNode(
  firstStart: Uint8Array,
  id: NodeId,
  random: Random,
): Uint8Array {
  const { cluster } = decodeFirstStart(firstStart);
  const born = newFirstStart(id, random);
  if (cluster === undefined) return encodeFirstStart(born);
  const { partitions } = cluster;
  const own = { id: randomBytes(random, 16), partitions, bootstrapNode: born.nodeId };
  return encodeFirstStart({ ...born, cluster: own });
}

export function drawNodeId(random: Random): NodeId {
  return `node-${toHex(randomBytes(random, 4))}`;
}

export function encodeFirstStart(firstStart: FirstStart): Uint8Array {
  assert(firstStart.directoryId.length === 16, "the id of a directory has 16 bytes");
  const writer = new ByteWriter()
    .uint8(FORMAT)
    .block(encodeUtf8(firstStart.nodeId))
    .raw(firstStart.directoryId);
  if (firstStart.cluster === undefined) return writer.uint8(0).finish();
  const { id, partitions, bootstrapNode } = firstStart.cluster;
  return writer.uint8(1).raw(id).varint(partitions).block(encodeUtf8(bootstrapNode)).finish();
}

/** Throws `CodecError` when the bytes are not a record of the first start, or one of a newer release. */
export function decodeFirstStart(bytes: Uint8Array): FirstStart {
  const reader = new ByteReader(bytes);
  const format = reader.uint8();
  if (format !== FORMAT) throw new CodecError(`a record of the first start of format ${format}`);
  const nodeId = decodeUtf8(reader.block());
  const directoryId = reader.raw(16).slice();
  const cluster =
    reader.uint8() === 0
      ? undefined
      : {
          id: reader.raw(16).slice(),
          partitions: reader.varint(),
          bootstrapNode: decodeUtf8(reader.block()),
        };
  reader.end();
  return { nodeId, directoryId, cluster };
}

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
export interface NodeBirth {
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
  readonly founder: NodeId;
}

/** The record of a directory's first start. */
export function newBirth(nodeId: NodeId, random: Random): NodeBirth {
  return { nodeId, directoryId: randomBytes(random, 16), cluster: undefined };
}

/**
 * The birth record for a copy that leaves its cluster. It becomes another node, with this id, and founds a
 * new cluster at its first start. Rows stay where they are, so the hash space is split as before. Throws
 * `CodecError`.
 */
export function birthOfRestoredNode(birth: Uint8Array, id: NodeId, random: Random): Uint8Array {
  const { cluster } = decodeBirth(birth);
  const born = newBirth(id, random);
  if (cluster === undefined) return encodeBirth(born);
  const { partitions } = cluster;
  const own = { id: randomBytes(random, 16), partitions, founder: born.nodeId };
  return encodeBirth({ ...born, cluster: own });
}

export function drawNodeId(random: Random): NodeId {
  return `node-${toHex(randomBytes(random, 4))}`;
}

export function encodeBirth(birth: NodeBirth): Uint8Array {
  assert(birth.directoryId.length === 16, "the id of a directory has 16 bytes");
  const writer = new ByteWriter()
    .uint8(FORMAT)
    .block(encodeUtf8(birth.nodeId))
    .raw(birth.directoryId);
  if (birth.cluster === undefined) return writer.uint8(0).finish();
  const { id, partitions, founder } = birth.cluster;
  return writer.uint8(1).raw(id).varint(partitions).block(encodeUtf8(founder)).finish();
}

/** Throws `CodecError` when the bytes are not a birth record, or one of a newer release. */
export function decodeBirth(bytes: Uint8Array): NodeBirth {
  const reader = new ByteReader(bytes);
  const format = reader.uint8();
  if (format !== FORMAT) throw new CodecError(`a birth record of format ${format}`);
  const nodeId = decodeUtf8(reader.block());
  const directoryId = reader.raw(16).slice();
  const cluster =
    reader.uint8() === 0
      ? undefined
      : {
          id: reader.raw(16).slice(),
          partitions: reader.varint(),
          founder: decodeUtf8(reader.block()),
        };
  reader.end();
  return { nodeId, directoryId, cluster };
}

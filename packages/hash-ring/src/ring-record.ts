import {
  assert,
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  isNodeId,
  LEVEL_OF,
  type NodeId,
  readList,
} from "@coterie/core";
import { FEATURE_LEVEL } from "./feature-level.ts";
import type { Owner } from "./owner.ts";

/** The format of records of level 1. */
const FORMAT_WITHOUT_LEVEL = 3;
/**
 * The format of all later levels. The level follows at once, and decides what comes after it. So a level can add
 * fields, as level 2 adds the linearizable buckets, and an older version can still say which level it lacks.
 */
const FORMAT = 4;
const PHASES = ["stable", "joining", "switched"] as const;
const KINDS = ["join", "leave", "replace", "remove", "weight", "regroup"] as const;
const FLAGS = ["acceptLoss", "aborting", "paused"] as const;
/**
 * A flag that says that a throttle follows. A version that does not know it refuses the record, and so does not copy
 * without a limit.
 */
const THROTTLED = 1 << FLAGS.length;
const PARTITIONS_MAX = 65_536;
const CHANGE_ID = /^[0-9a-f]{16}$/;
const BUCKET_NAME = /^[A-Za-z0-9._-]{1,64}$/;

/** Says who owns the hash space in an epoch. All placement is computed from it. */
export interface RingRecord {
  /** 1 for the first ring of a cluster. 0 means that there is no ring. */
  readonly epoch: number;
  /** Q, the number of partitions: a power of two up to 65,536, fixed when the cluster is founded. */
  readonly partitions: number;
  /**
   * In `joining` and `switched` a change of any kind is in progress, and writes go to old and new owners. `joining` is
   * the phase in which partitions are copied.
   */
  readonly phase: (typeof PHASES)[number];
  /** The owners, sorted by id. During a change these are the old ones. */
  readonly owners: readonly Owner[];
  /** The new owners, sorted by id. Empty if the phase is stable, and only then. */
  readonly next: readonly Owner[];
  /** Undefined if the phase is stable, and only then. */
  readonly change: RecordedChange | undefined;
  /** Nodes that were removed for good, sorted by id. They are always refused. */
  readonly removed: readonly NodeId[];
  /**
   * The feature level that is in force in the cluster (see `FEATURE_LEVEL`). Absent: 1. Ring changes keep it. Only a
   * forced ring may have a lower one, if no remaining node has heard of the last rise. Every node computes the same
   * placement from the record, so a new rule of placement must depend on this field.
   */
  readonly featureLevel?: number;
  /**
   * The linearizable buckets, by name. Absent if there are none. They are defined here and not by each node, because
   * all nodes must always agree on their N. Only from level 2 on.
   */
  readonly linearizable?: readonly LinearizableBucket[];
  /** Higher than the generation of every linearizable bucket that was dropped. Absent if none was. */
  readonly nextGeneration?: number;
  /**
   * Names for which somebody creates a linearizable bucket just now. No such bucket exists yet, and nobody may create
   * an ordinary one meanwhile. Absent if there are none. Only from level 2 on.
   */
  readonly reserved?: readonly string[];
  /** The change feeds, sorted by name. Absent if there are none. Only from level 3 on. */
  readonly feeds?: readonly Feed[];
}

/** The change feed of a bucket. */
interface Feed {
  readonly name: string;
  readonly generation: number;
  readonly n: number;
  /** How long entries stay in the journals. */
  readonly keepMs: number;
  /** The epoch in which it was enabled. No other feed of the cluster ever has the same. */
  readonly firstEpoch: number;
}

/** A bucket of linearizable keys. Of its definition, only the indexes can change. */
export interface LinearizableBucket {
  readonly name: string;
  /** The number of replicas of each key. */
  readonly n: number;
  /** Tells this bucket from dropped ones of the same name. Absent: 0. */
  readonly generation?: number;
  /** The region that has its replicas, or `"all"` if they are spread over the regions. Absent: there are no regions. */
  readonly home?: string;
  /** Sorted by name. Absent if there are none. Only from level 6 on. */
  readonly indexes?: readonly Index[];
}

/** An index of a bucket: its name, and the fields of JSON values by which it sorts them. */
interface Index {
  readonly name: string;
  readonly fields: readonly string[];
}

/** The ring change that is in progress. */
export interface RecordedChange {
  /** 16 hexadecimal digits. */
  readonly id: string;
  readonly kind: (typeof KINDS)[number];
  /** The nodes that the change is about, in the order in which the operator named them. */
  readonly nodes: readonly NodeId[];
  /** The change continues although a gained partition has too few sources to prove that it is complete. */
  readonly acceptLoss: boolean;
  /** The change is being cancelled. The next stable ring is that of the old owners. */
  readonly aborting: boolean;
  /** Nothing is copied until an operator resumes the change. */
  readonly paused: boolean;
  /** Bytes per second that each node may copy, at least 1. Undefined: copying gives way to clients. */
  readonly throttle?: number;
}

/** The record of a ring without a change. */
export function stableRing(
  ring: Pick<RingRecord, "epoch" | "partitions" | "owners"> &
    Partial<Pick<RingRecord, "removed" | "featureLevel" | "linearizable">>,
): RingRecord {
  return { removed: [], ...ring, phase: "stable", next: [], change: undefined };
}

/** The ids of all owners, of each one once. During a change these are the old and the new ones. */
export function oldAndNewOwners({ owners, next }: Pick<RingRecord, "owners" | "next">): NodeId[] {
  return [...new Set([...owners, ...next].map(({ id }) => id))];
}

export function hasSeveralRegions({ owners, next }: RingRecord): boolean {
  return [...owners, ...next].some(({ region }) => region !== owners[0]!.region);
}

/** Canonical: a record has one encoding, whatever the order of its owners. */
export function encodeRingRecord(record: RingRecord): Uint8Array {
  const {
    owners,
    next,
    change,
    removed,
    featureLevel = 1,
    linearizable = [],
    reserved = [],
    nextGeneration = 0,
    feeds = [],
  } = record;
  const writer = new ByteWriter(64 + 32 * (owners.length + next.length));
  if (featureLevel < LEVEL_OF.levelInRecord) writer.uint8(FORMAT_WITHOUT_LEVEL);
  else writer.uint8(FORMAT).varint(featureLevel);
  writer.varint(record.epoch).varint(record.partitions).uint8(PHASES.indexOf(record.phase));
  writeOwners(writer, owners, featureLevel);
  writeOwners(writer, next, featureLevel);
  writeIds(writer, [...removed].sort());
  if (change !== undefined) writeChange(writer, change);
  // Each of the last four parts is written if it or a later one has content.
  const buckets = linearizable.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const generations = [nextGeneration, ...buckets.map(({ generation = 0 }) => generation)];
  const hasGenerations = feeds.length > 0 || generations.some((generation) => generation > 0);
  const hasNames = hasGenerations || reserved.length > 0;
  if (hasNames || buckets.length > 0) writeBuckets(writer, buckets, featureLevel);
  if (hasNames) writeNames(writer, reserved);
  if (hasGenerations) {
    assert(
      featureLevel >= LEVEL_OF.feeds,
      `feeds and generations of buckets need feature level ${LEVEL_OF.feeds}`,
    );
    for (const generation of generations) writer.varint(generation);
  }
  if (feeds.length > 0) writeFeeds(writer, feeds);
  return writer.finish();
}

/** Throws `CodecError` if the bytes are no ring record, or one of a later level. */
export function decodeRingRecord(bytes: Uint8Array): RingRecord {
  const reader = new ByteReader(bytes);
  const featureLevel = readLevel(reader);
  const epoch = reader.varint();
  if (epoch === 0) throw new CodecError("a ring record with epoch 0");
  const partitions = reader.varint();
  if (partitions > PARTITIONS_MAX || !Number.isInteger(Math.log2(partitions))) {
    throw new CodecError(`a ring record with ${partitions} partitions`);
  }
  const phase = PHASES[reader.uint8()];
  if (phase === undefined) throw new CodecError("a ring record in an unknown phase");
  const owners = readOwners(reader, featureLevel);
  const next = readOwners(reader, featureLevel);
  const removed = readList(reader, readId);
  const change = phase === "stable" ? undefined : readChange(reader);
  const linearizable =
    featureLevel >= LEVEL_OF.linearizableBuckets && reader.remaining > 0
      ? readBuckets(reader, featureLevel)
      : undefined;
  const reserved = linearizable !== undefined && reader.remaining > 0 ? readNames(reader) : [];
  const generations =
    featureLevel >= LEVEL_OF.bucketChanges && reader.remaining > 0
      ? readGenerations(reader, linearizable!)
      : undefined;
  const feeds =
    featureLevel >= LEVEL_OF.feeds && reader.remaining > 0 ? readFeeds(reader) : undefined;
  reader.end();
  if (owners.length === 0) throw new CodecError("a ring record without owners");
  if ((next.length === 0) !== (phase === "stable")) {
    throw new CodecError(`a ring record in phase ${phase} with ${next.length} new owners`);
  }
  if (new Set([...owners, ...next].map(({ region }) => region === undefined)).size > 1) {
    throw new CodecError("a ring record with owners with and without a region");
  }
  if (!isAscending(removed)) throw new CodecError("removed nodes out of order");
  const record = { epoch, partitions, phase, owners, next, change, removed };
  if (featureLevel < LEVEL_OF.levelInRecord) return record;
  if (linearizable?.length === 0 && reserved.length === 0 && generations === undefined) {
    throw new CodecError("a ring record with an empty list of linearizable buckets");
  }
  return {
    ...record,
    featureLevel,
    ...(linearizable !== undefined && linearizable.length > 0 && { linearizable }),
    ...(reserved.length > 0 && { reserved }),
    ...generations,
    ...(feeds && { feeds }),
  };
}

function readLevel(reader: ByteReader): number {
  const format = reader.uint8();
  if (format === FORMAT_WITHOUT_LEVEL) return 1;
  if (format !== FORMAT) throw new CodecError(`a ring record of format ${format}`);
  const level = reader.varint();
  if (level < LEVEL_OF.levelInRecord)
    throw new CodecError(`a ring record of format ${format} and level ${level}`);
  if (level > FEATURE_LEVEL) {
    throw new CodecError(
      `a ring record of feature level ${level}, and this version knows levels up to ${FEATURE_LEVEL}: a newer release wrote it`,
    );
  }
  return level;
}

function writeOwners(writer: ByteWriter, owners: readonly Owner[], level: number): void {
  writer.varint(owners.length);
  for (const { id, weight, zone, seat = id, region, cell = "" } of [...owners].sort(byId)) {
    assert(isNodeId(id) && isNodeId(seat), `"${id}" or "${seat}" is not a node id`);
    writer.block(encodeUtf8(id)).varint(weight).block(encodeUtf8(zone)).block(encodeUtf8(seat));
    writeRegion(writer, region, level);
    assert(cell === "" || isNodeId(cell), `"${cell}" cannot name a cell`);
    if (level >= LEVEL_OF.cells) writer.block(encodeUtf8(cell));
    else assert(cell === "", `cells need feature level ${LEVEL_OF.cells}`);
  }
}

function writeRegion(writer: ByteWriter, region: string | undefined, level: number): void {
  if (level >= LEVEL_OF.regions) writer.block(encodeUtf8(region ?? ""));
  else assert(!region, `regions need feature level ${LEVEL_OF.regions}`);
}

function readRegion(reader: ByteReader, level: number): string {
  return level >= LEVEL_OF.regions ? decodeUtf8(reader.block()) : "";
}

function byId(a: Owner, b: Owner): number {
  return a.id < b.id ? -1 : 1;
}

function readOwners(reader: ByteReader, level: number): Owner[] {
  const owners = readList(reader, (): Owner => {
    const id = readId(reader);
    const weight = reader.varint();
    const zone = decodeUtf8(reader.block());
    const seat = readId(reader);
    const region = readRegion(reader, level);
    const cell = level >= LEVEL_OF.cells ? decodeUtf8(reader.block()) : "";
    if (cell !== "" && !isNodeId(cell)) throw new CodecError(`a ring record with a cell "${cell}"`);
    if (weight < 1 || weight > 100) throw new CodecError(`an owner of weight ${weight}`);
    return {
      id,
      weight,
      zone,
      ...(seat !== id && { seat }),
      ...(region !== "" && { region }),
      ...(cell !== "" && { cell }),
    };
  });
  if (!isAscending(owners.map(({ id }) => id))) throw new CodecError("owners out of order");
  return owners;
}

function writeChange(writer: ByteWriter, change: RecordedChange): void {
  assert(CHANGE_ID.test(change.id), `"${change.id}" is not the id of a ring change`);
  const { throttle } = change;
  const flags = FLAGS.reduce((sum, flag, i) => sum + (change[flag] ? 1 << i : 0), 0);
  writer.block(encodeUtf8(change.id)).uint8(KINDS.indexOf(change.kind));
  writer.uint8(flags + (throttle === undefined ? 0 : THROTTLED));
  writeIds(writer, change.nodes);
  if (throttle !== undefined) writer.varint(throttle);
}

function readChange(reader: ByteReader): RecordedChange {
  const id = decodeUtf8(reader.block());
  if (!CHANGE_ID.test(id)) throw new CodecError("a ring change with a malformed id");
  const kind = KINDS[reader.uint8()];
  if (kind === undefined) throw new CodecError("a ring change of an unknown kind");
  const flags = reader.uint8();
  if (flags >= 2 * THROTTLED) throw new CodecError("a ring change with unknown flags");
  const [acceptLoss, aborting, paused] = FLAGS.map((_, i) => (flags & (1 << i)) !== 0);
  const nodes = readList(reader, readId);
  const change = { id, kind, nodes, acceptLoss: acceptLoss!, aborting: aborting!, paused: paused! };
  if ((flags & THROTTLED) === 0) return change;
  const throttle = reader.varint();
  if (throttle === 0) throw new CodecError("a ring change that may copy nothing");
  return { ...change, throttle };
}

function writeBuckets(
  writer: ByteWriter,
  buckets: readonly LinearizableBucket[],
  level: number,
): void {
  assert(
    level >= LEVEL_OF.linearizableBuckets,
    `linearizable buckets need feature level ${LEVEL_OF.linearizableBuckets}`,
  );
  writer.varint(buckets.length);
  for (const { name, n, home, indexes = [] } of buckets) {
    writeName(writer, name);
    writer.uint8(n);
    writeRegion(writer, home, level);
    if (level >= LEVEL_OF.indexes) writeIndexes(writer, indexes);
    else assert(indexes.length === 0, `indexes need feature level ${LEVEL_OF.indexes}`);
  }
}

function writeIndexes(writer: ByteWriter, indexes: readonly Index[]): void {
  writer.varint(indexes.length);
  for (const { name, fields } of indexes) {
    writeName(writer, name);
    writer.varint(fields.length);
    for (const field of fields) writer.block(encodeUtf8(field));
  }
}

function readIndex(reader: ByteReader): Index {
  const name = readName(reader);
  return { name, fields: readList(reader, () => decodeUtf8(reader.block())) };
}

function writeName(writer: ByteWriter, name: string): void {
  assert(BUCKET_NAME.test(name), `"${name}" cannot name a bucket`);
  writer.block(encodeUtf8(name));
}

function writeNames(writer: ByteWriter, names: readonly string[]): void {
  writer.varint(names.length);
  for (const name of names.toSorted()) writeName(writer, name);
}

function readBuckets(reader: ByteReader, level: number): LinearizableBucket[] {
  const buckets = readList(reader, (): LinearizableBucket => {
    const name = readName(reader);
    const n = reader.uint8();
    if (n === 0) throw new CodecError("a linearizable bucket without replicas");
    const home = readRegion(reader, level);
    const indexes = level >= LEVEL_OF.indexes ? readList(reader, readIndex) : [];
    return { name, n, ...(home !== "" && { home }), ...(indexes.length > 0 && { indexes }) };
  });
  if (!isAscending(buckets.map(({ name }) => name))) {
    throw new CodecError("linearizable buckets out of order");
  }
  return buckets;
}

function readGenerations(
  reader: ByteReader,
  buckets: readonly LinearizableBucket[],
): Pick<RingRecord, "linearizable" | "nextGeneration"> {
  const nextGeneration = reader.varint();
  const linearizable = buckets.map((bucket) => {
    const generation = reader.varint();
    return generation === 0 ? bucket : { ...bucket, generation };
  });
  const hasNone =
    nextGeneration === 0 && linearizable.every(({ generation }) => generation === undefined);
  if (hasNone && reader.remaining === 0) {
    throw new CodecError("a ring record that lists generations, and has none");
  }
  return {
    ...(linearizable.length > 0 && { linearizable }),
    ...(nextGeneration > 0 && { nextGeneration }),
  };
}

function writeFeeds(writer: ByteWriter, feeds: readonly Feed[]): void {
  writer.varint(feeds.length);
  for (const feed of feeds.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    writeName(writer, feed.name);
    writer.varint(feed.generation).uint8(feed.n).varint(feed.keepMs).varint(feed.firstEpoch);
  }
}

function readFeeds(reader: ByteReader): Feed[] {
  const feeds = readList(reader, () => ({
    name: readName(reader),
    generation: reader.varint(),
    n: reader.uint8(),
    keepMs: reader.varint(),
    firstEpoch: reader.varint(),
  }));
  if (feeds.some(({ n }) => n === 0)) throw new CodecError("a feed without replicas");
  if (feeds.length === 0 || !isAscending(feeds.map(({ name }) => name))) {
    throw new CodecError("feeds are missing or out of order");
  }
  return feeds;
}

function readName(reader: ByteReader): string {
  const name = decodeUtf8(reader.block());
  if (!BUCKET_NAME.test(name)) throw new CodecError(`a ring record with a bucket "${name}"`);
  return name;
}

function readNames(reader: ByteReader): string[] {
  const names = readList(reader, readName);
  if ((names.length === 0 && reader.remaining === 0) || !isAscending(names)) {
    throw new CodecError("reserved names are missing or out of order");
  }
  return names;
}

function writeIds(writer: ByteWriter, ids: readonly NodeId[]): void {
  writer.varint(ids.length);
  for (const id of ids) {
    assert(isNodeId(id), `"${id}" is not a node id`);
    writer.block(encodeUtf8(id));
  }
}

function readId(reader: ByteReader): NodeId {
  const id = decodeUtf8(reader.block());
  if (!isNodeId(id)) throw new CodecError(`a ring record that names "${id}"`);
  return id;
}

function isAscending(ids: readonly NodeId[]): boolean {
  return ids.every((id, i) => i === 0 || ids[i - 1]! < id);
}

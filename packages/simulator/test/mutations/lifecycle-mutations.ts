import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const LIFE: Setting = {
  lifecycle: true,
  operations: 200,
  faults: ["partition", "crash", "diskFull"],
};
const ROW = "node/cluster/buckets/bucket-of-row.js";
const DEFINITION = "node/cluster/buckets/bucket-definition.js";
const OPERATIONS = "node/api/operators/bucket-operations.js";
const RESOLVER = "node/requests/target-resolver.js";
const REMOVER = "node/cluster/buckets/dropped-row-remover.js";
const MERGE = "versions/merge.js";
const DROPS = "buckets/dropped-buckets.test.ts";
const BACKUP = "node/features/backup/scan/cluster-scan.js";
const BACKUPS = "backup/cluster-backup.test.ts";
const BEHIND_A_CUT = "linearizable/new-bucket-behind-a-cut.test.ts";
const file = "requests/touch.test.ts";

/** Bugs in drops of buckets, in changes of their settings, and in touches. */
export const LIFECYCLE_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    LIFE,
    "drop: row keys have no generation",
    edit(ROW, "encodeRowKey(name, key, generation,", "encodeRowKey(name, key, 0,"),
    edit(ROW, "(bucket?.generation ?? 0) === (parts?.generation ?? 0)", "true"),
    edit(
      ROW,
      "buckets.isDropped(parts.bucket, parts.generation)",
      "buckets.isDroppedName(parts.bucket)",
    ),
  ),
  mutationIn(
    LIFE,
    "drop: a late put is written to the next generation",
    edit(RESOLVER, "request.generation ??= generation", "request.generation = generation"),
  ),
  mutationShownBy(
    { file: DROPS, title: "refuses copies that were on their way" },
    "drop: replicas take rows of any generation",
    edit(ROW, "(bucket?.generation ?? 0) === (parts?.generation ?? 0)", "true"),
  ),
  mutationIn(
    LIFE,
    "drop: hints of a dropped bucket wait for ever",
    edit("node/upkeep/hints/handoff.js", "isDroppedRow(buckets, rowKey)", "false"),
  ),
  mutationShownBy(
    { file: DROPS, title: "does not hold up a new owner" },
    "drop: a ring change waits for the rows of a dropped bucket",
    edit("node/cluster/replicas/row-copier.js", "isDroppedRow(buckets, rowKey)", "false"),
  ),
  mutationShownBy(
    { file: DROPS, title: "lets a repair succeed" },
    "drop: a repair fails at the rows of a dropped bucket",
    edit(
      "node/upkeep/repair/peer-comparison.js",
      "if (isDroppedRow(this.#parts.buckets, rowKey))",
      "if (false)",
    ),
    edit("node/cluster/replicas/row-copier.js", "isDroppedRow(buckets, rowKey)", "false"),
  ),
  mutationIn(
    LIFE,
    "drop: a repeated request drops the next generation",
    edit(OPERATIONS, "const { generation = present } = request", "const generation = present"),
  ),
  mutationIn(
    LIFE,
    "drop: the generation is not read from a majority",
    edit(OPERATIONS, "await bucketFinder.refresh(name)", "true"),
  ),
  mutationShownBy(
    { file: DROPS, title: "is in doubt until a majority" },
    "drop: an order is confirmed before a majority has stored it",
    edit(OPERATIONS, "if (isStored)", "if (true)"),
  ),
  mutationIn(
    LIFE,
    "drop: a write creates a dropped bucket again",
    edit(
      RESOLVER,
      "const isCertain = await bucketFinder.refresh(name);",
      "const first = create(BucketSchema, { name }); const isCertain = await bucketFinder.define(first);",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "after a power failure" },
    "drop: the removal of rows does not go on after a restart",
    edit(REMOVER, ".varint(left)", ".varint(0)"),
    edit(
      REMOVER,
      "left = partitions;",
      "left = partitions; await store.putMeta(PROGRESS, Uint8Array.of(drops, 0, 0));",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "frees its name for another mode" },
    "drop: the SDK does not check the mode of the new bucket",
    edit("client/definitions/bucket-guard.js", "present.mode !== undefined", "false"),
  ),
  mutationShownBy(
    { file: DROPS, title: "forget its own writes" },
    "drop: the SDK merges its write to the old bucket into a read",
    edit("client/writes/own-writes.js", "Math.max(generation, this.#generation)", "0"),
  ),
  mutationIn(
    LIFE,
    "drop: the token of a row depends on its generation",
    edit(
      "shard-engine/row-format/row-key.js",
      "xxh64Between(rowKey, lengthAt, end)",
      "xxh64Between(rowKey, TOKEN_BYTES, end)",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "reach a node that was down" },
    "settings: an earlier revision wins",
    edit(
      DEFINITION,
      "(a.revision ?? 0) - (b.revision ?? 0)",
      "(b.revision ?? 0) - (a.revision ?? 0)",
    ),
  ),
  mutationIn(
    LIFE,
    "settings: intersects counts with the present w",
    edit("quorum/receipt.js", "bucket.wLowest ?? bucket.w", "bucket.w"),
  ),
  mutationIn(
    LIFE,
    "touch: it gets a new timestamp",
    edit(
      "versions/touch.js",
      "...held, dot,",
      "...held, timestamp: { wallMs: expiresAtMs - 86_400_000, logical: 0 }, dot,",
    ),
  ),
  mutationIn(
    LIFE,
    "touch: the higher dot wins, and not the later expiry",
    edit(MERGE, "(a.expiresAtMs ?? 0) - (b.expiresAtMs ?? 0)", "0"),
  ),
  mutationShownBy(
    { file, title: "with equal timestamps" },
    "touch: it wins over every write with an equal timestamp",
    edit(MERGE, "compareDots(dotOfWrite(a), dotOfWrite(b))", "!b.touchOf - !a.touchOf"),
  ),
  mutationShownBy(
    { file, title: "gets no higher timestamp" },
    "touch: its coordinator mints it again above a later delete",
    edit("quorum/write/write-recovery.js", " || write.request.isTouch", ""),
    edit(
      "shard-engine/rows/add-to-row.js",
      "command.isTouch",
      "command.isTouch && !command.restamp",
    ),
  ),
  mutationShownBy(
    { file, title: "repair does not lift a touch" },
    "touch: repair mints it again above a write that had seen its value",
    edit(
      "shard-engine/rows/outdone-version.js",
      "winning.context.contains(dotOfWrite(outdone))",
      "false",
    ),
  ),
  mutationShownBy(
    { file, title: "a late attempt does not extend" },
    "touch: a late attempt extends a later put",
    edit("node/requests/touch.js", "!isWrittenSince", "true"),
  ),
  mutationShownBy(
    { file, title: "does not revive it" },
    "touch: it revives an expired value",
    edit(
      "node/requests/touch.js",
      "live(decodeVersions(read.versions), earliestMs)",
      "live(decodeVersions(read.versions), 0)",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "a flipped bit" },
    "drop: the checksum of a row does not cover its generation",
    edit(
      "shard-engine/row-format/row-key.js",
      "isPlainRow(rowKey) ? tokenOf(rowKey)",
      "true ? tokenOf(rowKey)",
    ),
  ),
  mutationShownBy(
    { file: BACKUPS, title: "has no generations" },
    "drop: a backup keeps the generations of its rows",
    edit(BACKUP, "rowInGeneration(rowKey, 0)", "rowKey"),
  ),
  mutationShownBy(
    { file: BACKUPS, title: "has no generations" },
    "drop: a backup has the rows of dropped generations",
    edit(
      "node/features/backup/scan/merged-rows.js",
      "const known = bucketOfRow(buckets, rowKey)",
      "const known = buckets.list()[0]",
    ),
    edit(BACKUP, "this.#hasBucket(rowKey)", "true"),
  ),
  mutationShownBy(
    { file: BACKUPS, title: "overlaps a drop" },
    "drop: a page of a backup gives its rows to the next bucket of their name",
    edit(BACKUP, "this.#hasBucket(rowKey)", "true"),
  ),
  mutationShownBy(
    { file: BACKUPS, title: "has no generations" },
    "drop: a restore writes to the first generation",
    edit(
      "node/features/backup/restore/cluster-restore.js",
      "rowInGeneration(row.row, bucket.generation)",
      "row.row",
    ),
  ),
  mutationShownBy(
    { file: BACKUPS, title: "once had a w of 1" },
    "settings: a backup counts with the present w",
    edit("node/features/backup/common/copies.js", "Math.min(wLowest, ", "Math.min(w, "),
  ),
  mutationShownBy(
    { file: DROPS, title: "reads of a lower r" },
    "settings: intersects counts with the present r",
    edit("quorum/receipt.js", "bucket.rLowest ?? bucket.r", "bucket.r"),
  ),
  mutationShownBy(
    { file: "rare-orders.test.ts", title: "too few of the old primaries" },
    "ring change: intersects counts only the new primaries",
    edit(
      "quorum/receipt.js",
      "for (const group of groups)",
      "for (const group of groups.slice(-1))",
    ),
  ),
  mutationIn(
    { ...LIFE, faults: ["clockJump", "clockLeap"] },
    "settings: puts get the first time to live, while clocks are wrong",
    edit("node/requests/expiry.js", "(0, clientWallMs) + ttlMs", "(0, clientWallMs) + 86_400_000"),
  ),
  mutationShownBy(
    { file: DROPS, title: "only to later writes" },
    "settings: later writes keep the old time to live",
    edit(OPERATIONS, "{ ...old, r, w, ttlMs }", "{ ...old, r, w }"),
  ),
  mutationShownBy(
    { file: DROPS, title: "only to later writes" },
    "settings: the SDK refuses a bucket that was changed",
    edit("client/definitions/bucket-guard.js", "known.revision > 0", "false"),
  ),
  mutationShownBy(
    { file, title: "cannot be meant" },
    "touch: a bucket with siblings takes it",
    edit(
      "node/requests/touch.js",
      'bucket.mode !== "lww"',
      '!["lww", "siblings"].includes(bucket.mode)',
    ),
  ),
  mutationShownBy(
    { file, title: "a slow touch" },
    "touch: it is written with a later era than that of its read",
    edit(
      "node/requests/touch.js",
      "commonEra(target.era ?? FIRST_ERA, read.era ?? FIRST_ERA)",
      "(await rows.read(target, consistencyOf(0, request), false)).era",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "by bad input" },
    "settings: a request for another N is accepted",
    edit(OPERATIONS, "if (fixed.length === 0)", "if (true)"),
  ),
  mutationShownBy(
    { file: DROPS, title: "does not return through a node that was down" },
    "drop: a linearizable bucket keeps its generation",
    edit(
      "node/linearizable/linearizable-buckets.js",
      "record.nextGeneration ?? 0) + 1",
      "record.nextGeneration ?? 0)",
    ),
  ),
  mutationShownBy(
    { file: DROPS, title: "leave the expiry of a value" },
    "update: it forgets the expiry that it has read",
    edit("client/writes/updates.js", "const keeps = keepExpiry ??", "const keeps = false ??"),
  ),
  mutationShownBy(
    { file: BEHIND_A_CUT, title: "finds the keys with" },
    "new bucket: a reader that does not know it believes any node",
    edit("client/definitions/bucket-guard.js", "this.#findLinearizable(name)", "undefined"),
    edit(
      "node/cluster/buckets/bucket-finder.js",
      "const isSure = isMajority",
      "const isSure = true || isMajority",
    ),
  ),
];

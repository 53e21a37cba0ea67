import {
  edit,
  editOfFile,
  type Mutation,
  mutationIn,
  mutationShownBy,
  type Setting,
} from "./mutation.ts";

const TYPES: Setting = { types: true };

const APPLY = "data-types/apply-changes.js";
const CHANGES = "node/requests/data-types/data-type-changes.js";
const IDS = "data-types/change-ids.js";
const LOOK_UP = "node/requests/data-types/removal-finder.js";
const REMOVED = "data-types/removed-entries.js";
const TALLIES = "node/requests/data-types/tallies.js";
const SERIES = "node/requests/data-types/counter-series.js";
const TALLY = "data-types/tally.js";

const OLD_KEYS = "requests/data-types/old-keys.test.ts";
const IN_SHARD = { folder: "packages/shard-engine/src/collection", file: "row-fold.test.ts" };
const IN_NODE = { folder: "packages/node/src/requests/data-types", file: "counter-series.test.ts" };
const SERIES_SOURCE = "packages/node/src/requests/data-types/counter-series.ts";
const MAPS = "requests/data-types/typed-maps.test.ts";

/** Bugs in data types. Only runs with clients that use them can find them. */
export const TYPE_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    TYPES,
    "an element that is added replaces elements that its client has not seen",
    edit(APPLY, "isSeen(each, seen)", "true"),
  ),
  mutationShownBy(
    { file: MAPS, title: "a late copy of several additions" },
    "a removal does not name additions that were sent twice",
    edit(APPLY, "follows: followedBy(versions, again)", "follows: []"),
  ),
  mutationShownBy(
    { file: MAPS, title: "a late copy of several additions" },
    "an element that is added again names only the first change of a request that was sent twice",
    edit(
      APPLY,
      "seen.follows.some((request) => isChangeOf(id, request))",
      "seen.follows.includes(id)",
    ),
  ),
  mutationIn(
    TYPES,
    "a removal also removes what its client has not seen",
    edit(
      APPLY,
      "replaced: change.removed,",
      "replaced: { ...change.removed, context: change.removed.context.join(set.context) },",
    ),
  ),
  mutationIn(
    TYPES,
    "a removal removes nothing",
    edit(REMOVED, "coveredEntries(versions, mayReturn)", "coveredEntries([], mayReturn)"),
  ),
  mutationShownBy(
    {
      file: "requests/data-types/repeated-removals.test.ts",
      title: "a delete that arrives a second time",
    },
    "later removals do not name a request whose removals a node has looked up",
    edit("node/requests/data-types/data-type-requests.js", "request.retry = true", "void 0"),
  ),
  mutationIn(
    TYPES,
    "all changes of a request have one operation id",
    edit(IDS, "if (index === 0)", "if (true)"),
  ),
  mutationShownBy(
    { file: MAPS, title: "a value of a register that arrives late" },
    "a change of a register that arrives late is stamped with the time of its arrival",
    edit("shard-engine/rows/add-changes-to-row.js", "if (registers === undefined)", "if (true)"),
  ),
  mutationShownBy(
    { file: OLD_KEYS, title: "increments that come at the same time" },
    "two tallies of one node are written at the same time",
    edit(TALLIES, "if (queue === undefined)", "if (true)"),
  ),
  mutationIn(
    TYPES,
    "a replica replaces its row by each one that it receives",
    edit(
      "versions/encoded-set.js",
      "subsumes(theirs, ours) && !ours.context.equals(theirs.context)",
      "true",
    ),
  ),
  mutationIn(
    TYPES,
    "a removal that is limited to a read takes more than that",
    edit(REMOVED, "(seen === undefined || isSeen(version, seen))", "true"),
  ),
  mutationIn(
    TYPES,
    "a removal of a field takes other fields",
    edit(REMOVED, "path[i] === name", "true"),
    edit(REMOVED, "byName.get(name) ?? []", "entries"),
  ),
  mutationIn(
    TYPES,
    "a register replaces those of other fields",
    edit(APPLY, "place.kind === kind && place.encodedPath === encodedPath", "place.kind === kind"),
  ),
  mutationIn(
    TYPES,
    "a tally does not include the one before",
    edit(TALLIES, "BigInt(before.total) + sum", "sum"),
  ),
  mutationIn(TYPES, "the number of a tally does not grow", edit(SERIES, "++this.#lastNumber", "1")),
  mutationIn(
    TYPES,
    "all series of tallies have one id",
    edit(SERIES, "series = toHex(randomBytes(this.#random, 8))", 'series = "0".repeat(16)'),
  ),
  mutationIn(
    TYPES,
    "an increment that was refused stays in the total",
    edit(TALLIES, "isFailure(answer) ? undefined : { minter", "isFailure(answer) ? {} : { minter"),
  ),
  mutationShownBy(
    { file: MAPS, title: "an increment in doubt that was read" },
    "a series of tallies goes on after a write in doubt",
    edit(TALLIES, "series.forgetOld(0);", "keep();"),
  ),
  mutationShownBy(
    { file: OLD_KEYS, title: "a deleted counter leaves no row" },
    "a series goes on in a later era without its tally",
    edit(SERIES, "known.some((each) => each.swept !== swept)", "false"),
    edit(SERIES, "known?.swept === swept", "known"),
  ),
  mutationShownBy(
    { ...IN_NODE, title: "each increment counts once" },
    "a recalled series goes on although another coordinator has minted a later tally",
    editOfFile(SERIES_SOURCE, "minter !== before.minter", "false"),
  ),
  mutationShownBy(
    { ...IN_NODE, title: "each increment counts once" },
    "a recalled series goes on after a write in doubt",
    editOfFile(SERIES_SOURCE, "this.#setFloor(series, Number.POSITIVE_INFINITY);", ""),
  ),
  mutationShownBy(
    { ...IN_NODE, title: "each increment counts once" },
    "a node recalls series whose floors it has lost",
    editOfFile(SERIES_SOURCE, "this.#secret = undefined;", ""),
  ),
  mutationShownBy(
    { ...IN_NODE, file: "tallies.test.ts", title: "in the era of its first attempt" },
    "a repeated tally gets the era of the repeat",
    editOfFile(
      "packages/node/src/requests/data-types/tally-write.ts",
      "await send(request, era)",
      "await send(request)",
    ),
  ),
  mutationShownBy(
    {
      folder: "packages/node/src/upkeep/collection",
      file: "run-round.test.ts",
      title: "a note stays",
    },
    "notes are dropped without a second vote",
    editOfFile(
      "packages/node/src/upkeep/collection/run-round.ts",
      "needsSecondVote: dropsNotes",
      "",
    ),
  ),
  mutationShownBy(
    { ...IN_SHARD, title: "has lost a later one" },
    "a shard tells its own tally after a failed commit",
    editOfFile("packages/shard-engine/src/rows/find-tallies.ts", "dot.counter >= own.from", "true"),
  ),
  mutationShownBy(
    { ...IN_SHARD, title: "has missed a sweep" },
    "an old disk tells a tally that was removed",
    editOfFile("packages/shard-engine/src/rows/find-tallies.ts", " || !isCurrent", ""),
  ),
  mutationShownBy(
    { ...IN_SHARD, title: "followed by a failed commit" },
    "a round closes after a failed commit",
    editOfFile(
      "packages/shard-engine/src/collection/shard-collector.ts",
      "this.#sweptWithoutLoss.clear()",
      "void 0",
    ),
  ),
  mutationShownBy(
    { ...IN_SHARD, title: "has not seen the dots" },
    "a replica votes for a fold of dots that it has not seen",
    editOfFile(
      "packages/shard-engine/src/collection/shard-collector.ts",
      "wasFolded ? context.join(lacking) : context",
      "context.join(lacking)",
    ),
  ),
  mutationShownBy(
    { ...IN_SHARD, title: "a backup has brought back" },
    "writes leave out the dot of a restored version",
    editOfFile(
      "packages/shard-engine/src/collection/row-fold.ts",
      "this.#forget(toHex(rowKey));",
      "",
    ),
  ),
  mutationShownBy(
    { file: OLD_KEYS, title: "a note stays while its series counts on" },
    "a round drops the note of a series that has a tally",
    edit("data-types/spent-notes.js", "spent.delete(version);", ";"),
  ),
  mutationShownBy(
    { file: OLD_KEYS, title: "keep one tally for each node" },
    "a recall finds the tallies of other processes",
    edit(SERIES, "id.startsWith(signatureOf(mark, tally.number))", "true"),
    edit("shard-engine/rows/find-tallies.js", "!(isOwn || named.has(tally.series))", "false"),
  ),
  mutationIn(
    TYPES,
    "a tally replaces those of other series",
    edit(APPLY, "other.tally.series === count.tally.series", "true"),
  ),
  mutationIn(
    TYPES,
    "a removal does not note the tallies that it takes",
    edit(CHANGES, "[...found, ...counts]", "found"),
  ),
  mutationIn(
    TYPES,
    "readers do not subtract what a removal has noted",
    edit(TALLY, " - BigInt(this.#noted.get(series)?.total ?? 0)", ""),
  ),
  mutationShownBy(
    {
      file: "requests/data-types/repeated-removals.test.ts",
      title: "a delete that arrives a second time",
    },
    "a removal that is sent again takes what was added since",
    edit(CHANGES, "isRepeat = wasCarriedOut(request, set)", "isRepeat = false"),
  ),
  mutationShownBy(
    { file: MAPS, title: "two attempts of one delete" },
    "the notes of a removal are numbered by their place in the request",
    edit(IDS, "placeOf(entry).encodedPath", '""'),
  ),
  mutationShownBy(
    { file: MAPS, title: "of two values for one register" },
    "a request writes every value that it has for one register",
    edit(CHANGES, 'change.act.case === "set" && lastSets', "false && lastSets"),
  ),
  mutationShownBy(
    { file: MAPS, title: "a removal that is sent again" },
    "a removal that is sent again does not read monotonically",
    edit(LOOK_UP, "found = await read(undefined, true, true);", ""),
  ),
  mutationShownBy(
    { file: MAPS, title: "a strict removal is not acknowledged" },
    "a strict removal does not read monotonically",
    edit(LOOK_UP, "strict && (r ?? target.bucket.r) + wMin > n", "false"),
  ),
];

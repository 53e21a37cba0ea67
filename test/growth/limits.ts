// What may grow with the age of a cluster, and how much. docs/sizing.md tells users the same.

/** Something that is known to grow. Its bound holds for each of its figures, which are sums over all processes. */
type Allowance = { readonly what: string; readonly figures: RegExp } & (
  | { readonly perDay: number }
  // A table with a limit, which a short run does not reach.
  | { readonly max: number }
);

/** On each day, one node restarts, one is replaced, and so many buckets are dropped. */
const DROPS = 8;
const NODES = 4;
const PROGRAMS = 2;

/** Each bucket has four lasting keys, on three nodes. */
const ROWS = 12;
/** A counter gets a tally for each new process that counts for it or coordinates it. There are two on each day. */
const TALLY_BYTES = 2 * 60;

export const ALLOWED: readonly Allowance[] = [
  // These grow for good.
  { what: "rows of dropped names", figures: /^rows: meta$/, perDay: NODES * DROPS },
  { what: "dropped names on disk", figures: /^disk: meta$/, perDay: NODES * DROPS * 80 },
  {
    what: "dropped names in nodes",
    figures: /^heap: (CatalogSlices\.#slices|BucketCatalog\.#marks|Buckets\.#durableGenerations) /,
    perDay: NODES * DROPS * 300,
  },
  { what: "counters", figures: /^disk: bucket (totals|visits)$/, perDay: ROWS * TALLY_BYTES },
  {
    what: "messages with counters",
    figures: /^largest: (merge|mergePage|namedRows|scan) /,
    perDay: 2 * TALLY_BYTES,
  },
  { what: "the copies of counters of a day", figures: /^sent: merge /, perDay: 100 * TALLY_BYTES },
  {
    what: "the answers to the increments of a minute",
    figures: /^heap: RecentIncrements\.#calls /,
    perDay: 8 * TALLY_BYTES,
  },
  // These stop growing. A value names the last 64 repeated writes of its key, with 16 bytes each.
  { what: "a repeated write a day", figures: /^disk: bucket carts$/, perDay: ROWS * 16 },
  {
    what: "one in three days",
    figures: /^disk: bucket (beats|profiles)$/,
    perDay: (ROWS * 16) / 3,
  },
  // Each day adds one, and three nodes call it in each of a day's three intervals.
  { what: "calls to the last 32 former owners", figures: /^count: dials of nodes$/, perDay: 3 * 3 },
  {
    what: "the fixed parts of a bucket, which another field may reach first",
    figures: /^heap: LinearizableBucket\.#scope /,
    max: 8_192,
  },
  {
    what: "the last 256 drops",
    figures: /^heap: BucketCatalog\.#recentDrops /,
    max: NODES * 256 * 150,
  },
  {
    what: "a cursor or a page with 512 drops",
    figures: /^largest: (follower's readBackupChanges|join responses)$|^heap: LogWriter\.#cursor /,
    max: 512 * 250,
  },
  {
    what: "the cursors of a day",
    figures: /^sent: (follower's readBackupChanges|join responses)$/,
    max: 8 * 512 * 250,
  },
  { what: "such a cursor in each file", figures: /^files: of the follower$/, max: 8 * 512 * 100 },
  {
    what: "the last 64 starts of each node",
    figures: /^heap: (Lives\.|ServerSession\.#peer )/,
    max: 128 << 10,
  },
  { what: "those starts in the hellos of a day", figures: /^sent: hello$/, max: 256 << 10 },
  {
    what: "the last 16 rings",
    figures: /^heap: (Ring\.\S+ in RingView|RingView\.RingView )/,
    max: 32 << 10,
  },
  {
    what: "64 buckets for each link",
    figures: /^heap: (LinkCredits\.#lanes|Lane\.line|CallLine\.#waiters) /,
    max: 128 << 10,
  },
  {
    what: "the last reply, in its slab",
    figures: /^heap: RingRegisterAcceptor\.#last /,
    max: NODES * (17 << 10),
  },
  {
    what: "bookmarks",
    figures: /^heap: BookmarkEntries\.#(written|read) /,
    max: PROGRAMS * (64 << 10),
  },
  {
    what: "a page for each loop over a feed",
    figures: /^heap: RequestDriver\.#done /,
    max: 128 << 10,
  },
  {
    what: "the folds of an hour, and 11,000 actors of collected rows",
    figures: /^heap: (RecentFolds\.#folds |.* in RecentFolds$)/,
    max: 8 << 20,
  },
  {
    what: "2,048 rows of small buckets",
    figures: /^heap: SmallBuckets\.#rows /,
    max: NODES * (2 << 20),
  },
  {
    what: "256 histories of keys",
    figures: /^heap: KeyHistories\.#histories /,
    max: NODES * (256 << 10),
  },
  { what: "50,000 leases", figures: /^heap: LeaseAges\.#sightings /, max: NODES * 50_000 * 250 },
  {
    what: "cached linearizable keys",
    figures: /^heap: ChosenStates\.#states /,
    max: NODES * (64 << 20),
  },
];

/** By how much a figure of each kind may differ by chance: by a share of it, and by an amount. */
const NOISE: Readonly<Record<string, { readonly share: number; readonly amount: number }>> = {
  rows: { share: 0.25, amount: 16 },
  // A clock is folded when it has eight intervals too many.
  disk: { share: 0.25, amount: ROWS * 8 * 10 },
  files: { share: 0.5, amount: 0 },
  count: { share: 0.5, amount: 16 },
  // Arrays and maps grow in steps.
  heap: { share: 0.5, amount: 4_096 },
  sent: { share: 1, amount: 8_192 },
  largest: { share: 1, amount: 512 },
};

/** The most that a figure may be, if it was `early` so many days before. */
export function limitOf(name: string, early: number, days: number): number {
  const { share, amount } = NOISE[name.slice(0, name.indexOf(":"))]!;
  // A kind of message that the first days have not needed has no size to compare with.
  if (early === 0 && name.startsWith("largest:")) return 8_192;
  const steady = Math.round(early * (1 + share)) + amount;
  const allowed = ALLOWED.find(({ figures }) => figures.test(name));
  if (allowed === undefined) return steady;
  return "max" in allowed ? allowed.max : steady + allowed.perDay * days;
}

import type { Command } from "@commander-js/extra-typings";
import type { Terminal } from "./shared/output/terminal.ts";

/** The module of a command. It is loaded only when the command is used, so that `--help` is quick. */
interface CommandModule {
  /** Adds arguments, options and the action. The compiler infers what the action gets. */
  define(command: Command, terminal: Terminal): void;
  /** What follows the options in `--help`, with examples. `program` is how the user has called us. */
  help(program: string): string;
}

export interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  readonly load: () => Promise<CommandModule>;
  /** The command runs until somebody stops it, or as long as another program. Its output does not matter. */
  readonly serves?: true;
  /** The output is all that the command does, and may be long. So it ends when nobody reads on. */
  readonly endsWithReader?: true;
}

const everyday: readonly CommandEntry[] = [
  {
    name: "dev",
    summary: "run a local cluster, with one process for each node",
    load: () => import("./develop/dev/dev-command.ts"),
    serves: true,
  },
  { name: "put", summary: "write a value", load: () => import("./keys/put-command.ts") },
  { name: "get", summary: "read a key", load: () => import("./keys/get-command.ts") },
  { name: "delete", summary: "delete a key", load: () => import("./keys/delete-command.ts") },
  {
    name: "keys",
    summary: "list a bucket's keys in order",
    load: () => import("./keys/keys-command.ts"),
    endsWithReader: true,
  },
  {
    name: "watch",
    summary: "show a key live, or the members and hints",
    load: () => import("./keys/watch-command.ts"),
    endsWithReader: true,
  },
  {
    name: "bucket",
    summary: "create, list, show, change, clear and drop buckets",
    load: () => import("./keys/buckets/bucket-command.ts"),
  },
  {
    name: "status",
    summary: "show the nodes and their state",
    load: () => import("./cluster/status/status-command.ts"),
  },
];

const data: readonly CommandEntry[] = [
  {
    name: "range",
    summary: "read the keys of a bucket or a group in order, with their values",
    load: () => import("./keys/range-command.ts"),
    endsWithReader: true,
  },
  {
    name: "count",
    summary: "count the keys of a bucket, a group or a range, and their bytes",
    load: () => import("./keys/count-command.ts"),
  },
  {
    name: "groups",
    summary: "list a bucket's groups in order",
    load: () => import("./keys/groups-command.ts"),
    endsWithReader: true,
  },
  {
    name: "query",
    summary: "find keys by fields of their values",
    load: () => import("./keys/query-command.ts"),
    endsWithReader: true,
  },
  {
    name: "index",
    summary: "add and drop the indexes that queries need",
    load: () => import("./keys/buckets/index-command.ts"),
  },
  {
    name: "add",
    summary: "add items to a set, which merges by itself",
    load: () => import("./keys/add-command.ts"),
  },
  {
    name: "remove",
    summary: "remove items from a set",
    load: () => import("./keys/remove-command.ts"),
  },
  {
    name: "incr",
    summary: "add to a counter",
    load: () => import("./keys/incr-command.ts"),
  },
  {
    name: "commit",
    summary: "change several linearizable keys in one transaction",
    load: () => import("./keys/commit/commit-command.ts"),
  },
  {
    name: "touch",
    summary: "let a value expire later",
    load: () => import("./keys/touch-command.ts"),
  },
  {
    name: "feed",
    summary: "record and read the changes of a bucket",
    load: () => import("./keys/feed/feed-command.ts"),
    endsWithReader: true,
  },
  {
    name: "consumer",
    summary: "list the consumers of feeds, and free, reset or remove one",
    load: () => import("./keys/feed/consumer-command.ts"),
  },
  {
    name: "lock",
    summary: "run a command on one machine at a time",
    load: () => import("./keys/lock/lock-command.ts"),
    serves: true,
  },
  {
    name: "import",
    summary: "load records from JSON, CSV or TSV files",
    load: () => import("./import-export/import-command.ts"),
  },
  {
    name: "export",
    summary: "write all keys of a bucket to a file",
    load: () => import("./import-export/export-command.ts"),
    endsWithReader: true,
  },
];

const setup: readonly CommandEntry[] = [
  {
    name: "node",
    summary: "run one storage node in the foreground",
    load: () => import("./cluster/node/node-command.ts"),
    serves: true,
  },
  {
    name: "http",
    summary: "serve a cluster over HTTP and JSON, for any language",
    load: () => import("./cluster/http/http-command.ts"),
    serves: true,
  },
  {
    name: "init",
    summary: "create a new cluster from running nodes (once)",
    load: () => import("./cluster/init-command.ts"),
  },
  {
    name: "ring",
    summary: "show how data is shared among nodes, and add or remove nodes",
    load: () => import("./cluster/ring/ring-command.ts"),
  },
  {
    name: "upgrade",
    summary: "show the release of each node, and finalize an upgrade",
    load: () => import("./cluster/upgrade-command.ts"),
  },
  {
    name: "certs",
    summary: "create certificates for nodes and users, for TLS",
    load: () => import("./cluster/access/certs-command.ts"),
  },
  {
    name: "user",
    summary: "say which buckets a user may read and write",
    load: () => import("./cluster/access/user-command.ts"),
  },
];

const inspection: readonly CommandEntry[] = [
  {
    name: "console",
    summary: "show a running cluster in the browser",
    load: () => import("./cluster/console/console-command.ts"),
    serves: true,
  },
  {
    name: "top",
    summary: "show the most read and most written keys and partitions",
    load: () => import("./cluster/status/top-command.ts"),
  },
  {
    name: "explain",
    summary: "show which nodes store a key and what each of them has",
    load: () => import("./cluster/explain-command.ts"),
  },
  {
    name: "members",
    summary: "show the members of the cluster and how well each one answers",
    load: () => import("./cluster/members-command.ts"),
  },
  {
    name: "hints",
    summary: "show writes that are kept for replicas that missed them",
    load: () => import("./cluster/hints-command.ts"),
  },
  {
    name: "log-level",
    summary: "show or change what the nodes log, while they run",
    load: () => import("./cluster/log-level-command.ts"),
  },
];

const recovery: readonly CommandEntry[] = [
  {
    name: "backup",
    summary: "save a whole cluster, or the database of one node, while it runs",
    load: () => import("./backup/backup-command.ts"),
  },
  {
    name: "restore",
    summary: "restore a backup of a whole cluster or of one node",
    load: () => import("./backup/restore-command.ts"),
  },
  {
    name: "undo",
    summary: "take back the writes of a span of time in a bucket, from a backup",
    load: () => import("./backup/undo-command.ts"),
  },
  {
    name: "repair",
    summary: "compare replicas now and repair differences",
    load: () => import("./cluster/repair-command.ts"),
  },
  {
    name: "reclaim",
    summary: "let a node start again after a copy of its data directory took its place",
    load: () => import("./cluster/node/reclaim-command.ts"),
  },
  {
    name: "quarantine",
    summary: "move damaged files of a stopped node aside",
    load: () => import("./cluster/node/quarantine-command.ts"),
  },
  {
    name: "compact",
    summary: "rewrite the files of a stopped node, to erase deleted data and free its space",
    load: () => import("./cluster/node/compact-command.ts"),
  },
];

const learning: readonly CommandEntry[] = [
  {
    name: "lab",
    summary: "open a page with a simulated cluster, to see and try how the store works",
    load: () => import("./develop/lab-command.ts"),
    serves: true,
  },
  {
    name: "bench",
    summary: "measure the throughput and latency of a cluster",
    load: () => import("./develop/bench/bench-command.ts"),
  },
  {
    name: "simulate",
    summary: "run simulated clusters, inject faults and check the results",
    load: () => import("./develop/simulate/simulate-command.ts"),
  },
  {
    name: "chaos",
    summary: "run a local cluster under load, inject faults and check the results",
    load: () => import("./develop/chaos/chaos-command.ts"),
  },
];

/** All commands, in the order of `--help`, each with its heading there. */
export const commands: readonly (CommandEntry & { readonly heading: string })[] = Object.entries({
  "Everyday commands:": everyday,
  "More ways to read and write:": data,
  "Set up and change a cluster:": setup,
  "Inspect a cluster:": inspection,
  "Back up and repair:": recovery,
  "Learn and test:": learning,
}).flatMap(([heading, group]) => group.map((entry) => ({ ...entry, heading })));

/** The command that a command line names. */
export function commandOf(argv: readonly string[]): CommandEntry | undefined {
  const words = argv.filter((word) => !word.startsWith("-"));
  const wanted = words[0] === "help" ? words[1] : words[0];
  return commands.find(({ name }) => name === wanted);
}

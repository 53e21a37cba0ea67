import { compareBytes, type NodeId, type RowKey, toHex } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { Layout } from "@coterie/hash-ring/internal";
import { LINEARIZABLE_RULES } from "@coterie/shard-engine";
import {
  create,
  type ScanLinearizableKeys,
  type ScanLinearizableKeysResult,
  ScanLinearizableKeysSchema,
} from "@coterie/wire";
import type { Core } from "../cluster/core/core.ts";
import { type AskInEpochParts, askInEpoch } from "../cluster/ring/installed/ask-in-epoch.ts";
import type { Obstacle } from "../local/background/obstacle.ts";

export type ListAtHomeParts = Pick<Core, "peers" | "ringGossip">;

export interface ListedPage {
  readonly rows: readonly { readonly rowKey: RowKey }[];
  readonly next: Uint8Array | undefined;
}

const CALL_TIMEOUT_MS = 1_500;

/**
 * Lists a page of a partition from so many replicas that one of them has each key. Clients ask the primaries of their
 * own region, and need not know where the home is, or be able to reach it.
 */
export async function listAtHome(
  parts: ListAtHomeParts,
  ring: RingView,
  { n, home }: Layout,
  partition: number,
  from: Uint8Array = new Uint8Array(),
): Promise<ListedPage | Obstacle> {
  const { peers } = parts;
  const { epoch } = ring.record;
  const scan = create(ScanLinearizableKeysSchema, {
    epoch,
    partition,
    n,
    home,
    from,
    ballots: true,
  });
  const primaries = peers.rank(ring.atHome(home).readGroups(partition, n)[0]!);
  const required = LINEARIZABLE_RULES.sourcesNeeded(primaries, n);
  const { pages, obstacle } = await scanReplicas(
    parts,
    () => scan,
    primaries,
    required,
    CALL_TIMEOUT_MS,
    peers.lateness,
  );
  const where = home === undefined ? "" : ` of the home "${home}"`;
  if (obstacle !== undefined) return `too few replicas${where} answer (${obstacle})`;
  return unitePages(pages.map(({ keys, next }) => ({ rows: keys, next })));
}

/** The rows that any replica has listed. Each of the pages begins at the same row, and an empty `next` ends it. */
export function unitePages(
  pages: readonly { readonly rows: ListedPage["rows"]; readonly next: Uint8Array }[],
): ListedPage {
  // Behind the end of the shortest page, keys may be missing.
  const [next] = pages
    .map((page) => page.next)
    .filter(({ length }) => length > 0)
    .sort(compareBytes);
  const keys = pages
    .flatMap((page) => page.rows)
    .filter(({ rowKey }) => !next || compareBytes(rowKey, next) < 0);
  const rows = [...new Map(keys.map((key) => [toHex(key.rowKey), key])).values()];
  return { rows: rows.sort((a, b) => compareBytes(a.rowKey, b.rowKey)), next };
}

/**
 * Asks replicas for the same page, in their order, until `required` have answered. `obstacle` is set if fewer have.
 * With `lateness`, a late replica goes to the end of the line, once.
 */
export async function scanReplicas(
  parts: AskInEpochParts,
  scanAt: (node: NodeId) => ScanLinearizableKeys,
  replicas: readonly NodeId[],
  required: number,
  timeoutMs: number,
  lateness?: Core["peers"]["lateness"],
): Promise<{ pages: ScanLinearizableKeysResult[]; obstacle?: Obstacle }> {
  const unasked = [...replicas];
  const pages: ScanLinearizableKeysResult[] = [];
  const obstacles: Obstacle[] = [];
  const passed = new Set<NodeId>();
  const ask = async (node: NodeId): Promise<void> => {
    const scan = () => askInEpoch(parts, node, "scanLinearizableKeys", scanAt(node), timeoutMs);
    const asked = await (lateness && !passed.has(node) ? lateness.askIfPrompt(node, scan) : scan());
    if (asked === undefined) {
      passed.add(node);
      unasked.push(node);
    } else if (asked.type === "answer") pages.push(asked.value);
    else obstacles.push(`${node}: ${asked.reason}`);
  };
  while (pages.length < required && unasked.length > 0)
    await Promise.all(unasked.splice(0, required - pages.length).map(ask));
  return pages.length < required ? { pages, obstacle: obstacles.join("; ") } : { pages };
}

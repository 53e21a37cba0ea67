import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { RingView } from "@coterie/hash-ring";
import { layoutName, layoutsOf } from "@coterie/hash-ring/internal";
import { type BackupRow, create } from "@coterie/wire";
import {
  type LayoutProgress,
  LayoutProgressSchema,
  LinearizableProgressSchema,
  ReadLeasedJournal_Step as Step,
} from "@coterie/wire/internal";
import { bucketOfRow, rowInGeneration } from "../../buckets/bucket-of-row.ts";
import { bytesOfRows } from "../../replicas/cluster-replicas.ts";
import { askBackupJournals, type Lease } from "../backup-journals.ts";
import { LayoutCuts, type LayoutCutsParts, placementOf } from "./layout-cuts.ts";

export interface LinearizableQuestion {
  readonly lease: Lease;
  /** That of the last page. Undefined for the first cursor. */
  readonly cursor: Uint8Array | undefined;
  /** The ordinary buckets are ready for a mark. */
  readonly wantsMark: boolean;
  /** What is left of the answer for these rows. */
  readonly bytesMax: number;
}

export interface LinearizablePage {
  readonly rows: readonly BackupRow[];
  readonly cursor: Uint8Array;
  readonly more: boolean;
  readonly gaps: ReadonlyMap<string, string>;
  /** Set if the rows so far are cuts with all writes from before `firstMs`, except in these buckets. */
  readonly whole?: { readonly firstMs: number; readonly incompleteBuckets: readonly string[] };
}

/** Stands for the layouts while the ring has no linearizable bucket. The first one goes on from its positions. */
const NO_LAYOUT = { n: 0 };
/** No further layout is read for a page that has this many bytes. */
const PAGE_BYTES = 1 << 20;

/**
 * Reads the next changes of all linearizable buckets. A string says why the cursor has expired.
 *
 * The buckets with one N and one home have the same replicas, and are cut together. Each such layout has its own
 * positions in the journals, so one that lacks a majority holds up no other. A layout that has reached its cut rests
 * until the next mark.
 */
export async function readLinearizableChanges(
  parts: LayoutCutsParts,
  { lease, cursor, wantsMark, bytesMax }: LinearizableQuestion,
): Promise<LinearizablePage | string> {
  const { cluster } = parts;
  const { ring } = cluster;
  if (cursor === undefined) return firstPage(parts, ring, lease);
  const known = fromBinary(LinearizableProgressSchema, cursor).layouts;
  const keptAfter = lowestPositions(known);
  const rows: BackupRow[] = [];
  const layouts: LayoutProgress[] = [];
  let isAsked = false;
  for (const layout of layoutsIn(ring)) {
    const name = layoutName(layout);
    // The positions of any other layout are from before the first bucket of a new one.
    const from =
      known.find((each) => each.name === name) ??
      newLayout(name, placementOf(ring, layout), known[0]!);
    const bytes = bytesOfRows(rows);
    const isDue = from.rest === undefined && bytes < PAGE_BYTES;
    const page = isDue
      ? await new LayoutCuts(parts, { ring, layout, lease, keptAfter }).read(from)
      : undefined;
    if (typeof page === "string") return page;
    isAsked ||= isDue;
    const fits = page !== undefined && bytes + bytesOfRows(page.rows) <= bytesMax;
    if (fits) rows.push(...page.rows);
    layouts.push(fits ? page.progress : from);
  }
  if (!isAsked) await askBackupJournals(parts, { lease, linearizable: true });
  const rests = layouts.flatMap(({ rest }) => rest ?? []);
  const more = rests.length < layouts.length;
  const firstMs = Math.min(...rests.map((rest) => rest.firstMs));
  const uncut = layouts.filter(({ rest }) => rest?.isCut === false).map(({ name }) => name);
  const buckets = cluster.ring.record.linearizable ?? [];
  const incompleteBuckets = buckets
    .filter((each) => uncut.includes(layoutName(each)))
    .map(({ name }) => name);
  if (wantsMark && !more) for (const layout of layouts) layout.rest = undefined;
  // A bucket may have been dropped meanwhile, and its name may be that of another one now.
  const present = { get: (name: string) => buckets.find((each) => each.name === name) };
  return {
    rows: rows.flatMap((each) =>
      bucketOfRow(present, each.row) ? { ...each, row: rowInGeneration(each.row) } : [],
    ),
    cursor: encode(layouts),
    more,
    gaps: new Map(rests.flatMap(({ gaps }) => Object.entries(gaps))),
    ...(!more && { whole: { firstMs, incompleteBuckets } }),
  };
}

/** Begins the journals. */
async function firstPage(
  parts: LayoutCutsParts,
  ring: RingView,
  lease: Lease,
): Promise<LinearizablePage> {
  const round = await askBackupJournals(parts, { lease, linearizable: true, step: Step.BEGIN });
  const layouts = layoutsIn(ring).map((layout) =>
    create(LayoutProgressSchema, {
      name: layoutName(layout),
      journals: round.progress,
      placement: placementOf(round.ring, layout),
    }),
  );
  return { rows: [], cursor: encode(layouts), more: false, gaps: round.unread };
}

function layoutsIn({ record }: RingView): ReturnType<typeof layoutsOf> {
  return layoutsOf(record).length > 0 ? layoutsOf(record) : [NO_LAYOUT];
}

/** The backup has none of its rows yet, so entries that were lost before do not matter. */
function newLayout(
  name: string,
  placement: LayoutProgress["placement"],
  { journals }: LayoutProgress,
): LayoutProgress {
  const nodes = journals!.nodes.map((node) => ({ ...node, isLost: false }));
  return create(LayoutProgressSchema, { name, placement, journals: { ...journals!, nodes } });
}

/** By the id of a journal, the position up to which all layouts have read it. */
function lowestPositions(layouts: readonly LayoutProgress[]): Map<number, number> {
  const each = layouts.map(
    ({ journals }) =>
      new Map(
        journals!.nodes.flatMap((node) => node.journals).map(({ id, position }) => [id, position]),
      ),
  );
  const ids = each.flatMap((positions) => [...positions.keys()]);
  return new Map(
    ids.map((id) => [id, Math.min(...each.map((positions) => positions.get(id) ?? 0))]),
  );
}

function encode(layouts: LayoutProgress[]): Uint8Array {
  return toBinary(LinearizableProgressSchema, create(LinearizableProgressSchema, { layouts }));
}

import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutName, layoutsOf } from "@coterie/hash-ring/internal";
import {
  type BackupRow,
  create,
  type LayoutProgress,
  LayoutProgressSchema,
  ReadLeasedJournal_Step as Step,
} from "@coterie/wire";
import { bytesOfBackupRows } from "../common/bytes-of-backup-rows.ts";
import type { Expired } from "../common/setback.ts";
import { askBackupJournals, type Lease } from "../journals/backup-journals.ts";
import { LayoutCuts, type LayoutCutsParts, placementOf } from "./layout-cuts.ts";

export interface LinearizableQuestion {
  readonly lease: Lease;
  /** The `layouts` of the last page. Undefined for the first cursor. */
  readonly known: readonly LayoutProgress[] | undefined;
  /** The ordinary buckets are ready for a mark. */
  readonly wantsMark: boolean;
  /** What is left of the answer for these rows. */
  readonly bytesMax: number;
}

export interface LinearizablePage {
  readonly type: "page";
  /** They still have the generations of their buckets. */
  readonly rows: readonly BackupRow[];
  readonly layouts: LayoutProgress[];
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
 * Reads the next changes of all linearizable buckets.
 *
 * The buckets with one N and one home have the same replicas, and are cut together. Each such layout has its own
 * positions in the journals, so one that lacks a majority holds up no other. A layout that has reached its cut rests
 * until the next mark.
 */
export async function readLinearizableChanges(
  parts: LayoutCutsParts,
  { lease, known, wantsMark, bytesMax }: LinearizableQuestion,
): Promise<LinearizablePage | Expired> {
  const { cluster } = parts;
  const { ring } = cluster;
  if (known === undefined) return firstPage(parts, ring, lease);
  const keptAfter = lowestPositions(known);
  const rows: BackupRow[] = [];
  const layouts: LayoutProgress[] = [];
  let isAsked = false;
  for (const layout of layoutsIn(ring)) {
    const from = progressOf(layout, ring, known);
    const bytes = bytesOfBackupRows(rows);
    const isDue = from.rest === undefined && bytes < PAGE_BYTES;
    const page = isDue
      ? await new LayoutCuts(parts, { ring, layout, lease, keptAfter }).read(from)
      : undefined;
    if (page?.type === "expired") return page;
    isAsked ||= isDue;
    const fits = page !== undefined && bytes + bytesOfBackupRows(page.rows) <= bytesMax;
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
  return {
    type: "page",
    rows,
    layouts,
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
  return { type: "page", rows: [], layouts, more: false, gaps: round.unread };
}

function layoutsIn({ record }: RingView): readonly Layout[] {
  return layoutsOf(record).length > 0 ? layoutsOf(record) : [NO_LAYOUT];
}

function progressOf(
  layout: Layout,
  ring: RingView,
  known: readonly LayoutProgress[],
): LayoutProgress {
  const name = layoutName(layout);
  const present = layoutsIn(ring).map(layoutName);
  // The only region of a cluster can get another name, and then all homes change with it.
  const mayBeRenamed = (old: LayoutProgress): boolean =>
    !present.includes(old.name) &&
    old.name.startsWith(layoutName({ n: layout.n })) &&
    old.name !== layoutName({ n: layout.n, home: "all" });
  const same = known.find((each) => each.name === name) ?? known.find(mayBeRenamed);
  if (same !== undefined) return { ...same, name };
  // The positions of any other layout are from before the first bucket of a new one. Earlier losses do not matter.
  const journals = known[0]!.journals!;
  const nodes = journals.nodes.map((node) => ({ ...node, isLost: false }));
  const placement = placementOf(ring, layout);
  return create(LayoutProgressSchema, { name, placement, journals: { ...journals, nodes } });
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

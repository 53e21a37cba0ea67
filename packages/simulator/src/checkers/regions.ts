import type { RingRecord } from "@coterie/hash-ring";
import { ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import type { CallReceipt, History, ReadRecord, WriteRecord } from "../history/history.ts";
import type { Violation } from "./violation.ts";

type RecordedCall = ReadRecord | WriteRecord;

/**
 * Whether the quorums of two successful calls are in a common region. A call that asked for `each` meets every other
 * one, whatever its receipt says, also in a region that has joined or left in between.
 */
export function shareRegion(earlier: RecordedCall, later: RecordedCall): boolean {
  if (earlier.regions === "each" || later.regions === "each") return true;
  return overlap(earlier.receipts[0]?.regions, later.receipts[0]?.regions);
}

/** Whether two receipts name a common region. Those of a cluster without regions name none. */
export function overlap(first: readonly string[] = [], second: readonly string[] = []): boolean {
  return (
    first.length === 0 || second.length === 0 || first.some((region) => second.includes(region))
  );
}

/** A receipt names the regions that its call has asked for, and a quorum of nodes in each of them. */
export function checkRegionReceipts(
  history: History,
  ringsByEpoch: ReadonlyMap<number, RingRecord>,
): Violation[] {
  const rings = [...ringsByEpoch.values()];
  if (rings.length === 0 || rings.some(({ owners }) => owners[0]!.region === undefined)) return [];
  return [...history.writes, ...history.reads].flatMap((call) =>
    call.receipts.flatMap((receipt) => {
      const fault = faultOf(call, receipt, rings);
      if (fault === undefined) return [];
      const { kind, client, key, endMs, regions = "local" } = call;
      const by = `[${receipt.acknowledged.join(" ")}] in epoch ${receipt.epoch}`;
      const detail = `${regions} ${kind} of ${client}, acknowledged at ${endMs.toFixed(1)} ms by ${by}, ${fault}`;
      return [{ checker: "receipts", key, detail }];
    }),
  );
}

function faultOf(
  call: RecordedCall,
  receipt: CallReceipt,
  rings: readonly RingRecord[],
): string | undefined {
  const { regions, acknowledged, epoch, via } = receipt;
  if (regions === undefined) return "names no region";
  const ring = rings.find((each) => each.epoch === epoch);
  if (ring === undefined) return "names a ring that no node has had";
  for (const region of regions) {
    const there = ownersIn([...ring.owners, ...ring.next], region).map(({ id }) => id);
    const { length } = acknowledged.filter((id) => there.includes(id));
    if (length < call.required)
      return `needs ${call.required} nodes in ${region}, and has ${length}`;
  }
  const asked =
    call.regions === "each"
      ? regionsOf([...readersOf(ring), ...(call.kind === "get" ? [] : ring.next)])
      : certainRegionOf(
          via,
          rings.filter((each) => each.epoch <= ring.epoch),
        );
  const missing = asked.find((region) => !regions.includes(region));
  return missing && `has no quorum in ${missing}`;
}

/** The region in which a node has `local` calls carried out, whichever of these rings it knows. Otherwise empty. */
function certainRegionOf(node: string | undefined, rings: readonly RingRecord[]): string[] {
  const owners = rings.flatMap((ring) => readersOf(ring).filter(({ id }) => id === node));
  return owners.length === rings.length ? regionsOf(owners) : [];
}

function readersOf({ phase, owners, next }: RingRecord): RingRecord["owners"] {
  return phase === "switched" ? next : owners;
}

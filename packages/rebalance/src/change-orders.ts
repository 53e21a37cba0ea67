import { assert, LOWEST_RUNNING_LEVEL, type NodeId } from "@coterie/core";
import type { RecordedChange, RingRecord } from "@coterie/hash-ring";

/** The answer to an operator's order. */
export type ChangeVerdict =
  /** This record is to replace the present one. Its epoch is higher. */
  | { readonly type: "accepted"; readonly record: RingRecord }
  /** Nothing changes. `reason` is a sentence for the operator. */
  | { readonly type: "refused"; readonly reason: string };

export function refused(reason: string): ChangeVerdict {
  return { type: "refused", reason };
}

/** Names the running change: `change 00c0ffee00c0ffee (join n4 n5)`. */
export function changeInWords(record: RingRecord): string {
  if (record.change === undefined) return "no change";
  const { id, kind, nodes } = changeAsOrdered(record);
  return `change ${id} (${[kind, ...nodes].join(" ")})`;
}

/** The running change as its operator knows it. The record has several replacements as a removal (`beginChange`). */
export function changeAsOrdered({ change, owners, next }: RingRecord): RecordedChange {
  assert(change !== undefined, "a change is running");
  if (change.kind !== "remove" || next.length < owners.length) return change;
  const nodes = change.nodes.flatMap((old) => {
    const { seat = old } = owners.find(({ id }) => id === old)!;
    return [old, next.find((owner) => owner.seat === seat)!.id];
  });
  return { ...change, kind: "replace", nodes };
}

/** Stops copying, and every further step, until the change is resumed or aborted. */
export function pauseChange(record: RingRecord): ChangeVerdict {
  const { change } = record;
  if (change === undefined) return refused("no ring change is in progress");
  if (change.paused) return refused(`${changeInWords(record)} is paused already`);
  if (change.aborting) return refused(`${changeInWords(record)} is being taken back already`);
  return amended(record, { ...change, paused: true });
}

/**
 * Continues a paused change. With `acceptLoss`, any change continues, although too few old primaries are left to prove
 * that a copy is complete.
 */
export function resumeChange(record: RingRecord, acceptLoss: boolean): ChangeVerdict {
  const { change } = record;
  if (change === undefined) return refused("no ring change is in progress");
  const accepts = change.acceptLoss || acceptLoss;
  if (!change.paused && accepts === change.acceptLoss) {
    return refused(`${changeInWords(record)} is not paused`);
  }
  return amended(record, { ...change, paused: false, acceptLoss: accepts });
}

/** Limits the bytes per second that each node copies. Undefined: copying gives way to clients. */
export function throttleChange(record: RingRecord, throttle: number | undefined): ChangeVerdict {
  const { change } = record;
  if (change === undefined) return refused("no ring change is in progress");
  if (change.aborting) return refused(`${changeInWords(record)} is being taken back already`);
  const { throttle: before, ...rest } = change;
  if (throttle === before) return refused(`${changeInWords(record)} has this throttle already`);
  return amended(record, throttle === undefined ? rest : { ...rest, throttle });
}

/**
 * Aborts the change. In `joining`, the old owners have everything, and no read asks the new ones, so the ring
 * is stable at once. In `switched`, some coordinators read from the new owners. So the ring goes back to
 * `joining`, until too few new owners are left in `switched` to complete a read.
 */
export function abortChange(record: RingRecord): ChangeVerdict {
  const { phase, change } = record;
  if (change === undefined) return refused("no ring change is in progress");
  if (change.aborting) return refused(`${changeInWords(record)} is being taken back already`);
  if (phase === "joining") return { type: "accepted", record: withOldOwners(record) };
  const aborted = amended(record, { ...change, aborting: true, paused: false });
  return { ...aborted, record: { ...aborted.record, phase: "joining" } };
}

/** The stable ring after an abort. */
export function withOldOwners(record: RingRecord): RingRecord {
  const { epoch } = record;
  return { ...record, epoch: epoch + 1, phase: "stable", next: [], change: undefined };
}

function amended(
  record: RingRecord,
  change: RecordedChange,
): Extract<ChangeVerdict, { type: "accepted" }> {
  return { type: "accepted", record: { ...record, epoch: record.epoch + 1, change } };
}

/**
 * The epoch step: changes only the epoch, so that earlier acknowledgements no longer count. Refused if the ring has
 * already reached `epoch`, because any other step has the same effect.
 */
export function stepToEpoch(record: RingRecord, epoch: number): ChangeVerdict {
  if (record.epoch >= epoch) return refused(`the ring is in epoch ${record.epoch} already`);
  return { type: "accepted", record: { ...record, epoch } };
}

/**
 * Raises the feature level of the cluster, in an epoch step. `ready` are the nodes that have said that they know the
 * level. Each owner, old or new, must be among them.
 */
export function raiseFeatureLevel(
  record: RingRecord,
  featureLevel: number,
  ready: ReadonlySet<NodeId>,
): ChangeVerdict {
  const { epoch, owners, next, featureLevel: present = 1 } = record;
  if (present >= featureLevel) return refused(`the cluster has feature level ${present} already`);
  const unready = [...owners, ...next].find(({ id }) => !ready.has(id));
  if (unready !== undefined) {
    return refused(`${unready.id} has just become an owner: try again`);
  }
  return { type: "accepted", record: { ...record, epoch: epoch + 1, featureLevel } };
}

/**
 * The same record, at a level at which nodes serve. Only for a record with a new epoch: one epoch must not have two
 * records, and shards take a ring only with a new epoch.
 */
export function atRunningLevel(record: RingRecord): RingRecord {
  const { featureLevel = 1 } = record;
  return { ...record, featureLevel: Math.max(featureLevel, LOWEST_RUNNING_LEVEL) };
}

/**
 * Raises the ring of an older release to the lowest level at which nodes serve, in an epoch step. It waits for no
 * owner, because nodes that do not know this level are refused anyway.
 */
export function raiseToRunningLevel(record: RingRecord): ChangeVerdict {
  const { epoch, featureLevel = 1 } = record;
  if (featureLevel >= LOWEST_RUNNING_LEVEL)
    return refused(`the cluster has feature level ${featureLevel} already`);
  return { type: "accepted", record: atRunningLevel({ ...record, epoch: epoch + 1 }) };
}

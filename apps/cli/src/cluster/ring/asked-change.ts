import { nodesInWords } from "@coterie/core";
import type { OwnerShare } from "@coterie/wire";

/** What a ring change is to make of the owners. */
export interface AskedChange {
  /** See `RingChangeState.kind`. */
  readonly kind: string;
  /** For each replacement: first the old node, then the new one. */
  readonly nodes: readonly string[];
  /** The weight that the node is to get. Undefined: not known, or not changed. */
  readonly weight?: number | undefined;
  /** The cells that a regrouping is to form. Undefined: not known. */
  readonly cells?: readonly { readonly name: string; readonly owners: readonly string[] }[];
}

/** Says what differs from the order, such as `n2 still owns data`. Undefined if nothing does. */
export function shortfall(
  { kind, nodes, weight, cells = [] }: AskedChange,
  owners: readonly Pick<OwnerShare, "id" | "weight" | "cell">[],
): string | undefined {
  const owner = (id: string) => owners.find((each) => each.id === id);
  const isReplaced = (_: string, i: number): boolean => kind === "replace" && i % 2 === 0;
  const replacesOther = (_: string, i: number): boolean => kind === "replace" && i % 2 === 1;
  const leaving = nodes.filter(kind === "leave" || kind === "remove" ? () => true : isReplaced);
  const joining = nodes.filter(kind === "join" ? () => true : replacesOther);
  const kept = leaving.filter((id) => owner(id) !== undefined);
  if (kept.length > 0) return `${inWords(kept, "still owns", "still own")} data`;
  const missing = joining.filter((id) => owner(id) === undefined);
  if (missing.length > 0) return `${inWords(missing, "owns", "own")} no data`;
  const strays = cells.flatMap(({ name, owners: ids }) =>
    ids.filter((id) => (owner(id)?.cell ?? "") !== name),
  );
  if (strays.length > 0)
    return inWords(strays, "is not in its new cell", "are not in their new cells");
  const [weighed] = nodes;
  const present = owner(weighed!)?.weight;
  const isAsked = kind !== "weight" || weight === undefined || present === weight;
  return isAsked ? undefined : `${weighed} has weight ${present ?? 0}`;
}

function inWords(ids: readonly string[], one: string, several: string): string {
  return `${nodesInWords(ids)} ${ids.length === 1 ? one : several}`;
}

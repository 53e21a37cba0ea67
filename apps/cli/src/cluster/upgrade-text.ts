import { nodesInWords } from "@coterie/core";
import type { GetStatusResponse } from "@coterie/wire";

/** The releases that nodes run, with the nodes of each: `0.9.0 on n3, 0.10.0 on n1 n2`. */
function releasesInWords({ nodes }: GetStatusResponse): string {
  const releases = new Map<string, string[]>();
  for (const { id, version } of nodes) {
    if (version === "") continue;
    releases.set(version, [...(releases.get(version) ?? []), id]);
  }
  const byRelease = [...releases].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  return byRelease.map(([release, ids]) => `${release} on ${nodesInWords(ids, " ")}`).join(", ");
}

/** What an operator can do about an upgrade that is not finalized. Undefined if there is none. */
export function upgradeAdvice(
  response: GetStatusResponse,
  command: (...words: string[]) => string,
): string | undefined {
  const { featureLevel, nextFeatureLevel, upgradeBlockers } = response;
  if (featureLevel === nextFeatureLevel) return undefined;
  return upgradeBlockers.length > 0
    ? `Upgrade in progress: ${releasesInWords(response)}. See ${command("upgrade", "status")}`
    : `Every node is upgraded. To end the upgrade, so that new formats are written: ${command("upgrade", "finalize")}`;
}

/** How far the nodes have linked their keys. Undefined if none of them tells. */
export function linkingInWords({ nodes }: GetStatusResponse): string | undefined {
  const shares = nodes.flatMap(({ linkedShare }) => linkedShare ?? []);
  if (shares.length === 0) return undefined;
  const linking = nodes.filter(({ linkedShare = 1 }) => linkedShare < 1);
  if (linking.length > 0) {
    const percent = Math.floor((100 * shares.reduce((sum, share) => sum + share)) / shares.length);
    const ids = nodesInWords(linking.map(({ id }) => id));
    return `Linking keys after the upgrade: ${percent}% done, still running on ${ids}. Until it ends, damage on their disks can go unnoticed.`;
  }
  const unknown = nodes.filter(({ owner, linkedShare }) => owner && linkedShare === undefined);
  return unknown.length === 0
    ? "The linking of keys is done on all nodes."
    : `The linking of keys is done, but it is not known for ${nodesInWords(unknown.map(({ id }) => id))}.`;
}

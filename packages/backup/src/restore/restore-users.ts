import type { User } from "@coterie/wire";
import type { Definitions } from "../model/manifest.ts";
import type { OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";

/** Who runs a restore, by the certificate. */
export interface Restorer {
  readonly user: string | undefined;
  /** The names by which that certificate can be revoked. */
  readonly certificateIds: readonly string[];
}

/** Names of users. */
export interface RestoredUsers {
  /** Users that have the permissions of the backup. */
  readonly restored: readonly string[];
  /** Users that have other permissions, which stay. */
  readonly kept: readonly string[];
  /** Nodes that have not heard of some of these permissions yet. */
  readonly unheard: readonly string[];
}

/**
 * Shuts out whoever was shut out at the time of the backup. This comes before the first row, because the certificate of
 * a node or a first administrator may read everything in a cluster that does not know it. Returns the nodes that have
 * not heard of it. `members` are the nodes of this cluster, which stay in.
 */
export async function restoreRevocations(
  cluster: Cluster,
  { restorer, onNote }: { readonly restorer?: Restorer | undefined; readonly onNote: OnNote },
  { users = [], revoked }: Definitions,
  members: readonly string[],
): Promise<string[]> {
  const without = users.filter(
    ({ read, write, admin, backup }) => [read, write, admin].flat().length === 0 && !backup,
  );
  const unheard = [...(await restoreUsers(cluster, restorer, without)).unheard];
  const hasTls = restorer !== undefined;
  if (revoked === undefined && hasTls) onNote({ type: "noRevocations" });
  const inUse = [...(restorer?.certificateIds ?? []), ...members.map((id) => `node/${id}`)];
  for (const certificate of revoked ?? []) {
    if (inUse.includes(certificate)) {
      if (hasTls) onNote({ type: "notRevoked", certificate });
      continue;
    }
    const told = await cluster.write("revokeCertificate", { certificate });
    unheard.push(...told.unheard);
  }
  return unheard;
}

/** Gives the users of a backup their permissions. */
export async function restoreUsers(
  cluster: Cluster,
  restorer: Restorer | undefined,
  saved: readonly User[],
): Promise<RestoredUsers> {
  // A node that went back to release 0.2.0 lists revoked certificates among its users.
  const users = saved.filter(({ name }) => !name.includes("/"));
  if (users.length === 0) return { restored: [], kept: [], unheard: [] };
  const known = await cluster.ask("listUsers", {});
  const kept = usersToKeep(users, known.users, restorer?.user);
  const restored = users.filter(({ name }) => !kept.includes(name));
  const present = new Set(known.users.map(({ name }) => name));
  const unheard = new Set<string>();
  for (const user of restored) {
    // If the cluster knows the user, it has these very permissions.
    if (present.has(user.name)) continue;
    const told = await cluster.write("setUser", { user });
    for (const node of told.unheard) unheard.add(node);
  }
  return { restored: restored.map(({ name }) => name), kept, unheard: [...unheard] };
}

/**
 * The users whose permissions stay as they are: those that the cluster knows already, and the one who restores, if the
 * backup would take the right to do so. All others get the permissions of the backup, also if these are none. Otherwise
 * a stolen certificate that was made with `--admin` would have all permissions again in a cluster that does not know
 * its user.
 */
export function usersToKeep(
  users: readonly User[],
  known: readonly User[],
  self: string | undefined,
): string[] {
  const permissions = new Map(known.map((user) => [user.name, permissionsOf(user)]));
  const kept = users.filter((user) => {
    const present = permissions.get(user.name);
    if (present !== undefined) return present !== permissionsOf(user);
    return user.name === self && !user.admin.includes("*");
  });
  return kept.map(({ name }) => name);
}

function permissionsOf({ read, write, admin, backup }: User): string {
  return JSON.stringify([read, write, admin, backup === true]);
}

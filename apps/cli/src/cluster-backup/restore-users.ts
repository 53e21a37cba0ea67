import type { User } from "@coterie/wire";
import type { ClusterAccess } from "../cluster/cluster-options.ts";
import { ownUser } from "../cluster/own-user.ts";
import type { NodePool } from "./node-pool.ts";

/** Names of users. */
export interface RestoredUsers {
  /** Users that have the rights of the backup. */
  readonly restored: readonly string[];
  /** Users that have other rights, which stay. */
  readonly kept: readonly string[];
  /** Nodes that have not heard of some of these rights yet. */
  readonly unheard: readonly string[];
}

/** Gives the users of a backup their rights. */
export async function restoreUsers(
  pool: NodePool,
  access: ClusterAccess,
  users: readonly User[],
): Promise<RestoredUsers> {
  if (users.length === 0) return { restored: [], kept: [], unheard: [] };
  const known = await pool.ask((admin, call) => admin.listUsers({}, call));
  const kept = usersToKeep(users, known.users, ownUser(access));
  const restored = users.filter(({ name }) => !kept.includes(name));
  const present = new Set(known.users.map(({ name }) => name));
  const unheard = new Set<string>();
  for (const user of restored) {
    // If the cluster knows the user, it has these very rights.
    if (present.has(user.name)) continue;
    const told = await pool.write((admin, call) => admin.setUser({ user }, call));
    for (const node of told.unheard) unheard.add(node);
  }
  return { restored: restored.map(({ name }) => name), kept, unheard: [...unheard] };
}

/**
 * The users whose rights stay as they are: those that the cluster knows already, and the one who restores, if the
 * backup would take the right to do so. All others get the rights of the backup, also if these are none. Otherwise a
 * stolen certificate that was made with `--admin` would have all rights again in a cluster that does not know its user.
 */
export function usersToKeep(
  users: readonly User[],
  known: readonly User[],
  self: string | undefined,
): string[] {
  const rights = new Map(known.map((user) => [user.name, rightsOf(user)]));
  const kept = users.filter((user) => {
    const present = rights.get(user.name);
    if (present !== undefined) return present !== rightsOf(user);
    return user.name === self && !user.admin.includes("*");
  });
  return kept.map(({ name }) => name);
}

function rightsOf({ read, write, admin }: User): string {
  return JSON.stringify([read, write, admin]);
}

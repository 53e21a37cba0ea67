import type { User } from "@coterie/wire";

/** Who may write a bucket may also `create` it. `any`: one of the others, whichever it is. */
export type Permission = "read" | "write" | "create" | "admin" | "any";

/** The name of a bucket, the beginning of one followed by `*`, or `*` for all. */
const PATTERN = /^[A-Za-z0-9._-]{0,64}\*?$/;
/** The same for the name of a lock or an election. */
const LEASE_PATTERN = /^(locks|elections)\/(?=.)[^*]{0,256}\*?$/;

/** Says what is wrong with a list of buckets in a user's definition. Undefined if nothing is. */
export function whyInvalidPatterns(patterns: readonly string[]): string | undefined {
  const bad = patterns.find(
    (pattern) => pattern === "" || !(PATTERN.test(pattern) || LEASE_PATTERN.test(pattern)),
  );
  return bad === undefined
    ? undefined
    : `"${bad.slice(0, 80)}" is neither the name of a bucket nor its beginning followed by *. Only locks and elections have permissions by name, as in locks/shop-*`;
}

function covers(patterns: readonly string[], bucket: string): boolean {
  for (const pattern of patterns) {
    if (pattern === bucket || pattern === "*") return true;
    if (pattern.endsWith("*") && bucket.startsWith(pattern.slice(0, -1))) return true;
  }
  return false;
}

/** Whether the user has the permission to the bucket. `admin` includes the others. */
export function hasPermission(user: User, permission: Permission, bucket: string): boolean {
  if (covers(user.admin, bucket)) return true;
  if (permission === "any") return covers(user.read, bucket) || covers(user.write, bucket);
  if (permission === "admin") return false;
  return covers(permission === "read" ? user.read : user.write, bucket);
}

/** Whether the user may change the cluster and its users, and not only the contents of some buckets. */
export function isAdministrator({ admin }: User): boolean {
  return admin.includes("*");
}

export function hasNoPermissions({ read, write, admin, backup }: User): boolean {
  return read.length + write.length + admin.length === 0 && !backup;
}

/**
 * Decides between two definitions of one user. The later one stands. If two administrators changed the user at the same
 * time, it has only the permissions that both of them gave. All nodes come to the same result in any order.
 */
export function joinUsers(ours: User, theirs: User): User {
  if (ours.revision !== theirs.revision) return ours.revision > theirs.revision ? ours : theirs;
  const both = (a: readonly string[], b: readonly string[]): string[] =>
    a.filter((pattern) => b.includes(pattern));
  return {
    ...ours,
    read: both(ours.read, theirs.read),
    write: both(ours.write, theirs.write),
    admin: both(ours.admin, theirs.admin),
    backup: (ours.backup && theirs.backup) || undefined,
  };
}

/** Names each permission once and in order, so that equal definitions have equal bytes. */
export function normalized(user: User): User {
  const tidy = (patterns: readonly string[]): string[] => [...new Set(patterns)].sort();
  const lists = { read: tidy(user.read), write: tidy(user.write), admin: tidy(user.admin) };
  return { ...user, ...lists, backup: user.backup || undefined };
}

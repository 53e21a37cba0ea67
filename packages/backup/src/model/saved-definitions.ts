// Backups store users and buckets as the JSON of their messages. Every release refuses a field in these that it does
// not know, and passes over one beside them. So whatever an earlier release must still read goes beside them.
import {
  type DescMessage,
  fromJson,
  type JsonValue,
  type MessageShape,
  toJson,
} from "@bufbuild/protobuf";
import { LEVEL_OF } from "@coterie/core";
import { type User, UserSchema } from "@coterie/wire";
import { BackupError } from "./backup-error.ts";
import type { Definitions } from "./manifest.ts";

export interface SavedUsers {
  readonly users: readonly JsonValue[];
  /** Those of `users` that have more permissions than release 0.7.0 knows, with all of them. */
  readonly wholeUsers?: readonly JsonValue[] | undefined;
}

/** Whether the user has a permission that release 0.7.0 refuses: for backups, or for single locks. */
export function hasLaterRights({ read, write, admin, backup }: User): boolean {
  return backup !== undefined || [read, write, admin].flat().some(isOfLease);
}

function isOfLease(pattern: string): boolean {
  return pattern.includes("/");
}

export function usersToJson({
  users = [],
  featureLevel = 0,
}: Pick<Definitions, "users" | "featureLevel">): SavedUsers {
  const json = (user: User): JsonValue => toJson(UserSchema, user);
  const later = featureLevel < LEVEL_OF.allRightsInBackups ? users.filter(hasLaterRights) : [];
  if (later.length === 0) return { users: users.map(json), wholeUsers: undefined };
  return { users: users.map(withoutLaterRights).map(json), wholeUsers: later.map(json) };
}

function withoutLaterRights(user: User): User {
  const known = (patterns: string[]): string[] => patterns.filter((each) => !isOfLease(each));
  const lists = { read: known(user.read), write: known(user.write), admin: known(user.admin) };
  return { ...user, ...lists, backup: undefined };
}

/**
 * An earlier release that continues a backup renews `users`, and keeps `wholeUsers` as they were. Their revisions show
 * that, so a permission that was taken away does not return.
 */
export function usersOfJson({ users, wholeUsers = [] }: SavedUsers, path: string): User[] {
  const read = (json: JsonValue): User => messageOfJson(UserSchema, json, path);
  const whole = wholeUsers.map(read);
  return users
    .map(read)
    .map(
      (user) =>
        whole.find(({ name, revision }) => name === user.name && revision === user.revision) ??
        user,
    );
}

/** Throws `BackupError` if the message has a field or a value of a later release, and another error if it is none. */
export function messageOfJson<Schema extends DescMessage>(
  schema: Schema,
  json: JsonValue,
  path: string,
): MessageShape<Schema> {
  try {
    return fromJson(schema, json);
  } catch (error) {
    fromJson(schema, json, { ignoreUnknownFields: true });
    throw new BackupError({ type: "newerField", path, detail: (error as Error).message });
  }
}

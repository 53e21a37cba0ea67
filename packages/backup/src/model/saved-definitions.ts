// Backups store users and buckets as the JSON of their messages. Every release refuses a field in these that it does
// not know, and passes over one beside them. So whatever an earlier release must still read goes beside them.
import {
  type DescMessage,
  fromJson,
  type JsonValue,
  type MessageShape,
  toJson,
} from "@bufbuild/protobuf";
import { type User, UserSchema } from "@coterie/wire";
import { BackupError } from "./backup-error.ts";

export interface SavedUsers {
  readonly users: readonly JsonValue[];
  /**
   * Only in backups of clusters below feature level 8: those of `users` that lack permissions there, with all of them.
   */
  readonly wholeUsers?: readonly JsonValue[] | undefined;
}

export function usersToJson(users: readonly User[]): JsonValue[] {
  return users.map((user) => toJson(UserSchema, user));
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

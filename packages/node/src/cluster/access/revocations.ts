// A revocation is kept as the definition of a user without permissions, under a name that no user can have. So it is
// stored, spread and compared as users are. If it is made and taken back at the same time, it stands (`joinUsers`).
import { create } from "@bufbuild/protobuf";
import { type User, UserSchema } from "@coterie/wire";
import { hasNoPermissions } from "./permissions.ts";

const FORM = /^(node|user)\/([\w.-]{1,64})(?:\/((?::?[0-9a-fA-F]){1,64}))?$/;

/**
 * The one spelling of `user/NAME/SERIAL`, `node/ID/SERIAL` or `node/ID`. Tools write serial numbers in either case, and
 * with colons or leading zeros. Undefined if the text is none of these.
 */
export function revocationName(text: string): string | undefined {
  const [, kind, name, serial] = FORM.exec(text) ?? [];
  if (serial === undefined) return kind === "node" ? text : undefined;
  return `${kind}/${name}/${serial
    .replaceAll(":", "")
    .replace(/^0+(?=.)/, "")
    .toUpperCase()}`;
}

export function revocation(name: string, isTakenBack: boolean): User {
  return create(UserSchema, { name, read: isTakenBack ? ["*"] : [] });
}

export function isRevocation({ name }: User): boolean {
  return name.includes("/");
}

export function isInForce(entry: User | undefined): boolean {
  return entry !== undefined && isRevocation(entry) && hasNoPermissions(entry);
}

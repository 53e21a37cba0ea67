import { type Identity, identityInWords, type NodeId } from "@coterie/core";
import { create, Error_Code, isLeaseBucket, type User, UserSchema } from "@coterie/wire";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { RequestKey } from "../../local/wire/request-key.ts";
import type { NodeEvent } from "../../node-event.ts";
import { whyRemovedIsRefused } from "../peers/removed-node.ts";
import {
  type BucketNeed,
  type Lack,
  lacksOfLeases,
  locksLikeConsumers,
} from "./lease-permissions.ts";
import {
  hasNoPermissions,
  hasPermission,
  isAdministrator,
  type Permission,
} from "./permissions.ts";
import { isInForce, revocationName } from "./revocations.ts";
import type { Users } from "./users.ts";

/**
 * Whether connections are encrypted and their ends prove who they are. `optional` is for the time in which a running
 * cluster changes over: nobody is refused a permission then, but the log says who would be.
 */
export type TlsMode = "off" | "optional" | "required";

/** Who sends a request. */
export interface Caller {
  /** Undefined on connections without encryption. */
  readonly identity: Identity | undefined;
  /** The address of the caller, for the log. */
  readonly from: string;
}

/** What a request needs: a permission to a bucket, to administer or to save the cluster, or only to be a known user. */
export type Need = BucketNeed | "administrator" | "backup" | "known";

/** The need of a request for these keys. `keysOf` is asked only where they matter. */
export function needOfKeys(
  permission: Permission,
  bucket: string,
  keysOf: () => readonly RequestKey[] = () => [],
): BucketNeed {
  return isLeaseBucket(bucket) ? { permission, bucket, keys: keysOf() } : { permission, bucket };
}

export interface AccessParts {
  readonly tls: TlsMode;
  readonly users: Pick<Users, "get" | "isInformed">;
  /** Whether the node was removed from the cluster for good. */
  readonly isRemoved: (id: NodeId) => boolean;
  readonly formerOwners?: { isBeingCalled(id: NodeId): boolean };
  readonly onEvent: (event: NodeEvent) => void;
}

/** Names were not checked yet, and may be of any length. This much of one stands in a message. */
const NAME_SHOWN = 80;
/** Nor was the number of a request's keys. */
const LACKS_MAX = 200;

const VERBS: Readonly<Record<Permission, string>> = {
  read: "read",
  write: "write",
  create: "create",
  admin: "administer",
  any: "use",
};

/** Decides what clients may do. Nodes may do everything, because they hold the data. */
export class Access {
  readonly #parts: AccessParts;

  constructor(parts: AccessParts) {
    this.#parts = parts;
  }

  get isEnforced(): boolean {
    return this.#parts.tls === "required";
  }

  /** Why the caller may not read or write a bucket. Undefined if it may. */
  bucketRefusal(caller: Caller, permission: Permission, bucket: string): Failure | undefined {
    if (this.#parts.tls === "off") return undefined;
    return this.refusal(caller, { permission, bucket });
  }

  /** Why the caller may not do what has this need. Undefined if it may. */
  refusal(caller: Caller, need: Need): Failure | undefined {
    const { tls } = this.#parts;
    if (tls === "off" || (tls === "optional" && caller.identity === undefined)) return undefined;
    const refusal = this.#refusalOf(caller.identity, need);
    if (refusal === undefined) return undefined;
    const { isEnforced } = this;
    const reasons = new Set(refusal.code === Error_Code.FORBIDDEN ? [refusal.message] : []);
    // A call that goes on has only this chance to name all that it lacks.
    if (!isEnforced) for (const reason of this.#lacksInWords(caller, need)) reasons.add(reason);
    for (const reason of reasons) this.#noteDenied(caller, reason);
    return isEnforced ? refusal : undefined;
  }

  /**
   * Whether the answer to a write may have the value. A user who may only write is not refused, and gets none. While
   * TLS is optional it still gets one, so the log says that it will not.
   */
  mayGetValue(caller: Caller, bucket: string, isWanted: boolean): boolean {
    if (isWanted && this.#parts.tls === "optional") {
      const effect = "so its increments and updates will return no value";
      for (const reason of this.#lacksInWords(caller, { permission: "read", bucket }))
        this.#noteDenied(caller, `${reason}, ${effect}`);
    }
    return this.mayRead(caller, bucket);
  }

  /** The locks of a request for which it matters whether they belong to a consumer. */
  locksInQuestion({ identity }: Caller, need: BucketNeed): string[] {
    if (this.#parts.tls === "off" || identity === undefined) return [];
    const plainLocks = locksLikeConsumers(need);
    const isRefused = (plain: Set<string>): boolean =>
      this.#refusalOf(identity, { ...need, plainLocks: plain }) !== undefined;
    // Whoever is refused in any case must not make the node read.
    const isInQuestion =
      plainLocks.size > 0 && isRefused(new Set()) && !(this.isEnforced && isRefused(plainLocks));
    return isInQuestion ? [...plainLocks] : [];
  }

  #noteDenied({ identity, from }: Caller, reason: string): void {
    const { isEnforced } = this;
    this.#parts.onEvent({ type: "accessDenied", who: inWords(identity), from, reason, isEnforced });
  }

  /** A user that the cluster does not know lacks every permission. */
  #lacksInWords({ identity }: Caller, need: Need): string[] {
    if (identity?.kind !== "user" || typeof need === "string") return [];
    const { users } = this.#parts;
    const known = users.get(identity.name);
    if (known === undefined && (identity.isAdmin || !users.isInformed)) return [];
    const user = known ?? create(UserSchema, { name: identity.name });
    return [...lacksOf(user, need)].slice(0, LACKS_MAX).map((lack) => lackInWords(user, lack));
  }

  /** Why a valid certificate with this serial number may have no connection with this node. Undefined if it may. */
  whyRevoked({ kind, name }: Identity, serial: string, isDialled = false): string | undefined {
    const { users, isRemoved, formerOwners } = this.#parts;
    // Such a call only tells the node that it owns nothing any more.
    if (isDialled && kind === "node" && formerOwners?.isBeingCalled(name)) return undefined;
    if (kind === "node" && isRemoved(name)) {
      return whyRemovedIsRefused(name);
    }
    const owner = `${kind}/${name}`;
    if (isInForce(users.get(owner))) {
      return `all certificates of node ${name} are revoked, because it has left the ring, was removed before a restore, or an operator said so: use another id, or run \`coterie certs revoke ${owner} --undo\``;
    }
    const entry = users.get(revocationName(`${owner}/${serial}`) ?? "");
    return isInForce(entry)
      ? `the certificate ${entry!.name} is revoked: ask for a new one`
      : undefined;
  }

  #refusalOf(identity: Identity | undefined, need: Need): Failure | undefined {
    // The connection may have ended before the request was looked at.
    if (identity === undefined) return forbidden("the caller has not proved who it is");
    if (identity.kind === "node") {
      if (!this.#parts.isRemoved(identity.name)) return undefined;
      return forbidden(`node ${identity.name} was removed from the cluster for good`);
    }
    const user = this.#parts.users.get(identity.name);
    if (user === undefined) {
      if (identity.isAdmin) return undefined;
      const first =
        need === "administrator" || need === "backup"
          ? `. The certificate of a first administrator needs the second URI coterie://${identity.cluster}/admin, which \`coterie certs client --admin\` adds`
          : "";
      if (!this.#parts.users.isInformed) {
        const sentence = `this node has not heard yet whether the cluster knows ${identityInWords(identity)}${first}`;
        return failure(Error_Code.NOT_READY, sentence);
      }
      const cure = `an administrator can run \`coterie user set ${identity.name} --read BUCKET\``;
      return forbidden(`the cluster does not know ${identityInWords(identity)}: ${cure}${first}`);
    }
    if (need === "known") {
      return hasNoPermissions(user)
        ? forbidden(`user ${user.name} has no permissions any more`)
        : undefined;
    }
    if (need === "administrator") {
      if (isAdministrator(user)) return undefined;
      return forbidden(`user ${user.name} is no administrator of the cluster`);
    }
    if (need === "backup") {
      if (isAdministrator(user) || user.backup) return undefined;
      return forbidden(
        `user ${user.name} is no administrator of the cluster, and has no permission for backups`,
      );
    }
    const [lack] = lacksOf(user, need);
    return lack && forbidden(lackInWords(user, lack));
  }

  /** The buckets of this list that the caller may know of. */
  visible<B extends { readonly name: string }>(caller: Caller, buckets: B[]): B[] {
    const { tls, users } = this.#parts;
    const { identity } = caller;
    const user = identity?.kind === "user" ? users.get(identity.name) : undefined;
    if (tls !== "required" || user === undefined || user.backup) return buckets;
    return buckets.filter(({ name }) => [...lacksOf(user, needOfKeys("any", name))].length === 0);
  }

  /** Whether the caller may read a whole bucket, or these keys of it. Unlike `refusal`, this reports nothing. */
  mayRead({ identity }: Caller, bucket: string, keys?: readonly RequestKey[]): boolean {
    if (this.#parts.tls !== "required") return true;
    return (
      this.#refusalOf(identity, { permission: "read", bucket, ...(keys && { keys }) }) === undefined
    );
  }

  /** Records a change that an operator has asked for. */
  audit({ identity, from }: Caller, call: string, request: string): void {
    this.#parts.onEvent({ type: "administered", who: inWords(identity), from, call, request });
  }
}

function lacksOf(user: User, need: BucketNeed): Iterable<Lack> {
  const { permission, bucket } = need;
  if (isLeaseBucket(bucket)) return lacksOfLeases(user, need);
  return hasPermission(user, permission, bucket)
    ? []
    : [{ permission, to: `bucket "${bucket.slice(0, NAME_SHOWN)}"` }];
}

function lackInWords({ name }: User, { permission, to }: Lack): string {
  return `user ${name} has no permission to ${VERBS[permission]} ${to.slice(0, 3 * NAME_SHOWN)}`;
}

function inWords(identity: Identity | undefined): string {
  return identity === undefined ? "somebody without a certificate" : identityInWords(identity);
}

function forbidden(sentence: string): Failure {
  return failure(Error_Code.FORBIDDEN, sentence);
}

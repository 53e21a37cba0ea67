import { create, equals, fromBinary, toBinary } from "@bufbuild/protobuf";
import { ByteWriter, bytesEqual, isNodeId, type NodeId } from "@coterie/core";
import { Error_Code, type User, UserSchema, type UserSync, UserSyncSchema } from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { checksumOf } from "../../local/wire/tokens.ts";
import type { NodeEvent } from "../../node-event.ts";
import { askPeer } from "../peers/ask-peer.ts";
import type { Peers } from "../peers/peers.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import { joinUsers, normalized, whyInvalidPatterns } from "./permissions.ts";
import { isInForce, revocation, revocationName } from "./revocations.ts";

const META = "user/";
const ASK_TIMEOUT_MS = 500;

export interface UsersParts {
  readonly self: NodeId;
  readonly store: Pick<NodeStore, "meta" | "putMeta">;
  readonly peers: Pick<Peers, "up" | "call">;
  readonly installedRing: Pick<InstalledRing, "ring">;
  readonly onEvent: (event: NodeEvent) => void;
}

/** The users and revocations on a node's disk. */
export async function storedUsers(store: Pick<NodeStore, "meta">): Promise<User[]> {
  return (await store.meta(META)).map(({ value }) => fromBinary(UserSchema, value));
}

/**
 * The users of the cluster and their permissions, as this node knows them. A change is told to every node that can be
 * reached. A node that missed it notices within seconds, because nodes compare digests of their users whenever they
 * compare their rings. Each definition has a revision, and the later one stands.
 */
export class Users {
  readonly #parts: UsersParts;
  readonly #users = new Map<string, User>();
  /** The nodes whose definitions this node has had since its start. */
  readonly #heard: Set<NodeId>;
  /** Users whose definition is not on disk yet. */
  readonly #unkept = new Set<string>();
  #digest: Uint8Array | undefined;

  constructor(parts: UsersParts) {
    this.#parts = parts;
    this.#heard = new Set([parts.self]);
  }

  /** Reads the definitions on disk. */
  async load(): Promise<void> {
    for (const user of await storedUsers(this.#parts.store)) this.#users.set(user.name, user);
    this.#digest = undefined;
  }

  get(name: string): User | undefined {
    return this.#users.get(name);
  }

  /** All users and revocations, by name. */
  list(): User[] {
    return [...this.#users.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Nodes with the same definitions have the same digest. */
  get digest(): Uint8Array {
    this.#digest ??= digestOf(this.list());
    return this.#digest;
  }

  /** Brings this node and another one to the same definitions, if their digests differ. */
  async agreeWith(peer: NodeId, digest: Uint8Array): Promise<void> {
    if (!bytesEqual(digest, this.digest)) await this.exchangeWith(peer);
  }

  /**
   * Whether a user that this node does not know is a user that nobody knows. A change counts as made when a majority of
   * the owners has heard of it, so this node must have heard a majority.
   */
  get isInformed(): boolean {
    return this.#isMajority(this.#heard);
  }

  /**
   * Replaces the definition of a user. Resolves to the new definition, and to the owners and `members` that have not
   * heard of it yet. These go by the old one until they are back.
   */
  async set(
    asked: User,
    members: readonly NodeId[] = [],
  ): Promise<{ user: User; unheard: NodeId[] } | Failure> {
    const { name, read, write, admin } = asked;
    const shown = name.slice(0, 80);
    if (!isNodeId(name)) {
      const form = "use 1 to 64 characters of A-Z a-z 0-9 . _ -";
      return failure(Error_Code.INVALID, `"${shown}" cannot name a user: ${form}`);
    }
    const why = whyInvalidPatterns([...read, ...write, ...admin]);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    return this.#replace(asked, members);
  }

  /** Revokes a certificate, or takes that back. Resolves as `set` does. */
  async revoke(
    certificate: string,
    undo: boolean,
    members: readonly NodeId[] = [],
  ): Promise<{ user: User; unheard: NodeId[] } | Failure> {
    const name = revocationName(certificate);
    if (name === undefined) {
      const form =
        "write user/NAME/SERIAL, node/ID/SERIAL or node/ID. `coterie user revoke` shuts out a whole user";
      return failure(
        Error_Code.INVALID,
        `"${certificate.slice(0, 80)}" names no certificate: ${form}`,
      );
    }
    // Another node may know the revocation that is to be taken back.
    if (undo) await this.#tellAll([]);
    if (undo && !this.#users.has(name)) {
      return failure(Error_Code.INVALID, `${name} is not revoked: see \`coterie user list\``);
    }
    return this.#replace(revocation(name, undo), members);
  }

  /** Revokes all certificates of a node, without asking others first. They hear of it when digests are compared. */
  async revokeNode(id: NodeId): Promise<void> {
    const name = `node/${id}`;
    const before = this.#users.get(name);
    if (isInForce(before)) return;
    await this.learn([{ ...revocation(name, false), revision: (before?.revision ?? 0) + 1 }]);
  }

  /** The names of the revoked certificates. */
  get revoked(): string[] {
    return this.list()
      .filter(isInForce)
      .map(({ name }) => name);
  }

  async #replace(
    asked: User,
    members: readonly NodeId[],
  ): Promise<{ user: User; unheard: NodeId[] } | Failure> {
    const { name } = asked;
    // The new revision must be above all that exist, so the others are asked first.
    const before = await this.#tellAll([]);
    if (!this.#isMajority(before)) {
      const sentence = "too few nodes answer to change a user: nothing was done";
      return failure(Error_Code.UNAVAILABLE, sentence);
    }
    const revision = (this.#users.get(name)?.revision ?? 0) + 1;
    const user = normalized({ ...asked, revision });
    await this.learn([user]);
    const heard = await this.#tellAll([user]);
    const all = new Set([...this.#owners, ...members]);
    const unheard = [...all].filter((id) => !heard.has(id));
    return { user: this.#users.get(name)!, unheard };
  }

  /** Forgets what is known of a node that is no member any more. */
  forgetPeer(peer: NodeId): void {
    this.#heard.delete(peer);
  }

  /** Answers another node's `exchangeWith`. */
  async exchange({ users }: UserSync): Promise<UserSync> {
    await this.learn(users);
    return create(UserSyncSchema, { users: this.list(), knowsRevocations: true });
  }

  /** Brings this node and another one to the same definitions. Returns false if the node did not answer. */
  async exchangeWith(peer: NodeId, ours: readonly User[] = this.list()): Promise<boolean> {
    const value = create(UserSyncSchema, { users: [...ours] });
    const asked = await askPeer(this.#parts.peers, peer, "users", value, ASK_TIMEOUT_MS);
    if (asked.type !== "answer") return false;
    await this.learn(asked.value.users);
    this.#heard.add(peer);
    return true;
  }

  /**
   * Takes over definitions. They count at once, also if the disk refuses them, because a permission that was taken away
   * must not stay for that reason. Those are written again at the next exchange.
   */
  async learn(theirs: readonly User[]): Promise<void> {
    for (const their of theirs) {
      const our = this.#users.get(their.name);
      const stands = our === undefined ? their : joinUsers(our, their);
      if (our !== undefined && equals(UserSchema, our, stands)) continue;
      this.#users.set(stands.name, stands);
      this.#digest = undefined;
      this.#unkept.add(stands.name);
    }
    try {
      for (const name of this.#unkept) {
        const user = this.#users.get(name)!;
        await this.#parts.store.putMeta(META + name, toBinary(UserSchema, user));
        // A newer definition may have come meanwhile.
        if (this.#users.get(name) === user) this.#unkept.delete(name);
      }
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
      this.#parts.onEvent({ type: "fault", doing: "keeping a user", detail: error.message });
    }
  }

  /** Returns the nodes that have answered, this one included. */
  async #tellAll(users: readonly User[]): Promise<Set<NodeId>> {
    const { peers, self } = this.#parts;
    const heard = new Set([self]);
    const told = peers.up().map(async (peer) => {
      if (await this.exchangeWith(peer, users)) heard.add(peer);
    });
    await Promise.all(told);
    return heard;
  }

  get #owners(): readonly NodeId[] {
    return this.#parts.installedRing.ring?.record.owners.map(({ id }) => id) ?? [];
  }

  #isMajority(heard: ReadonlySet<NodeId>): boolean {
    const owners = this.#owners;
    return 2 * owners.filter((id) => heard.has(id)).length > owners.length;
  }
}

function digestOf(users: readonly User[]): Uint8Array {
  const writer = new ByteWriter(64);
  for (const user of users) writer.block(toBinary(UserSchema, user));
  return checksumOf(writer.finish());
}

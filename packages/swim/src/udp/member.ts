import {
  checkOptions,
  decodeUtf8,
  encodeUtf8,
  losslessJson,
  type NodeId,
  OPTION,
  type OptionRules,
  optionsFor,
  systemWarning,
} from "@coterie/core";
import { defaultSwimConfig } from "../config.ts";
import type { Effect, MemberChange } from "../effects.ts";
import { isLiving, type MemberRecord, type MemberState } from "../member-record.ts";
import type { JoinOptions } from "./joining.ts";
import { KeyRing } from "./key-ring.ts";
import { UDP_RULES, UdpMember, type UdpMemberOptions } from "./udp-member.ts";

/** What a member knows about another one, or about itself. */
export interface MemberInfo<Metadata> {
  readonly id: NodeId;
  readonly address: string;
  readonly state: MemberState;
  /** What that member has given, unchecked. It is `undefined` if the member has given no JSON. */
  readonly metadata: Metadata;
}

/** The options of `Member.open`. It needs `host`, and either `password` or `keys`. */
export interface MemberOptions<Metadata>
  extends Partial<Omit<UdpMemberOptions, "metadata" | "onChange" | "onError">> {
  /** The local interface to listen on, as an IP address. */
  readonly host: string;
  /** The secret of the cluster, from which `KeyRing.keyOf` makes the key. */
  readonly password?: string | undefined;
  /** JSON of at most 512 bytes, which every member hears. */
  readonly metadata?: Metadata;
  /** Called when another member joins, is suspected, dies, comes back, leaves or changes. */
  readonly onChange?: (change: {
    readonly type: MemberChange["type"];
    readonly member: MemberInfo<Metadata>;
  }) => void;
  /** Gets what no caller waits for: errors of the socket and of `persist`, and a clash of ids. Default: a warning. */
  readonly onError?: (error: unknown) => void;
}

const RULES: OptionRules<MemberOptions<unknown>> = {
  ...UDP_RULES,
  password: { ...OPTION.text, otherNames: ["secret", "key", "passphrase"] },
};

/** A member of a cluster, with JSON as its metadata and a password as its key. It is a thin layer over `UdpMember`. */
export class Member<Metadata = unknown> {
  readonly id: NodeId;
  /** The `host:port` at which others reach this member. */
  readonly address: string;
  readonly #udp: UdpMember;

  private constructor(udp: UdpMember, id: NodeId) {
    this.#udp = udp;
    this.id = id;
    this.address = udp.address;
  }

  /** Listens. By default the port is any free one, and the id is the address. Call `join` next. */
  static async open<Metadata = unknown>(
    options: MemberOptions<Metadata>,
  ): Promise<Member<Metadata>> {
    checkOptions<MemberOptions<Metadata>>("Member.open", options, RULES, ["host"]);
    const {
      password,
      keys,
      metadata,
      onChange,
      onError = warn,
      observe,
      ...others
    } = optionsFor<MemberOptions<Metadata>>(RULES, options);
    if ((password === undefined) === (keys === undefined))
      throw new TypeError("Member.open needs either password or keys, the same for all members");
    const udp = await UdpMember.open({
      port: 0,
      probeTimeoutMs: (others.protocolPeriodMs ?? defaultSwimConfig.protocolPeriodMs) / 2,
      ...others,
      keys: keys ?? new KeyRing(KeyRing.keyOf(password!)),
      metadata: encoded(metadata),
      onChange: ({ type, member }) => onChange?.({ type, member: infoOf(member) }),
      onError,
      observe: (effect) => {
        observe?.(effect);
        const trouble = troubleIn(effect);
        if (trouble !== undefined) onError(new Error(trouble));
      },
    });
    return new Member(udp, others.id ?? udp.address);
  }

  /** All members that were ever heard of, with this one, sorted by id. */
  get members(): MemberInfo<Metadata>[] {
    return this.#udp.members.map(infoOf<Metadata>);
  }

  /** The members that have neither died nor left. Suspected ones are among them. */
  get living(): MemberInfo<Metadata>[] {
    return this.#udp.members.filter(isLiving).map(infoOf<Metadata>);
  }

  /**
   * Joins the cluster to which any of these `host:port` addresses belongs. Resolves when one has answered, or if there
   * is none besides this member. Otherwise it rejects with the reason for each seed. The member then still tries again
   * from time to time, until it is closed.
   */
  async join(seeds: readonly string[], options?: JoinOptions): Promise<void> {
    await this.#udp.join(seeds, options);
  }

  /** Replaces this member's metadata, and tells all others. Throws if JSON would change it, or it is too large. */
  updateMetadata(metadata: Metadata): void {
    this.#udp.updateMetadata(encoded(metadata));
  }

  /** Removes a member that has died or left from all views. @throws RangeError if it is alive or unknown. */
  forget(id: NodeId): void {
    this.#udp.forget(id);
  }

  /** Tells the others that it leaves, answers for one more protocol period, and closes. */
  leave(): Promise<void> {
    return this.#udp.leave();
  }

  /** Stops without telling the others, like a crash. */
  close(): Promise<void> {
    return this.#udp.close();
  }
}

function encoded(metadata: unknown): Uint8Array {
  return encodeUtf8(metadata === undefined ? "" : losslessJson("metadata", metadata));
}

function infoOf<Metadata>({ id, address, state, metadata }: MemberRecord): MemberInfo<Metadata> {
  return { id, address, state, metadata: decoded(metadata) as Metadata };
}

function decoded(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(bytes) ?? "");
  } catch {
    // A `UdpMember` of the same cluster may have any bytes.
    return undefined;
  }
}

function troubleIn(effect: Effect): string | undefined {
  if (effect.type === "clash")
    return `the member at ${effect.address} has the same id as this one: stop one of them`;
  if (effect.type === "implausible")
    return `the member "${effect.record.id}" is not accepted: its incarnation ${effect.record.incarnation} is too high`;
  return undefined;
}

function warn(error: unknown): void {
  systemWarning(`swim: ${error instanceof Error ? error.message : String(error)}`);
}

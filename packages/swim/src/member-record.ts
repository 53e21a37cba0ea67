import { ByteWriter, isNodeName, type NodeId, type Token, xxh64 } from "@coterie/core";

/**
 * `alive` and `suspect` members are *living*: they are probed and hear news. Other members declare a
 * member `dead`, and `left` is declared by the member itself. `forget` leaves `forgotten` behind. It is
 * never listed among the members, but keeps a late message from bringing the member back.
 */
export type MemberState = "alive" | "suspect" | "dead" | "left" | "forgotten";

/** What a member believes about another one. Records are immutable: news makes a new record. */
export interface MemberRecord {
  readonly id: NodeId;
  /** Where the member is reached: 1 to 128 printable ASCII characters. It may change. */
  readonly address: string;
  /** Raised only by the member itself: at each start, refutation or change of its attributes. */
  readonly incarnation: number;
  /**
   * The start id: 32 random bits of one start of the member's process. They tell a restarted process, or another one
   * with the same member id, from the one before.
   */
  readonly session: number;
  readonly state: MemberState;
  /** Bytes of the application, at most 512. */
  readonly metadata: Uint8Array;
  /** The member that suspects this one. Only set in state `suspect`. */
  readonly accuser: NodeId | undefined;
}

export const ADDRESS_CHARACTERS_MAX = 128;
export const METADATA_BYTES_MAX = 512;

/** Whether `text` can stand as a member's address. */
export function isAddress(text: string): boolean {
  return text.length <= ADDRESS_CHARACTERS_MAX && /^[!-~]+$/.test(text);
}

/** A name or an address. The length is limited so that the largest record fits into `MESSAGE_BYTES_MIN`. */
export function isMemberId(text: string): boolean {
  return isNodeName(text) && text.length <= 64;
}

const RANK: Readonly<Record<MemberState, number>> = {
  alive: 0,
  suspect: 1,
  dead: 2,
  left: 3,
  forgotten: 4,
};

export function isLiving(record: MemberRecord): boolean {
  return record.state === "alive" || record.state === "suspect";
}

/** Whether both records have the same start id and incarnation. Then only their state may differ. */
export function isSameClaim(a: MemberRecord, b: MemberRecord): boolean {
  return a.incarnation === b.incarnation && a.session === b.session;
}

/**
 * Whether `a` replaces `b` ([SWIM §4.2], with `left` and `forgotten` above `dead`). This is a total order over
 * (incarnation, start id, state). So two members that heard the same records have the same view, in whatever order they
 * heard them. The start id decides between two lives with the same incarnation, which exist only if the stored number
 * was lost or copied.
 */
export function supersedes(a: MemberRecord, b: MemberRecord): boolean {
  if (a.incarnation !== b.incarnation) return a.incarnation > b.incarnation;
  if (a.session !== b.session) return a.session > b.session;
  return RANK[a.state] > RANK[b.state];
}

/**
 * The part of a record in the digest that push-pull compares. Suspicions are left out. They end within seconds, and
 * would otherwise cause full exchanges between all members.
 */
export function recordHash(record: MemberRecord): Token {
  if (record.state === "forgotten") return { high: 0, low: 0 };
  const writer = new ByteWriter(96);
  for (let i = 0; i < record.id.length; i++) writer.uint8(record.id.charCodeAt(i));
  writer.uint8(0).varint(record.incarnation).uint32(record.session);
  return xxh64(writer.uint8(isLiving(record) ? 0 : RANK[record.state]).finish());
}

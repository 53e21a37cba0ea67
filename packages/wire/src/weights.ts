import type {
  Change,
  ClientCall,
  ClientReply,
  CommitKey,
  GetRangeResponse,
  PutRequest,
  RangeEntry,
} from "./gen/coterie/v1/kv_pb.ts";
import type { PeerCall, PeerReply } from "./gen/coterie/v1/replica_pb.ts";

// Approximate sizes of messages in bytes: the large fields, and a constant for the rest. Both ends of a session limit
// their memory and their frames by these. A large message without its weight could fill a slow connection for so long
// that the session breaks. So only frequent messages name their large fields, and all others are searched for them.

const LITTLE = 64;
const SMALL = 256;

export function weighPeerCall({ body }: PeerCall): number {
  switch (body.case) {
    case "merge":
      return LITTLE + body.value.rowKey.length + body.value.versions.length;
    case "read":
      return LITTLE + body.value.rowKey.length;
    case "linearizableKey":
      return SMALL + body.value.state.length;
    default:
      return SMALL + weighFields(body.value);
  }
}

export function weighPeerReply({ body }: PeerReply): number {
  switch (body.case) {
    case "merge":
      return LITTLE;
    case "read":
      return LITTLE + body.value.versions.length;
    case "linearizableKey":
      return SMALL + body.value.state.length;
    default:
      return SMALL + weighFields(body.value);
  }
}

export function weighClientCall({ body }: ClientCall): number {
  switch (body.case) {
    case "put": {
      const { value, context } = body.value;
      return SMALL + weighKey(body.value) + value.length + context.length;
    }
    case "get":
      return SMALL + (body.value.wait?.context.length ?? 0);
    case "delete":
      return SMALL + weighKey(body.value) + body.value.context.length;
    default:
      return SMALL + weighFields(body.value);
  }
}

export function weighClientReply({ body }: ClientReply): number {
  switch (body.case) {
    case "put":
    case "delete":
      return SMALL;
    case "get":
      return SMALL + valuesOf(body.value.siblings);
    case "getRange":
      return weighPage(body.value);
    case "list":
    case "queryIndex":
      return body.value.matches.reduce(
        (sum, { group, entry }) => sum + group.length + weighEntry(entry!),
        SMALL,
      );
    default:
      return SMALL + weighFields(body.value);
  }
}

/** The bytes and texts of a message at any depth, and a few bytes for each item of a list. */
function weighFields(value: unknown): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length;
  if (typeof value !== "object" || value === null) return 0;
  let bytes = 0;
  if (Array.isArray(value)) {
    for (const item of value) bytes += typeof item === "number" ? 2 : 16 + weighFields(item);
    return bytes;
  }
  for (const name in value)
    if (name !== "$typeName") bytes += weighFields((value as Record<string, unknown>)[name]);
  return bytes;
}

export function weighCommit(keys: readonly CommitKey[]): number {
  return keys.reduce(
    (sum, { key, group, value }) => sum + LITTLE + key.length + group.length + value.length,
    SMALL,
  );
}

export function weighPage({ entries }: Pick<GetRangeResponse, "entries">): number {
  return entries.reduce((sum, entry) => sum + weighEntry(entry), SMALL);
}

export function weighEntry({ key, context, siblings }: RangeEntry): number {
  return key.length + context.length + valuesOf(siblings);
}

export function weighChanges(changes: readonly Change[]): number {
  return changes.reduce(
    (sum, { act, removed }) =>
      sum + LITTLE + removed.length + (act.value instanceof Uint8Array ? act.value.length : 0),
    0,
  );
}

function weighKey({ key, groupedKey }: Pick<PutRequest, "key" | "groupedKey">): number {
  return groupedKey === undefined ? key.length : groupedKey.group.length + groupedKey.key.length;
}

function valuesOf(siblings: readonly { readonly value: Uint8Array }[]): number {
  return siblings.reduce((sum, { value }) => sum + LITTLE + value.length, 0);
}

import type {
  Change,
  ClientCall,
  ClientReply,
  CommitKey,
  GetRangeResponse,
  PutRequest,
  QueryIndexResponse,
} from "./gen/coterie/v1/kv_pb.ts";
import type { PeerCall, PeerReply, RowClock } from "./gen/coterie/v1/replica_pb.ts";

// Approximate sizes of messages in bytes: the large fields, and a constant for the rest. Both ends of a session limit
// their memory and their frames by these. A large message without its weight could fill a slow connection for so long
// that the session breaks.

const LITTLE = 64;
const SMALL = 256;

export function weighPeerCall({ body }: PeerCall): number {
  switch (body.case) {
    case "merge":
      return LITTLE + body.value.row.length + body.value.versions.length;
    case "read":
      return LITTLE + body.value.row.length;
    case "mergePage":
      return weighRows(body.value.rows);
    case "relayed":
      return SMALL + body.value.request.length;
    case "namedRows":
      return SMALL + body.value.names.length;
    case "roots":
      return SMALL + 2 * body.value.roots.length;
    case "leaves":
      return LITTLE + body.value.request.length;
    case "collection": {
      const { step } = body.value;
      const rows = step.case === "vote" || step.case === "end" ? step.value.rows : [];
      return rows.reduce(
        (sum, { row, causality, folded }) => sum + row.length + causality.length + folded.length,
        SMALL,
      );
    }
    case "put":
      return SMALL + weighKey(body.value) + body.value.value.length;
    case "linearizableKey":
      return SMALL + body.value.state.length;
    case "cut": {
      const { step } = body.value;
      const rows = step.case === "read" ? step.value.rows : [];
      return rows.reduce((sum, row) => sum + row.length, SMALL);
    }
    case "transactionStep":
      return body.value.others.reduce(
        (sum, row) => sum + row.length,
        SMALL + body.value.intent.length,
      );
    case "update":
      return SMALL + weighKey(body.value) + weighChanges(body.value.changes);
    default:
      return SMALL;
  }
}

export function weighPeerReply({ body }: PeerReply): number {
  switch (body.case) {
    case "merge":
      return LITTLE;
    case "read":
    case "explain":
      return LITTLE + body.value.versions.length;
    case "readRange":
      return SMALL + body.value.index.length + body.value.versions.length;
    case "leaves":
      return (body.value.slice?.rows ?? []).reduce(
        (sum, row) => sum + LITTLE + row.length,
        LITTLE + body.value.reply.length,
      );
    case "getRange":
      return weighPage(body.value);
    case "get":
      return SMALL + valuesOf(body.value.siblings);
    case "linearizableKey":
    case "transactionStep":
      return SMALL + body.value.state.length;
    case "linearizableRange":
      return SMALL + body.value.index.length + body.value.states.length;
    case "traffic":
      return [...body.value.reads, ...body.value.writes].reduce(
        (sum, { keys, groups, partitions }) => {
          const counts = [...(keys?.top ?? []), ...(groups?.top ?? [])];
          return counts.reduce(
            (bytes, { row }) => bytes + LITTLE + row.length,
            sum + 4 * partitions.length,
          );
        },
        SMALL,
      );
    case "readIndex":
      return SMALL + body.value.positions.length;
    case "namedRows":
      return body.value.answers.reduce((sum, { length }) => sum + length, SMALL);
    case "journal":
    case "leasedJournal":
      return body.value.pages
        .flatMap(({ runs }) => runs)
        .reduce((sum, { rows }) => sum + LITTLE + rows.length, SMALL);
    case "cut":
      return body.value.keys.reduce((sum, { state }) => sum + LITTLE + state.length, SMALL);
    case "scanLinearizableKeys":
      return body.value.keys.reduce(
        (sum, { row, state }) => sum + SMALL + row.length + state.length,
        SMALL,
      );
    case "relayed":
      return SMALL + body.value.answer.length;
    case "scan":
      return weighRows(body.value.rows);
    default:
      return SMALL;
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
    case "commit":
      return weighCommit(body.value.keys);
    case "delete":
      return SMALL + weighKey(body.value) + body.value.context.length;
    case "update": {
      const { changes, context } = body.value;
      return SMALL + weighKey(body.value) + weighChanges(changes) + context.length;
    }
    default:
      return SMALL;
  }
}

export function weighClientReply({ body }: ClientReply): number {
  switch (body.case) {
    case "getRange":
      return weighPage(body.value);
    case "get":
      return SMALL + valuesOf(body.value.siblings);
    case "commit":
      return weighPage({ entries: body.value.reads });
    case "readFeed":
      return body.value.entries.reduce(
        (sum, { group, entry }) =>
          sum + LITTLE + group.length + (entry ? entry.key.length + valuesOf(entry.siblings) : 0),
        SMALL + body.value.cursor.length,
      );
    case "queryIndex":
      return weighMatches(body.value);
    case "update":
      return SMALL + weighChanges(body.value.changes);
    case "listKeys":
      return [...body.value.keys, ...body.value.groups].reduce(
        (sum, key) => sum + LITTLE + key.length,
        SMALL,
      );
    default:
      return SMALL;
  }
}

export function weighCommit(keys: readonly CommitKey[]): number {
  return keys.reduce(
    (sum, { key, group, value }) => sum + LITTLE + key.length + group.length + value.length,
    SMALL,
  );
}

export function weighPage({ entries }: Pick<GetRangeResponse, "entries">): number {
  return entries.reduce(
    (sum, { key, context, siblings }) => sum + key.length + context.length + valuesOf(siblings),
    SMALL,
  );
}

function weighMatches({ matches, next }: QueryIndexResponse): number {
  const entries = matches.flatMap(({ entry }) => entry ?? []);
  return matches.reduce(
    (sum, { group }) => sum + group.length,
    weighPage({ entries }) + next.length,
  );
}

export function weighChanges(changes: readonly Change[]): number {
  return changes.reduce(
    (sum, { act, removed }) =>
      sum + LITTLE + removed.length + (act.value instanceof Uint8Array ? act.value.length : 0),
    0,
  );
}

function weighRows(rows: readonly RowClock[]): number {
  return rows.reduce(
    (sum, { row, causality, versions }) =>
      sum + LITTLE + row.length + causality.length + versions.length,
    SMALL,
  );
}

function weighKey({ key, groupedKey }: Pick<PutRequest, "key" | "groupedKey">): number {
  return groupedKey === undefined ? key.length : groupedKey.group.length + groupedKey.key.length;
}

function valuesOf(siblings: readonly { readonly value: Uint8Array }[]): number {
  return siblings.reduce((sum, { value }) => sum + LITTLE + value.length, 0);
}

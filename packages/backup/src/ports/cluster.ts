import { isMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import type { Unread } from "@coterie/client/internal";
import { decodeVersions, JoinedParts, type VersionSet } from "@coterie/versions";
import {
  type AdminService,
  ReadBackupChangesResponseSchema,
  ReadClusterBackupResponseSchema,
} from "@coterie/wire";
import type { Definitions } from "../model/manifest.ts";

type Methods = typeof AdminService.method;
export type AdminMethod = keyof Methods;
export type AdminRequest<M extends AdminMethod> = MessageInitShape<Methods[M]["input"]>;
export type AdminResponse<M extends AdminMethod> = MessageShape<Methods[M]["output"]>;

/**
 * The calls of operators. Each call may go to any node, and may be repeated. If no node answers for some time, or one
 * refuses, the call throws the fault `cluster`. `NodeChoice` in packages/client chooses the nodes.
 */
export interface Cluster {
  ask<M extends AdminMethod>(method: M, request: AdminRequest<M>): Promise<AdminResponse<M>>;
  /** For a call that changes something, so that a failure may leave it in doubt. */
  write<M extends AdminMethod>(method: M, request: AdminRequest<M>): Promise<AdminResponse<M>>;
  /** Sends an empty request once to every member, whatever they answer. */
  tellAll(method: AdminMethod, timeoutMs: number): Promise<void>;
  /** From now on, these members may be asked too. */
  meet(clusterId: Uint8Array, members: readonly { id: string; address: string }[]): void;
  /** The wall time by which values have expired. `-Infinity` if no node can tell. */
  passedMs(): Promise<number>;
}

/** The nodes that an answer with rows could not read. Undefined for other answers. */
export function unreadIn(answer: unknown): Unread | undefined {
  if (isMessage(answer, ReadClusterBackupResponseSchema))
    return {
      nodes: answer.gaps.map(({ node }) => node),
      isComplete: answer.incomplete.length === 0,
    };
  if (!isMessage(answer, ReadBackupChangesResponseSchema)) return undefined;
  const isComplete = (answer.mark?.incompleteBuckets.length ?? 0) === 0;
  return { nodes: answer.gaps.map(({ node }) => node), isComplete };
}

export type ListedUsers = Required<Pick<Definitions, "users" | "revoked">>;

export async function listUsers(cluster: Cluster): Promise<ListedUsers> {
  const { users, revokedCertificates, removedNodes } = await cluster.ask("listUsers", {});
  const revoked = [...revokedCertificates, ...removedNodes.map((id) => `node/${id}`)];
  return { users, revoked };
}

/** Yields keys of one bucket with their present states, as many at a time as one answer has. */
export async function* readRows<Key extends { readonly rowKey: Uint8Array }>(
  cluster: Cluster,
  generation: number,
  keys: readonly Key[],
): AsyncGenerator<[Key, VersionSet][]> {
  let parts: JoinedParts | undefined;
  let have: Uint8Array = new Uint8Array(0);
  for (let at = 0; at < keys.length;) {
    const rows = keys.slice(at).map(({ rowKey }) => rowKey);
    const request = { rows, have, generation };
    const answer = await cluster.ask("readRows", request);
    const { versions } = answer;
    have = answer.nextHave;
    if (have.length > 0) parts ??= new JoinedParts();
    parts?.add(versions[0]!);
    if (have.length > 0) continue;
    if (parts !== undefined) versions[0] = parts.versions;
    parts = undefined;
    yield versions.map((each) => [keys[at++]!, decodeVersions(each)]);
  }
}

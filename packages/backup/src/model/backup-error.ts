import type { Bucket, ListBucketsResponse } from "@coterie/wire";
import type { PlainManifest } from "./manifest.ts";
import type { Gap, Mark, MomentRole } from "./mark.ts";
/** Why a file cannot be used. */
export type Damage =
  | { readonly type: "missing" | "checksum" }
  | { readonly type: "malformed" | "unreadable"; readonly detail: string };

/** Something that a continuous backup lacks. Its remaining marks do not depend on it. */
export type Flaw =
  | { readonly type: "file"; readonly path: string; readonly damage: Damage }
  | {
      readonly type: "step";
      readonly path: string;
      readonly step: number;
      readonly endsAt: Mark | undefined;
    }
  | { readonly type: "base"; readonly path: string };

/** The limits of an undo to some keys. A key must fit all that are given. */
export interface KeyChoice {
  readonly prefix?: string | undefined;
  readonly group?: string | undefined;
  /** As `coterie keys` prints them: without `group`, a key in a group follows the name of the group and a tab. */
  readonly listed?: ReadonlySet<string> | undefined;
}

/** The facts of each way in which the work can fail. */
export interface Faults {
  /** The port of the cluster throws this. `lasting`: waiting cannot help. `tooOld`: a node lacks the call. */
  cluster: { kind: "unavailable" | "passing" | "expired" | "lasting"; message: string };

  // The directory
  inUse: { path: string; detail?: string };
  noBackup: { path: string; detail?: string };
  newerFormat: { path: string; format: number; known: number };
  newerField: { path: string; detail: string };
  notEmpty: { path: string };
  ofOtherCluster: { path: string; isUnfinished: boolean };
  ofOtherKind: { path: string; isContinuous: boolean };
  completeAlready: { path: string };
  unfinished: { path: string; manifest: PlainManifest };
  damaged: { path: string; name: string; damage: Damage; canLeaveOut: boolean };
  noScratch: { path: string; detail: string };

  // Saving and following
  bucketReplaced: { path: string; bucket: string };
  clusterChanged: { path: string };
  nodesUnread: { nodes: readonly string[] };
  noMarkYet: { unread: readonly { node: string; reason: string }[] };
  scanSpoiled: { cause: BackupError };
  logBroken: { path: string; damage: Damage };
  noRoom: { neededBytes: number; freeBytes: number };

  // The choice of a moment
  noMoment: { path: string; flaws: readonly Flaw[]; hasDamagedBase: boolean };
  onlyOneMoment: { path: string; role: MomentRole; mark: Mark };
  beforeOldest: { role: MomentRole; ms: number; oldest: Mark };
  afterNewest: { role: MomentRole; ms: number; newest: Mark };
  inGap: { role: MomentRole; ms: number; gap: Gap };
  ambiguous: { role: MomentRole; ms: number; marks: readonly Mark[] };
  noSuchStep: { step: number; oldest: Mark; newest: Mark };
  incompleteMark: {
    role: MomentRole;
    mark: Mark;
    buckets: readonly string[];
    whole: Mark | undefined;
  };
  newestLost: { newest: Mark; flaws: readonly Flaw[] };
  momentGone: { path: string };

  // Restoring
  bucketNotSaved: { bucket: string; saved: readonly string[]; lastMark: Mark | undefined };
  otherMomentBegun: { progressPath: string; begun: Mark; isKept: boolean };
  otherMode: { saved: Bucket; present: Bucket };
  hasData: { rows: number; bucket: string | undefined };
  mayHaveData: { silent: readonly string[] };

  // Undoing
  wrongCluster: { path: string; isPlan: boolean };
  noBucket: { bucket: string; listed: ListBucketsResponse };
  noBeginning: { path: string };
  emptyWindow: { fromMs: number; toMs: number };
  tooWide: { widerMs: number };
  endsInFuture: { toMs: number };
  endNotSaved: { path: string; newest: Mark | undefined };
  droppedSince: { path: string; bucket: string; mark: Mark | undefined };
  presentUnread: { bucket: string; nodes: readonly string[] };
  noKeyChosen: { bucket: string; choice: KeyChoice };
  planHead: { path: string; newerFormat: number | undefined };
  planLine: { path: string; line: number };
  planOutdated: { path: string; bucket: string };
}

/** A union with one member for each row of a table of facts. */
export type Tagged<Table> = {
  [Type in keyof Table]: Readonly<{ type: Type } & Table[Type]>;
}[keyof Table];

export type Fault = Tagged<Faults>;

/** Every failure of this package, except those of the disk. It carries facts, and the command line words them. */
export class BackupError extends Error {
  override readonly name = "BackupError";
  readonly fault: Fault;

  constructor(fault: Fault, options?: ErrorOptions) {
    super(fault.type === "cluster" ? fault.message : fault.type, options);
    this.fault = fault;
  }
}

/** Undefined unless a call to the cluster has failed. */
export function clusterFaultOf(error: unknown): Faults["cluster"] | undefined {
  return error instanceof BackupError && error.fault.type === "cluster" ? error.fault : undefined;
}

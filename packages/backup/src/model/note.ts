import type { Bucket } from "@coterie/wire";
import type { Flaw, Tagged } from "./backup-error.ts";
import type { PlainManifest } from "./manifest.ts";
import type { Mark } from "./mark.ts";
/** Why a restore leaves out an index or a feed. `merge`: the bucket keeps its settings. */
export type Obstacle =
  { readonly type: "merge" } | { readonly type: "refused"; readonly message: string };

/** The facts of all that an operator should hear of while the work goes on. */
export interface Notes {
  flaw: { flaw: Flaw };

  // Restoring
  continuing: { rows: number };
  progressUnsaved: { detail: string; mark: Mark | undefined };
  bucketSkipped: { bucket: string };
  bucketsCreated: { created: number; of: number };
  bucketExists: { saved: Bucket; present: Bucket };
  otherHome: { bucket: string; home: string };
  tooFewOwners: { bucket: Bucket; owners: number };
  otherFields: { bucket: string; name: string; kept: readonly string[]; saved: readonly string[] };
  index: {
    bucket: string;
    name: string;
    fields: readonly string[];
    obstacle: Obstacle | undefined;
  };
  feed: { bucket: string; keepMs: number; obstacle: Obstacle | undefined };
  noRevocations: object;
  /** The restorer or a member of the cluster uses the certificate. */
  notRevoked: { certificate: string };

  // Undoing
  clockDiffers: { aheadMs: number };
  awaitingMark: { patienceMs: number };
  fromPlainBackup: { manifest: PlainManifest; bucket: string };
  keysNotFound: { bucket: string; count: number; example: string };
}

export type Note = Tagged<Notes>;
export type OnNote = (note: Note) => void;

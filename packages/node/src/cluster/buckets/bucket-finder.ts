import { type NodeId, sleep, type Timers } from "@coterie/core";
import { whyTooFewOwners } from "@coterie/hash-ring/internal";
import type { Bucket } from "@coterie/quorum";
import { Error_Code, type Bucket as WireBucket } from "@coterie/wire";
import { droppedBucket } from "../../local/wire/bucket.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingRegisterClient } from "../ring/register/ring-register-client.ts";
import { type BucketCreator, noMajority } from "./bucket-creator.ts";
import {
  type Definition,
  defaultBucket,
  definitionFromWire,
  inGeneration,
  sameDefinition,
} from "./bucket-definition.ts";
import { differences } from "./bucket-settings.ts";
import type { Buckets } from "./buckets.ts";
import type { OwnerInquiry } from "./owner-inquiry.ts";
import { SharedQuestions } from "./shared-questions.ts";

/** How long a request waits for the newest ring. */
const RING_WAIT_MS = 2_000;

/** What a request learns of a bucket that this node does not know. */
export type FoundBucket =
  | { readonly type: "found"; readonly bucket: Bucket }
  | ({ readonly type: "absent" } & AbsentBucket)
  /** No majority can tell, or the bucket is linearizable. In that case the ring of this node names it by now. */
  | { readonly type: "refused"; readonly failure: Failure };

export interface AbsentBucket {
  /** The owners that have said since the read began that there is no such bucket. */
  readonly toldBy: readonly NodeId[];
  /** The settings that its first write would give it. */
  readonly wouldBe: Bucket;
}

type Defined = { bucket: Bucket; existed: boolean } | Failure;

export interface BucketFinderParts {
  readonly timers: Timers;
  readonly buckets: Buckets;
  readonly ownerInquiry: OwnerInquiry;
  readonly bucketCreator: BucketCreator;
  readonly installedRing: Pick<InstalledRing, "ring" | "untilInstalled">;
  /** Holds the ring record, which names the linearizable buckets. */
  readonly ringRegisterClient: Pick<RingRegisterClient, "read" | "travelMs">;
  /** N of new buckets that name none. Default 3. */
  readonly replicasDefault?: number | undefined;
}

/** Finds buckets that this node does not know, and creates ordinary ones. Both need a majority of the owners. */
export class BucketFinder {
  readonly #parts: BucketFinderParts;
  /** The creations that are running. Requests for the same name wait for them, and do not compete. */
  readonly #creating = new Map<string, Promise<Failure | "chosen" | "taken">>();
  /** A read does not wait for the last owner, so that one that hangs does not hold it up. */
  readonly #finds = new SharedQuestions((name) => this.#find(name, 1));
  readonly #findsAtAll = new SharedQuestions((name) => this.#find(name, 0));
  readonly #refreshes = new SharedQuestions((name) =>
    this.#parts.ownerInquiry.ask(name, { purpose: "read", evenIfKnown: true }),
  );

  constructor(parts: BucketFinderParts) {
    this.#parts = parts;
  }

  /** N of new buckets that name none. */
  get defaultN(): number {
    return defaultBucket("", this.#parts.replicasDefault).n;
  }

  /** Learns of each drop, creation and change under this name that a majority has stored. False if none answers. */
  async refresh(name: string): Promise<boolean> {
    return (await this.#refreshes.ask(name)).isMajority;
  }

  /**
   * Reads the ring record from a majority of the owners, so that this node knows each linearizable bucket that was
   * created or dropped by now. False if no majority answers in time.
   */
  async refreshRing(): Promise<boolean> {
    const { timers, installedRing, ringRegisterClient } = this.#parts;
    const read = await Promise.race([
      ringRegisterClient.read(RING_WAIT_MS),
      // Others may be using the register, and each waits for its turn.
      sleep(timers, RING_WAIT_MS + ringRegisterClient.travelMs),
    ]);
    if (read?.type !== "ok") return false;
    await installedRing.untilInstalled();
    return (installedRing.ring?.record.epoch ?? 0) >= read.value.record.epoch;
  }

  /** Finds the bucket of a request, and creates none. `fromAll`: waits for each owner that can be reached. */
  find(name: string, fromAll = false): Promise<FoundBucket> {
    return (fromAll ? this.#findsAtAll : this.#finds).ask(name);
  }

  /**
   * A majority has a ring that reserves the name before a linearizable bucket is created. So the rings in the answers
   * tell when the ring register must be read. Each look at it is a write on every owner.
   */
  async #find(name: string, silentMax: number): Promise<FoundBucket> {
    const { buckets, ownerInquiry, installedRing, replicasDefault } = this.#parts;
    const { toldBy, isMajority } = await ownerInquiry.ask(name, { purpose: "read", silentMax });
    const bucket = buckets.getForClients(name);
    if (bucket !== undefined) return { type: "found", bucket };
    const hasRing = buckets.hasNewestRing && !installedRing.ring?.record.reserved?.includes(name);
    const isSure = isMajority && (hasRing || (await this.refreshRing()));
    if (this.#isLinearizable(name)) return { type: "refused", failure: takenByLinearizable(name) };
    if (isSure) return { type: "absent", toldBy, wouldBe: defaultBucket(name, replicasDefault) };
    const sentence = `this node does not know bucket "${name}". Only a majority of the owners can say whether it exists, and ${ownerInquiry.whyNoMajority}`;
    return { type: "refused", failure: failure(Error_Code.UNAVAILABLE, sentence) };
  }

  /**
   * Creates a bucket, or finds it. Fails if it exists with another definition. `isFirstUse`: nobody has asked for a
   * bucket, so any definition will do, and a dropped name stays without one.
   */
  async define(asked: WireBucket, isFirstUse = false): Promise<Defined> {
    const { buckets, ownerInquiry, replicasDefault } = this.#parts;
    const definition = definitionFromWire({ ...asked, unchosen: 0 }, replicasDefault);
    if (typeof definition === "string") return failure(Error_Code.INVALID, definition);
    const { name } = definition;
    if (this.#isLinearizable(name)) return takenByLinearizable(name);
    // This node may have missed a creation or a drop. Without a majority, it stores no vote either.
    const isCertain = await this.refresh(name);
    let outcome: Failure | "chosen" | "taken" = "taken";
    if (buckets.getKnown(name) === undefined && !this.#isLinearizable(name)) {
      if (!isCertain && !ownerInquiry.reachesMajority)
        return noMajority(name, ownerInquiry.whyNoMajority);
      const generation = buckets.generationOf(name);
      if (isFirstUse && generation > 0) return droppedBucket(name, generation);
      const why =
        (isFirstUse ? undefined : this.#whyTooLarge(definition)) ?? buckets.whyNoRoom(name);
      if (why !== undefined) return failure(Error_Code.INVALID, why);
      // The generation is fixed now. Another copy of this request may have created the bucket long ago, and this one
      // must not undo a drop that follows.
      outcome = await this.#createOnce(inGeneration(definition, generation));
    }
    if (this.#isLinearizable(name)) return takenByLinearizable(name);
    const bucket = buckets.getKnown(name);
    if (bucket === undefined) return typeof outcome === "string" ? droppedMeanwhile(name) : outcome;
    if (!isFirstUse && !sameDefinition(bucket, definition)) return taken(definition, bucket);
    return { bucket, existed: outcome !== "chosen" };
  }

  async #createOnce(definition: Definition): Promise<Failure | "chosen" | "taken"> {
    const { name } = definition;
    const running = this.#creating.get(name);
    if (running !== undefined) return running.then((end) => (end === "chosen" ? "taken" : end));
    const created = this.#parts.bucketCreator.create(definition);
    this.#creating.set(name, created);
    return created.finally(() => this.#creating.delete(name));
  }

  #isLinearizable(name: string): boolean {
    const { linearizable = [] } = this.#parts.installedRing.ring?.record ?? {};
    return linearizable.some((each) => each.name === name);
  }

  #whyTooLarge({ name, n }: Definition): string | undefined {
    const { owners = [], next = [] } = this.#parts.installedRing.ring?.record ?? {};
    const why = whyTooFewOwners(owners, n) ?? whyTooFewOwners(next, n);
    return (
      why &&
      `bucket "${name}" would have N copies in each region, but ${why}: choose a smaller N, or add nodes`
    );
  }
}

function droppedMeanwhile(name: string): Failure {
  return failure(Error_Code.UNAVAILABLE, `bucket "${name}" was dropped meanwhile: try again`);
}

function takenByLinearizable(name: string): Failure {
  const sentence = `bucket "${name}" exists and is linearizable: open it with this mode, or choose another name`;
  return failure(Error_Code.BUCKET_EXISTS, sentence);
}

function taken(asked: Definition, known: Definition): Failure {
  const differs = differences(asked, known).map(
    (field) => `${field}=${known[field] ?? "none"}, not ${asked[field] ?? "none"}`,
  );
  return failure(
    Error_Code.BUCKET_EXISTS,
    `bucket "${known.name}" exists with another definition (${differs.join("; ")}): change it with "coterie bucket set", or choose another name`,
  );
}

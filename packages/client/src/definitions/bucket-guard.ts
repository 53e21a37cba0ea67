import { create } from "@bufbuild/protobuf";
import { sleep } from "@coterie/core";
import {
  BucketMode,
  BucketSchema,
  GetRequestSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError, type ErrorCode } from "../coterie-error.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import { hasNoBucket, hasVersion } from "../messages/linearizable-kv-client.ts";
import type { BucketModeName } from "../options/bucket-options.ts";
import {
  checkDefinition,
  differences,
  indexesToWire,
  SETTING_NAMES,
  SETTINGS,
  type Settings,
} from "../options/bucket-settings.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import { type CallLimits, waitInTime } from "../time/call-time.ts";

/** For each mode, what its nodes do with two writes, and how a program opens such a bucket. */
const MODES = {
  siblings: {
    wire: BucketMode.SIBLINGS,
    does: "its nodes keep concurrent writes",
    opened: 'open it with neither "lww" nor a mode',
  },
  lww: {
    wire: BucketMode.LWW,
    does: "its nodes keep the last write alone",
    opened: 'open it with { mode: "lww" }',
  },
  types: {
    wire: BucketMode.TYPES,
    does: "its nodes merge values by their data type",
    opened: "open it with a type, such as { type: set<string>() }",
  },
  linearizable: {
    wire: BucketMode.LINEARIZABLE,
    does: "its nodes allow one write after the other",
    opened: 'open it with { mode: "linearizable" }',
  },
} as const;

export interface BucketGuardParts {
  readonly sender: RequestSender;
  readonly view: ClusterView;
  /** Ask each node only once. */
  readonly failFast: boolean;
  readonly onWarning: (sentence: string) => void;
}

/** How nodes refuse a definition if there is another one, or if the same one arrives twice at the same time. */
const REFUSED: readonly ErrorCode[] = ["MODE_MISMATCH", "INVALID"];

const RING_MS = 200;
/** The pause before a check that has failed begins again. */
const CHECK_AGAIN_MS = 200;

/** Undefined for a mode that only newer releases know. */
export function modeName(wire: BucketMode): BucketModeName | undefined {
  const names = Object.keys(MODES) as BucketModeName[];
  return names.find((name) => MODES[name].wire === wire);
}

/** Undefined if there is no such mode. */
export function modeToWire(name: string): BucketMode | undefined {
  return MODES[name as BucketModeName]?.wire;
}

/** Does the work of a call when its bucket can be used. `work` gets the options with the time that is left. */
export type Readiness = <Options extends CallLimits, R>(
  options: Options,
  work: (options: Options) => Promise<R>,
) => Promise<R>;

/**
 * Makes sure, before a bucket's first call, that it exists and resolves conflicts as the caller expects. A caller that
 * relies on siblings must not use a bucket that silently drops one of two writes.
 */
export class BucketGuard {
  readonly #sender: RequestSender;
  readonly #view: ClusterView;
  readonly #failFast: boolean;
  readonly #onWarning: (sentence: string) => void;
  readonly #making = new Map<string, Promise<WireBucket | undefined>>();

  constructor({ sender, view, failFast, onWarning }: BucketGuardParts) {
    this.#sender = sender;
    this.#view = view;
    this.#failFast = failFast;
    this.#onWarning = onWarning;
  }

  /**
   * Checks a bucket at its first call, and again after a failure. Calls at the same time share one check, which takes
   * the default time of a call at most. So while a call has more time, the check begins again after a failure that may
   * pass. A raw bucket has no `mode`, and is neither checked nor created.
   *
   * The check trusts what this client knows, so that opening a bucket costs no request. If the first call shows that
   * the bucket was dropped since, the client asks the nodes, and begins once more. Unless it `creates`, the
   * check leaves an absent bucket to the nodes, which refuse it if it was dropped.
   */
  readinessOf(
    name: string,
    mode: BucketModeName | undefined,
    definition: Settings,
    creates: boolean,
    onChecked: () => void,
  ): Readiness {
    let check: Promise<void> | undefined;
    let refreshed: Promise<void> | undefined;
    let isInUse = false;
    const checked = (): Promise<void> => {
      check ??= Promise.resolve(refreshed)
        .then(() => mode && this.#check(name, mode, definition, creates))
        .then((found) => {
          // The user may get the permission later. Its first write must not create a bucket with the default mode.
          if (found === "forbidden") check = undefined;
          else onChecked();
        })
        .catch((error) => {
          check = undefined;
          throw error;
        });
      return check;
    };
    const inMode: Readiness = (options, work) => {
      // Somebody else may have created the bucket, perhaps after a drop. A bucket in use never does that itself.
      const present = this.#view.generationOf(name);
      if (mode && present.mode !== undefined) checkMode(name, mode, present.mode);
      return work(options);
    };
    const first: Readiness = async (options, work) => {
      checkCallOptions(options);
      const left = this.#sender.timeLeft(options);
      const wasRefreshed = refreshed !== undefined;
      if (mode || wasRefreshed) await this.#untilChecked(name, checked, left);
      try {
        const result = await inMode(left(), work);
        isInUse = !mode || check !== undefined;
        return result;
      } catch (error) {
        if (wasRefreshed || !tellsOfDrop(error)) throw error;
        if (refreshed === undefined) check = undefined;
        refreshed ??= this.#view.refreshAnew();
        return first(left(), work);
      }
    };
    return (options, work) => (isInUse ? inMode(options, work) : first(options, work));
  }

  async #untilChecked(
    name: string,
    checked: () => Promise<void>,
    left: () => { timeoutMs: number },
  ): Promise<void> {
    const late = `no node has said in time whether bucket "${name}" exists: nothing was done. A new bucket needs a majority of the owners, and "coterie status" shows which are down`;
    for (;;) {
      try {
        return await waitInTime(checked(), left(), this.#sender, late);
      } catch (error) {
        const isPassing = error instanceof CoterieError && error.retryable && !this.#failFast;
        if (!isPassing || left().timeoutMs <= CHECK_AGAIN_MS) throw error;
      }
      await waitInTime(sleep(this.#sender.timers, CHECK_AGAIN_MS), left(), this.#sender, late);
    }
  }

  async #check(
    name: string,
    mode: BucketModeName,
    wanted: Settings,
    creates: boolean,
  ): Promise<"forbidden" | undefined> {
    checkDefinition(wanted);
    if (wanted.home !== undefined && mode !== "linearizable") {
      throw new CoterieError(
        "INVALID",
        `only a linearizable bucket has a home: every region has copies of bucket "${name}"`,
      );
    }
    const cached = this.#known(name);
    if (cached === undefined && !creates) return undefined;
    const fits = cached?.mode === MODES[mode].wire && differences(cached, wanted).length === 0;
    const known = cached && (fits || !creates) ? cached : await this.#makeOnce(name, mode, wanted);
    if (known === undefined) return "forbidden";
    checkMode(name, mode, known.mode);
    for (const field of differences(known, wanted)) {
      const fact = `bucket "${name}" has ${field}=${known[field] || "none"}, not ${wanted[field]}`;
      // A program must still start after an operator has changed the bucket.
      if (known.generation > 0 || (known.revision > 0 && field !== "n")) {
        this.#onWarning(`${fact}: somebody has changed it, and its present settings apply`);
        continue;
      }
      // A restore or a new name of its region gives a bucket another home, and leaves no trace of that.
      if (field === "home") {
        this.#onWarning(`${fact}: a home cannot be changed, so the present one applies`);
        continue;
      }
      const advice = SETTINGS[field].canChange
        ? "change it with alterBucket, or choose another name"
        : `choose another name, or declare ${field}: ${known[field]} to use the keys of this bucket`;
      throw new CoterieError("INVALID", `${fact}: ${advice}`);
    }
    return undefined;
  }

  #known(name: string): WireBucket | undefined {
    return this.#view.topology.buckets.get(name);
  }

  /** For a user who may not create the bucket. Undefined if there is none, or the user may not read it. */
  async #findLinearizable(name: string): Promise<WireBucket | undefined> {
    const value = { bucket: name, key: Uint8Array.of(0) };
    try {
      const { body, epoch } = await this.#sender.perform({
        call: this.#sender.beginAt({}, {}),
        kind: "get",
        policy: POLICY.read,
        accepts: (answer) => hasVersion(answer) || hasNoBucket(answer),
        message: (timeoutMs) => create(GetRequestSchema, { timeoutMs, ...value }),
        read: (_, performed) => performed,
      });
      if (hasVersion(body)) await this.#learnOf(name, epoch);
    } catch (error) {
      // The key may lack a majority, while another answer has already brought the ring.
      const isForbidden = error instanceof CoterieError && error.code === "FORBIDDEN";
      if (!isForbidden && this.#known(name) === undefined) throw error;
    }
    return this.#known(name);
  }

  /**
   * For a linearizable bucket that a node with this epoch has. Calls need a topology that names it. Otherwise they
   * would believe a node that has not heard of it.
   */
  async #learnOf(name: string, epoch: number): Promise<void> {
    await this.#view.refreshTo(epoch);
    if (this.#known(name) !== undefined || this.#view.topology.epoch >= epoch) return;
    const why = `no node has told this client the ring that has bucket "${name}": nothing was done`;
    throw new CoterieError("UNAVAILABLE", why);
  }

  /** A program may open the bucket anew for each call. Many creations at once would hold each other up. */
  #makeOnce(name: string, mode: BucketModeName, wanted: Settings): Promise<WireBucket | undefined> {
    const id = JSON.stringify([
      name,
      mode,
      SETTING_NAMES.map((field) => wanted[field]),
      wanted.indexes,
    ]);
    const making =
      this.#making.get(id) ?? this.#make(name, mode, wanted).finally(() => this.#making.delete(id));
    this.#making.set(id, making);
    return making;
  }

  /** Undefined if the user may not create the bucket. The nodes then find no keys, or name the missing permission. */
  async #make(
    name: string,
    mode: BucketModeName,
    { indexes, ...definition }: Settings,
  ): Promise<WireBucket | undefined> {
    // The bucket may have been created or changed without this client knowing it. So the client asks first.
    await this.#view.refresh();
    const found = this.#known(name);
    if (found !== undefined) return found;
    const value = create(BucketSchema, {
      name,
      ...definition,
      indexes: indexesToWire(indexes),
      mode: MODES[mode].wire,
    });
    try {
      const { defined, epoch } = await this.#sender.perform({
        call: this.#sender.beginAt({}, {}),
        kind: "define",
        // A creation uses the ring's register, where two nodes would hold each other up.
        policy: POLICY.unhedgedRead,
        message: () => value,
        read: (defined, { epoch }) => ({ defined, epoch }),
      });
      await (mode === "linearizable" ? this.#learnOf(name, epoch) : this.#view.refresh());
      const made = this.#known(name) ?? defined;
      const warning = shortageOfOwners(made, this.#view.topology.ownerCount);
      if (warning !== undefined && made.home === undefined) this.#onWarning(warning);
      return made;
    } catch (error) {
      if (error instanceof CoterieError && error.code === "FORBIDDEN")
        return mode === "linearizable" ? this.#findLinearizable(name) : undefined;
      // Another client may have created the bucket meanwhile, perhaps with another definition.
      const isRefused = error instanceof CoterieError && REFUSED.includes(error.code);
      if (!isRefused) throw error;
      // A linearizable bucket is part of the ring, of which the other nodes hear a moment later.
      await this.#view.refreshAfter(mode === "linearizable" ? RING_MS : 0);
      const theirs = this.#known(name);
      if (theirs === undefined) throw error;
      return theirs;
    }
  }
}

function tellsOfDrop(error: unknown): boolean {
  if (!(error instanceof CoterieError) || error.inDoubt) return false;
  return error.code === "MODE_MISMATCH" || error.refusal?.code === "BUCKET_UNKNOWN";
}

/** Throws `MODE_MISMATCH` unless the bucket, which has the mode `wire`, is opened with that mode. */
function checkMode(name: string, mode: BucketModeName, wire: BucketMode): void {
  if (wire === MODES[mode].wire) return;
  const found = modeName(wire);
  if (found === undefined) {
    throw new CoterieError(
      "MODE_MISMATCH",
      `bucket "${name}" has a mode that this release of the client does not know: upgrade the client`,
    );
  }
  const { does, opened } = MODES[found];
  const reason = `bucket "${name}" has mode ${found}: ${does}`;
  throw new CoterieError("MODE_MISMATCH", `${reason}. Either ${opened}, or take another name`, {
    reason,
  });
}

/** A warning for a new bucket with more replicas than there are nodes. Undefined if there are enough nodes. */
export function shortageOfOwners(
  {
    name,
    n,
    r,
    w,
    mode,
  }: Pick<WireBucket, "name" | "n" | "r" | "w"> & { readonly mode?: BucketMode },
  owners: number,
): string | undefined {
  if (n <= owners) return undefined;
  const nodes = owners === 1 ? "1 node that stores" : `${owners} nodes that store`;
  const fact = `bucket "${name}" keeps ${n} copies of each key, and the cluster has ${nodes} data`;
  const copies = owners === 1 ? "is 1 copy" : `are ${owners} copies`;
  // A linearizable key never needs more replicas than there are nodes.
  return mode !== BucketMode.LINEARIZABLE && Math.max(r, w) > owners
    ? `${fact}: reads ask for ${r} of them and writes for ${w}, so that calls fail until "coterie ring join" adds more. For fewer nodes, define another bucket with n=${owners}`
    : `${fact}: there ${copies} until "coterie ring join" adds more`;
}

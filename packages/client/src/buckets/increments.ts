// The increment of a linearizable key. It never reads: it names a floor, so that one of its attempts counts at most.
import { POLICY } from "../attempts/attempts.ts";
import type { Conditions } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import { receiptOf } from "../messages/key-messages.ts";
import {
  earlierConditions,
  type LinearizableKvClient,
  nameConditions,
  OUTRUNS_MAX,
  outrun,
  type VersionedWrite,
} from "../messages/linearizable-kv-client.ts";
import type { Write } from "../messages/write.ts";
import type { IncrementOptions } from "../options/call-options.ts";
import { checkIncrement } from "../options/option-checks.ts";
import type { FullKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { WriteParts } from "../writes/write-steps.ts";

/** An increment that a majority of the key's replicas has on disk. */
export interface Incremented extends VersionedWrite {
  /** The number that this increment has made. */
  readonly value: number;
}

interface IncrementParts extends Pick<WriteParts, "operations" | "ready"> {
  readonly bucket: string;
  readonly linearizableKvClient: LinearizableKvClient;
}

type Terms = Pick<IncrementOptions, "min" | "max" | "ttlMs" | "sinceVersion"> & { by: number };

/** Carries out the call of a bucket, whose gate has taken the options. */
export function increment(
  { bucket, linearizableKvClient: keys, operations, ready }: IncrementParts,
  key: FullKey,
  by: number,
  options: IncrementOptions,
): Promise<Incremented> {
  checkIncrement(by, options);
  const { min, max, ttlMs, sinceVersion } = options;
  const write = keys.beginWrite(bucket, key, options);
  return operations.run({ bucket, key }, options, (operation) =>
    ready(write, () => send(keys, write.partOf(operation), { by, min, max, ttlMs, sinceVersion })),
  );
}

/**
 * A key that refuses a floor tells a better one, and no attempt with the old one counts. If others outrun that floor
 * too, the increment names none in the end. An operation of another process has an unknown floor, so the nodes only
 * look for its result, unless the caller has chosen the floor.
 */
async function send(keys: LinearizableKvClient, write: Write, terms: Terms): Promise<Incremented> {
  const { operation } = write;
  const asked = JSON.stringify(terms);
  const isFloorGiven = terms.sinceVersion !== undefined;
  let conditions = earlierConditions(operation, asked, [], "other numbers");
  const done = operation.recall("result");
  if (done !== undefined) return done as Incremented;
  const isLookUp = !isFloorGiven && conditions !== undefined && conditions.order === undefined;
  if (isFloorGiven)
    conditions = { asked, versions: [], sinceEpoch: undefined, sinceVersion: terms.sinceVersion };
  for (let outruns = 0; ; outruns++) {
    if (conditions === undefined) {
      const order = keys.view.floor.order();
      const sinceVersion = outruns <= OUTRUNS_MAX ? order.knownVersion : undefined;
      const sinceEpoch = keys.view.topology.epoch;
      conditions = { asked, versions: [], sinceEpoch, sinceVersion, order };
    }
    try {
      return await attempt(keys, write, terms, operation.choose("conditions", conditions));
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      if (error.inDoubt && isLookUp) throw operation.stillUnknown(error);
      if (error.code !== "VERSION_MISMATCH" || isFloorGiven) throw error;
      conditions = undefined;
      if (!(await keys.giveWay(outruns, () => write.left()))) throw outrun(write.key, error);
    }
  }
}

function attempt(
  keys: LinearizableKvClient,
  write: Write,
  terms: Terms,
  conditions: Conditions,
): Promise<Incremented> {
  const { operation } = write;
  const { floor } = keys.view;
  const { bucket, key, groupedKey } = write.fields;
  const { by, min, max, ttlMs } = terms;
  const operationId = operation.bytes;
  // With the floor of the caller, another process may repeat the call at any time. So a refusal has to be noted.
  const isRepeat = operation.mayBeDone || terms.sinceVersion !== undefined;
  return keys.sender.perform({
    call: write,
    kind: "increment",
    policy: conditions.sinceVersion === undefined ? POLICY.serialWrite : POLICY.exactWrite,
    operation,
    prefersFirstPrimary: keys.goesDirect(),
    message: (timeoutMs, again) => {
      const [$typeName, retry] = ["coterie.v1.IncrementRequest" as const, again || isRepeat];
      // biome-ignore format: a line for each field would say no more
      const message = { $typeName, bucket, key, groupedKey, by, min, max, ttlMs, operationId, timeoutMs, retry };
      nameConditions(message, conditions, write.options.fence);
      return message;
    },
    onError: ({ refusal }) => floor.raise(refusal?.voidBelow),
    read: ({ value, version, receipt }) => {
      keys.noteVersion(write.name, version, version);
      floor.renew();
      const incremented: Incremented = {
        kind: "written",
        value,
        version,
        operationId: operation.id,
        receipt: receiptOf(receipt, operation),
      };
      return operation.choose("result", printedBriefly(incremented));
    },
  });
}

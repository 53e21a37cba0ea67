import type { ConsumerState } from "@coterie/wire";
import { keyToJson } from "../../shared/output/key-value-text.ts";
import { durationToText, quantityToText } from "../../shared/output/table.ts";
import { visible } from "../../shared/output/visible.ts";

export const CONSUMER_COLUMNS = [
  "bucket",
  "consumer",
  "state",
  "run by",
  "behind",
  "lag",
  "at key",
];

export function consumerRow(consumer: ConsumerState): string[] {
  const { bucket, runner, lagMs, task } = consumer;
  return [
    bucket,
    nameOf(consumer),
    stateOf(consumer),
    runner === undefined ? "nobody" : visible(runner) || "an unnamed process",
    backlogOf(consumer),
    lagMs === undefined ? "unknown" : durationToText(lagMs),
    task === undefined ? "" : keyInWords(task),
  ];
}

/** A sentence about a consumer that needs attention. Undefined for the others. */
export function consumerProblem(consumer: ConsumerState): string | undefined {
  const { bucket, task, expired } = consumer;
  const subject = `Consumer ${nameOf(consumer)} of bucket ${bucket}`;
  if (task?.stuck) {
    const attempts = task.attempts === 0 ? "" : ` (${quantityToText(task.attempts, "attempt")})`;
    const why = visible(task.error) || "its handler has not returned";
    return `${subject} has been stuck at ${keyInWords(task)} for ${durationToText(task.forMs)}${attempts}: ${why}`;
  }
  return expired
    ? `${subject} has an expired cursor, so it has missed changes. Unless its program has onBegin, it fails until you reset it. If the bucket was dropped for good, remove the consumer.`
    : undefined;
}

type OptionalKey = ReturnType<typeof keyToJson> | undefined;

interface ConsumerJson {
  readonly bucket: string;
  readonly name: string;
  readonly group: OptionalKey;
  readonly prefix: OptionalKey;
  readonly state: "running" | "stopped" | "stuck";
  readonly runBy: string | undefined;
  /** It has not yet handled all keys that existed when it began. */
  readonly listing: boolean;
  /** Its cursor has expired, so it has missed changes. */
  readonly expired: boolean;
  /** The age of the oldest change that waits. */
  readonly lagMs?: number;
  readonly keysBehind?: number;
  /** More keys wait than were counted. */
  readonly moreBehind?: boolean;
  /** The call of the handler that has not yet succeeded. Without a key, it is the call of `onBegin`. */
  readonly at:
    | {
        key: OptionalKey;
        group: OptionalKey;
        attempts: number;
        forMs: number;
        error: string | undefined;
      }
    | undefined;
}

export function consumerToJson(consumer: ConsumerState): ConsumerJson {
  const { bucket, name, runner, listing, expired, lagMs, keysBehind, moreBehind, task } = consumer;
  const ifAny = (bytes: Uint8Array): OptionalKey =>
    bytes.length > 0 ? keyToJson(bytes) : undefined;
  return {
    bucket,
    name,
    group: ifAny(consumer.group),
    prefix: ifAny(consumer.prefix),
    state: stateOf(consumer),
    runBy: runner,
    listing,
    expired,
    ...(lagMs !== undefined && { lagMs: Math.round(lagMs), keysBehind, moreBehind }),
    at: task && {
      key: ifAny(task.key),
      group: ifAny(task.group),
      attempts: task.attempts,
      forMs: Math.round(task.forMs),
      error: task.error || undefined,
    },
  };
}

export function keyInWords({ key, group }: { key: Uint8Array; group: Uint8Array }): string {
  if (key.length === 0) return "onBegin";
  return group.length === 0 ? quoted(key) : `${quoted(key)} in group ${quoted(group)}`;
}

function stateOf({ task, runner }: ConsumerState): ConsumerJson["state"] {
  if (task?.stuck) return "stuck";
  return runner === undefined ? "stopped" : "running";
}

function nameOf({ name, group, prefix }: ConsumerState): string {
  const limits = Object.entries({ group, prefix }).flatMap(([what, bytes]) =>
    bytes.length > 0 ? `${what} ${quoted(bytes)}` : [],
  );
  return limits.length === 0 ? name : `${name} (${limits.join(", ")})`;
}

function backlogOf({ expired, listing, lagMs, keysBehind, moreBehind }: ConsumerState): string {
  if (expired) return "all keys";
  if (listing) return "existing keys";
  if (lagMs === undefined) return "unknown";
  return `${moreBehind ? "at least " : ""}${quantityToText(keysBehind, "key")}`;
}

function quoted(bytes: Uint8Array): string {
  const name = keyToJson(bytes);
  return typeof name === "string" ? visible(JSON.stringify(name)) : `base64:${name.base64}`;
}

import { STATUS_CODES } from "node:http";
import { CoterieError, type ErrorCode } from "@coterie/client";
import { timeToText } from "@coterie/core";
import * as z from "zod";
import { forHttp } from "./advice.ts";
import { nameSchema } from "./names.ts";

/** The status for each code: first those of the SDK, then the gateway's own. */
const STATUSES = {
  UNAVAILABLE: 503,
  IN_DOUBT: 504,
  OVERLOADED: 503,
  BEHIND: 503,
  INVALID: 400,
  FORBIDDEN: 403,
  MODE_MISMATCH: 409,
  VERSION_MISMATCH: 412,
  FENCED: 409,
  OUT_OF_RANGE: 409,
  NOT_A_NUMBER: 409,
  LOCKED: 423,
  LOCK_LOST: 409,
  CURSOR_EXPIRED: 410,
  WRONG_CLUSTER: 502,
  UNAUTHORIZED: 401,
  NOT_FOUND: 404,
  BUCKET_UNKNOWN: 404,
  BUCKET_EXISTS: 409,
  INCOMPLETE: 409,
  SIBLINGS: 409,
  NOT_IDEMPOTENT: 422,
  TOO_LARGE: 413,
  INTERNAL: 500,
} as const;

type Code = keyof typeof STATUSES;

/** The gateway decodes no values, and it ends calls only when it stops or their request is over. */
const OTHER_CODES: Readonly<Record<Exclude<ErrorCode, Code>, Code>> = {
  SCHEMA: "INTERNAL",
  UNREADABLE: "INVALID",
  ABORTED: "UNAVAILABLE",
  CLOSED: "UNAVAILABLE",
};

const PASSING: readonly Code[] = ["UNAVAILABLE", "OVERLOADED", "BEHIND", "LOCKED"];

export const PROBLEM_TYPE = "application/problem+json";

const FACTS = {
  status: z.int32(),
  detail: z.string().describe("What has failed, and what to do."),
  code: z.enum(Object.keys(STATUSES) as Code[]).meta({ id: "Code" }),
  inDoubt: z.boolean().describe("Whether the write may have been carried out."),
  retryable: z.boolean().describe("Whether the same request is safe, and may succeed later."),
  version: z.int().optional().describe("The version that the key has. 0: it is absent."),
};

export const resultSchema = z
  .object({ ...FACTS, context: z.string() })
  .partial()
  .extend({ status: FACTS.status })
  .meta({
    id: "Result",
    description: "What became of one entry. With the status 200, it is written.",
  });

const mismatchSchema = z
  .object({ key: nameSchema, group: nameSchema.optional(), version: z.int() })
  .meta({ id: "Mismatch" });

export const problemSchema = z
  .object({
    type: z.literal("about:blank"),
    title: z.string(),
    ...FACTS,
    mismatches: z
      .array(mismatchSchema)
      .optional()
      .describe("The keys of a transaction that have changed, as its entries name them."),
    results: z.array(resultSchema).optional().describe("Of a write of many keys, in its order."),
    unsure: z.boolean().optional().describe("Too few primaries have said that the key is absent."),
    value: z
      .int()
      .optional()
      .describe("Of an increment at its limit: the number that it has found."),
    expiresAt: z.iso.datetime().optional().describe("When that number expires."),
    deleted: z.int().optional().describe("Of a clear: at least so many keys are deleted."),
  })
  .meta({ id: "Problem", description: "An error, as in RFC 9457." });

type Facts = Partial<Omit<z.infer<typeof problemSchema>, "type" | "title" | "detail" | "code">> &
  Pick<Partial<CoterieError>, "retryAfterMs"> & {
    readonly headers?: Readonly<Record<string, string>>;
  };

/** An answer that is an error. */
export class Problem extends Error {
  readonly code: Code;
  readonly status: number;
  readonly #facts: Facts;

  constructor(code: Code, detail: string, facts: Facts = {}) {
    super(detail);
    this.code = code;
    this.status = facts.status ?? STATUSES[code];
    this.#facts = { inDoubt: false, retryable: PASSING.includes(code), ...facts };
  }

  /** The pause that a refusal has asked for, or 0. */
  get retryAfterMs(): number {
    return this.#facts.retryAfterMs ?? 0;
  }

  get headers(): Record<string, string> {
    const { retryable, retryAfterMs, expiresAt, version, headers } = this.#facts;
    const hasPause = retryable || expiresAt !== undefined;
    return {
      "content-type": PROBLEM_TYPE,
      ...(hasPause && { "retry-after": String(Math.ceil((retryAfterMs || 1) / 1_000)) }),
      ...(version && { etag: `"${version}"` }),
      ...headers,
    };
  }

  get result(): z.infer<typeof resultSchema> {
    const { status, code, message: detail } = this;
    const { inDoubt, retryable, version } = this.#facts;
    return { status, detail, code, inDoubt, retryable, version };
  }

  get json(): string {
    const { mismatches, results, deleted, unsure, value, expiresAt } = this.#facts;
    const general = { type: "about:blank", title: STATUS_CODES[this.status] };
    return JSON.stringify({
      ...general,
      ...this.result,
      mismatches,
      results,
      deleted,
      unsure,
      value,
      expiresAt,
    });
  }

  /** The same problem, with further facts. */
  with(facts: Facts, detail = this.message): Problem {
    return new Problem(this.code, detail, { ...this.#facts, ...facts });
  }
}

/**
 * For the refusal of a write. Clients and proxies repeat requests by themselves, and a write that was carried out fails
 * its own condition when it comes again. Only with an `Idempotency-Key` can the nodes tell.
 */
export function unlessRepeated(problem: Problem, isRepeatable: boolean): Problem {
  if (problem.code !== "VERSION_MISMATCH" || isRepeatable) return problem;
  const advice =
    "If a client or a proxy has sent this request twice, the first one may have been carried out. An Idempotency-Key rules that out";
  return problem.with({ inDoubt: true }, `${problem.message}. ${advice}`);
}

/** The SDK speaks of one call, so its own sentence would say that nothing was written. */
export function mismatch(version: number | undefined): Problem {
  const fact =
    version === undefined
      ? "a key has changed"
      : version === 0
        ? "the key is absent"
        : `the key has version ${version}`;
  return new Problem("VERSION_MISMATCH", `${fact}: read it, and decide again`, { version });
}

/**
 * Turns an error of the SDK into an answer. Its advice for a write in doubt names an operation id, so HTTP clients get
 * other advice. `isRepeatable`: a repeat of this request is the same write.
 */
export function problemOf(error: CoterieError, isRepeatable: boolean): Problem {
  const { inDoubt, refusal, retryAfterMs, version, value, expiresAtMs, cause } = error;
  const known: Code = OTHER_CODES[error.code as keyof typeof OTHER_CODES] ?? error.code;
  const code = refusal?.code === "BUCKET_UNKNOWN" ? "BUCKET_UNKNOWN" : known;
  if (!inDoubt && code === "VERSION_MISMATCH") return mismatch(version);
  if (!inDoubt && error.code === "ABORTED")
    return new Problem(code, "the timeout is over, or this gateway stops: try again");
  const expiresAt = expiresAtMs === undefined ? undefined : timeToText(expiresAtMs);
  if (!inDoubt)
    return new Problem(code, forHttp(error.message), { retryAfterMs, version, value, expiresAt });
  if (code !== "IN_DOUBT" && !PASSING.includes(code)) {
    const { message } =
      code === "VERSION_MISMATCH"
        ? mismatch(version)
        : cause instanceof CoterieError
          ? cause
          : error;
    const earlier = "An earlier request with this Idempotency-Key may have been carried out";
    return new Problem(code, `${forHttp(message)}. ${earlier}`, { inDoubt, version });
  }
  if (refusal?.cannotTell) {
    const detail =
      "the key has changed too often to tell whether an earlier attempt of this write was carried out. None will be from now on: read the key, and decide again";
    return new Problem("IN_DOUBT", detail, { inDoubt, status: 409 });
  }
  const reason = refusal?.message ?? "no node has confirmed it in time";
  const advice = isRepeatable
    ? "send the same request again, to any gateway"
    : "a repeat would be a second write, so read the key first. A read may still come before the write";
  const detail = `the write may or may not have been carried out (${reason}): ${advice}`;
  return new Problem("IN_DOUBT", detail, { inDoubt, retryable: isRepeatable, retryAfterMs });
}

export function invalid(detail: string, status?: number): Problem {
  return new Problem("INVALID", detail, status === undefined ? {} : { status });
}

/** To the SDK, nodes that the cluster does not have are away. But no retry can help until an operator adds them. */
export function tooFewNodes(required: number, owners: number): Problem {
  const advice = 'ask for fewer with r or w, or add nodes with "coterie ring join"';
  return invalid(
    `a quorum of ${required} can never be met, because only ${owners} of the nodes store data: ${advice}`,
  );
}

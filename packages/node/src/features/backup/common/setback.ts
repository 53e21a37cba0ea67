/** The rows cannot be read now. The same question may succeed in a moment. */
export interface NotNow {
  readonly type: "notNow";
  /** A clause. */
  readonly reason: string;
}

/** The journals lack changes since the cursor, so the follower must read all rows again. */
export interface Expired {
  readonly type: "expired";
  /** A clause. */
  readonly reason: string;
}

export function notNow(reason: string): NotNow {
  return { type: "notNow", reason };
}

export function isNotNow(result: object | undefined): result is NotNow {
  return result !== undefined && "type" in result && result.type === "notNow";
}

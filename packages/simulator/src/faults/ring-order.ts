import type { MessageInitShape } from "@bufbuild/protobuf";
import type { BeginRingChangeRequestSchema } from "@coterie/wire";

/** A ring change as an operator orders it. */
export type RingOrder = NonNullable<
  MessageInitShape<typeof BeginRingChangeRequestSchema>["change"]
>;

/** The default N. The operators of a run try to leave no fewer owners, but their orders can overlap. */
export const OWNERS_MIN = 3;

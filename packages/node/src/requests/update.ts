import { encodeChanges } from "@coterie/data-types";
import { contextOwnerOf } from "@coterie/shard-engine";
import { Error_Code, weighChanges } from "@coterie/wire";
import { failure } from "../local/wire/failure.ts";
import { whyInvalidClientTime, whyInvalidOperationId } from "../local/wire/request-checks.ts";
import { withRequestDots } from "./at-least.ts";
import type { Content } from "./coordinator-adapter.ts";
import { answerRecall } from "./data-types/counter-series.ts";
import { isRemoval, shardChangesOf, whyInvalidChanges } from "./data-types/data-type-changes.ts";
import { valueAfter } from "./data-types/typed-answer.ts";
import type { KeyOperation } from "./key-operation.ts";

/** Changes a key of a bucket with data types. `DataTypeRequests` completes the request before it is routed. */
export const update: KeyOperation<"update"> = {
  name: "update",
  writes: true,
  bytes: ({ changes }) => weighChanges(changes),

  whyInvalid(request, { isForwarded }) {
    const why =
      whyInvalidOperationId(request.operationId) ?? whyInvalidClientTime(request.clientWallMs);
    return why ?? (isForwarded ? undefined : whyInvalidChanges(request));
  },

  newBucket: () => "types",
  whyNotFor: ({ bucket }, { mode }) =>
    mode === "linearizable"
      ? `bucket "${bucket}" is linearizable, and has no data types: read the key, and put its new value with the version of that read`
      : undefined,

  /** Each removal must name its entries: `RemovalFinder` has found them. */
  async coordinate(target, rows) {
    const { message: request, finish } = target;
    // Only a recall gets here with this mark. The look-ups of clients end at the node that takes them.
    if (request.lookUp) return finish(await answerRecall(request, rows.findTallies(target)));
    const changes = shardChangesOf(request, contextOwnerOf(target.rowKey));
    if ("whyInvalid" in changes) return finish(failure(Error_Code.INVALID, changes.whyInvalid));
    const atLeast = request.changes.find((change) => change.atLeast)?.atLeast ?? request.atLeast;
    if (atLeast?.context.length && request.changes.some(isRemoval)) {
      const refusal = await rows.catchUp(atLeast, target);
      const why = "no replica with the earlier attempt answers: try again";
      if (refusal?.code === Error_Code.BEHIND && request.atLeast === undefined)
        return finish(failure(Error_Code.UNAVAILABLE, why));
      if (refusal !== undefined) return finish(refusal);
    }
    const content: Content = {
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: undefined,
      // What the write drops is gone for good, so clocks that are ahead must not decide what has expired.
      value: encodeChanges(changes, Math.max(0, Math.floor(rows.time.clusterMs))),
      isUpdate: true,
    };
    rows.write(
      "coterie.v1.UpdateResponse",
      target,
      content,
      request.context,
      (written, outcome) => {
        const { context } = written;
        finish({
          changes: [],
          ...written,
          context: request.atLeast ? withRequestDots(context, outcome.versions!) : context,
          ...(request.wantValue && { value: valueAfter(request, outcome, rows.time) }),
        });
      },
    );
  },
};

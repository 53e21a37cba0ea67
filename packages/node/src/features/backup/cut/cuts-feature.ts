import { layoutOfBucket } from "@coterie/hash-ring/internal";
import { type CutResult, CutResultSchema, create, Error_Code, type LeadHolds } from "@coterie/wire";
import type { Core } from "../../../cluster/core/core.ts";
import type { Answering } from "../../../cluster/core/feature.ts";
import { failure } from "../../../local/wire/failure.ts";
import { CutReplica } from "./cut-replica.ts";
import { holdTogether } from "./hold-together.ts";

/** Makes this node a member of the cuts that backups take of linearizable buckets. */
export function cutsFeature(core: Core): Answering<"cut"> {
  const replica = new CutReplica(core);
  return {
    work: [{ stop: () => replica.stop() }],
    answers: {
      cut: ({ id, step }) => {
        switch (step.case) {
          case "hold":
            return replica.hold(id, step.value);
          case "release":
            return replica.release(id);
          case "read":
            return replica.read(id, step.value);
          case "end":
            return replica.end(id);
          case "lead":
            return lead(core, id, step.value);
          default:
            return failure(Error_Code.INVALID, "this node does not know that step of a cut");
        }
      },
    },
  };
}

/** Under another ring, it holds nobody. */
async function lead(core: Core, id: string, { hold, nodes }: LeadHolds): Promise<CutResult> {
  const { ring } = core.cluster;
  if (hold?.journal?.epoch !== ring.record.epoch) return create(CutResultSchema);
  const { n, home } = layoutOfBucket(ring.record, hold.buckets[0]!.name)!;
  const members = await holdTogether(core, { ring: ring.atHome(home), n }, id, hold, nodes);
  return create(CutResultSchema, { members });
}

import type { Core } from "../core/core.ts";
import type { Answering } from "../core/feature.ts";
import { AdmissionService } from "./admission-service.ts";
import { FoundingGrants } from "./founding-grants.ts";
import { NodeStart, type NodeStartParts } from "./node-start.ts";

export interface StartFeature extends Answering<"join"> {
  readonly nodeStart: NodeStart;
}

export type StartHooks = Pick<NodeStartParts, "isStopped" | "serve">;

/** The start of this node, and of others that join. */
export function startFeature(core: Core, hooks: StartHooks): StartFeature {
  const grants = new FoundingGrants(core.store);
  const admissionService = new AdmissionService({ ...core, grants });
  const { address } = core.config;
  const { defaultN } = core.bucketFinder;
  const nodeStart = new NodeStart({ ...core, ...hooks, address, defaultN, grants });
  return {
    nodeStart,
    runsBeforeRaise: true,
    work: [{ start: ({ bootstrapNode }) => admissionService.start(bootstrapNode) }],
    answers: { join: (request) => admissionService.answer(request) },
  };
}

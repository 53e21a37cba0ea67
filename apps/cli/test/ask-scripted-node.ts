import type { MessageInitShape } from "@bufbuild/protobuf";
import { GrpcServer, type ServiceImplementation } from "@coterie/transport-grpc";
import {
  AdminService,
  create,
  type GetStatusResponse,
  GetStatusResponseSchema,
  RingPlacementSchema,
} from "@coterie/wire";
import { runHere } from "./run-here.ts";

/**
 * Runs an operator's command against one node that answers as given. Commands in the output do not name the address of
 * this node.
 */
export async function askScriptedNode(
  args: readonly string[],
  node: Partial<ServiceImplementation<typeof AdminService>>,
  typed?: string,
) {
  const { getStatus } = node;
  const server = new GrpcServer().addService(AdminService, {
    ...node,
    ...(getStatus && {
      listBuckets: node.listBuckets ?? (async () => ({})),
      getStatus: async (...call) => {
        const answer = await getStatus(...call);
        return "code" in answer ? answer : withPlacement(answer);
      },
    }),
  });
  await server.bind("127.0.0.1:0");
  try {
    const { code, stdout, stderr } = await runHere(
      args.toSpliced(
        args.includes("--") ? args.indexOf("--") : args.length,
        0,
        "--cluster",
        server.address!,
      ),
      {},
      typed,
    );
    return { code, stdout: stdout.replaceAll(` --cluster ${server.address}`, ""), stderr };
  } finally {
    server.stop();
  }
}

/** Adds the ring that the owners among the nodes would have, if the script has none. */
function withPlacement(given: MessageInitShape<typeof GetStatusResponseSchema>): GetStatusResponse {
  const status = create(GetStatusResponseSchema, given);
  const owners = status.nodes.flatMap(({ id, owner, region, cell }) =>
    owner ? { id, weight: 1, region, cell } : [],
  );
  const placement = status.placement ?? create(RingPlacementSchema, { owners });
  return { ...status, partitions: status.partitions || 1_024, placement };
}

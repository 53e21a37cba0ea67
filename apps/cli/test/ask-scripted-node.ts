import { GrpcServer, type ServiceImplementation } from "@coterie/transport-grpc";
import { AdminService } from "@coterie/wire";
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
  const server = new GrpcServer().addService(AdminService, node);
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

import type { Gateway, GatewayOptions } from "@coterie/gateway";
import { CliError } from "../../cli-error.ts";
import { note, type Terminal } from "../../shared/output/terminal.ts";
import { version } from "../../version.ts";

export const GATEWAY_PORT = 7470;

/** Starts a gateway in this process. `portFlag` is the flag that chooses another port. */
export async function startGateway(
  terminal: Terminal,
  options: Omit<GatewayOptions, "version" | "onFault">,
  portFlag: string,
): Promise<Gateway> {
  const { Gateway } = await import("@coterie/gateway");
  const onFault = (error: unknown): void =>
    note(
      terminal,
      `coterie: a request has met a bug in the gateway: ${(error as Error)?.stack ?? error}`,
    );
  try {
    return await Gateway.start({ ...options, version, onFault });
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    const advice = `choose another address with ${portFlag}`;
    throw new CliError("start_failed", `the gateway cannot listen (${message}): ${advice}`);
  }
}

import { connect, type NetConnectOpts, type Socket } from "node:net";

/** The next address is tried if the earlier ones have not answered for this long (RFC 8305). */
const NEXT_ADDRESS_MS = 250;

/**
 * Connects to the first of several addresses that answers. Earlier attempts go on beside later ones, because they may
 * only be far away. Rejects with the error of the first address if all fail. The signal destroys every socket, also
 * the one that was returned.
 */
export function openSocket(
  addresses: readonly NetConnectOpts[],
  signal: AbortSignal,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const sockets: Socket[] = [];
    const errors: Error[] = [];
    let failures = 0;
    let timer: NodeJS.Timeout | undefined;
    let isOver = false;
    const end = (winner?: Socket): void => {
      isOver = true;
      clearTimeout(timer);
      for (const socket of sockets) if (socket !== winner) socket.destroy();
      if (winner === undefined) reject(errors[0] ?? signal.reason);
      else resolve(winner.setNoDelay());
    };
    const tryNext = (): void => {
      const index = sockets.length;
      const socket = connect(addresses[index]!, () => end(socket));
      sockets.push(socket);
      // This listener stays for good. An error without a listener would end the process.
      socket.on("error", (error) => {
        if (isOver) return;
        errors[index] = error;
        if (++failures === addresses.length) end();
        else if (sockets.length < addresses.length) tryNext();
      });
      clearTimeout(timer);
      if (sockets.length < addresses.length) timer = setTimeout(tryNext, NEXT_ADDRESS_MS);
    };
    signal.addEventListener("abort", () => end());
    tryNext();
  });
}

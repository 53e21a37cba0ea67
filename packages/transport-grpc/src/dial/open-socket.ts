import { connect, type NetConnectOpts, type Socket } from "node:net";

/** The next address is tried if the earlier ones have not answered for this long (RFC 8305). */
const NEXT_ADDRESS_MS = 250;

/** The signal destroys the socket, also after it was returned. */
export function openSocket(place: NetConnectOpts, signal: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const socket = connect(place, () => resolve(socket.setNoDelay()));
    // This listener stays for good. An error without a listener would end the process.
    socket.on("error", reject);
    signal.addEventListener("abort", () => {
      socket.destroy();
      reject(signal.reason);
    });
  });
}

/**
 * Opens the first of several places that answers. Earlier attempts go on beside later ones, because they may only be
 * far away. Each attempt has a signal that ends it when it has failed or lost, or when `signal` is aborted.
 */
export function openFirst<Place, Opened>(
  places: readonly Place[],
  open: (place: Place, signal: AbortSignal) => Promise<Opened>,
  signal: AbortSignal,
): Promise<Opened> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const attempts: AbortController[] = [];
    const errors: NodeJS.ErrnoException[] = [];
    let timer: NodeJS.Timeout | undefined;
    const endAllBut = (winner?: AbortController): void => {
      clearTimeout(timer);
      for (const attempt of attempts) if (attempt !== winner) attempt.abort();
    };
    const tryNext = async (): Promise<void> => {
      if (attempts.length === places.length) return;
      const attempt = new AbortController();
      const place = places[attempts.push(attempt) - 1]!;
      clearTimeout(timer);
      timer = setTimeout(tryNext, NEXT_ADDRESS_MS).unref();
      try {
        const opened = await open(place, attempt.signal);
        if (attempt.signal.aborted) return;
        endAllBut(attempt);
        resolve(opened);
      } catch (error) {
        if (attempt.signal.aborted) return;
        attempt.abort();
        if (errors.push(error as Error) < places.length) return tryNext();
        // A refused certificate says more than that nothing listens at another address.
        reject(errors.find(({ syscall }) => syscall !== "connect") ?? errors[0]);
      }
    };
    signal.addEventListener("abort", () => {
      endAllBut();
      reject(signal.reason);
    });
    void tryNext();
  });
}

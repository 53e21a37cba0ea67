// Requests to the command that serves the page. Each needs the secret that ends the printed address.

const STORED_AS = "coterie-console-secret";
/** The command ends each of its own requests sooner. */
const TIMEOUT_MS = 60_000;

let secret = "";

/** The user lacks a permission. */
export class Forbidden extends Error {}

/**
 * Moves a secret from the address into the storage of this origin. So a copied address does not reveal it, and still
 * opens in another tab. A secret that the command refuses does not replace the stored one.
 */
export async function takeSecret(): Promise<void> {
  const offered = offeredSecret();
  if (offered !== undefined) {
    const response = await send("history.json?after=Infinity", offered).catch(() => undefined);
    if (response?.status !== 401) secret = offered;
    history.replaceState(null, "", "#/");
  }
  try {
    if (secret === "") secret = localStorage.getItem(STORED_AS) ?? "";
    else localStorage.setItem(STORED_AS, secret);
  } catch {
    // The browser forbids storage, so the secret lasts until the page is loaded again.
  }
  // A new secret means a new command, with a history of its own.
  addEventListener("hashchange", () => offeredSecret() && location.reload());
  addEventListener("storage", ({ key }) => key === STORED_AS && location.reload());
}

function offeredSecret(): string | undefined {
  return /^#([\w-]+)$/.exec(location.hash)?.[1];
}

function send(path: string, bearer: string, ...signals: AbortSignal[]): Promise<Response> {
  const signal = AbortSignal.any([...signals, AbortSignal.timeout(TIMEOUT_MS)]);
  return fetch(path, { headers: { Authorization: `Bearer ${bearer}` }, signal });
}

export async function ask<T>(path: string, ...signals: AbortSignal[]): Promise<T> {
  const response = await send(path, secret, ...signals).catch(({ name }: Error) => {
    throw new Error(
      name === "TimeoutError"
        ? "“coterie console” does not answer."
        : "“coterie console” has ended. Start it again, and open the address that it prints.",
    );
  });
  if (response.status === 431) throw new Error("This key is too long.");
  const answer = await response.json();
  if (response.ok) return answer as T;
  const message: string = answer.error ?? `the answer has status ${response.status}`;
  throw response.status === 403 ? new Forbidden(message) : new Error(message);
}

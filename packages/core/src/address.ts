/** Where a node listens or is reached. */
export interface Address {
  /** A name or an IP address. An IPv6 address has no brackets here. */
  readonly host: string;
  readonly port: number;
}

/**
 * By the rules of DNS, `_` is not allowed in a host name. But Docker Compose makes such names. There is no flag `i`,
 * because with it V8 takes milliseconds to compile `\p{L}`.
 */
const ADDRESS = /^(?:\[([\dA-Fa-f:.]+(?:%[\w.-]+)?)\]|([\p{L}\p{M}\p{N}._-]+)):(\d{1,5})$/u;

/** The form that `parseAddress` accepts, for messages. */
export const ADDRESS_FORM = "HOST:PORT, such as 127.0.0.1:7400, db1:7400 or, with IPv6, [::1]:7400";

/**
 * Parses HOST:PORT. Returns undefined if `text` is no address. The same rule holds everywhere, from the command line to
 * the SDK.
 */
export function parseAddress(text: string): Address | undefined {
  const match = ADDRESS.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port > 65_535 ? undefined : { host, port };
}

/** The inverse of `parseAddress`. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

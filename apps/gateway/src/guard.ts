import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";
import { Problem } from "./problem.ts";

/** Who may use a gateway. */
export interface Admission {
  /** A request needs one of these. Without any, it needs none. */
  readonly tokens?: readonly string[];
  /** The origins of the web pages that may use the gateway, such as `https://shop.example`. */
  readonly origins?: readonly string[];
  /** Names of the gateway besides `localhost` and IP addresses. With tokens, any name is allowed. */
  readonly hosts?: readonly string[];
}

/**
 * Keeps out web pages, and clients without the token. Any page can make a browser send requests to this machine. A
 * browser names the page in `Origin` or `Sec-Fetch-Site`, unless the page's own name now leads here (DNS rebinding):
 * then that name is in `Host`.
 */
export class Guard {
  readonly #digests: readonly Buffer[];
  readonly #origins: readonly string[];
  readonly #hosts: readonly string[];

  constructor({ tokens = [], origins = [], hosts = [] }: Admission) {
    this.#digests = tokens.map(digestOf);
    this.#origins = origins;
    this.#hosts = ["localhost", ...hosts.map((host) => host.toLowerCase())];
  }

  /** Throws a `Problem` if a web page has sent the request, and may not. */
  checkSender({ host = "localhost", origin, "sec-fetch-site": site }: IncomingHttpHeaders): void {
    const name = host
      .replace(/:\d*$/, "")
      .replace(/^\[|\]$/g, "")
      .toLowerCase();
    if (this.#digests.length === 0 && isIP(name) === 0 && !this.#hosts.includes(name)) {
      const advice = "use its IP address, or start it with --allow-host and this name";
      throw new Problem(
        "FORBIDDEN",
        `the gateway does not answer to the name "${name}": ${advice}`,
      );
    }
    const isAllowed =
      origin === undefined
        ? site === undefined || site === "none" || site === "same-origin"
        : this.#origins.includes(origin);
    if (isAllowed) return;
    const page = origin === undefined ? "other web pages" : `pages of ${origin}`;
    const advice = "start it with --allow-origin and the origin of the page";
    throw new Problem("FORBIDDEN", `${page} may not use this gateway: ${advice}`);
  }

  /** Throws a `Problem` unless the request has a token. `query` is given where the token may stand in the URL. */
  checkToken({ authorization = "" }: IncomingHttpHeaders, query: string | undefined): void {
    if (this.#digests.length === 0) return;
    const token =
      /^Bearer +(\S+)$/i.exec(authorization)?.[1] ?? new URLSearchParams(query).get("access_token");
    const digest = digestOf(token ?? "");
    if (this.#digests.some((each) => timingSafeEqual(each, digest))) return;
    const detail = token ? "the token is wrong" : 'send the header "Authorization: Bearer TOKEN"';
    throw new Problem("UNAUTHORIZED", detail, { headers: { "www-authenticate": "Bearer" } });
  }
}

/** Digests have one length, so that a comparison takes the same time for every token. */
function digestOf(token: string): Buffer {
  return createHash("sha256").update(token).digest();
}

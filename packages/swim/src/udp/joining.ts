import { createSocket } from "node:dgram";
import { isIPv6 } from "node:net";
import {
  ADDRESS_FORM,
  checkOptions,
  OPTION,
  type OptionRules,
  parseAddress,
  systemRandom,
  systemTimers,
  type Timer,
} from "@coterie/core";
import { isAddress, type MemberRecord } from "../member-record.ts";
import type { Message } from "../messages.ts";

/** The options of `join`. */
export interface JoinOptions {
  /** How long to wait for an answer. Default: 10,000. `Infinity` waits until a seed runs. */
  readonly timeoutMs?: number | undefined;
}

const RULES: OptionRules<JoinOptions> = { timeoutMs: OPTION.positive };

/** How long to wait for the network's report that nothing listens at a seed. */
const REFUSAL_MS = 500;

/** What a `Joining` needs of its member. */
interface Joiner {
  readonly self: MemberRecord;
  /** The local interface. */
  readonly host: string;
  readonly retryMs: number;
  /** Asks these seeds for their views. */
  sync(seeds: readonly string[]): void;
  send(seed: string, message: Message): void;
}

/**
 * One call of `join`, until a seed has answered or the time is up.
 *
 * A seed may answer from another address than the one that was asked, and sends no view if it has the same one. So a
 * ping follows each request for a view. Its number tells who answers, and its ack arrives after the view.
 */
export class Joining {
  readonly seeds: readonly string[];
  readonly result: Promise<void>;
  readonly #joiner: Joiner;
  readonly #timeoutMs: number;
  /** The seeds that are not this member itself, by the number of their pings. */
  readonly #asked = new Map<number, string>();
  #settle: ((failure?: string) => void) | undefined;
  #retry: Timer | undefined;
  #deadline: Timer | undefined;

  constructor(seeds: readonly string[], options: JoinOptions, joiner: Joiner) {
    if (!Array.isArray(seeds))
      throw new TypeError('join takes an array, such as ["10.0.0.1:7946"]');
    for (const seed of seeds) {
      if (typeof seed === "string" && isAddress(seed) && parseAddress(seed)?.port) continue;
      throw new RangeError(`the seed ${JSON.stringify(seed)} is no address. Use ${ADDRESS_FORM}`);
    }
    checkOptions("join", options, RULES);
    this.seeds = [...new Set(seeds)].filter((seed) => seed !== joiner.self.address);
    for (const seed of this.seeds) this.#asked.set(systemRandom.uint32(), seed);
    this.#joiner = joiner;
    this.#timeoutMs = options.timeoutMs ?? 10_000;
    this.result = new Promise((resolve, reject) => {
      this.#settle = (failure) =>
        failure === undefined ? resolve() : reject(new Error(`could not join: ${failure}`));
    });
  }

  start(): void {
    this.#deadline = systemTimers.after(this.#timeoutMs, () => void this.#giveUp());
    this.#ask();
    if (this.#asked.size === 0) this.#end();
  }

  /** To be called with each message, after the member has taken it. */
  receive({ from, session, body }: Message): void {
    if (body.type !== "ping" && body.type !== "ack") return;
    const seed = this.#asked.get(body.sequence);
    if (seed === undefined) return;
    const { self } = this.#joiner;
    if (from !== self.id) {
      if (body.type === "ack") this.#end();
    } else if (session !== self.session) {
      this.#end(`the seed ${seed} has the same id as this member, "${self.id}"`);
    } else {
      // The seed is another name of this member.
      this.#asked.delete(body.sequence);
      if (this.#asked.size === 0) this.#end();
    }
  }

  cancel(): void {
    this.#end("the member is closed");
  }

  #ask(): void {
    const { id: from, session, incarnation } = this.#joiner.self;
    this.#retry = systemTimers.after(this.#joiner.retryMs, () => this.#ask());
    this.#joiner.sync(this.seeds);
    // A listener may have closed the member.
    if (this.#settle === undefined) return;
    for (const [sequence, seed] of this.#asked) {
      const body = { type: "ping", sequence } as const;
      this.#joiner.send(seed, {
        from,
        session,
        incarnation,
        to: undefined,
        knows: 0,
        body,
        updates: [],
      });
    }
  }

  async #giveUp(): Promise<void> {
    const { host } = this.#joiner;
    const reasons = await Promise.all(
      [...this.#asked.values()].map((seed) => whySilent(seed, host)),
    );
    this.#end(`no seed has answered within ${this.#timeoutMs} ms. ${reasons.join(". ")}`);
  }

  #end(failure?: string): void {
    this.#retry?.cancel();
    this.#deadline?.cancel();
    this.#settle?.(failure);
    this.#settle = undefined;
  }
}

/**
 * Finds out why a seed does not answer. Only a connected socket hears that nothing listens there. A member never
 * answers a datagram that it cannot open, so another key looks like a firewall.
 */
async function whySilent(seed: string, localHost: string): Promise<string> {
  const { host, port } = parseAddress(seed)!;
  const socket = createSocket(isIPv6(localHost) ? "udp6" : "udp4");
  let timer: Timer | undefined;
  const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
    timer = systemTimers.after(REFUSAL_MS, () => resolve(undefined));
    socket.on("error", resolve).on("connect", () => socket.send(new Uint8Array(1)));
    socket.bind(0, localHost, () => socket.connect(port, host));
  });
  timer?.cancel();
  socket.close();
  if (error === undefined)
    return `${seed} is silent: it has another password or key, its machine is down, or a firewall drops UDP`;
  if (error.code === "ECONNREFUSED") return `Nothing listens for UDP at ${seed}`;
  if (error.syscall === "getaddrinfo") return `The name of ${seed} has no address (${error.code})`;
  return `${seed} cannot be reached from the host ${localHost} (${error.code})`;
}

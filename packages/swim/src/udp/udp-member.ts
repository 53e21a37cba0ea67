import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import {
  checkOptions,
  decodeOrUndefined,
  formatAddress,
  type NodeId,
  OPTION,
  type OptionRules,
  optionsFor,
  parseAddress,
  type Random,
  systemClock,
  systemRandom,
  systemTimers,
  type Timer,
} from "@coterie/core";
import { decodeMessage, encodeMessage } from "../codec.ts";
import { CONFIG_RULES, defaultSwimConfig, type SwimConfig } from "../config.ts";
import type { Effect, MemberChange } from "../effects.ts";
import type { MemberRecord } from "../member-record.ts";
import type { Message } from "../messages.ts";
import { Swim } from "../swim.ts";
import { demand } from "../swim-options.ts";
import { Joining, type JoinOptions } from "./joining.ts";
import { type KeyRing, SEAL_BYTES } from "./key-ring.ts";

export interface UdpMemberOptions extends Partial<Omit<SwimConfig, "messageBytesMax">> {
  readonly id: NodeId;
  /** The local interface to listen on, as an IP address. */
  readonly host: string;
  /** 0 takes any free port. */
  readonly port: number;
  /** The `host:port` at which others reach this member, if that is not the local one. */
  readonly advertise?: string;
  readonly keys: KeyRing;
  /** The number of the last `persist` call before this start. 0 on the first start. */
  readonly incarnation: number;
  /** Must store the number so that it survives a crash, and then resolve. If it rejects, it is called again. */
  readonly persist: (incarnation: number) => Promise<void>;
  readonly metadata?: Uint8Array;
  /** The most bytes in one datagram. 1,400 by default, which common networks do not fragment. */
  readonly datagramBytesMax?: number;
  /** Called when a member joins, is suspected, dies, comes back, leaves or changes. */
  readonly onChange?: (change: MemberChange) => void;
  /** Gets each effect before it is carried out: changes of members, clashes, sent messages. */
  readonly observe?: (effect: Effect) => void;
  /** Gets errors of the socket and of `persist`, which no caller waits for. */
  readonly onError?: (error: unknown) => void;
  readonly random?: Random;
}

type OpenOptions = Pick<UdpMemberOptions, "host" | "port" | "keys"> & Partial<UdpMemberOptions>;

const { messageBytesMax: _, ...SETTINGS } = CONFIG_RULES;

export const UDP_RULES: OptionRules<UdpMemberOptions> = {
  host: { ...OPTION.text, otherNames: ["address", "bind"] },
  port: OPTION.count(0, 65_535),
  keys: { ...OPTION.withMethods("seal", "open"), expected: "a KeyRing" },
  id: { ...OPTION.text, otherNames: ["name"] },
  advertise: OPTION.text,
  metadata: { ...OPTION.any, otherNames: ["meta", "tags"] },
  onChange: OPTION.callback,
  onError: OPTION.callback,
  incarnation: OPTION.number,
  persist: OPTION.callback,
  datagramBytesMax: OPTION.number,
  observe: OPTION.callback,
  random: OPTION.withMethods("uint32"),
  ...SETTINGS,
};

const PERSIST_RETRY_MS = 1_000;

/** A member that uses UDP. It drives one `Swim` with one socket and one timer. */
export class UdpMember {
  readonly address: string;
  readonly #swim: Swim;
  readonly #socket: Socket;
  readonly #options: UdpMemberOptions;
  readonly #joinings = new Set<Joining>();
  #seeds: readonly string[] = [];
  #timer: Timer | undefined;
  #isClosed = false;
  #rejected = 0;

  private constructor(options: UdpMemberOptions, socket: Socket, address: string) {
    const { id, incarnation, metadata = new Uint8Array() } = options;
    const { datagramBytesMax = 1_400, random = systemRandom } = options;
    this.#options = options;
    this.#socket = socket;
    this.address = address;
    const messageBytesMax = datagramBytesMax - SEAL_BYTES;
    this.#swim = new Swim({
      ...optionsFor<Partial<Omit<SwimConfig, "messageBytesMax">>>(SETTINGS, options),
      id,
      address,
      incarnation,
      metadata,
      random,
      messageBytesMax,
    });
    socket.on("message", (datagram, from) => this.#receive(datagram, from.address, from.port));
    socket.on("error", (error) => options.onError?.(error));
  }

  /**
   * Listens, and makes the first incarnation durable. Rejects if either fails, or with a TypeError or RangeError
   * for an invalid option. Call `join` next.
   *
   * By default, the id is the address. Without `persist` and `incarnation`, nothing is stored. Then the others take a
   * restarted member back only when it has heard its old record from them and outbid it.
   */
  static async open(options: OpenOptions): Promise<UdpMember> {
    checkOptions("UdpMember.open", options, UDP_RULES, ["host"]);
    const { host, port, advertise, incarnation = 0, persist = async () => {} } = options;
    demand(
      options.keys !== undefined,
      "keys is missing: give all members a KeyRing of the same 32 bytes",
    );
    demand(
      options.persist === undefined || options.incarnation !== undefined,
      "persist needs incarnation: the number that it stored last, or 0",
    );
    if (advertise === undefined && (host === "" || isWildcard(host))) {
      throw new RangeError(`nobody can reach "${host}": say what to advertise`);
    }
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    try {
      socket.bind(port, host);
      await once(socket, "listening");
      const address = advertise ?? formatAddress({ host, port: socket.address().port });
      if (!parseAddress(address)?.port) throw new RangeError(`"${address}" is not host:port`);
      if (isWildcard(parseAddress(address)!.host))
        throw new RangeError(`nobody can reach "${address}"`);
      const id = options.id ?? address;
      const member = new UdpMember({ ...options, id, incarnation, persist }, socket, address);
      for (const effect of member.#swim.start()) {
        if (effect.type === "persist") await member.#store(effect.incarnation);
      }
      return member;
    } catch (error) {
      socket.close();
      throw error;
    }
  }

  /** All members, with this one, sorted by id. */
  get members(): MemberRecord[] {
    return this.#swim.members;
  }

  member(id: NodeId): MemberRecord | undefined {
    return this.#swim.member(id);
  }

  /** How much this member doubts its own health. 0: not at all. */
  get localHealth(): number {
    return this.#swim.localHealth;
  }

  /** How many datagrams were dropped, because no key opened them or they were malformed. */
  get rejected(): number {
    return this.#rejected;
  }

  /**
   * Joins the cluster to which any of these `host:port` addresses belongs. Resolves when one has answered, or if there
   * is none besides this member. After `timeoutMs`, by default 10 seconds, it rejects with the reason for each seed.
   * The member then still tries again from time to time, so the promise may be ignored.
   *
   * @throws TypeError or RangeError at once, for a seed that is no address.
   */
  join(seeds: readonly string[], options: JoinOptions = {}): Promise<void> {
    const joining = new Joining(seeds, options, {
      self: this.#swim.self!,
      host: this.#options.host,
      retryMs: this.#options.probeTimeoutMs ?? defaultSwimConfig.probeTimeoutMs,
      // The seeds of the latest call are those that stay, also while an earlier call still waits.
      sync: (own) =>
        this.#perform(this.#swim.join([...own, ...this.#seeds], systemClock.monotonicMs())),
      send: (seed, message) => this.#send(seed, message),
    });
    this.#seeds = joining.seeds;
    this.#joinings.add(joining);
    const remove = (): boolean => this.#joinings.delete(joining);
    joining.result.then(remove, remove);
    if (this.#isClosed) joining.cancel();
    else joining.start();
    return joining.result;
  }

  /** Changes this member's metadata, and tells all others. @throws RangeError above 512 bytes. */
  updateMetadata(metadata: Uint8Array): void {
    this.#perform(this.#swim.updateMetadata(metadata));
  }

  /** Removes a dead member from all views. @throws RangeError if it is alive or unknown. */
  forget(id: NodeId): void {
    this.#perform(this.#swim.forget(id, systemClock.monotonicMs()));
  }

  /** See `Swim.noteLag`. */
  noteLag(lagMs: number): void {
    this.#swim.noteLag(lagMs);
  }

  /** Tells the others that it leaves, answers for one more protocol period, and closes. */
  async leave(): Promise<void> {
    this.#perform(this.#swim.leave());
    await pause(this.#options.protocolPeriodMs ?? defaultSwimConfig.protocolPeriodMs);
    await this.close();
  }

  /** Stops without telling the others, like a crash. Resolves when the socket is closed. May be called again. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const joining of this.#joinings) joining.cancel();
    const closed = once(this.#socket, "close");
    this.#socket.close();
    await closed;
  }

  #receive(datagram: Uint8Array, host: string, port: number): void {
    const bytes = this.#options.keys.open(datagram);
    const message = bytes && decodeOrUndefined(decodeMessage, bytes);
    if (message === undefined) this.#rejected += 1;
    else {
      const from = formatAddress({ host, port });
      this.#perform(this.#swim.receive(from, message, systemClock.monotonicMs()));
      for (const joining of this.#joinings) joining.receive(message);
    }
  }

  #perform(effects: readonly Effect[]): void {
    if (this.#isClosed) return;
    for (const effect of effects) {
      this.#options.observe?.(effect);
      if (effect.type === "member") this.#options.onChange?.(effect.change);
      // A listener may have closed this member.
      if (this.#isClosed) return;
      if (effect.type === "send") this.#send(effect.to.address, effect.message);
      if (effect.type === "persist") void this.#keepStoring(effect.incarnation);
    }
    this.#timer?.cancel();
    const delayMs = this.#swim.deadlineMs - systemClock.monotonicMs();
    if (delayMs === Number.POSITIVE_INFINITY) return;
    this.#timer = systemTimers.after(Math.max(0, Math.ceil(delayMs)), () =>
      this.#perform(this.#swim.tick(systemClock.monotonicMs())),
    );
  }

  /** A failed send counts as a lost message, which the protocol expects. */
  #send(to: string, message: Message): void {
    const address = parseAddress(to);
    if (!address?.port) return;
    const datagram = this.#options.keys.seal(encodeMessage(message));
    this.#socket.send(datagram, address.port, address.host, (error) => {
      if (error && !this.#isClosed) this.#options.onError?.(error);
    });
  }

  async #store(incarnation: number): Promise<void> {
    await this.#options.persist(incarnation);
    this.#perform(this.#swim.persisted(incarnation, systemClock.monotonicMs()));
  }

  async #keepStoring(incarnation: number): Promise<void> {
    while (!this.#isClosed) {
      try {
        return await this.#store(incarnation);
      } catch (error) {
        this.#options.onError?.(error);
        await pause(PERSIST_RETRY_MS);
      }
    }
  }
}

function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => systemTimers.after(ms, resolve));
}

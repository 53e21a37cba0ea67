import {
  type AcceptorState,
  answer,
  decodeAcceptorState,
  decodeRequest,
  EMPTY_ACCEPTOR,
  encodeAcceptorState,
  encodeReply,
} from "@coterie/caspaxos";
import {
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  type Random,
  randomBytes,
  toHex,
} from "@coterie/core";
import { decodeWithoutRecord } from "./ring-register-state.ts";
import { StoreFailure } from "./store-failure.ts";

/** Keys under `once/` are dropped from a restored copy. So the copy starts with a fresh acceptor. */
const KEY = "once/acceptor";

/** Where an acceptor keeps its promises. In a node, this is `NodeStore`. Both methods may throw `StoreFailure`. */
interface AcceptorStore {
  meta(prefix: string): Promise<readonly { readonly value: Uint8Array }[]>;
  putMeta(key: string, value: Uint8Array): Promise<void>;
}

/** A message to one acceptor of the ring register. */
export interface RingRegisterRequest {
  readonly acceptor: string;
  readonly generation: number;
  /** See `RingRegisterValue`. Empty if the register was never forced. */
  readonly origin: string;
  readonly request: Uint8Array;
}

/**
 * This directory's acceptor of the ring register. Its id is created with the directory, and ends with it: an acceptor
 * that may have lost its promises must never answer under the same id again (see packages/caspaxos/membership.md).
 */
export class RingRegisterAcceptor {
  readonly id: string;
  readonly #store: AcceptorStore;
  /** The generation of the ring register that it decides on, and what it has promised and accepted there: durable. */
  #generation: number;
  #state: AcceptorState;
  /** Requests are answered one after the other. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(store: AcceptorStore, id: string, generation: number, state: AcceptorState) {
    this.id = id;
    this.#store = store;
    this.#generation = generation;
    this.#state = state;
  }

  /** Reads the directory's acceptor, or creates one. */
  static async open(store: AcceptorStore, random: Random): Promise<RingRegisterAcceptor> {
    const [stored] = await store.meta(KEY);
    if (stored === undefined) {
      const acceptor = new RingRegisterAcceptor(
        store,
        toHex(randomBytes(random, 16)),
        1,
        EMPTY_ACCEPTOR,
      );
      await acceptor.#persist(1, EMPTY_ACCEPTOR);
      return acceptor;
    }
    const reader = new ByteReader(stored.value);
    const id = decodeUtf8(reader.block());
    const generation = reader.varint();
    const state = decodeAcceptorState(reader.raw(reader.remaining));
    return new RingRegisterAcceptor(store, id, generation, state);
  }

  /** The version of the newest value that it has accepted, chosen or not. 0 if there is none. */
  get acceptedVersion(): number {
    const value = this.#state.accepted?.value;
    return value === undefined ? 0 : decodeWithoutRecord(value).version;
  }

  /** Returns the encoded reply when its promise is durable. Undefined if there is no reply. */
  answer(request: RingRegisterRequest): Promise<Uint8Array | undefined> {
    const answered = this.#last.then(() => this.#answer(request));
    this.#last = answered;
    return answered;
  }

  async #answer(call: RingRegisterRequest): Promise<Uint8Array | undefined> {
    if (call.acceptor !== this.id || call.generation < this.#generation) return undefined;
    if (call.generation === this.#generation && this.#isOfAnother(call)) return undefined;
    try {
      const state = call.generation > this.#generation ? EMPTY_ACCEPTOR : this.#state;
      const effect = answer(state, decodeRequest(call.request));
      if (effect.type === "persistThenReply") await this.#persist(call.generation, effect.state);
      return encodeReply(effect.reply);
    } catch (error) {
      if (error instanceof CodecError || error instanceof StoreFailure) return undefined;
      throw error;
    }
  }

  /**
   * Whether the request is of another register of the same generation. Two sides of a network partition can each have
   * forced one.
   */
  #isOfAnother({ origin }: RingRegisterRequest): boolean {
    const value = this.#state.accepted?.value;
    return value !== undefined && (decodeWithoutRecord(value).origin ?? "") !== origin;
  }

  async #persist(generation: number, state: AcceptorState): Promise<void> {
    const writer = new ByteWriter(128).block(encodeUtf8(this.id)).varint(generation);
    await this.#store.putMeta(KEY, writer.raw(encodeAcceptorState(state)).finish());
    this.#generation = generation;
    this.#state = state;
  }
}

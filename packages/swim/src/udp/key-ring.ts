import {
  createCipheriv,
  createDecipheriv,
  hkdfSync,
  randomBytes,
  scryptSync,
  timingSafeEqual,
} from "node:crypto";
import { assert, ByteWriter, toHex } from "@coterie/core";

const FORMAT = 1;
const KEY_BYTES = 32;
const KEY_ID_BYTES = 4;
const SALT_BYTES = 16;
const COUNTER_BYTES = 6;
const TAG_BYTES = 16;
const HEADER_BYTES = 1 + KEY_ID_BYTES + SALT_BYTES + COUNTER_BYTES;

/** The bytes that sealing adds to a message. */
export const SEAL_BYTES = HEADER_BYTES + TAG_BYTES;

/** How many derived keys of other processes are remembered. */
const PEERS_MAX = 4_096;

/** Members with other numbers would derive other keys. 32 MiB of memory. */
const SCRYPT = { N: 2 ** 15, r: 8, p: 1, maxmem: 2 ** 26 };

interface ClusterKey {
  readonly secret: Uint8Array;
  readonly id: Uint8Array;
  /** The key that this process derives from the secret for itself. */
  readonly own: Uint8Array;
}

/**
 * Seals and opens datagrams with AES-256-GCM and 32-byte keys that all members share. One key seals, and all keys of
 * the ring open. To change the key, `add` the new one on every member, then `use` it on every member, then `remove` the
 * old one.
 *
 * GCM is broken if a nonce repeats. Random 96-bit nonces are safe for 2^32 messages only, which a cluster sends within
 * days. So each process derives its own key (HKDF-SHA-256 with a random salt, which is in the header) and counts its
 * nonces. A datagram has these parts, with their bytes: format 1, key id 4, salt 16, counter 6, ciphertext, tag 16. All
 * of it is authenticated.
 *
 * Replayed datagrams are accepted. They say nothing new, because records are ordered by incarnation.
 */
export class KeyRing {
  readonly #salt: Uint8Array = randomBytes(SALT_BYTES);
  #keys: ClusterKey[];
  #counter = 0;
  /** Keys of processes whose datagrams were authentic, by key id and salt. The oldest is dropped first. */
  readonly #peers = new Map<string, Uint8Array>();

  /** The first key seals. @throws RangeError unless each key has 32 bytes. */
  constructor(first: Uint8Array, ...others: readonly Uint8Array[]) {
    this.#keys = [first, ...others].map((secret) => this.#derive(secret));
  }

  /**
   * Derives a key from a password with scrypt, which blocks for about 0.1 s. Whoever records a datagram can try
   * passwords at that cost, so choose a long random one.
   */
  static keyOf(password: string): Uint8Array {
    if (typeof password !== "string" || password === "")
      throw new TypeError("a password is a string that is not empty");
    // The salt is fixed, because members share nothing but the password.
    return scryptSync(password.normalize("NFC"), "coterie swim password", KEY_BYTES, SCRYPT);
  }

  /** Adds a key that opens datagrams from now on. Nothing changes if the ring has it already. */
  add(secret: Uint8Array): void {
    if (this.#find(secret) === undefined) this.#keys.push(this.#derive(secret));
  }

  /** Seals with this key from now on. @throws RangeError if it was not added. */
  use(secret: Uint8Array): void {
    const key = this.#find(secret);
    if (key === undefined) throw new RangeError("add a key before using it");
    this.#keys = [key, ...this.#keys.filter((other) => other !== key)];
  }

  /** Removes a key, which then opens no datagrams. @throws RangeError if it is the one that seals. */
  remove(secret: Uint8Array): void {
    const key = this.#find(secret);
    if (key === undefined) return;
    if (key === this.#keys[0]) throw new RangeError("use another key before removing this one");
    this.#keys = this.#keys.filter((other) => other !== key);
    this.#peers.clear();
  }

  seal(message: Uint8Array): Uint8Array {
    const key = this.#keys[0]!;
    this.#counter += 1;
    assert(this.#counter < 2 ** (8 * COUNTER_BYTES), "a process has used up its nonces");
    const nonce = nonceOf(this.#counter);
    const header = new ByteWriter(HEADER_BYTES)
      .uint8(FORMAT)
      .raw(key.id)
      .raw(this.#salt)
      .raw(nonce.subarray(nonce.length - COUNTER_BYTES))
      .finish();
    const cipher = createCipheriv("aes-256-gcm", key.own, nonce).setAAD(header);
    return Buffer.concat([header, cipher.update(message), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns the message. Undefined if it was not sealed with a key of the ring. */
  open(datagram: Uint8Array): Uint8Array | undefined {
    if (datagram.length < SEAL_BYTES || datagram[0] !== FORMAT) return undefined;
    const header = datagram.subarray(0, HEADER_BYTES);
    const id = header.subarray(1, 1 + KEY_ID_BYTES);
    const key = this.#keys.find((candidate) => timingSafeEqual(candidate.id, id));
    if (key === undefined) return undefined;
    const salt = header.subarray(1 + KEY_ID_BYTES, HEADER_BYTES - COUNTER_BYTES);
    const name = toHex(header.subarray(1, HEADER_BYTES - COUNTER_BYTES));
    const known = this.#peers.get(name);
    const peerKey = known ?? processKey(key.secret, salt);
    const nonce = new Uint8Array(12);
    nonce.set(header.subarray(HEADER_BYTES - COUNTER_BYTES), 12 - COUNTER_BYTES);
    const body = datagram.subarray(HEADER_BYTES, datagram.length - TAG_BYTES);
    const decipher = createDecipheriv("aes-256-gcm", peerKey, nonce)
      .setAAD(header)
      .setAuthTag(datagram.subarray(datagram.length - TAG_BYTES));
    try {
      const message = new Uint8Array(Buffer.concat([decipher.update(body), decipher.final()]));
      if (known === undefined) this.#remember(name, peerKey);
      return message;
    } catch {
      return undefined; // final() throws when the tag does not match, and for nothing else
    }
  }

  /** Only keys of authentic datagrams are remembered, so strangers cannot displace those of members. */
  #remember(name: string, key: Uint8Array): void {
    if (this.#peers.size >= PEERS_MAX) {
      const oldest = this.#peers.keys().next().value;
      if (oldest !== undefined) this.#peers.delete(oldest);
    }
    this.#peers.set(name, key);
  }

  #derive(secret: Uint8Array): ClusterKey {
    if (secret?.length !== KEY_BYTES)
      throw new RangeError(`a key is ${KEY_BYTES} bytes. KeyRing.keyOf makes one from a password`);
    const id = new Uint8Array(hkdfSync("sha256", secret, "", "coterie swim key id", KEY_ID_BYTES));
    return { secret: Buffer.from(secret), id, own: processKey(secret, this.#salt) };
  }

  #find(secret: Uint8Array): ClusterKey | undefined {
    return this.#keys.find(
      (key) => key.secret.length === secret.length && timingSafeEqual(key.secret, secret),
    );
  }
}

function processKey(secret: Uint8Array, salt: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", secret, salt, "coterie swim process key", KEY_BYTES));
}

function nonceOf(counter: number): Uint8Array {
  const nonce = new Uint8Array(12);
  for (let i = 11, rest = counter; rest > 0; i--, rest = Math.floor(rest / 256))
    nonce[i] = rest % 256;
  return nonce;
}

import type { DescMessage, DescMethodBiDiStreaming, MessageShape } from "@bufbuild/protobuf";
import { formatAddress, parseAddress } from "@coterie/core";
import type { Channel, ChannelEvents, Dialer } from "@coterie/peer-session";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { deserializer, frameEncoder, type Plain } from "./codec.ts";
import { Connection, type ConnectionOptions } from "./dial/connection.ts";
import { knownAddresses } from "./dial/host-names.ts";
import { reasonOf } from "./error-status.ts";

export interface GrpcDialerOptions {
  /** Default: without encryption. */
  readonly credentials?: ChannelCredentials;
  /** Compresses what is sent on costly links (see `Dialer.dial`). grpc-js cannot compress replies. Default: false. */
  readonly compresses?: boolean;
}

/** A smaller frame gains too little from compression. */
const COMPRESSED_BYTES_MIN = 256;

/**
 * Dials sessions over one bidirectional method, such as `ReplicaService.method.exchange`. Each dial has its own
 * connection, which is closed with the session.
 */
export class GrpcDialer<I extends DescMessage, O extends DescMessage>
  implements Dialer<Plain<MessageShape<I>>, MessageShape<O>>
{
  readonly #path: string;
  readonly #encode: (frame: Plain<MessageShape<I>>) => Uint8Array;
  readonly #deserialize: (bytes: Buffer) => MessageShape<O>;
  readonly #connecting: ConnectionOptions;
  readonly #compresses: boolean;

  constructor(method: DescMethodBiDiStreaming<I, O>, options: GrpcDialerOptions = {}) {
    this.#path = `/${method.parent.typeName}/${method.name}`;
    this.#encode = frameEncoder(method.input);
    this.#deserialize = deserializer(method.output);
    this.#connecting = { credentials: options.credentials };
    this.#compresses = options.compresses ?? false;
  }

  /** `isCostly` is asked for each frame, because a session is often older than the ring that names its regions. */
  dial(
    address: string,
    events: ChannelEvents<MessageShape<O>>,
    isCostly?: () => boolean,
  ): Channel<Plain<MessageShape<I>>> {
    const compresses = this.#compresses ? isCostly : undefined;
    const connection = new Connection(address, this.#connecting);
    const close = (): void => {
      call.cancel();
      // Only the caller knows whether the right node has spoken. If it dials again, it gets the name's next address.
      connection.passOver();
      connection.close();
    };
    const fail = (reason: string): void => {
      close();
      events.closed(reason);
    };
    const message = (bytes: Buffer): void => {
      let frame: MessageShape<O>;
      try {
        frame = this.#deserialize(bytes);
      } catch (error) {
        fail(`a frame cannot be read: ${(error as Error).message}`);
        return;
      }
      events.frame(frame);
    };
    const call = connection.call(
      this.#path,
      { message, receiving: () => events.receiving?.(), ended: (end) => fail(reasonOf(end)) },
      compresses && (() => ({ "grpc-encoding": "gzip" })),
    );
    return {
      get identity() {
        return connection.identity;
      },
      get obstacle() {
        return connection.obstacle;
      },
      send: (frame, written) => {
        const bytes = this.#encode(frame);
        call.send(bytes, written, compresses?.() && bytes.length >= COMPRESSED_BYTES_MIN);
      },
      pause: () => call.pause(),
      resume: () => call.resume(),
      close,
    };
  }

  addressesOf(address: string): readonly string[] {
    const { host = "", port = 0 } = parseAddress(address) ?? {};
    return knownAddresses(host).map((ip) => formatAddress({ host: ip, port }));
  }

  /** Nothing outlives the channels of this dialer. */
  close(): void {}
}

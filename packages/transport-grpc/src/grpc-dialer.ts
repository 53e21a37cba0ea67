import type { DescMessage, DescMethodBiDiStreaming, MessageShape } from "@bufbuild/protobuf";
import type { Channel, ChannelEvents, Dialer } from "@coterie/peer-session";
import {
  type ChannelCredentials,
  Client,
  type ClientDuplexStream,
  credentials as Credentials,
  compressionAlgorithms,
  type StatusObject,
} from "@grpc/grpc-js";
import { sessionOptions } from "./channel-options.ts";
import { asItIs, deserializer, frameSerializer, type Plain } from "./codec.ts";
import { reasonOf } from "./error-status.ts";
import { StreamChannel } from "./stream-channel.ts";
import { TetheredCredentials } from "./tethered-credentials.ts";

export interface GrpcDialerOptions {
  /** Default: without encryption. */
  readonly credentials?: ChannelCredentials;
  /** Compresses what is sent on costly links (see `Dialer.dial`). grpc-js cannot compress replies. Default: false. */
  readonly compresses?: boolean;
}

const GZIP = { "grpc.default_compression_algorithm": compressionAlgorithms.gzip };

/**
 * Dials sessions over one bidirectional method, such as `ReplicaService.method.exchange`. Each dial has its own client
 * and its own connection, which are closed with the session. So a grpc-js channel that is stuck in CONNECTING after its
 * server restarted is never used again.
 */
export class GrpcDialer<I extends DescMessage, O extends DescMessage>
  implements Dialer<Plain<MessageShape<I>>, MessageShape<O>>
{
  readonly #path: string;
  readonly #serialize: (frame: Plain<MessageShape<I>>) => Buffer;
  readonly #deserialize: (bytes: Buffer) => MessageShape<O>;
  readonly #credentials: ChannelCredentials;
  readonly #compresses: boolean;

  constructor(method: DescMethodBiDiStreaming<I, O>, options: GrpcDialerOptions = {}) {
    this.#path = `/${method.parent.typeName}/${method.name}`;
    this.#serialize = frameSerializer(method.input);
    this.#deserialize = deserializer(method.output);
    this.#credentials = options.credentials ?? Credentials.createInsecure();
    this.#compresses = options.compresses ?? false;
  }

  dial(
    address: string,
    events: ChannelEvents<MessageShape<O>>,
    isCostly?: () => boolean,
  ): Channel<Plain<MessageShape<I>>> {
    try {
      return this.#open(address, events, this.#compresses ? isCostly : undefined);
    } catch (error) {
      return failed(`cannot dial "${address}": ${(error as Error).message}`, events);
    }
  }

  #open(
    address: string,
    events: ChannelEvents<MessageShape<O>>,
    isCostly?: () => boolean,
  ): Channel<Plain<MessageShape<I>>> {
    const tether = new TetheredCredentials(this.#credentials, { readsAhead: true });
    const client = new Client(address, tether, { ...sessionOptions, ...(isCostly && GZIP) });
    const stream: ClientDuplexStream<Buffer, MessageShape<O>> = client.makeBidiStreamRequest(
      this.#path,
      asItIs,
      this.#deserialize,
    );
    const end = (): void => {
      stream.cancel();
      client.close();
      tether.cut();
    };
    const channel = new StreamChannel(stream, this.#serialize, end, isCostly);
    stream.on("data", (frame: MessageShape<O>) => {
      if (channel.isOpen) events.frame(frame);
    });
    // Each end of the call emits `status`. If the status is not OK, `error` is emitted as well, and without a listener
    // it would end the process.
    stream.on("error", () => {});
    stream.on("status", (status: StatusObject) => {
      // Frames that came before the status may still be on their way through the stream.
      setImmediate(() => {
        if (!channel.isOpen) return;
        channel.close("");
        events.closed(reasonOf(status));
      });
    });
    return channel;
  }
}

/**
 * Returns a channel that was never open, for an address on which grpc-js throws. It is reported as closed in a moment.
 */
function failed<Out>(reason: string, events: ChannelEvents<never>): Channel<Out> {
  let isOpen = true;
  setImmediate(() => {
    if (isOpen) events.closed(reason);
  });
  return {
    send: () => {},
    pause: () => {},
    resume: () => {},
    close: () => {
      isOpen = false;
    },
  };
}

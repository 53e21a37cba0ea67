import {
  type Metadata,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
} from "@grpc/grpc-js";

/** The stream that a handler gets has the metadata of its call, and no other link to it. */
const byMetadata = new WeakMap<Metadata, PausableCall>();

/**
 * An interceptor with which a server can stop reading a call at once. A paused stream of Node goes on reading until it
 * has 16 frames, which may be large.
 */
export class PausableCall extends ServerInterceptingCall {
  #isPaused = false;
  #owesRead = false;

  constructor(call: ServerInterceptingCallInterface) {
    super(call, {
      start: (listen) =>
        listen({
          onReceiveMetadata: (metadata, next) => {
            byMetadata.set(metadata, this);
            next(metadata);
          },
        }),
    });
  }

  static of(stream: { readonly metadata: Metadata }): PausableCall | undefined {
    return byMetadata.get(stream.metadata);
  }

  override startRead(): void {
    this.#owesRead = this.#isPaused;
    if (!this.#isPaused) super.startRead();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#owesRead) this.startRead();
  }
}

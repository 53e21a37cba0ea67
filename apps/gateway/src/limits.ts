const MIB = 1 << 20;

/** The limits of a gateway. A test compares them with docs/reference/http.md. */
export const LIMITS = {
  /** A transaction of 4 MiB fits, also in base64. The nodes have their own limit for a value. */
  bodyBytes: 8 * MIB,
  /** A longer JSON text is parsed only if its parts are needed. The longest key fits, in any spelling. */
  parsedBytes: 32 * 1024,
  /** No node takes a larger value. */
  changeBytes: 5 * MIB,
  /** The bodies of all running requests together. */
  allBodiesBytes: 256 * MIB,
  /** What a body counts for if it does not name its length. */
  chunkedBodyBytes: MIB,
  /** The URL and all headers. A key of 4 KiB takes 12 KiB in a URL. */
  headerBytes: 64 * 1024,
  connections: 4_096,
  /** Requests that wait on one connection for the answers before them. */
  pipelined: 64,
  /** A page ends early once its values have this size. */
  pageBytes: 2 * MIB,
  /** The keys of a batch, and the changes of a PATCH. */
  keys: 1_000,
  /** The pages that are being read, and the answers and events that wait for their readers. Small ones do not count. */
  allAnswersBytes: 96 * MIB,
  /** What a page counts for while it is read: its values, and their text. */
  pageReadBytes: 4 * MIB,
  /** The pages that are read at once. They leave room for answers that turn out larger. */
  pagesRead: 16,
  smallAnswerBytes: 16 * 1024,
  /** After this time, an answer that waits must make room for another one. */
  slowReaderMs: 5_000,
  /** For the headers of a request, and for a TLS handshake. */
  headersMs: 10_000,
  /** For a whole request to arrive, and for a client that reads nothing. */
  stallMs: 60_000,
  /** Longer than the usual 60 s of load balancers, so that they close an idle connection first. */
  idleMs: 75_000,
  /** The highest `timeout`, and how long a gateway that stops waits for its requests. */
  timeoutMs: 30_000,
  lockWaitMs: 60_000,
  /** A request that takes over from a crashed holder lasts this long. */
  lockTtlMs: 600_000,
} as const;

export { approximateBytes } from "./approximate-bytes.ts";
export { MESSAGE_BYTES_MAX } from "./channel-options.ts";
export type { Plain } from "./codec.ts";
export { decodeError, ERROR_TRAILER, encodeError } from "./error-status.ts";
export { GrpcDialer, type GrpcDialerOptions } from "./grpc-dialer.ts";
export { type BindResult, GrpcServer, type GrpcServerOptions } from "./grpc-server.ts";
export { ipsToListen } from "./listen-address.ts";
export type {
  ServiceImplementation,
  StreamListener,
} from "./service-adapter.ts";
export { identityInNames } from "./tls/certificate-identity.ts";
export {
  CertificateFault,
  type CertificateFiles,
  type Certificates,
  OwnCertificates,
} from "./tls/certificates.ts";
export { DialCredentials } from "./tls/dial-credentials.ts";
export type { SecureServerOptions } from "./tls/secure-port.ts";
export type { UnaryContext, UnaryHandler } from "./unary-call.ts";
export {
  adminClient,
  kvClient,
  type UnaryCallOptions,
  type UnaryClient,
  type UnaryClientOptions,
  type UnaryResult,
  unaryClient,
} from "./unary-client.ts";

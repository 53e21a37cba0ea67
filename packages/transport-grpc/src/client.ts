// What a client needs. The server, its health and its reflection are left out, because they take longer to load than
// all of this.

export { findAddresses, isIp } from "./dial/host-names.ts";
export { GrpcDialer } from "./grpc-dialer.ts";
export {
  type Chain,
  certificatesIn,
  chainOf,
  endMsOf,
  expiryInWords,
  firstToExpire,
  nameInWords,
} from "./tls/certificate-chain.ts";
export { hostsInNames, identityInNames } from "./tls/certificate-identity.ts";
export {
  CertificateFault,
  type CertificateFiles,
  certificateInEnvironment,
  OwnCertificates,
  proxyTrust,
} from "./tls/certificates.ts";
export { checkCertificate } from "./tls/check-certificate.ts";
export { DialCredentials } from "./tls/dial-credentials.ts";
export { OpenConnections } from "./tls/open-connections.ts";
export {
  adminClient,
  kvClient,
  type UnaryCallOptions,
  type UnaryClient,
  type UnaryClientOptions,
  type UnaryResult,
} from "./unary-client.ts";

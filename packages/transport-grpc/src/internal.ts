// For the other packages of Coterie. These names may change in any release.
export { findAddresses, isIp } from "./dial/host-names.ts";
export {
  type Chain,
  certificatesIn,
  chainOf,
  endMsOf,
  expiryInWords,
  firstToExpire,
  nameInWords,
} from "./tls/certificate-chain.ts";
export { proxyTrust } from "./tls/certificates.ts";
export { checkCertificate } from "./tls/check-certificate.ts";
export { OpenConnections } from "./tls/open-connections.ts";

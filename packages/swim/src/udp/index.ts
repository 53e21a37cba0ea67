export type { JoinOptions } from "./joining.ts";
export { KeyRing, SEAL_BYTES } from "./key-ring.ts";
export { Member, type MemberInfo, type MemberOptions } from "./member.ts";
export { UdpMember, type UdpMemberOptions } from "./udp-member.ts";

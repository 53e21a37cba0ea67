/** The lowest version of the protocols in proto/ that this build speaks. Release 0.1.0 speaks this one alone. */
export const PROTOCOL_VERSION = 1;

/** Versions from `lowest` to `highest`. */
export interface ProtocolRange {
  readonly lowest: number;
  readonly highest: number;
}

/** What this build speaks. */
const PROTOCOLS: ProtocolRange = { lowest: PROTOCOL_VERSION, highest: PROTOCOL_VERSION };

/** The fields of a hello that tell the sender's versions. */
export interface ProtocolsInHello {
  readonly protocolVersion: number;
  /** 0 in hellos of release 0.1.0. */
  readonly highestProtocol: number;
}

export function protocolsInHello({ lowest, highest }: ProtocolRange = PROTOCOLS): ProtocolsInHello {
  return { protocolVersion: lowest, highestProtocol: highest };
}

/** The version that both sides use in their session: the highest one that both speak. Undefined if there is none. */
export function commonProtocol(
  hello: ProtocolsInHello,
  ours: ProtocolRange = PROTOCOLS,
): number | undefined {
  const theirs = rangeOf(hello);
  const highest = Math.min(ours.highest, theirs.highest);
  return highest < Math.max(ours.lowest, theirs.lowest) ? undefined : highest;
}

/** Says that the two sides have no version in common, and which of them to upgrade. `they` and `we` are their names. */
export function whyNoCommonProtocol(
  they: string,
  hello: ProtocolsInHello,
  we: string,
  ours: ProtocolRange = PROTOCOLS,
): string {
  const theirs = rangeOf(hello);
  const older = theirs.highest < ours.lowest ? they : we;
  return `${they} speaks protocol ${inWords(theirs)}, and ${we} speaks ${inWords(ours)}: upgrade ${older}`;
}

function rangeOf({ protocolVersion: lowest, highestProtocol }: ProtocolsInHello): ProtocolRange {
  return { lowest, highest: Math.max(lowest, highestProtocol) };
}

function inWords({ lowest, highest }: ProtocolRange): string {
  return lowest === highest ? `${lowest}` : `${lowest} to ${highest}`;
}

/** The pace of idle sessions that this build offers. Many proxies close a connection that is silent for a minute. */
export const IDLE_HEARTBEAT_MS = 55_000;

/** The pace of an idle session with the sender of this hello. 0 for releases up to 0.3.0, which have none. */
export function commonIdlePace(theirs: { readonly idleHeartbeatMs?: number | undefined }): number {
  return Math.min(theirs.idleHeartbeatMs ?? 0, IDLE_HEARTBEAT_MS);
}

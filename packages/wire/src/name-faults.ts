/**
 * A dialer reports a failure as a sentence only. If it has found no address for a host name, it begins the sentence
 * with one of these.
 */
export const NAME_FAULTS = {
  silent: "DNS has not answered",
  unknown: "DNS does not know",
} as const;

type NameFault = keyof typeof NAME_FAULTS;

/** Undefined if the dialer has failed for another reason, or not at all. */
export function nameFaultIn(sentence: string | undefined): NameFault | undefined {
  const kinds = Object.keys(NAME_FAULTS) as NameFault[];
  return kinds.find((kind) => sentence?.startsWith(NAME_FAULTS[kind]));
}

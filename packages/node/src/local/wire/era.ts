import { type Era, FIRST_ERA } from "@coterie/versions";
import type { Era as WireEra } from "@coterie/wire";

/** The fields in which a message has two round numbers, each in two halves. */
type EraFields = Omit<WireEra, "$typeName" | "$unknown">;

const HIGH = 2 ** 32;

export function fieldsOfEra({ swept, collected }: Era): EraFields {
  if (swept < HIGH && collected < HIGH) return { swept, collected };
  return {
    swept: swept % HIGH,
    collected: collected % HIGH,
    sweptHigh: Math.floor(swept / HIGH),
    collectedHigh: Math.floor(collected / HIGH),
  };
}

/** Undefined if nothing was ever swept, as in most messages. */
export function eraToWire(era: Era | undefined): WireEra | undefined {
  if (era === undefined || era.swept === 0) return undefined;
  return { $typeName: "coterie.v1.Era", ...fieldsOfEra(era) };
}

/** The era as a field to spread into a message. */
export function eraField(era: Era | undefined): { readonly era?: WireEra } {
  const wire = eraToWire(era);
  return wire === undefined ? {} : { era: wire };
}

export function eraFromWire(era: EraFields | undefined): Era {
  if (era === undefined) return FIRST_ERA;
  const { swept, collected, sweptHigh = 0, collectedHigh = 0 } = era;
  return { swept: sweptHigh * HIGH + swept, collected: collectedHigh * HIGH + collected };
}

import { type Era, FIRST_ERA } from "@coterie/versions";
import type { Era as WireEra } from "@coterie/wire";

/** The fields in which a message has two round numbers, each in two halves. */
type EraFields = Omit<WireEra, "$typeName" | "$unknown">;

const HIGH = 2 ** 32;

export function fieldsOfEra({ swept, lastClosed }: Era): EraFields {
  if (swept < HIGH && lastClosed < HIGH) return { swept, lastClosed };
  return {
    swept: swept % HIGH,
    lastClosed: lastClosed % HIGH,
    sweptHigh: Math.floor(swept / HIGH),
    lastClosedHigh: Math.floor(lastClosed / HIGH),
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

/** Numbers that no round can have count as the first era, which is too old wherever that matters. */
export function eraFromWire(era: EraFields | undefined): Era {
  if (era === undefined) return FIRST_ERA;
  const { swept, lastClosed, sweptHigh = 0, lastClosedHigh = 0 } = era;
  if (Math.max(sweptHigh, lastClosedHigh) > Number.MAX_SAFE_INTEGER / HIGH) return FIRST_ERA;
  return { swept: sweptHigh * HIGH + swept, lastClosed: lastClosedHigh * HIGH + lastClosed };
}

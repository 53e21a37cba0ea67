import { create } from "@bufbuild/protobuf";
import { type Era, FIRST_ERA } from "@coterie/versions";
import { EraSchema, type Era as WireEra } from "@coterie/wire";

/** Undefined if nothing was ever swept, as in most messages. */
export function eraToWire(era: Era | undefined): WireEra | undefined {
  if (era === undefined || era.swept === 0) return undefined;
  return create(EraSchema, { swept: era.swept, collected: era.collected });
}

/** The era as a field to spread into a message. */
export function eraField(era: Era | undefined): { readonly era?: WireEra } {
  const wire = eraToWire(era);
  return wire === undefined ? {} : { era: wire };
}

export function eraFromWire(era: WireEra | undefined): Era {
  return era === undefined ? FIRST_ERA : { swept: era.swept, collected: era.collected };
}

import type { NodeId, Random } from "@coterie/core";
import { checkOptions, OPTION, type OptionRules } from "@coterie/core";
import { CONFIG_RULES, type SwimConfig } from "./config.ts";
import { isAddress, isMemberId, METADATA_BYTES_MAX } from "./member-record.ts";

/** The identity of this member, and options that differ from the defaults. */
export interface SwimOptions extends Partial<SwimConfig> {
  /** 1 to 64 printable ASCII characters without spaces. Stays the same over restarts and changes of address. */
  readonly id: NodeId;
  /** Where others reach this member: 1 to 128 printable ASCII characters, which the protocol does not interpret. */
  readonly address: string;
  /** The number of the last `persist` effect before this start. 0 on the first start. */
  readonly incarnation: number;
  /** Bytes of the application, at most 512, which every member hears. None by default. */
  readonly metadata?: Uint8Array;
  readonly random: Random;
}

// Programmers and operators set these options, so each refusal is a sentence.

const RULES: OptionRules<SwimOptions> = {
  id: OPTION.text,
  address: OPTION.text,
  incarnation: OPTION.number,
  metadata: OPTION.any,
  random: OPTION.withMethods("uint32"),
  ...CONFIG_RULES,
};

/** Checks the types of all options and the identity. */
export function checkSwimOptions(options: SwimOptions): void {
  checkOptions("Swim", options, RULES, ["id", "address", "random"]);
  const { id, address, incarnation, metadata } = options;
  demand(
    isMemberId(id),
    `"${id}" cannot be a member's id: use 1 to 64 characters of printable ASCII without spaces`,
  );
  demandAddress(address);
  demandMetadata(metadata ?? new Uint8Array());
  demand(Number.isSafeInteger(incarnation) && incarnation >= 0, "incarnation must be 0, 1, 2, …");
}

export function demand(holds: boolean, sentence: string): void {
  if (!holds) throw new RangeError(sentence);
}

export function demandAddress(address: string): void {
  demand(isAddress(address), `"${address}" cannot be a member's address`);
}

export function demandMetadata(metadata: Uint8Array): void {
  if (!ArrayBuffer.isView(metadata) || metadata.BYTES_PER_ELEMENT !== 1) {
    throw new TypeError(
      "metadata must be a Uint8Array. For text and other JSON, use Member of @coterie/swim/udp",
    );
  }
  demand(
    metadata.length <= METADATA_BYTES_MAX,
    `metadata is limited to ${METADATA_BYTES_MAX} bytes, and this has ${metadata.length}`,
  );
}

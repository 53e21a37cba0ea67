import { create, type ExplainedValue, ExplainedValueSchema, type Sibling } from "@coterie/wire";

/** With this much for each replica, the answer of a key with many replicas still fits into a message. */
const BYTES_MAX = 65_536;

/** The beginnings of the values of one replica. They share `bytesMax` evenly. */
export function explainedValues(siblings: readonly Sibling[], bytesMax: number): ExplainedValue[] {
  const each = Math.floor(Math.min(bytesMax, BYTES_MAX) / siblings.length);
  return siblings.map((sibling) =>
    create(ExplainedValueSchema, {
      beginning: { ...sibling, value: sibling.value.subarray(0, each) },
      bytes: sibling.value.length,
    }),
  );
}

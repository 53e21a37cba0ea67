import type { NodeId } from "@coterie/core";

/** What goes wrong in one machine. These faults have their own random stream. */
export const MACHINE_FAULT_KINDS = ["syncError", "clockLeap"] as const;

export type MachineFaultKind = (typeof MACHINE_FAULT_KINDS)[number];

export type MachineFault =
  /** The next commit is written, but its sync fails. */
  | {
      readonly kind: "syncError";
      readonly node: NodeId;
      /** The next start finds what was written, unless a later commit has overwritten it. */
      readonly comesBack: boolean;
      /** Milliseconds from the failure until the process crashes. Undefined if it does not crash. */
      readonly crashMs: number | undefined;
      readonly downMs: number;
    }
  /** Clocks are hours wrong for a while: one of them, or all together, as after a wrong answer of a time server. */
  | {
      readonly kind: "clockLeap";
      readonly nodes: readonly NodeId[];
      readonly byMs: number;
      readonly forMs: number;
    };

export function isMachineFault(fault: { readonly kind: string }): fault is MachineFault {
  return (MACHINE_FAULT_KINDS as readonly string[]).includes(fault.kind);
}

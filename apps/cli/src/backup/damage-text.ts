import type { Damage, Flaw } from "@coterie/backup";
import { visible } from "../shared/output/visible.ts";
import { timeOfMark } from "./moments-text.ts";
/** What follows the name of a file. */
export function damageInWords(damage: Damage): string {
  switch (damage.type) {
    case "missing":
      return "is missing";
    case "checksum":
      return "is damaged: its SHA-256 is not the one that it had when it was written";
    case "malformed":
      return `is damaged: ${damage.detail}`;
    case "unreadable":
      return `cannot be read now: ${damage.detail}`;
  }
}

export function flawInWords(flaw: Flaw): string {
  switch (flaw.type) {
    case "file":
      return `${visible(flaw.path)} ${damageInWords(flaw.damage)}`;
    case "step": {
      const until = flaw.endsAt ? `, so it ends at ${timeOfMark(flaw.endsAt)}` : "";
      return `${visible(flaw.path)} lacks a whole file with step ${flaw.step} of its log${until}`;
    }
    case "base":
      return `${visible(flaw.path)} lacks a whole base`;
  }
}

export function damagesOf(flaws: readonly Flaw[]): Damage[] {
  return flaws.flatMap((flaw) => (flaw.type === "file" ? flaw.damage : []));
}

export function mayBeWhole(damages: readonly Damage[]): boolean {
  return damages.length > 0 && damages.every(({ type }) => type === "unreadable");
}

export function cureFor(damages: readonly Damage[]): string {
  return mayBeWhole(damages)
    ? "Check the disk or the share and its permissions, and try again. If that does not help, use another copy of the backup"
    : "Use another copy of the backup";
}

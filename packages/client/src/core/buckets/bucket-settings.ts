// The settings of a bucket, one row for each. The SDK takes, checks, compares and reports settings by this table.
import type { Bucket as WireBucket } from "@coterie/wire";
import { checkName, checkReplicas, checkTtl, refuse } from "../option-checks.ts";
import type { BucketDefinition } from "./bucket-options.ts";

export type SettingName = keyof BucketDefinition;

interface Setting<Name extends SettingName> {
  /** Whether `Store.alterBucket` can change it. */
  readonly canChange: boolean;
  /** Throws a `CoterieError` that calls the value `name`. Zero stands for the default. */
  check(name: string, value: NonNullable<BucketDefinition[Name]>): void;
  /** Why a linearizable bucket cannot have it. */
  readonly notLinearizable?: string;
}

const QUORUM = {
  canChange: true,
  check: checkReplicas,
  notLinearizable: "each call needs a majority",
};

export const SETTINGS: { readonly [Name in SettingName]-?: Setting<Name> } = {
  n: { canChange: false, check: checkReplicas },
  r: QUORUM,
  w: QUORUM,
  ttlMs: {
    canChange: true,
    check: (name, value) => value === 0 || checkTtl(name, value),
    notLinearizable: "each put says when its value expires",
  },
  home: {
    canChange: false,
    check: (name, value) => checkName(name, value, 'the name of a region, or "all"'),
  },
};

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

/** Checks the values of a definition. Throws a `CoterieError`. */
export function checkDefinition(definition: BucketDefinition, prefix = "definition."): void {
  for (const name of SETTING_NAMES) {
    const setting: Setting<SettingName> = SETTINGS[name];
    if (definition[name] !== undefined) setting.check(prefix + name, definition[name]);
  }
}

/** Refuses the settings that a linearizable bucket does not have. */
export function checkLinearizableDefinition(definition: BucketDefinition = {}): void {
  for (const name of SETTING_NAMES) {
    const why = SETTINGS[name].notLinearizable;
    if (why !== undefined && definition[name])
      refuse(`definition.${name}`, definition[name], `left out: in a linearizable bucket, ${why}`);
  }
}

/** The settings that a definition asks for, and that the bucket does not have. */
export function differences(known: WireBucket, wanted: BucketDefinition): SettingName[] {
  return SETTING_NAMES.filter((name) => wanted[name] && wanted[name] !== known[name]);
}

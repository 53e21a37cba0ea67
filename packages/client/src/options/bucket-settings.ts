// The settings of a bucket, one row for each. The SDK takes, checks, compares and reports settings by this table.
import type { Bucket as WireBucket } from "@coterie/wire";
import type { AlterBucketOptions, BucketDefinition } from "./bucket-options.ts";
import type { Indexes } from "./index-types.ts";
import { checkIdentifier, checkName, checkReplicas, checkTtl, refuse } from "./option-checks.ts";

/** All that a program can say of a bucket when it opens it, besides its mode. */
export interface Settings extends BucketDefinition {
  readonly indexes?: Indexes | undefined;
}

export type SettingName = keyof Settings;

interface Setting<Name extends SettingName> {
  /** Whether `Store.alterBucket` takes a new value for it. */
  readonly canChange: Name extends keyof AlterBucketOptions ? true : false;
  /** Throws a `CoterieError` that calls the value `name`. Zero stands for the default. */
  check(name: string, value: NonNullable<Settings[Name]>): void;
  /** Why a linearizable bucket cannot have it. */
  readonly notLinearizable?: string;
  /** A bucket may have another value than a program names. */
  readonly mayDiffer?: true;
}

const QUORUM = {
  canChange: true,
  check: checkReplicas,
  notLinearizable: "each call needs a majority",
} as const;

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
  indexes: { canChange: false, check: checkIndexes, mayDiffer: true },
};

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

/** Checks the values of a definition. Throws a `CoterieError`. */
export function checkDefinition(definition: Settings, prefix = "definition."): void {
  for (const name of SETTING_NAMES) {
    const setting: Setting<SettingName> = SETTINGS[name];
    if (definition[name] !== undefined) setting.check(prefix + name, definition[name]);
  }
}

/** Refuses the settings that a linearizable bucket does not have. */
export function checkLinearizableDefinition(definition: Settings = {}): void {
  for (const name of SETTING_NAMES) {
    const why = SETTINGS[name].notLinearizable;
    if (why !== undefined && definition[name])
      refuse(`definition.${name}`, definition[name], `left out: in a linearizable bucket, ${why}`);
  }
}

/** The settings that a definition asks for, and that the bucket does not have. */
export function differences(known: WireBucket, wanted: Settings): SettingName[] {
  return SETTING_NAMES.filter(
    (name) => !SETTINGS[name].mayDiffer && wanted[name] && wanted[name] !== known[name],
  );
}

/** Checks the form of indexes. The nodes check their limits. */
export function checkIndexes(option: string, indexes: Indexes): void {
  if (typeof indexes !== "object" || indexes === null || Array.isArray(indexes))
    refuse(
      option,
      indexes,
      'an object with the fields of each index, such as { byEmail: ["email"] }',
    );
  for (const [name, fields] of Object.entries(indexes)) {
    checkIdentifier("the name of an index", name);
    const isList = Array.isArray(fields) && fields.every((field) => typeof field === "string");
    if (!isList || fields.length === 0)
      refuse(`${option}.${name}`, fields, 'a list of the names of fields, such as ["email"]');
  }
}

export function indexesToWire(indexes: Indexes = {}): { name: string; fields: string[] }[] {
  return Object.entries(indexes).map(([name, fields]) => ({ name, fields: [...fields] }));
}

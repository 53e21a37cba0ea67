import { type NodeSetting, nodeSettingsSchema } from "./node-settings.ts";

export type SettingKind = "boolean" | "number" | "text" | "addresses" | "owners";

/** What command lines, environments and help texts need to know about one setting. */
export interface Setting {
  readonly name: NodeSetting;
  readonly kind: SettingKind;
  /** The environment variable that sets it. */
  readonly variable: string;
  readonly description: string;
  /** Undefined if there is no default or it is an empty list. */
  readonly defaultText: string | undefined;
}

/** Lists have a form of their own in flags and variables. */
const LISTS: Readonly<Partial<Record<NodeSetting, SettingKind>>> = {
  join: "addresses",
  owners: "owners",
};

/** The kind of a setting, as its schema says it below defaults and other wrappers. */
function kindOf(name: NodeSetting): SettingKind {
  let { def }: { def: { readonly type: string; readonly innerType?: unknown } } =
    nodeSettingsSchema.shape[name];
  while (def.innerType !== undefined) ({ def } = def.innerType as { def: typeof def });
  return LISTS[name] ?? (def.type === "number" || def.type === "boolean" ? def.type : "text");
}

/** All settings, in the order of the schema. */
export const settings: readonly Setting[] = (
  Object.keys(nodeSettingsSchema.shape) as NodeSetting[]
).map((name) => {
  const schema = nodeSettingsSchema.shape[name];
  const { data } = schema.safeParse(undefined);
  const none = data === undefined || data === false || (Array.isArray(data) && data.length === 0);
  return {
    name,
    kind: kindOf(name),
    variable: `COTERIE_${name.toUpperCase().replaceAll("-", "_")}`,
    description: schema.description ?? "",
    defaultText: none ? undefined : String(data),
  };
});

/**
 * Turns the text of a flag or variable into the type that the schema checks. If it is no number, it stays a text, which
 * the schema refuses.
 */
export function parseSetting(kind: SettingKind, text: string): unknown {
  switch (kind) {
    case "text":
      return text;
    case "number":
      return /^\d+$/.test(text) ? Number(text) : text;
    case "boolean":
      return parseBoolean(text);
    case "addresses":
      return list(text);
    case "owners":
      return list(text).map(parseOwner);
  }
}

function list(text: string): string[] {
  return text
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

function parseBoolean(text: string): unknown {
  if (/^(1|true|yes|on)$/i.test(text)) return true;
  return /^(0|false|no|off|)$/i.test(text) ? false : text;
}

/** ID[/CELL][@REGION][:WEIGHT[:ZONE]] */
export function parseOwner(text: string): unknown {
  const [name = "", weight, ...zone] = text.split(":");
  const [inRegion = "", ...region] = name.split("@");
  const [id, ...cell] = inRegion.split("/");
  return {
    id,
    ...(weight === undefined || weight === "" ? {} : { weight: parseSetting("number", weight) }),
    ...(zone.length === 0 ? {} : { zone: zone.join(":") }),
    ...(region.length === 0 ? {} : { region: region.join("@") }),
    ...(cell.length === 0 ? {} : { cell: cell.join("/") }),
  };
}

export {
  type ConfigLayers,
  isOpenToAll,
  type Origin,
  type ResolvedConfig,
  resolveConfig,
} from "./layered-config.ts";
export {
  type NodeSetting,
  type NodeSettings,
  nodeSettingsSchema,
} from "./node-settings.ts";
export { type Setting, type SettingKind, settings } from "./setting.ts";

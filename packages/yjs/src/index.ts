export { CoterieProvider, type CoterieProviderOptions } from "./coterie-provider.ts";

export { type DrainReport, HintDrainer } from "./hint-drainer.ts";
export type { Delivery, Hint, HintSlice } from "./ports.ts";

export { Gateway, type GatewayOptions } from "./gateway.ts";
export { callerTracer } from "./traces.ts";

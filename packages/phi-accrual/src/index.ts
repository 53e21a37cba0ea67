export { FailureDetector, type FailureDetectorOptions } from "./failure-detector.ts";
export { PeerMonitor, type PeerMonitorOptions } from "./peer-monitor.ts";
export { PhiAccrual, type PhiAccrualOptions } from "./phi-accrual.ts";

export { FailureDetector, type FailureDetectorOptions } from "./failure-detector.ts";
export { PhiAccrual, type PhiAccrualOptions } from "./phi-accrual.ts";

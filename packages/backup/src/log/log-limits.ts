/** The sizes of a log. Simulations choose small ones, so that short runs reach every rule. */
export interface LogLimits {
  /** Rows are written without a mark when they take this much memory. */
  readonly stepBytes: number;
  /** This many files of about the same number of steps become one, and once more this many of those. */
  readonly mergedFiles: number;
  /** A larger catalog is stored in the compact form. A bucket takes about 160 bytes. */
  readonly wholeCatalogBytes: number;
  /** Retention believes a time of the nodes only after this many further steps. They take about an hour. */
  readonly steadySteps: number;
}

export const LOG_LIMITS: LogLimits = {
  stepBytes: 16 << 20,
  mergedFiles: 64,
  wholeCatalogBytes: 16 << 10,
  steadySteps: 1_200,
};

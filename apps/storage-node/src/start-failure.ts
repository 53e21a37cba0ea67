/** Why a node did not start or cannot continue, as a sentence for the operator. */
export class StartFailure extends Error {
  override readonly name = "StartFailure";
  /**
   * `usage`: the operator must start it with other settings. `failed`: the same start works once the cause has passed
   * or is repaired. `refused`: the cluster does not let this node in, and a restart changes nothing.
   */
  readonly kind: "usage" | "failed" | "refused";

  constructor(kind: StartFailure["kind"], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

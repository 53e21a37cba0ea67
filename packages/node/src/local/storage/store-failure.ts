/**
 * The disk or a shard does not do what the node needs. Thrown while a node starts or changes its own state, never by a
 * client's request.
 */
export class StoreFailure extends Error {
  override readonly name = "StoreFailure";
}

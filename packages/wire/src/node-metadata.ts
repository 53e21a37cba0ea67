/** The metadata of a unary call that names the node which is to answer. Any other node relays the call. */
export const NODE_METADATA = "coterie-node";

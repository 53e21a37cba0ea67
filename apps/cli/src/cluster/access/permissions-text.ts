import { nodesInWords } from "@coterie/core";

/** What follows if some nodes have not heard of new permissions yet. */
export function unheardInWords(nodes: readonly string[]): string {
  return `${nodesInWords(nodes)} did not answer, and will hear of it when back. Until then the earlier permissions count there`;
}

/** For those who give permissions over a connection without TLS. */
export const PERMISSIONS_NEED_TLS =
  "permissions count only with TLS. Once there are users, a node that other machines reach does not start without it, unless it has --ignore-users";

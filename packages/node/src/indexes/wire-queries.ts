import { Error_Code } from "@coterie/wire";
import type { Answering } from "../core/feature.ts";
import { failure } from "../wire/failure.ts";

/** Answers queries of indexes. */
export function wireQueries(): Answering<"readIndex"> {
  return { answers: { readIndex: () => failure(Error_Code.INVALID, "this node has no indexes") } };
}

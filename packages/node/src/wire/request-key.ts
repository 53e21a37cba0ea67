/** A key, with its group if it has one. */
export interface RequestKey {
  readonly key: Uint8Array;
  readonly group?: Uint8Array | undefined;
}

/** The fields by which a request names its key. */
export interface KeyFields {
  readonly key: Uint8Array;
  readonly groupedKey?: RequestKey | undefined;
}

export function keyOf(request: KeyFields): RequestKey {
  return request.groupedKey ?? request;
}

/** The bytes under which a row is stored: the token of a key, its bucket, and the key. */
export type RowKey = Uint8Array;

/** V8 flags for the tests of all packages, also with planted bugs. They save time, and change no result. */
export const TEST_FLAGS: readonly string[] = [
  "--min-semi-space-size=32",
  "--max-semi-space-size=64",
];

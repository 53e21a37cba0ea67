type FlagValue = string | number | true | undefined;

/** The flag of an option: `--each-region` for `eachRegion`. */
export function flagOf(option: string): string {
  return `--${option.replace(/[A-Z]/g, "-$&").toLowerCase()}`;
}

/** Options as the words of a command line. A list repeats its flag. */
export function flagWords(options: Record<string, FlagValue | readonly string[]>): string[] {
  return Object.entries(options).flatMap(([name, given]) =>
    [given ?? []]
      .flat()
      .flatMap((value) => (value === true ? flagOf(name) : [flagOf(name), String(value)])),
  );
}

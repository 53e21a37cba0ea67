// The scripts of package.json run this file first. They go on with `exec`, so that the signals which npm gets reach our
// program and not a shell. On Windows, npm runs them with cmd.exe, which has no `exec`.
if (process.platform === "win32") {
  console.error(
    "coterie: on Windows, Coterie runs inside WSL (`wsl --install`). Install Node there, clone the repository into " +
      "your Linux home directory, and run the same command again.",
  );
  process.exitCode = 1;
}

import pino from "pino";

const BACKLOG_BYTES_MAX = 1 << 20;
const RETRY_MS = 1_000;

/**
 * Returns a function that writes a log line at once. A node must serve without its log. So lines wait in memory while
 * the disk is full or the reader of a pipe does not read. Beyond a limit they are dropped, and `report` makes the line
 * that says how many.
 */
export function logOutput(fd: number, report: (dropped: number) => string): (line: string) => void {
  const output = pino.destination({
    dest: fd,
    sync: true,
    maxLength: BACKLOG_BYTES_MAX,
    retryEAGAIN: () => false,
  });
  let dropped = 0;
  let retry: NodeJS.Timeout | undefined;
  const catchUp = (): void => {
    retry = undefined;
    // An empty text fits into a full backlog, and makes the library write what waits.
    output.write("");
    if (retry === undefined && dropped > 0) output.write(report(dropped));
    if (retry === undefined) dropped = 0;
  };
  const retryLater = (): void => {
    retry ??= setTimeout(catchUp, RETRY_MS).unref();
  };
  output.on("error", retryLater).on("drop", () => {
    dropped++;
    retryLater();
  });
  return (line) => void output.write(line);
}

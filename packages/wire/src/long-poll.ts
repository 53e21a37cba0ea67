/** Whether a client's request may wait for a change. Then it is idle, and its duration says nothing of a node. */
export function isLongPoll(request: object | undefined): boolean {
  const asked: { readonly wait?: object; readonly waitMs?: number } | undefined = request;
  return asked?.wait !== undefined || (asked?.waitMs ?? 0) > 0;
}

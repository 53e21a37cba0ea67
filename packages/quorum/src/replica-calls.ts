// A coordinator calls replicas with listeners, so that the usual request makes no promise.

/** Hears the reply to a call. It must not throw. */
export type Listener<Reply> = (reply: Reply) => void;

/** Passes on what a promise settles with. A rejection counts as a reply that was lost. */
export function listenTo<Reply>(
  reply: Promise<Reply>,
  listener: Listener<NoInfer<Reply> | { readonly type: "lost"; readonly reason: string }>,
): undefined {
  reply.then(listener, (error) => listener({ type: "lost", reason: String(error) }));
}

/** The promise of a read that either returns its reply at once, or calls its listener later. */
export function replyOf<Reply>(
  read: (onRead: Listener<Reply>) => Reply | undefined,
): Promise<Reply> {
  return new Promise((resolve) => {
    const known = read(resolve);
    if (known !== undefined) resolve(known);
  });
}

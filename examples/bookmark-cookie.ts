// Two web servers read with R=1. A bookmark in a cookie lets a visitor see their own comment on both.
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type Bookmark, connect, type Store, set } from "@coterie/client";
import express, { type Request, type Response } from "express";

const COOKIE = { httpOnly: true, sameSite: "lax", maxAge: 15 * 60_000 } as const;

function seenCookies(req: Request): { name: string; text: string }[] {
  const found = (req.headers.cookie ?? "").matchAll(/(?:^|; )(seen-[\w-]+)=([^;]*)/g);
  return [...found].map(([, name, text]) => ({ name: name!, text: text! }));
}

function bookmarkOf(store: Store, req: Request): Bookmark {
  const bookmark = store.bookmark();
  for (const { text } of seenCookies(req)) {
    try {
      bookmark.merge(text);
    } catch {
      // A damaged cookie must not lock its owner out.
    }
  }
  return bookmark;
}

/**
 * Of two answers that set one cookie, the slower one wins, even if its bookmark is older. So each write sets a cookie
 * with a new name, and clears only those that its bookmark includes.
 */
function remember(bookmark: Bookmark, req: Request, res: Response): void {
  for (const { name } of seenCookies(req)) res.clearCookie(name);
  res.cookie(`seen-${crypto.randomUUID()}`, bookmark.toString(), COOKIE);
}

async function serve(store: Store): Promise<Server> {
  const comments = store.bucket("post-comments", { type: set<string>() });
  const app = express();
  app.post("/:post", express.text(), async (req, res) => {
    const bookmark = bookmarkOf(store, req);
    await comments.add(req.params.post, req.body, { bookmark });
    remember(bookmark, req, res);
    res.send("saved");
  });
  app.get("/:post", async (req, res) => {
    const bookmark = bookmarkOf(store, req);
    const read = await comments.get(req.params.post, { r: 1, bookmark, ifBehind: "return" });
    const notice = read.behind ? ["(Some comments are still on their way.)"] : [];
    res.json([...read.value, ...notice]);
  });
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}

await using oneStore = await connect();
await using otherStore = await connect();
await using one = await serve(oneStore);
await using other = await serve(otherStore);
const postAt = (server: Server): string =>
  `http://127.0.0.1:${(server.address() as AddressInfo).port}/hello`;

const jar = new Map<string, string>();
const cookies = (): string => [...jar].map((pair) => pair.join("=")).join("; ");

/** Plays the browser. */
async function visit(server: Server, request: RequestInit = {}): Promise<string> {
  const response = await fetch(postAt(server), { ...request, headers: { cookie: cookies() } });
  for (const line of response.headers.getSetCookie()) {
    const [name = "", text] = line.split(/[=;]/);
    if (text) jar.set(name, text);
    else jar.delete(name);
  }
  return response.text();
}

const post = (body: string): Promise<string> => visit(one, { method: "POST", body });
await Promise.all([visit(other), post("First!"), post("Second!")]);
console.log(`cookies after a read and two writes at once: ${jar.size}`);
await post("Third!");
console.log(`cookies after the next write: ${jar.size}`);
console.log(`the other server: ${await visit(other)}`);
const damaged = await fetch(postAt(other), { headers: { cookie: cookies().slice(0, -3) } });
console.log(`with a damaged cookie: ${damaged.status}`);

// Two web servers read with R=1. A bookmark in a cookie lets a visitor see their own comment on both.
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { type Bookmark, connect, type Store, set } from "@coterie/client";
import express, { type Request } from "express";

const COOKIE = { httpOnly: true, sameSite: "lax", maxAge: 15 * 60_000 } as const;

function bookmarkOf(store: Store, req: Request): Bookmark {
  try {
    return store.bookmark(/(?:^|; )seen=([^;]*)/.exec(req.headers.cookie ?? "")?.[1]);
  } catch {
    return store.bookmark(); // A damaged cookie must not lock its owner out.
  }
}

async function serve(store: Store): Promise<Server> {
  const comments = store.bucket("post-comments", { type: set<string>() });
  const app = express();
  app.post("/:post", express.text(), async (req, res) => {
    const bookmark = bookmarkOf(store, req);
    await comments.add(req.params.post, req.body, { bookmark });
    res.cookie("seen", bookmark.toString(), COOKIE).send("saved");
  });
  app.get("/:post", async (req, res) => {
    const bookmark = bookmarkOf(store, req);
    const read = await comments.get(req.params.post, { r: 1, bookmark, ifBehind: "return" });
    const notice = read.behind ? ["(Some comments are still on their way.)"] : [];
    res.cookie("seen", bookmark.toString(), COOKIE).json([...read.value, ...notice]);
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

const saved = await fetch(postAt(one), { method: "POST", body: "First!" });
console.log(await saved.text());
const cookie = saved.headers.get("set-cookie")!.split(";")[0]!;
const page = await fetch(postAt(other), { headers: { cookie } });
console.log(`the other server: ${await page.text()}`);
const damaged = await fetch(postAt(other), { headers: { cookie: cookie.slice(0, -3) } });
console.log(`with a damaged cookie: ${damaged.status}`);

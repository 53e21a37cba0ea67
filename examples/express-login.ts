// An Express app whose sessions are in Coterie, and a visitor who logs in and out.
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect } from "@coterie/client";
import { CoterieSessionStore } from "@coterie/express-session";
import express from "express";
import session from "express-session";

declare module "express-session" {
  interface SessionData {
    user: string;
  }
}

await using store = await connect();
const app = express();
app.use(
  session({
    store: new CoterieSessionStore(store),
    secret: crypto.randomUUID(), // Real servers share one secret.
    cookie: { maxAge: 30 * 60_000 },
    rolling: true, // Each request extends the cookie, too.
    resave: false,
    saveUninitialized: false,
  }),
);
app.post("/login", (req, res, next) => {
  // A real app checks a password first. The session gets a new id, because others may know the old one.
  req.session.regenerate((error) => {
    if (error) return next(error);
    req.session.user = "ada";
    res.send("welcome");
  });
});
app.get("/me", (req, res) => res.send(req.session.user ?? "nobody"));
app.post("/logout", (req, res, next) => {
  req.session.destroy((error) => (error ? next(error) : res.send("bye")));
});
const server = app.listen(0, "127.0.0.1");
await once(server, "listening");

let cookie = "";
async function visit(method: string, path: string): Promise<void> {
  const { port } = server.address() as AddressInfo;
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers: { cookie } });
  cookie = response.headers.get("set-cookie")?.split(";")[0] ?? cookie;
  console.log(`${path}: ${await response.text()}`);
}

await visit("POST", "/login");
await visit("GET", "/me");
await visit("POST", "/logout");
await visit("GET", "/me");
server.close();

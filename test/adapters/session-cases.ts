import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import type { Store } from "@coterie/client";
import { CoterieSessionStore } from "@coterie/express-session";
import express, { type Request } from "express";
import session from "express-session";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";

declare module "express-session" {
  interface SessionData {
    user: string;
  }
}

const DAY_MS = 86_400_000;
type Handler = (req: Request) => unknown;

const call = (req: Request, method: "save" | "destroy" | "regenerate") =>
  promisify(req.session[method]).call(req.session);
const setUser = (user: string) => (req: Request) => Object.assign(req.session, { user });

/** Starts an app. Each `visit` is an HTTP request, which runs the handler and answers with the session's user. */
async function startApp(store: Store, bucket = "web") {
  const sessions = new CoterieSessionStore(store, { bucket });
  const handlers: Handler[] = [];
  const server = express()
    .use(session({ store: sessions, secret: "test", resave: false, saveUninitialized: false }))
    .get("/login", (req, res) => {
      req.session.user = "ada";
      res.redirect("/");
    })
    .get("/:handler", async (req, res) => {
      await handlers[Number(req.params.handler)]!(req);
      res.json({ id: req.sessionID, user: req.session?.user });
    })
    .listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  async function visit(cookie: string, handler: Handler = () => {}) {
    const url = `http://127.0.0.1:${port}/${handlers.push(handler) - 1}`;
    const response = await fetch(url, { headers: { cookie } });
    if (!response.ok) throw new Error(await response.text());
    const body = (await response.json()) as { id: string; user?: string };
    return { ...body, cookie: response.headers.get("set-cookie")?.split(";")[0] ?? cookie };
  }
  return { sessions, visit, port };
}

export function sessionCases(shared: () => [Store, Store]): void {
  let store: Store;
  let otherStore: Store;
  beforeAll(() => {
    [store, otherStore] = shared();
  });

  const stored = async (key: string) => (await store.rawBucket("web").get(key)).siblings[0]!;

  test("a request extends its session, and keeps what another one has saved meanwhile", async () => {
    const [here, there] = [await startApp(store), await startApp(otherStore)];
    const { cookie, id } = await here.visit("", setUser("ada"));
    expect(((await stored(`data/${id}`)).expiresAtMs! - Date.now()) / DAY_MS).toBeCloseTo(1);
    await here.visit(cookie, async (req) => {
      await there.visit(cookie, setUser("bob"));
      req.session.cookie.maxAge = 3 * DAY_MS;
    });
    for (const key of [`live/${id}`, `data/${id}`]) {
      expect(((await stored(key)).expiresAtMs! - Date.now()) / DAY_MS).toBeCloseTo(3);
    }
    expect((await here.visit(cookie)).user).toBe("bob");
  });

  test("a session whose cookie ends in the year 9999 is stored", async () => {
    const { visit } = await startApp(store);
    const expires = new Date("9999-12-31");
    const { cookie } = await visit("", (req) =>
      Object.assign(setUser("ada")(req).cookie, { expires }),
    );
    expect((await visit(cookie)).user).toBe("ada");
  });

  test.each([200, 0])("an idle session ends after a maxAge of %i ms", async (maxAge) => {
    const { visit, sessions } = await startApp(store);
    const { cookie, id } = await visit("", setUser("ada"));
    await visit(cookie, (req) => Object.assign(setUser("bob")(req).cookie, { maxAge }));
    await eventually(async () =>
      expect(await promisify(sessions.get).call(sessions, id)).toBeNull(),
    );
    expect((await visit(cookie)).user).toBeUndefined();
  });

  test("a session that has outlived the date of its stored cookie can be saved", async () => {
    const { visit, sessions } = await startApp(store);
    const { cookie, id } = await visit("", setUser("ada"));
    const touched = { user: "ada", cookie: { originalMaxAge: DAY_MS, expires: new Date(0) } };
    await promisify(sessions.set).call(sessions, id, touched);
    await visit(cookie, (req) => call(req, "save"));
    expect((await visit(cookie)).user).toBe("ada");
  });

  const lateHandlers: Record<string, Handler> = {
    touches: () => {},
    changes: setUser("bob"),
    saves: (req) => call(req, "save"),
  };
  for (const logout of ["destroy", "regenerate"] as const) {
    test.each(Object.entries(lateHandlers))(
      `${logout} holds if a running request %s the session`,
      async (_, late) => {
        const [here, there] = [await startApp(store), await startApp(otherStore)];
        const { cookie, id } = await here.visit("", setUser("ada"));
        const slow = await here.visit(cookie, async (req) => {
          await there.visit(cookie, (other) => call(other, logout));
          await late(req);
        });
        expect(slow.id).toBe(id);
        for (const app of [here, there]) expect((await app.visit(cookie)).user).toBeUndefined();
        expect(await stored(`data/${id}`)).toBeUndefined();
      },
    );
  }

  test("a logout holds against saves at the same moment", async () => {
    const [here, there] = [await startApp(store), await startApp(otherStore)];
    for (let round = 0; round < 5; round++) {
      const { cookie } = await here.visit("", setUser("ada"));
      const saves = ["b", "c", "d"].map((user) => here.visit(cookie, setUser(user)));
      await Promise.all([...saves, there.visit(cookie, (req) => call(req, "destroy"))]);
      expect((await here.visit(cookie)).user).toBeUndefined();
    }
  });

  test("sessions can be listed, counted and cleared", async () => {
    const { visit, sessions } = await startApp(store, "listed");
    const { cookie, id } = await visit("", setUser("ada"));
    expect(await promisify(sessions.all).call(sessions)).toMatchObject({ [id]: { user: "ada" } });
    expect(await promisify(sessions.length).call(sessions)).toBe(1);
    await promisify(sessions.clear).call(sessions);
    expect((await visit(cookie)).user).toBeUndefined();
  });

  test("a session that is too large is refused, and the stored one stays", async () => {
    const { visit } = await startApp(store);
    const { cookie } = await visit("", setUser("ada"));
    await visit(cookie, async (req) => {
      setUser("x".repeat(2 ** 20))(req);
      await expect(call(req, "save")).rejects.toMatchObject({ code: "INVALID" });
    });
    expect((await visit(cookie)).user).toBe("ada");
  });

  test("the headers of a redirect leave when the session is stored", async () => {
    // The first save also creates the bucket, so it takes many round trips.
    const { port, sessions } = await startApp(store, "redirected");
    const events: string[] = [];
    const set = sessions.set.bind(sessions);
    sessions.set = (id, data, callback) =>
      set(id, data, (error) => {
        events.push("saved");
        callback?.(error);
      });
    const response = await fetch(`http://127.0.0.1:${port}/login`, { redirect: "manual" });
    events.push("headers");
    await response.text();
    expect(events).toEqual(["saved", "headers"]);
  });

  test("a load or a logout follows a save that is not awaited", async () => {
    const sessions = new CoterieSessionStore(store);
    const data = () => ({ user: "ada", cookie: { originalMaxAge: DAY_MS } });
    const get = promisify(sessions.get).bind(sessions);
    sessions.set("loaded", data());
    expect(await get("loaded")).toMatchObject({ user: "ada" });
    const saved = promisify(sessions.set).call(sessions, "ended", data());
    await Promise.all([saved, promisify(sessions.destroy).call(sessions, "ended")]);
    expect(await get("ended")).toBeNull();
  });
}

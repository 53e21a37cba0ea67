import { render } from "preact";
import { App } from "./app.tsx";
import { cluster } from "./console.ts";

const root = document.getElementById("console")!;
root.replaceChildren();
render(<App />, root);
void cluster.watch();
// A new secret means a new command, with a history of its own. Browsers do not load the page again for it.
addEventListener("hashchange", () => location.reload());

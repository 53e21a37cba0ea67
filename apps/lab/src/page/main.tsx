import "./failure.ts";
import { render } from "preact";
import { App } from "./app.tsx";
import { lab } from "./lab.ts";

const root = document.getElementById("lab")!;
root.replaceChildren();
render(<App />, root);
void lab.open(location.hash);
// Back, Forward, and addresses that are pasted while the page is open.
addEventListener("popstate", () => void lab.open(location.hash));

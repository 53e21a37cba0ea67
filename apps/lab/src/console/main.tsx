import { QueryClient, QueryClientProvider } from "@tanstack/preact-query";
import { render } from "preact";
import { App } from "./app.tsx";
import { takeSecret } from "./ask.ts";

void takeSecret().then(() => {
  const root = document.getElementById("console")!;
  root.replaceChildren();
  render(
    <QueryClientProvider client={new QueryClient()}>
      <App />
    </QueryClientProvider>,
    root,
  );
});

import { type ConsoleAddress, go, place } from "./address.ts";
import type { ClusterLook } from "./cluster-look.ts";
import { cluster } from "./console.ts";
import { Buckets } from "./data/buckets.tsx";
import { Data } from "./data/data.tsx";
import { Changes, Health } from "./health.tsx";
import { Nodes } from "./nodes.tsx";
import { HotKeys } from "./overview/hot-keys.tsx";
import { NodeTable } from "./overview/node-table.tsx";
import { Plots } from "./overview/plots.tsx";
import { Ring } from "./overview/ring.tsx";
import { TextTable } from "./overview/text-table.tsx";

const TABS = { Overview, Nodes, Data };

/** A real cluster: what needs attention, and below it one tab. */
export function App() {
  const look = cluster.look.value;
  const failure = cluster.failure.value;
  const Tab = TABS[place.value.tab];
  return (
    <>
      <header>
        <p class="brand">
          <b>Coterie</b>
        </p>
        <nav class="tabs" aria-label="Tabs">
          {(Object.keys(TABS) as ConsoleAddress["tab"][]).map((tab) => (
            <button
              type="button"
              key={tab}
              aria-current={tab === place.value.tab}
              onClick={() => go({ tab })}
            >
              {tab}
            </button>
          ))}
        </nav>
      </header>
      {look === undefined ? (
        <main>
          <p role="status">{failure || "The nodes are being asked."}</p>
        </main>
      ) : (
        <main class={failure === "" ? "" : "old"}>
          <Health look={look} failure={failure} />
          <Tab look={look} />
        </main>
      )}
    </>
  );
}

function Overview({ look }: { look: ClusterLook }) {
  return (
    <>
      <Plots look={look} />
      <div class="columns third">
        <div class="columns">
          {look.placements?.map((each) => (
            <Ring key={each.region} look={look} placement={each} />
          ))}
        </div>
        <div class="columns">
          {look.regions && <TextTable title="Regions" {...look.regions} />}
          <NodeTable look={look} />
          <Buckets buckets={look.buckets} />
        </div>
      </div>
      {look.consumers && <TextTable title="Consumers" {...look.consumers} />}
      {look.top !== undefined && <HotKeys top={look.top} />}
      <Changes />
    </>
  );
}

import { hashOf, place, TABS } from "./address.ts";
import type { ClusterLook } from "./cluster-look.ts";
import { useCluster } from "./console.ts";
import { Buckets } from "./data/buckets.tsx";
import { Data } from "./data/data.tsx";
import { Changes, Health } from "./health.tsx";
import { Nodes } from "./nodes.tsx";
import { HotKeys } from "./overview/hot-keys.tsx";
import { NodeTable } from "./overview/node-table.tsx";
import { Plots } from "./overview/plots.tsx";
import { Ring } from "./overview/ring.tsx";
import { TextTable } from "./overview/text-table.tsx";

const PAGES = { Overview, Nodes, Data };

/** A real cluster: what needs attention, and below it one tab. */
export function App() {
  const answer = useCluster();
  const { value: look, failure } = answer;
  const Tab = PAGES[place.value.tab];
  return (
    <>
      <header>
        <p class="brand">
          <b>Coterie</b>
        </p>
        <nav class="tabs" aria-label="Tabs">
          {TABS.map((tab) => (
            <a key={tab} href={hashOf({ tab })} aria-current={tab === place.value.tab}>
              {tab}
            </a>
          ))}
        </nav>
      </header>
      {look === undefined ? (
        <main>
          <p role="status">{failure || "The nodes are being asked."}</p>
        </main>
      ) : (
        <main class={failure === undefined ? "" : "old"}>
          <Health look={look} answer={answer} />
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

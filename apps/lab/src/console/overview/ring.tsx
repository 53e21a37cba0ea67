import type { ClusterLook, PlacementLook } from "../cluster-look.ts";
import { figure, percent } from "../figures.ts";
import { Card, colourOf } from "../parts.tsx";

/** A smaller share has no room for its label. */
const LABELLED_SHARE_MIN = 0.06;
const LABEL_LENGTH_MAX = 10;
const GAP = 0.002;

/** `angle` goes from 0 to 1, clockwise from the top. */
function pointAt(radius: number, angle: number): [x: number, y: number] {
  return [radius * Math.sin(2 * Math.PI * angle), -radius * Math.cos(2 * Math.PI * angle)];
}

function arc(radius: number, from: number, to: number): string {
  return `M${pointAt(radius, from)}A${radius},${radius} 0 ${Number(to - from > 0.5)} 1 ${pointAt(radius, to)}`;
}

/** Outside, each owner's share of all copies. Inside, the partitions in the order of their tokens. */
export function Ring({ look, placement }: { look: ClusterLook; placement: PlacementLook }) {
  const { region, owners, slices } = placement;
  let angle = 0;
  return (
    <Card
      title={region ? `Ring of ${region}` : "Ring"}
      aside={`epoch ${look.ring.epoch}, ${look.ring.phase}`}
    >
      <svg
        class="ring"
        viewBox="-172 -130 344 260"
        role="img"
        aria-label={owners.map(({ id, share }) => `${id} ${percent(share)}`).join(", ")}
      >
        {owners.map(({ id, share, fair, zone }) => {
          const from = angle;
          angle += share;
          const [x, y] = pointAt(114, from + share / 2);
          const isUp = look.nodes.some((node) => node.id === id && node.isAnswering);
          const own = slices.map((first, index) =>
            first === id ? arc(62, index / slices.length, (index + 1) / slices.length) : "",
          );
          return (
            <g key={id} class={isUp ? "" : "down"} style={{ color: `var(${colourOf(look, id)})` }}>
              <title>{`${id}${zone && ` in zone ${zone}`}: ${percent(share)}. By its weight: ${percent(fair)}`}</title>
              <path
                d={arc(83, from + Math.min(GAP, share / 4), angle - Math.min(GAP, share / 4))}
                stroke-width="20"
              />
              <path d={own.join("")} stroke-width="10" />
              {share >= LABELLED_SHARE_MIN && (
                <text x={1.18 * x} y={y - 2}>
                  {id.length > LABEL_LENGTH_MAX ? `…${id.slice(1 - LABEL_LENGTH_MAX)}` : id}
                  <tspan x={1.18 * x} dy="14">
                    {percent(share)}
                  </tspan>
                </text>
              )}
            </g>
          );
        })}
        <text class="middle" y="2">
          {figure(look.ring.partitions)}
          <tspan x="0" dy="16">
            partitions
          </tspan>
        </text>
      </svg>
      <p class="hint">
        Outside: each node’s share of all copies, for N=3. Inside: the first node of each partition.
      </p>
    </Card>
  );
}

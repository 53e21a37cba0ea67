import type { TopLevelSpec } from "vega-lite";

/** What became of the puts that one store was offered, at rising loads. All rates are per second. */
export interface Goodput {
  readonly name: string;
  readonly points: {
    readonly perSecond: number;
    readonly succeeded: number;
    readonly inDoubt: number;
  }[];
}

/** The latencies during turns with faults. */
export interface Timeline {
  readonly title: string;
  readonly stepMs: number;
  readonly faults: readonly { readonly atMs: number; readonly forMs: number }[];
  /** For each curve, the slowest of the calls that were due in each step. */
  readonly slowestMs: Readonly<Record<string, readonly number[]>>;
}

/** A picture, as Vega-Lite describes it. */
export type Plot = TopLevelSpec;

/** The slowest call of each step, in all these timelines of one fault. */
export function worstOf(timelines: readonly Timeline[]): Timeline {
  const slowestMs: Record<string, number[]> = {};
  for (const [name, points] of timelines.flatMap((each) => Object.entries(each.slowestMs)))
    slowestMs[name] = points.map((ms, step) => Math.max(ms, slowestMs[name]?.[step] ?? 0));
  return { ...timelines[0]!, slowestMs };
}

/** The successes and the calls in doubt, against the offered load. */
export function goodputPlot(curves: readonly Goodput[]): Plot {
  const values = curves.flatMap(({ name, points }) =>
    points.flatMap(({ perSecond, succeeded, inDoubt }) => [
      { name, perSecond, end: "succeed", rate: succeeded },
      { name, perSecond, end: "in doubt", rate: inDoubt },
    ]),
  );
  return {
    title: "Puts per second that succeed, and that end in doubt",
    width: 510,
    height: 280,
    data: { values },
    // The legend of the dashes takes its stroke from the points.
    mark: { type: "line", point: { stroke: "black", strokeWidth: 0 } },
    encoding: {
      x: {
        field: "perSecond",
        type: "quantitative",
        scale: { zero: true },
        title: "puts of 100 B offered per second",
      },
      y: { field: "rate", type: "quantitative", title: null },
      color: colours(curves.map(({ name }) => name)),
      strokeDash: { field: "end", sort: "descending", title: null },
    },
  };
}

/** Latency over time, with one panel for each fault. */
export function timelinePlot(timelines: readonly Timeline[]): Plot {
  const names = [...new Set(timelines.flatMap(({ slowestMs }) => Object.keys(slowestMs)))];
  const x = {
    field: "s",
    type: "quantitative",
    scale: { nice: false, zero: true },
    title: "seconds",
  } as const;
  const scale = { type: "log" as const, domain: [1, 10_000], clamp: true };
  return {
    title: `The slowest call of each ${timelines[0]!.stepMs} ms, in ms. Each grey span is the fault of one node.`,
    resolve: { scale: { x: "shared" } },
    vconcat: timelines.map(({ title, stepMs, faults, slowestMs }) => {
      const spans = faults.map(({ atMs, forMs }) => ({ s: atMs / 1e3, end: (atMs + forMs) / 1e3 }));
      const points = Object.entries(slowestMs).flatMap(([name, steps]) =>
        steps.map((ms, step) => ({ name, s: ((step + 0.5) * stepMs) / 1e3, ms: Math.max(1, ms) })),
      );
      const y = { field: "ms", type: "quantitative", scale, title: null } as const;
      return {
        title,
        width: 510,
        height: 100,
        layer: [
          {
            data: { values: spans },
            mark: { type: "rect", color: "#eee" },
            encoding: { x, x2: { field: "end" } },
          },
          { data: { values: points }, mark: "line", encoding: { x, y, color: colours(names) } },
        ],
      };
    }),
  };
}

/** The libraries take a second to load, and only a run that writes the manual needs them. */
export async function svgOf(plot: Plot): Promise<string> {
  const [{ parse, View }, { compile }] = await Promise.all([import("vega"), import("vega-lite")]);
  const config = {
    axisX: { grid: false },
    axisY: { tickCount: 4 },
    legend: { labelLimit: 0, symbolType: "stroke", symbolSize: 400 },
  };
  return new View(parse(compile(plot, { config }).spec), { renderer: "none" }).toSVG();
}

/** A store has the same colour in every picture. */
function colours(names: string[]) {
  const range = names.map((name) => {
    if (name.startsWith("etcd")) return "#d55e00";
    return name.startsWith("Coterie") && !name.endsWith("linearizable") ? "#0072b2" : "#009e73";
  });
  return { field: "name", scale: { domain: names, range }, title: null };
}

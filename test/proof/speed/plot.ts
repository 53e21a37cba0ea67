import { thousands } from "../report/text-table.ts";

/** The latencies of one store in milliseconds, at rising loads. */
export interface Curve {
  readonly name: string;
  readonly points: { readonly perSecond: number; readonly p50: number; readonly p99: number }[];
}

const AREA = { left: 60, right: 570, top: 50, bottom: 330 };
const COLOURS = ["#0072b2", "#d55e00"];
const ROUND = [0.1, 1, 10, 100, 1e3, 1e4, 1e5].flatMap((power) => [power, 2 * power, 5 * power]);

/** An SVG picture of latency against load. It has a background, so that it can be read on dark pages. */
export function latencyPlot(curves: readonly Curve[]): string {
  const { left, right, top, bottom } = AREA;
  const all = curves.flatMap(({ points }) => points);
  const rateMax = Math.max(...all.map(({ perSecond }) => perSecond));
  const step = ROUND.find((each) => rateMax / each <= 7)!;
  const rates = Array.from({ length: Math.ceil(rateMax / step) + 1 }, (_, index) => index * step);
  const low = ROUND.findLast((ms) => all.every(({ p50 }) => ms <= p50)) ?? ROUND[0]!;
  const high = ROUND.find((ms) => all.every(({ p99 }) => ms > p99))!;
  const x = (rate: number): number => Math.round(left + ((right - left) * rate) / rates.at(-1)!);
  const y = (ms: number): number =>
    Math.round(bottom - ((bottom - top) * Math.log(ms / low)) / Math.log(high / low));
  const drawn = curves.flatMap(({ name, points }, index) =>
    (["p99", "p50"] as const).flatMap((figure, row) => {
      const colour = COLOURS[index];
      const stroke = `fill="none" stroke="${colour}" stroke-width="2"${figure === "p99" ? ' stroke-dasharray="6 4"' : ""}`;
      const places = points.map((point) => [x(point.perSecond), y(point[figure])]);
      const legendY = top + 10 + 52 * index + 22 * row;
      return [
        `<polyline points="${places.join(" ")}" ${stroke}/>`,
        ...places.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3" fill="${colour}"/>`),
        `<path d="M${right + 16} ${legendY}h26" ${stroke}/>`,
        text(right + 50, legendY + 4, "start", `${name}, ${figure === "p50" ? "median" : figure}`),
      ];
    }),
  );
  const title = "Latency of a put in ms, on a logarithmic scale";
  return [
    '<svg xmlns="http://www.w3.org/2000/svg" width="740" height="390" viewBox="0 0 740 390" font-family="sans-serif" font-size="13">',
    `<title>${title}</title>`,
    '<rect width="740" height="390" fill="#fff"/>',
    text(left, top - 22, "start", title),
    ...ROUND.filter((ms) => ms >= low && ms <= high).map(
      (ms) =>
        `<path d="M${left} ${y(ms)}H${right}" stroke="#ddd"/>${text(left - 8, y(ms) + 4, "end", String(ms))}`,
    ),
    ...rates.map((rate) => text(x(rate), bottom + 20, "middle", thousands(rate))),
    text((left + right) / 2, bottom + 44, "middle", "puts of 100 B offered per second"),
    ...drawn,
    "</svg>\n",
  ].join("\n");
}

function text(x: number, y: number, anchor: string, content: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
}

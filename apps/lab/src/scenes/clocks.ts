import { list, ms } from "../words.ts";
import { NOTICED_MS } from "../world/player.ts";
import {
  get,
  isEqualEverywhere,
  lastCall,
  mendUntil,
  othersOf,
  part,
  put,
  valuesAt,
} from "./acts.ts";
import { compareLogicalClocks } from "./logical-clocks.ts";
import type { Finding, Scene } from "./scene.ts";

const KEY = "price";
const BEHIND_MS = 2_000;
const LATER_MS = 500;

export const clocks: Scene = {
  id: "clocks",
  title: "Whose clock says “last”?",
  story:
    "Many stores keep only the last write. They find it by the time on the clock. Ben sets a price to 10. Half a second later, Ann sets it to 12. But the wires between them are cut, and the clocks on Ann’s side are two seconds slow.",
  bet: {
    question: "Which price is left when the wires are mended?",
    choices: ["12, the later one", "10, the earlier one", "Both, side by side"],
    outcome(experiment) {
      if (!isEqualEverywhere(experiment, KEY)) return undefined;
      const left = valuesAt(experiment, experiment.primaries(KEY)[0]!, KEY);
      return ["12", "10", "10,12"].indexOf(left.sort().join());
    },
  },
  settings: {
    seed: 12,
    nodes: 5,
    clients: { ann: [KEY, 0], ben: [KEY, 1] },
    mode: "lww",
  },
  keys: [KEY],
  lines: 1,
  steps: [
    {
      text: "First, the wires between Ann and Ben will be cut, and the three clocks on Ann’s side will be turned back by two seconds. One would not be enough, because the machines go by most of their clocks.",
      button: "Cut, and turn the clocks",
      beats: [
        {
          acts: (experiment) => {
            const [a, b, c] = experiment.primaries(KEY) as [string, string, string];
            const [d, e] = othersOf(experiment, KEY) as [string, string];
            // Clients take their time from the first machine, `d`, so that one stays on Ben's side.
            const slow = [a, c, e];
            const turns = slow.map((node) => ({ type: "clock", node, ms: -BEHIND_MS }) as const);
            return [...part(slow, [b, d]), ...turns];
          },
          restMs: NOTICED_MS,
        },
      ],
    },
    {
      text: "Next, Ben will look for a price, find none, and set it to 10. Half a second later, Ann will set it to 12.",
      button: "Set both prices",
      beats: [
        { acts: () => [get("ann", "shop"), get("ben", "shop")] },
        { acts: () => [get("ben", KEY)] },
        { acts: () => [put("ben", KEY, "10")], restMs: LATER_MS },
        // As long as Ben's timestamp lies in the future for most machines, they would let Ann's write win.
        { acts: () => [put("ann", KEY, "12")], restMs: BEHIND_MS },
      ],
    },
    {
      recap: "Both were told “ok”.",
      text: "When the wires are mended, the machines will keep the write with the latest time.",
      button: "Mend the wires",
      beats: mendUntil((experiment) => {
        const held = experiment.primaries(KEY).map((id) => valuesAt(experiment, id, KEY).join());
        return new Set(held).size === 1;
      }, 200),
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const ben = lastCall(experiment, { client: "ben", kind: "put", key: KEY });
    const ann = lastCall(experiment, { client: "ann", kind: "put", key: KEY });
    if (ben?.told?.outcome !== "ok" || ann?.told?.outcome !== "ok") return undefined;
    if (experiment.primaries(KEY).some((id) => valuesAt(experiment, id, KEY).join() !== "10"))
      return;
    return [
      {
        subject: "Ben",
        text: "He wrote 10, and was told “ok”. His price is left.",
        fromMs: ben.beganMs,
      },
      {
        subject: "Ann",
        text: `She wrote 12, ${ms(ann.beganMs - ben.beganMs)} later, and was told “ok”. Her price is gone, and nobody tells her.`,
        fromMs: ann.beganMs,
      },
      ...compareLogicalClocks(experiment.calls, ann, ben),
    ];
  },
  twin: {
    what: "in a store that keeps both values if neither writer has seen the other one",
    settings: { mode: "siblings" },
    steps: 3,
    tell: (experiment) =>
      `Every machine keeps ${list(valuesAt(experiment, experiment.primaries(KEY)[0]!, KEY))}. No clock decides, and nothing is lost.`,
  },
  idea: "“The last write wins” really means: the write with the latest time wins. If the clocks are wrong, the wrong write wins. A Lamport clock would also pick one write and lose the other. A vector clock detects the conflict. So this store uses a kind of vector clock and keeps both values, unless you choose “the last write wins”.",
  question:
    "The three clocks are still slow. Let her read the price, and then write 12 again. Which price is there now?",
  answer:
    "12. Ann had read the 10 before she wrote. So the store knows that her write came later, whatever the clock says.",
  isCause: ({ type }) => type === "clock",
};

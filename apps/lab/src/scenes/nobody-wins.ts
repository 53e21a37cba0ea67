import { ms } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import type { Beat } from "../world/player.ts";
import { areOrdersAnswered } from "./acts.ts";
import { bothOrders } from "./operators.ts";
import type { Finding, Scene } from "./scene.ts";

/** With more of them, the operators give up: they wait for five seconds. */
const ROUNDS = 12;

/**
 * When a machine has last sent the ring that it proposes. It does so as soon as most others have promised to listen.
 */
function proposedMs({ observed }: Experiment, node: string): number {
  const proposals = observed.said.filter(
    ({ phase, isReply, from }) => phase === "accept" && !isReply && from === node,
  );
  return proposals.at(-1)?.carrier.sentMs ?? Number.NEGATIVE_INFINITY;
}

/** The machine whose messages wait, and since when. */
function waiting({
  timeline,
}: Experiment): { readonly node: string; readonly sinceMs: number } | undefined {
  const last = timeline.findLast(({ act }) => act.type === "hold");
  return last?.act.type === "hold" ? { node: last.act.from, sinceMs: last.atMs } : undefined;
}

/** The machine that is about to win: it proposes a ring, and nobody holds its messages back. */
function winner(experiment: Experiment): string | undefined {
  const held = waiting(experiment);
  return [...experiment.homes.values()].find(
    (node) =>
      node !== held?.node &&
      experiment.elapsedAt(proposedMs(experiment, node)) >
        (held?.sinceMs ?? Number.NEGATIVE_INFINITY),
  );
}

/** Holds back the messages of the one who is about to win, and lets those of the other go. They come too late now. */
const meanRound: Beat = {
  acts(experiment) {
    const node = winner(experiment);
    if (node === undefined) return [];
    const held = waiting(experiment)?.node;
    const othersOf = (one: string): string[] => experiment.nodes.filter((id) => id !== one);
    return [
      ...othersOf(node).map((to): Act => ({ type: "hold", from: node, to })),
      ...(held === undefined ? [] : othersOf(held)).map(
        (to): Act => ({ type: "mend", from: held!, to }),
      ),
    ];
  },
  until: (experiment) => winner(experiment) !== undefined || areOrdersAnswered(experiment),
};

function rounds({ timeline, nodes }: Experiment): number {
  return timeline.filter(({ act }) => act.type === "hold").length / (nodes.length - 1);
}

export const nobodyWins: Scene = {
  id: "nobody-wins",
  title: "Nobody wins",
  story:
    "Again, two operators each add a machine at the same moment. Each of their machines first asks the others to listen to nobody else. Then it proposes its ring. But this time the network is against them. It loses no message, but it decides how long each one takes.",
  bet: {
    question: "Can the network keep the machines from agreeing?",
    choices: [
      "No, one of them wins sooner or later",
      "Yes, as long as it likes",
      "Only if it loses a message",
    ],
    outcome: (experiment) => {
      if (experiment.orders.some(({ outcome }) => outcome === "done")) return 0;
      return rounds(experiment) < ROUNDS / 2 ? undefined : 1;
    },
    decidedInStep: 1,
  },
  settings: { seed: 19, nodes: 7, owners: 5, clients: { ann: "n1", ben: "n4" } },
  keys: [],
  showsRing: true,
  lines: 1,
  haste: 8,
  steps: [
    {
      text: "When a machine is about to win, the network will hold its messages back. They will arrive only after the others have promised to listen to somebody else.",
      button: "Hold back the winner, each time",
      beats: [
        {
          acts: bothOrders,
          until: (experiment) => winner(experiment) !== undefined,
        },
        ...Array.from({ length: ROUNDS }, () => meanRound),
      ],
    },
    {
      recap: "Nobody has won, and no machine has done anything wrong.",
      text: "What happens when no message is held back any more?",
      button: "Let all messages go",
      beats: [
        {
          acts: () => [{ type: "heal" }],
          until: ({ orders }) => orders.some(({ outcome }) => outcome === "done"),
          restMs: 100,
        },
      ],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const count = rounds(experiment);
    const home = experiment.timeline.find(({ act }) => act.type === "heal");
    const won = experiment.orders.find(({ outcome }) => outcome === "done");
    if (count < ROUNDS / 2 || home === undefined || won === undefined) return undefined;
    return [
      {
        subject: "Held back",
        text: `In ${ms(home.atMs)}, a machine was about to win ${count} times. Each time its messages came too late.`,
        fromMs: 0,
        toMs: home.atMs,
      },
      {
        subject: "Let go",
        text: `${won.node} was added after another ${ms(won.endMs! - home.atMs)}.`,
        fromMs: home.atMs,
      },
    ];
  },
  idea: "If messages may take any time, no method can promise both the right result and an end. This was proved in 1985. This store promises the right result. In practice it also comes to an end, because each machine waits for a random time before it tries again.",
  question: "How long do the two orders take if no message is held back?",
  answer: "Less than a second. One is carried out, and the other is refused.",
  triedBeforeStep: 1,
  trials: [{ button: "Give both orders", beats: [{ acts: bothOrders, until: areOrdersAnswered }] }],
  isCause: ({ type }) => type === "hold",
};

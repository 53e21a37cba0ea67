import { type Counter, count, counter, total } from "@coterie/client/merge";
import { list as listed, nameOf } from "../words.ts";
import type { Act } from "../world/act.ts";
import type { Experiment } from "../world/experiment.ts";
import type { Beat } from "../world/player.ts";
import { cutInTwo, get, isEqualEverywhere, lastCall, mendUntil, put, valuesAt } from "./acts.ts";
import type { Finding, Scene } from "./scene.ts";

/** Keys of the scene. The same machines keep all of them. */
const NUMBER = "tally";
const COUNTER = "fans";
const LIKES = 10;
const FANS = ["ann", "ben"] as const;
/** The keys whose values are data types of the store. */
const LIKED = "all likes";
const TAGS = "all tags";

/** What a client has read last. */
function read(experiment: Experiment, client: string): readonly string[] {
  return [NUMBER, COUNTER].flatMap((key) => {
    const told = lastCall(experiment, { client, kind: "get", key })?.told;
    return told !== undefined && "values" in told ? told.values : [];
  });
}

/** A counter as people read it: "Ann 3, Ben 4". */
function inWords(likes: Counter): string {
  return Object.entries(likes)
    .map(([fan, [up]]) => `${nameOf(fan)} ${up}`)
    .join(", ");
}

/** Other words, which a visitor may have written, count nothing. */
function counterOf(text: string): Counter {
  const entries = [...text.matchAll(/(\w+) (\d+)/g)].map(
    ([, fan, likes]) => [fan!.toLowerCase(), [Number(likes), 0]] as const,
  );
  return Object.fromEntries(entries);
}

/** Adds one to what the page shows, in both ways of counting. */
function like(experiment: Experiment, client: string): Act[] {
  const { number, merged } = shown(read(experiment, client));
  const counted = inWords(count(merged, client, 1));
  return [put(client, NUMBER, String(number + 1)), put(client, COUNTER, counted)];
}

/** What Carol has read last of a key with a data type. */
function merged(experiment: Experiment, key: string): string | undefined {
  const told = lastCall(experiment, { client: "carol", kind: "get", key })?.told;
  return told !== undefined && "values" in told ? told.values[0] : undefined;
}

/** What the page of the video shows. It merges what it has read. */
function shown(values: readonly string[]) {
  const numbers = values.map(Number).filter((number) => !Number.isNaN(number));
  const lists = values.filter((value) => Number.isNaN(Number(value)));
  const merged = lists.map(counterOf).reduce(counter, {});
  return { number: Math.max(0, ...numbers), merged, list: total(merged) };
}

/** The wires are mended, and the machines merge what they have of a key. */
function merging(key: string): Beat[] {
  return mendUntil((experiment) => isEqualEverywhere(experiment, key));
}

function change(client: string, type: "add" | "remove", item: string): Act {
  return { type, client, key: TAGS, item };
}

export const likes: Scene = {
  id: "likes",
  title: "Twenty likes",
  story:
    "Ann and Ben like the same video, ten times each. The wires between them are cut. The page of the video counts the likes in two ways. One is a number. The other is a list of who has liked how often.",
  bet: {
    question: "What does the page of the video show when the wires are mended?",
    choices: [
      "The number and the list show 20",
      "Both show 10",
      "The number shows 10, and the list 20",
    ],
    outcome(experiment) {
      const { number, list } = shown(read(experiment, "carol"));
      return ["20 20", "10 10", "10 20"].indexOf(`${number} ${list}`);
    },
    decidedInStep: 2,
  },
  settings: {
    seed: 31,
    nodes: 5,
    clients: { ann: [NUMBER, 0], ben: [NUMBER, 1], carol: [NUMBER, 2] },
    kinds: { [LIKED]: "counter", [TAGS]: "set" },
  },
  keys: [NUMBER, COUNTER],
  joinsSiblings: true,
  lines: 2,
  haste: 12,
  steps: [
    {
      text: "After the cut, Ann and Ben will like the video ten times each. Each will see only the likes of one side.",
      button: "Cut the wires, and like",
      beats: [
        cutInTwo(NUMBER),
        ...Array.from({ length: LIKES }, () => FANS)
          .flat()
          .flatMap((fan) => [
            { acts: () => [get(fan, NUMBER), get(fan, COUNTER)] },
            { acts: (experiment: Experiment) => like(experiment, fan) },
          ]),
      ],
    },
    {
      text: "When the wires are mended, Carol will open the page. It will read what both sides have counted, and merge it.",
      button: "Mend the wires, and look",
      shows: { keys: [NUMBER, COUNTER], haste: 1 },
      beats: [
        ...mendUntil((experiment) =>
          [NUMBER, COUNTER].every((key) =>
            experiment.primaries(key).every((id) => valuesAt(experiment, id, key).length > 1),
          ),
        ),
        { acts: () => [get("carol", NUMBER), get("carol", COUNTER)] },
      ],
    },
    {
      text: "The store can also count by itself. Then the page only says “one more”. The wires will be cut again, and Ann and Ben will like ten times each.",
      button: "Cut the wires, and like again",
      shows: { keys: [LIKED], lines: 1 },
      beats: [
        cutInTwo(NUMBER),
        ...Array.from({ length: LIKES }, () => ({
          acts: () => FANS.map((client): Act => ({ type: "increment", client, key: LIKED, by: 1 })),
        })),
      ],
    },
    {
      recap: "Each side has counted ten.",
      text: "When the machines meet, they will merge their counters.",
      button: "Mend the wires, and count",
      shows: { keys: [LIKED], lines: 1, haste: 1 },
      beats: [...merging(LIKED), { acts: () => [get("carol", LIKED)] }],
    },
    {
      text: "A set works in the same way. The video will get two tags, “cats” and “fun”. After a cut, Ann will take out “fun”, and Ben will add “music”.",
      button: "Cut the wires, and change the tags",
      shows: { keys: [TAGS], lines: 1, haste: 1 },
      beats: [
        { acts: () => ["cats", "fun"].map((item) => change("carol", "add", item)), restMs: 300 },
        cutInTwo(NUMBER),
        { acts: () => [change("ann", "remove", "fun"), change("ben", "add", "music")] },
      ],
    },
    {
      recap: "Each side has its own tags.",
      text: "When the wires are mended, the machines will merge the tags.",
      button: "Mend the wires, and read the tags",
      beats: [...merging(TAGS), { acts: () => [get("carol", TAGS)] }],
    },
  ],
  surprise(experiment): Finding[] | undefined {
    const values = read(experiment, "carol");
    const { number, list } = shown(values);
    const likes = merged(experiment, LIKED);
    const tags = merged(experiment, TAGS);
    if (values.length === 0 || number === list) return undefined;
    if (likes === undefined || tags === undefined || tags.includes("fun")) return undefined;
    return [
      {
        subject: "Number",
        text: `Each side has written a 10. The page cannot know whether these are the same ten likes. It shows ${number}.`,
      },
      {
        subject: "List",
        text: `It says: Ann ten, Ben ten. So the page can add them up. It shows ${list}.`,
      },
      {
        subject: "Counter",
        text: `The machines have counted ${likes} likes by themselves.`,
      },
      {
        subject: "Set",
        text: `The tags are ${listed(tags.split(", "))}. “fun” stays out, although Ben’s side still had it.`,
      },
    ];
  },
  idea: "A value that remembers who did what can be merged without losing anything. Such types are called conflict-free, or CRDTs. The store has counters, sets and others.",
  question:
    "Ann has taken out “fun”, but Ben still sees it. Let him add “fun” once more. Then mend the wires. Is “fun” a tag?",
  answer:
    "Yes. Ann took out the “fun” that she could see. Ben’s new one was not there yet. So if one adds and one takes out at the same time, adding wins.",
  trials: [
    {
      button: "Let Ben add “fun”",
      beats: [{ acts: () => [change("ben", "add", "fun")], restMs: 150 }],
    },
  ],
  triedBeforeStep: 6,
  isCause: ({ type }) => type === "cut",
};

import { CoterieError } from "@coterie/client/core";
import type { Scenario } from "@coterie/simulator/scenario";
import { SdkProcess } from "@coterie/simulator/scenario";

/** Many programs that write at a steady rate, to machines whose work takes time. */
export interface LoadSettings {
  /** The machines need this many times as long as real ones, so few writes keep them busy. */
  readonly slowdown: number;
  readonly programs: number;
  /** New writes a second, of all programs together. */
  readonly rate: number;
  readonly seconds: number;
  /** How long a naive program waits for one attempt. The machines do not know this. */
  readonly attemptMs: number;
}

export interface LoadParts {
  readonly scenario: Scenario;
  readonly settings: LoadSettings;
  /** The names of its programs and keys begin with this. */
  readonly name: string;
  /** How often a naive program tries a write. 0: the programs use the SDK. */
  readonly naiveAttempts: number;
  /** The deadline that the machines are told. */
  readonly timeoutMs: number;
  /** How many puts all clients have sent to the machines so far. */
  readonly sentPuts: () => number;
}

type End = "ok" | "inDoubt" | "refused";

/** A write is `offered` when it begins, and counts again when it ends. Each message that carries it is an attempt. */
export type Counts = Record<"offered" | "attempts" | End, number>;

interface Program {
  readonly connect: () => Promise<unknown>;
  readonly write: (key: string) => Promise<End>;
  readonly close: () => void;
}

/** The bucket of a `Scenario`. */
const BUCKET = "story";
const NOTHING: Readonly<Counts> = { offered: 0, attempts: 0, ok: 0, inDoubt: 0, refused: 0 };

/**
 * One period of load, and its figures. Each write has a key of its own. It begins on time, however many others still
 * run, as the writes of independent users do.
 */
export class Load {
  readonly naiveAttempts: number;
  /** The seconds that are over. The last ones have no new writes. */
  readonly seconds: Counts[] = [];
  readonly keysInDoubt: string[] = [];
  /** On the clock of the world. Undefined while the programs connect. */
  beganMs: number | undefined;
  isOver = false;
  readonly #parts: LoadParts;
  #counts: Counts = { ...NOTHING };

  constructor(parts: LoadParts) {
    this.#parts = parts;
    this.naiveAttempts = parts.naiveAttempts;
    void this.#run();
  }

  /** The sum of one figure, in all seconds or in some. */
  total(figure: keyof Counts, fromSecond = 0, toSecond = this.seconds.length): number {
    return this.seconds.slice(fromSecond, toSecond).reduce((sum, each) => sum + each[figure], 0);
  }

  async #run(): Promise<void> {
    const { scenario, settings, name, naiveAttempts, sentPuts } = this.#parts;
    const { world } = scenario;
    const start = naiveAttempts > 0 ? naiveProgram : sdkProgram;
    const programs = Array.from({ length: settings.programs }, (_, index) =>
      start(this.#parts, `${name}-program${index + 1}`),
    );
    // The first write of a program also learns of the bucket. It is not counted.
    await Promise.allSettled(programs.map(({ connect }) => connect()));
    await Promise.all(programs.map(({ write }, index) => write(`${name} first ${index}`)));
    this.beganMs = world.time.monotonicMs();
    const writes = settings.rate * settings.seconds;
    let left = writes;
    for (let index = 0; index < writes; index++) {
      const program = programs[index % programs.length]!;
      world.time.after((1_000 * (index + 0.5)) / settings.rate, () => {
        void this.#write(program, `${name} ${index}`).then(() => left--);
      });
    }
    while (left > 0) {
      const before = sentPuts();
      await world.sleep(1_000);
      this.seconds.push({ ...this.#counts, attempts: sentPuts() - before });
      this.#counts = { ...NOTHING };
    }
    for (const { close } of programs) close();
    this.isOver = true;
  }

  async #write({ write }: Program, key: string): Promise<void> {
    this.#counts.offered++;
    const end = await write(key);
    this.#counts[end]++;
    if (end === "inDoubt") this.keysInDoubt.push(key);
  }
}

/** It asks a random machine, gives up early, and tries again at once. It ignores windows and `retry_after_ms`. */
function naiveProgram({ scenario, settings, naiveAttempts }: LoadParts, name: string): Program {
  const client = scenario.client(name).inBackground;
  const write = async (key: string): Promise<End> => {
    let end: End = "refused";
    for (let attempt = 0; attempt < naiveAttempts; attempt++) {
      const told = await Promise.race([
        client.put(key, "1", { blind: true }),
        scenario.world.sleep(settings.attemptMs),
      ]);
      if (told?.outcome === "ok") return "ok";
      if (told === undefined || told.outcome === "inDoubt") end = "inDoubt";
    }
    return end;
  };
  return { connect: () => Promise.resolve(), write, close: () => client.simulated.close() };
}

function sdkProgram({ scenario, timeoutMs }: LoadParts, name: string): Program {
  const { world, cluster } = scenario;
  // Empty limits give the shipped heartbeats.
  const storeOptions = { timeoutMs, limits: {} };
  const random = world.random.fork();
  const { store } = new SdkProcess({ name, world, cluster, random, storeOptions });
  const write = async (key: string): Promise<End> => {
    try {
      await store.bucket<number>(BUCKET, { mode: "lww" }).put(key, 1);
      return "ok";
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      return error.inDoubt ? "inDoubt" : "refused";
    }
  };
  return { connect: () => store.ready(timeoutMs), write, close: () => store.close() };
}

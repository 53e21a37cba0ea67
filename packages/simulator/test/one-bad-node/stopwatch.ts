import type { World } from "../../src/world/world.ts";

export interface Sample {
  /** The class and the method, and then the program: "ReadableBucket.get (lww)". */
  readonly call: string;
  readonly beganMs: number;
  /** Infinite until the call has ended. */
  tookMs: number;
  error?: unknown;
}

/** Times the calls of one program. */
export class Stopwatch {
  readonly samples: Sample[] = [];
  readonly #world: World;
  readonly #program: string;

  constructor(world: World, program: string) {
    this.#world = world;
    this.#program = program;
  }

  /** Times from now until the promise settles. */
  readonly time = async <T>(call: string, promise: Promise<T>): Promise<T> => {
    const { time } = this.#world;
    const beganMs = time.monotonicMs();
    const sample: Sample = { call: `${call} (${this.#program})`, beganMs, tookMs: Infinity };
    this.samples.push(sample);
    try {
      return await promise;
    } catch (error) {
      sample.error = error;
      throw error;
    } finally {
      sample.tookMs = time.monotonicMs() - beganMs;
    }
  };

  /** Times each method of the object that returns a promise, under the name of the class that defines it. */
  readonly timed = <T extends object>(object: T): T =>
    new Proxy(object, {
      get:
        (_, method: string) =>
        (...given: unknown[]) => {
          let owner: object = object;
          while (!Object.hasOwn(owner, method)) owner = Object.getPrototypeOf(owner);
          const result = Reflect.get(owner, method).apply(object, given);
          const call = `${owner.constructor.name}.${method}`;
          return result instanceof Promise ? this.time(call, result) : result;
        },
    });

  /** Records a failure that has ended a round, unless a timed call has it already. */
  readonly failed = (error: unknown): void => {
    if (!this.samples.some((sample) => sample.error === error))
      this.time("an untimed call", Promise.reject(error)).catch(() => {});
  };
}

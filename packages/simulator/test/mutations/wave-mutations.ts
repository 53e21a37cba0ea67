import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const WAVES = "client/core/requests/waves.js";
const file = "overload/waves.test.ts";

export const WAVE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "answers that never come" },
    "waves: a wave waits without a limit",
    edit(WAVES, "after(waitMs, this.#send)", "after(waitMs, () => {})"),
  ),
  mutationShownBy(
    { file, title: "have always been slow" },
    "waves: a slow disk counts as a queue",
    edit(WAVES, "tookMs > USUAL_FACTOR * fastestMs", "true"),
  ),
  mutationShownBy(
    { file, title: "one node is slow" },
    "waves: a few slow calls make all others wait",
    edit(WAVES, "const { medianMs } =", "const { p95Ms: medianMs } ="),
  ),
  mutationShownBy(
    { file, title: "a read does not wait" },
    "waves: reads wait with slow writes",
    edit(WAVES, 'return "reads"', 'return "writes"'),
  ),
];

// Lets vitest plant the bug of PLANTED_EDITS in the built modules as a scenario loads them.
import { plant } from "./plant.mjs";

const edits = JSON.parse(process.env.PLANTED_EDITS);

export default {
  plugins: [{ name: "plant", enforce: "pre", transform: (source, id) => plant(edits, id, source) }],
  test: { testTimeout: 180_000 },
};

import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { writeUserFile } from "../shared/output/user-file.ts";
import { PlanPlace } from "./plan-place.ts";

test.skipIf(!existsSync("/dev/full"))(
  "a plan that has no room beside its backup goes to the temporary directory (needs Linux)",
  async () => {
    const volume = mkdtempSync(join(tmpdir(), "coterie-plan-"));
    const place = new PlanPlace(join(volume, "live"), "job", false);
    onTestFinished(() => {
      place.finish();
      place.close();
      rmSync(volume, { recursive: true });
    });
    symlinkSync("/dev/full", place.draft);
    await place.write((path) => writeUserFile(path, async (output) => void output.write("plan")));
    place.confirm();
    expect(place.isFoundAgain).toBe(false);
    expect(readFileSync(place.path, "utf8")).toBe("plan");
  },
);

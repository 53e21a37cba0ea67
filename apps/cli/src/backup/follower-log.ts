import type { FollowerEvent, Mark } from "@coterie/backup";
import { withPriority } from "../shared/output/journal.ts";
import { bytesToText, quantityToText } from "../shared/output/table.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { namesInWords } from "./backup-text.ts";
import { damageInWords } from "./damage-text.ts";
import { wordedError } from "./fault-text.ts";
import { timeOfMark } from "./moments-text.ts";

interface Line {
  readonly event: string;
  readonly message: string;
  readonly [field: string]: unknown;
}

/** How long the follower stays in a state before its line is printed again. */
const REPEAT_MS: Readonly<Record<string, number>> = {
  progress: 10_000,
  waiting: 300_000,
  incomplete: 300_000,
  following: 3_600_000,
};

const WARNINGS = new Set(["incomplete", "waiting", "filling", "untidy"]);

const CAUSES = {
  new: "saving the base",
  expired:
    "the nodes no longer have all changes since the last mark: comparing all rows. The backup will have a gap",
  damaged:
    "a file of the backup is missing or damaged: saving a new base. The backup will have a gap",
};

/** The output of `coterie backup --follow`. It prints a line when the state changes, and seldom otherwise. */
export class FollowerLog {
  readonly #terminal: Terminal;
  readonly #isJson: boolean;
  #state = "";
  #printedMs = 0;
  #lastMark: Pick<Mark, "firstMs" | "secondMs"> | undefined;

  constructor(terminal: Terminal, isJson: boolean) {
    this.#terminal = terminal;
    this.#isJson = isJson;
  }

  add(event: FollowerEvent): void {
    if (event.event === "mark") this.#lastMark = event.mark;
    const line = lineOf(event);
    const repeatMs = REPEAT_MS[line.event];
    if (repeatMs !== undefined) {
      // A scan that waits for nodes makes some progress in each attempt.
      const isVain = line.event === "progress" && this.#state.startsWith("waiting");
      const state = isVain ? this.#state : `${line.event} ${line["on"] ?? line["buckets"] ?? ""}`;
      const pauseMs = isVain ? REPEAT_MS["waiting"]! : repeatMs;
      if (state === this.#state && performance.now() - this.#printedMs < pauseMs) return;
      this.#state = state;
      this.#printedMs = performance.now();
    }
    this.#print(line);
  }

  stopped(): void {
    const mark = this.#lastMark;
    const reached = mark === undefined ? "" : ` at the moment ${timeOfMark(mark)}`;
    this.#print({
      event: "stopped",
      message: `stopped${reached}. The same command continues`,
      firstMs: mark?.firstMs,
    });
  }

  #print(line: Line): void {
    // JSON: With --follow, for each event. Some events have further fields:
    if (this.#isJson) printJson(this.#terminal, { time: new Date().toISOString(), ...line });
    else if (!WARNINGS.has(line.event)) print(this.#terminal, visible(line.message));
    else
      print(
        this.#terminal,
        withPriority(this.#terminal, "stdout", "warning", visible(line.message)),
      );
  }
}

function lineOf(event: FollowerEvent): Line {
  switch (event.event) {
    case "scanning": {
      const { cause, damaged } = event;
      const faults = [...damaged].map(([name, damage]) => `${name} ${damageInWords(damage)}`);
      return { event: "scanning", cause, faults, message: [CAUSES[cause], ...faults].join(". ") };
    }
    case "progress": {
      const { partitions, of, rows } = event;
      return {
        ...event,
        message: `${partitions} of ${of} partitions read, ${quantityToText(rows, "row")}`,
      };
    }
    case "mark": {
      const { firstMs, incompleteBuckets: buckets } = event.mark;
      const message = `following: the backup has reached the moment ${timeOfMark(event.mark)}`;
      if (buckets.length === 0) return { event: "following", message, firstMs };
      const nodes = event.unread.map(({ node, reason }) => `${node} (${reason})`).join(", ");
      const but = `except in ${namesInWords(buckets)}${nodes && `, which must wait for ${nodes}`}`;
      return { event: "incomplete", message: `${message}, ${but}`, firstMs, buckets };
    }
    case "waiting": {
      const [{ on }, reason] = [event, wordedError(event.error).message];
      return {
        event: "waiting",
        on,
        reason,
        message: `waiting for the ${on}, and trying again: ${reason}`,
      };
    }
    case "filling":
      return {
        ...event,
        message: `warning: the volume has room for only ${bytesToText(event.spareBytes)} more of changes. Enlarge it, or start the command with a shorter --keep-for`,
      };
    case "consolidated": {
      const { firstMs } = event.mark;
      return {
        event: "consolidated",
        message: `the log before ${timeOfMark(event.mark)} is consolidated into a new base`,
        firstMs,
      };
    }
    case "untidy": {
      const reason = wordedError(event.error).message;
      return {
        event: "untidy",
        reason,
        message: `cannot shorten the log now, so the backup grows: ${reason}`,
      };
    }
  }
}

// What shows a recorded run. It also works in browsers: no module here needs Node.
export type { LoggedEvent } from "../world/event-log.ts";
export { eventsAbout, shorten } from "../world/timeline.ts";
export {
  RECORDING_FORMAT,
  type RecordedEnd,
  type RecordedMessage,
  type RecordedState,
  type RecordedVersion,
  type RecordedViolation,
  type Recording,
} from "./recording.ts";

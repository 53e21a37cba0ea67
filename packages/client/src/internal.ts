// For the command line and the simulator. These names may change in any release.
export { Operation } from "./attempts/operation.ts";
export {
  NodeChoice,
  type NodeReply,
  type NodeView,
  type Unread,
} from "./links/node-choice.ts";

import { again } from "./again.ts";
import { bookmark } from "./bookmark.ts";
import { carts } from "./carts.ts";
import { cells } from "./cells.ts";
import { clocks } from "./clocks.ts";
import { transfer } from "./coins.ts";
import { comparing } from "./comparing.ts";
import { crowd } from "./crowd.ts";
import { cut } from "./cut.ts";
import { didItHappen } from "./did-it-happen.ts";
import { distance } from "./distance.ts";
import { following } from "./following.ts";
import { forgetting } from "./forgetting.ts";
import { forum } from "./forum.ts";
import { freePlay } from "./free-play.ts";
import { hello } from "./hello.ts";
import { illness } from "./illness.ts";
import { leaderDies } from "./leader.ts";
import { likes } from "./likes.ts";
import { neighbour } from "./neighbour.ts";
import { newThenOld } from "./new-then-old.ts";
import { newcomer } from "./newcomer.ts";
import { nobodyWins } from "./nobody-wins.ts";
import { ocean } from "./ocean.ts";
import { operators } from "./operators.ts";
import { promise } from "./promise.ts";
import { quorums } from "./quorums.ts";
import type { Scene } from "./scene.ts";
import { sleeping } from "./sleeper.ts";
import { storm } from "./storm.ts";
import { suspicion } from "./suspicion.ts";

/** In the order in which they are best seen. */
export const scenes: readonly Scene[] = [
  hello,
  didItHappen,
  again,
  suspicion,
  illness,
  promise,
  distance,
  quorums,
  cut,
  neighbour,
  comparing,
  ocean,
  carts,
  likes,
  clocks,
  forgetting,
  newThenOld,
  bookmark,
  forum,
  transfer,
  leaderDies,
  newcomer,
  cells,
  following,
  operators,
  nobodyWins,
  sleeping,
  crowd,
  storm,
  freePlay,
];

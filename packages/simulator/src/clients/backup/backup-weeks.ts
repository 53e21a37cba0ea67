import { type BackupStory, HOUR_MS } from "./backup-story.ts";

/** The follower looks after its log when it starts, and by then it has a mark with the new time. */
export async function daysPass(story: BackupStory, ms: number): Promise<void> {
  await story.skip(ms);
  await story.settle();
  story.machine.start();
  await story.settle();
}

/** Whatever the clocks have said, the backup lets go of its moments in the end. */
export async function allGrowsOld(story: BackupStory): Promise<void> {
  const { step } = (await story.open()).timeline.newest;
  for (let rounds = 0; rounds < 8; rounds++) {
    await daysPass(story, story.machine.keepMs + HOUR_MS);
    if ((await story.open()).timeline.marks[0]!.step > step) return story.checkHistory();
  }
  story.blame("the backup keeps moments for eight times as long as it should");
}

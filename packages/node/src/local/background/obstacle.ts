/** What keeps a step from being done, as a clause such as `it does not answer`. The step can be tried again. */
export type Obstacle = string;

/**
 * `full`: a commit returns when it is on the disk, and survives a power cut. `normal`: a commit does not wait for the
 * disk. It survives the end of the process, but a power cut or a crash of the system may undo the last commits,
 * although they were acknowledged.
 */
export type Durability = "full" | "normal";

import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { Directory } from "../src/ports/directory.ts";
import type { Machine } from "../src/ports/machine.ts";
import {
  MEMORY_CODECS,
  MemoryDisk,
  MemoryVolume,
  type OnDiskCall,
} from "../src/ports/memory-disk.ts";
/** A machine on virtual time. A wait lets its time pass at once. */
export class MemoryMachine implements Machine {
  readonly clock = new VirtualTime(Date.parse("2026-03-01T10:00:00Z"));
  readonly volume = new MemoryVolume(this.clock);
  readonly disk = new MemoryDisk(this.volume, (syscall, path) => this.onCall(syscall, path));
  readonly random = new SeededRandom(1);
  readonly codecs = MEMORY_CODECS;
  readonly timers: Machine["timers"] = {
    after: (delayMs, callback) => {
      queueMicrotask(() => this.clock.advance(delayMs));
      return this.clock.after(delayMs, callback);
    },
  };
  onCall: OnDiskCall = () => {};

  async make(path: string): Promise<Directory> {
    await this.disk.makeDirectory(path);
    return new Directory(this, path);
  }
}

// A disk that stalls on demand, for LD_PRELOAD. Each sync waits while DIRECTORY has a file named after the process id.
#define _GNU_SOURCE
#include <limits.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static int after_stall(long call, int descriptor) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%d", DIRECTORY, getpid());
  while (access(path, F_OK) == 0) usleep(5000);
  return syscall(call, descriptor);
}

int fsync(int descriptor) { return after_stall(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return after_stall(SYS_fdatasync, descriptor); }

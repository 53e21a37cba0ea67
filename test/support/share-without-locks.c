// A library for LD_PRELOAD. It refuses locks on all files below a directory named "share", as NFS does without its
// lock daemon.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int is_on_share(int descriptor) {
  char name[64];
  char path[PATH_MAX];
  snprintf(name, sizeof name, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(name, path, sizeof path);
  return length > 0 && memmem(path, length, "/share/", 7) != NULL;
}

int fcntl64(int descriptor, int command, ...) {
  if ((command == F_SETLK || command == F_GETLK) && is_on_share(descriptor)) {
    errno = ENOLCK;
    return -1;
  }
  va_list rest;
  va_start(rest, command);
  void *argument = va_arg(rest, void *);
  va_end(rest);
  int (*real)(int, int, ...) = dlsym(RTLD_NEXT, "fcntl");
  return real(descriptor, command, argument);
}

int fcntl(int descriptor, int command, ...) __attribute__((alias("fcntl64")));

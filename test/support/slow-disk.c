// A model of a network disk behind a small system cache, for LD_PRELOAD. Reading a page that is not among 2^SLOT_BITS
// recent ones takes 0.5 ms longer, and each sync 1 ms. Any number of reads may wait at once. The write-ahead log, whose
// pages are seldom aligned, counts as cached.
#define _GNU_SOURCE
#include <stdatomic.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { BLOCK_BYTES = 4096, READ_US = 500, SYNC_US = 1000 };

static _Atomic uint64_t slots[1 << SLOT_BITS];

static void load(ino_t file, off64_t offset) {
  uint64_t hash = ((uint64_t)file << 32 | offset / BLOCK_BYTES) * 0x9e3779b97f4a7c15u;
  _Atomic uint64_t *slot = &slots[hash >> (64 - SLOT_BITS)];
  if (atomic_load(slot) == hash) return;
  usleep(READ_US);
  atomic_store(slot, hash);
}

ssize_t pread64(int descriptor, void *buffer, size_t length, off64_t offset) {
  struct stat status;
  int is_page = length >= BLOCK_BYTES && offset % BLOCK_BYTES == 0;
  if (is_page && fstat(descriptor, &status) == 0) load(status.st_ino, offset);
  return syscall(SYS_pread64, descriptor, buffer, length, offset);
}

int fsync(int descriptor) {
  usleep(SYNC_US);
  return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
  usleep(SYNC_US);
  return syscall(SYS_fdatasync, descriptor);
}

// A name service for names that end in ".test", to be loaded with LD_PRELOAD. No question leaves the machine.
//
// TEST_NAMES_IP is the address of all these names. Without it, they do not exist. TEST_NAMES_DELAY_MS is the time for
// which each lookup blocks its thread, as it does while the first name server is down.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
  const char *ending = name == NULL ? NULL : strrchr(name, '.');
  if (ending == NULL || strcmp(ending, ".test") != 0) return real(name, service, hints, found);
  const char *ip = getenv("TEST_NAMES_IP"), *delay = getenv("TEST_NAMES_DELAY_MS");
  if (delay != NULL) usleep(1000 * atoi(delay));
  return ip == NULL ? EAI_NONAME : real(ip, service, hints, found);
}

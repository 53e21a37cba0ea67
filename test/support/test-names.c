// A name service for names that end in ".test", to be loaded with LD_PRELOAD. No question leaves the machine.
//
// TEST_NAMES_IP is the address of all these names. Without it, they do not exist. TEST_NAMES_DELAY_MS is the time for
// which each lookup blocks its thread, as it does while the first name server is down.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// Refuses direct questions to the name servers. IPv4 and IPv6 have the port in the same place.
int connect(int socket, const struct sockaddr *to, socklen_t length) {
  int (*real)(int, const struct sockaddr *, socklen_t) = dlsym(RTLD_NEXT, "connect");
  const struct sockaddr_in *place = (const struct sockaddr_in *)to;
  int isIp = place->sin_family == AF_INET || place->sin_family == AF_INET6;
  if (!isIp || ntohs(place->sin_port) != 53) return real(socket, to, length);
  errno = ECONNREFUSED;
  return -1;
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
  const char *ending = name == NULL ? NULL : strrchr(name, '.');
  if (ending == NULL || strcmp(ending, ".test") != 0) return real(name, service, hints, found);
  const char *ip = getenv("TEST_NAMES_IP"), *delay = getenv("TEST_NAMES_DELAY_MS");
  if (delay != NULL) usleep(1000 * atoi(delay));
  return ip == NULL ? EAI_NONAME : real(ip, service, hints, found);
}

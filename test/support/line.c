// Carries IP packets between hosts, over links with delay, jitter, loss, a rate and a bounded queue. It stands in for
// netem, which many kernels of virtual machines lack. `wires.ts` builds and drives it.
//
// `line COUNT` creates the TUN devices wire0, wire1 and so on, and prints "ready". Host i has the device i, and an IPv4
// address that ends in i + 1. Each order on the standard input gets one line as its answer, and the next order must
// wait for that. The end of the input ends the program.
//
//   link FROM TO DELAY_MS JITTER_MS LOSS BYTES_PER_MS QUEUE_MS
//     From now on, one new link carries what the hosts FROM send to the hosts TO. Both are bit masks. A rate of 0 has
//     no limit. The answer is the number of the link.
//   count LINK
//     The answer is the bytes that the link has delivered, and the number of packets that it has dropped.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define HOSTS_MAX 30
#define LINKS_MAX 1024
#define PACKET_BYTES_MAX 1500
#define IPV4_HEADER_BYTES 20
// A busy host gives way after this many packets, so that packets which are due do not wait for it.
#define BURST_MAX 32

struct packet {
  struct packet *next;
  double arrival_ms;
  int receiver, length;
  unsigned char data[];
};

// One direction. Its packets stay in order, also with jitter, so they are one list.
struct link {
  double delay_ms, jitter_ms, loss, bytes_per_ms, queue_ms;
  // The time at which the last packet of the queue has been sent.
  double free_ms;
  struct packet *head, *tail;
  long long delivered_bytes, dropped_packets;
};

static int host_count, devices[HOSTS_MAX];
// Link 0 is perfect, and carries all that no order has named.
static struct link links[LINKS_MAX];
static int link_count = 1, link_between[HOSTS_MAX][HOSTS_MAX];

static double now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

static int create_device(int host) {
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  snprintf(request.ifr_name, IFNAMSIZ, "wire%d", host);
  int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) err(1, "cannot create %s", request.ifr_name);
  return device;
}

// A full queue drops the new packet, as most routers do.
static void enqueue(struct link *link, int receiver, const unsigned char *data, int length) {
  double now = now_ms();
  if (link->free_ms < now) link->free_ms = now;
  if (drand48() < link->loss || link->free_ms - now > link->queue_ms) {
    link->dropped_packets++;
    return;
  }
  if (link->bytes_per_ms > 0) link->free_ms += length / link->bytes_per_ms;
  struct packet *packet = malloc(sizeof *packet + length);
  if (!packet) err(1, "cannot keep a packet");
  *packet = (struct packet){NULL, link->free_ms + link->delay_ms + drand48() * link->jitter_ms, receiver, length};
  memcpy(packet->data, data, length);
  if (link->head) link->tail->next = packet;
  else link->head = packet;
  link->tail = packet;
}

static void take_from(int sender) {
  unsigned char data[PACKET_BYTES_MAX];
  for (int taken = 0; taken < BURST_MAX; taken++) {
    int length = read(devices[sender], data, sizeof data);
    if (length < 0) return;
    if (length < IPV4_HEADER_BYTES || data[0] >> 4 != 4) continue;
    // The header ends with the address of the receiver.
    int receiver = data[IPV4_HEADER_BYTES - 1] - 1;
    if (receiver >= 0 && receiver < host_count) enqueue(&links[link_between[sender][receiver]], receiver, data, length);
  }
}

// Returns the milliseconds until the next packet is due, and at most a second.
static double deliver_due(void) {
  double now = now_ms(), wait_ms = 1000;
  for (struct link *link = links; link < links + link_count; link++) {
    while (link->head && link->head->arrival_ms <= now) {
      struct packet *packet = link->head;
      link->head = packet->next;
      if (write(devices[packet->receiver], packet->data, packet->length) < 0) link->dropped_packets++;
      else link->delivered_bytes += packet->length;
      free(packet);
    }
    if (link->head && link->head->arrival_ms - now < wait_ms) wait_ms = link->head->arrival_ms - now;
  }
  return wait_ms;
}

static void obey(const char *order) {
  struct link link = {0};
  unsigned from, to;
  int number;
  if (sscanf(order, "link %u %u %lf %lf %lf %lf %lf", &from, &to, &link.delay_ms, &link.jitter_ms, &link.loss,
             &link.bytes_per_ms, &link.queue_ms) == 7) {
    if (link_count == LINKS_MAX) errx(1, "there are more than %d links", LINKS_MAX);
    for (int sender = 0; sender < host_count; sender++)
      for (int receiver = 0; receiver < host_count; receiver++)
        if (from >> sender & 1 && to >> receiver & 1) link_between[sender][receiver] = link_count;
    links[link_count] = link;
    printf("%d\n", link_count++);
  } else if (sscanf(order, "count %d", &number) == 1 && number >= 0 && number < link_count) {
    printf("%lld %lld\n", links[number].delivered_bytes, links[number].dropped_packets);
  } else errx(1, "cannot read the order %s", order);
}

int main(int argc, char **argv) {
  host_count = argc == 2 ? atoi(argv[1]) : 0;
  if (host_count < 1 || host_count > HOSTS_MAX) errx(1, "usage: line COUNT, with 1 to %d hosts", HOSTS_MAX);
  struct pollfd sources[HOSTS_MAX + 1];
  for (int host = 0; host < host_count; host++)
    sources[host] = (struct pollfd){devices[host] = create_device(host), POLLIN, 0};
  sources[host_count] = (struct pollfd){STDIN_FILENO, POLLIN, 0};
  setlinebuf(stdout);
  puts("ready");
  for (;;) {
    long long wait_ns = deliver_due() * 1e6;
    struct timespec wait = {wait_ns / 1000000000, wait_ns % 1000000000};
    if (ppoll(sources, host_count + 1, &wait, NULL) <= 0) continue;
    for (int host = 0; host < host_count; host++) {
      // The device has gone with its namespace.
      if (sources[host].revents & POLLERR) sources[host].fd = -1;
      else if (sources[host].revents) take_from(host);
    }
    if (!sources[host_count].revents) continue;
    char order[256];
    if (!fgets(order, sizeof order, stdin)) return 0;
    obey(order);
  }
}

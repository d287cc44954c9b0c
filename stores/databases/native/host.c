// Preloaded with turns.c. Replaces what a server would take from its host: clocks, random bytes, disk and network.
#include "preload.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// ── Clocks ──

int clock_gettime(clockid_t clock, struct timespec *result) {
  if (!self) return REAL(clock_gettime)(clock, result);
  bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  int64_t us = is_wall ? world->wall_us + world->ticks_us : world->monotonic_us;
  *result = (struct timespec){us / 1000000, us % 1000000 * 1000};
  return 0;
}

// Each reading takes a microsecond, so that rows which are written one after another have different timestamps.
int gettimeofday(struct timeval *result, void *zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (self && !world->is_observing) world->ticks_us++;
  *result = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  if (zone) memset(zone, 0, sizeof(struct timezone));
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

int getrusage(__rusage_who_t who, struct rusage *usage) {
  memset(usage, 0, sizeof *usage);
  return 0;
}

// ── Randomness ──

uint64_t random_state;

static void fill_randomly(void *buffer, size_t count) {
  for (unsigned char *byte = buffer; count-- > 0; byte++) *byte = next_random(&random_state);
}

ssize_t getrandom(void *buffer, size_t count, unsigned flags) {
  if (!self) return REAL(getrandom)(buffer, count, flags);
  fill_randomly(buffer, count);
  return count;
}

// OpenSSL.
int RAND_bytes(unsigned char *buffer, int count) { return getrandom(buffer, count, 0) == count; }
int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

// libuuid, behind the extension uuid-ossp, mixes in the thread id and the host's network address.
void uuid_generate_random(unsigned char *uuid) {
  fill_randomly(uuid, 16);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

void uuid_generate_time(unsigned char *uuid) {
  const uint64_t unix_epoch = 0x01b21dd213814000, version = 1;
  const int shifts[] = {24, 16, 8, 0, 40, 32, 56, 48};
  uint64_t timestamp = ((world->wall_us + world->ticks_us++) * 10 + unix_epoch) | version << 60;
  uuid_generate_random(uuid);
  for (int index = 0; index < 8; index++) uuid[index] = timestamp >> shifts[index];
}

static bool is_random_device(const char *path) { return self && strcmp(path, "/dev/urandom") == 0; }

// Both servers open the device anew for each request, and ask for 1 KiB at most.
static int open_random_device(void) {
  char bytes[1024];
  int fd = memfd_create("random", MFD_CLOEXEC);
  fill_randomly(bytes, sizeof bytes);
  return pwrite(fd, bytes, sizeof bytes, 0) < 0 ? -1 : fd;
}

int open(const char *path, int flags, ...) {
  if (is_random_device(path)) return open_random_device();
  if (is_refused(path, (flags & O_ACCMODE) != O_RDONLY || flags & (O_CREAT | O_TRUNC))) return -1;
  va_list rest;
  va_start(rest, flags);
  mode_t mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return openat(AT_FDCWD, path, flags, mode);
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));

FILE *fopen64(const char *path, const char *mode) {
  // Without this file, Redis does not switch to the processor's clock.
  if (strcmp(path, "/proc/cpuinfo") == 0) return errno = ENOENT, NULL;
  if (is_random_device(path)) return fdopen(open_random_device(), "r");
  return is_refused(path, strpbrk(mode, "wa+")) ? NULL : REAL(fopen64)(path, mode);
}

FILE *fopen(const char *path, const char *mode) { return fopen64(path, mode); }

// ── Disk and network ──

// The simulator decides what a crash loses.
int fsync(int fd) { return 0; }
int fdatasync(int fd) { return 0; }

// dblink, postgres_fdw, REPLICAOF and MIGRATE would reach real servers.
int connect(int fd, const struct sockaddr *address, socklen_t length) { return errno = ENETUNREACH, -1; }

// CONFIG SET port would open a real port.
int bind(int fd, const struct sockaddr *address, socklen_t length) {
  return address->sa_family == AF_UNIX ? REAL(bind)(fd, address, length) : (errno = EACCES, -1);
}

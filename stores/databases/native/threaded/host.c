// Replaces what a server would learn from its host: time, random bytes, names, sizes and addresses.
#include "threaded.h"

#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/utsname.h>

// ── Clocks ──

int64_t now, wall_offset;

static int64_t offset_of(long clock) { return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? wall_offset : 0; }

int64_t deadline_of(const struct timespec *time, bool is_absolute, long clock) {
  if (!time || time->tv_sec > 8000000000) return NEVER;
  return time->tv_sec * SECOND + time->tv_nsec + (is_absolute ? -offset_of(clock) : now);
}

// Each reading takes a moment, so that loops that calibrate a clock end. With round steps, MySQL's would take 20 s.
int clock_gettime(clockid_t clock, struct timespec *result) {
  int64_t time = (now += 211) + offset_of(clock);
  *result = (struct timespec){time / SECOND, time % SECOND};
  return 0;
}

int clock_getres(clockid_t clock, struct timespec *result) {
  if (result) *result = (struct timespec){0, 1};
  return 0;
}

int gettimeofday(struct timeval *result, void *zone) {
  int64_t time = (now += 1013) + wall_offset;
  *result = (struct timeval){time / SECOND, time % SECOND / MICROSECOND};
  return 0;
}

time_t time(time_t *result) {
  time_t seconds = (now + wall_offset) / SECOND;
  if (result) *result = seconds;
  return seconds;
}

// ── Randomness ──

static uint64_t random_state;
// MySQL and MariaDB seed each connection's RAND() from this generator, which starts before the snapshot.
extern struct { unsigned long seed1, seed2, max_value; } sql_rand __attribute__((weak));

void seed_randomness(uint64_t seed) {
  random_state = ~seed;
  if (&sql_rand && sql_rand.max_value) sql_rand.seed1 = next_random(&random_state) % sql_rand.max_value;
}

long fill_randomly(unsigned char *bytes, long count) {
  for (long index = 0; index < count; index++) bytes[index] = next_random(&random_state);
  return count;
}

// Newer versions of glibc make no system call for this.
ssize_t getrandom(void *bytes, size_t count, unsigned flags) { return fill_randomly(bytes, count); }
// OpenSSL.
int RAND_bytes(unsigned char *bytes, int count) { return fill_randomly(bytes, count) == count; }
// std::random_device, which would use the instruction RDSEED.
unsigned _ZNSt13random_device9_M_getvalEv(void *device) { return next_random(&random_state); }

// ── Names ──

enum { MAX_NAMES = 256 };
static char names[MAX_NAMES][256];

const char *host_name(uint32_t address) { return names[address % MAX_NAMES]; }

int gethostname(char *name, size_t size) { return snprintf(name, size, "%s", getenv("HOSTNAME")), 0; }
int getifaddrs(void **list) { return *list = NULL, 0; }
int sched_getcpu(void) { return 0; }

// The server's own name is 127.0.0.1, and the others are 10.0.0.x. No packet is ever sent to these addresses.
int getaddrinfo(const char *name, const char *port, const struct addrinfo *hints, struct addrinfo **result) {
  typeof(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
  char address[20] = "127.0.0.1";
  if (name && strcmp(name, address) && strcmp(name, "localhost") && strcasecmp(name, getenv("HOSTNAME"))) {
    int index = 1;
    while (*names[index] && strcmp(names[index], name))
      if (++index == MAX_NAMES) return EAI_NONAME;
    snprintf(names[index], sizeof *names, "%s", name);
    sprintf(address, "10.0.0.%d", index);
  }
  struct addrinfo numeric = {.ai_flags = AI_NUMERICHOST | AI_CANONNAME, .ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
  return real(address, port, &numeric, result);
}

// ── System calls ──

static long map_memory(struct call call) {
  // Servers hash the addresses of their objects.
  static long next_address = 0x600000000000;
  // A copy of the process would share the file with the snapshot.
  if (call.d & MAP_SHARED && call.c & PROT_WRITE && !(call.d & MAP_ANONYMOUS)) return -ENODEV;
  if (!call.a) {
    call.a = next_address;
    next_address += roundup(call.b, 4096);
  }
  return KERNEL(mmap, call.a, call.b, call.c, call.d, call.e, call.f);
}

static long read_limit(int resource, struct rlimit *result) {
  rlim_t limit = resource == RLIMIT_NOFILE ? MAX_FILES : resource == RLIMIT_STACK ? STACK_BYTES : RLIM_INFINITY;
  if (result) *result = (struct rlimit){limit, limit};
  return 0;
}

long host_call(struct call call) {
  void *a = POINTER(call.a), *b = POINTER(call.b);
  switch (call.number) {
  case SYS_getrandom: return fill_randomly(a, call.b);
  case SYS_clock_gettime: return clock_gettime(call.a, b);
  case SYS_clock_getres: return clock_getres(call.a, b);
  case SYS_getrusage: return memset(b, 0, sizeof(struct rusage)), 0;
  case SYS_times:
    if (a) memset(a, 0, sizeof(struct tms));
    return (now += 101 * MICROSECOND) / (10 * MILLISECOND);
  case SYS_sched_getaffinity: return *(long *)call.c = 1, sizeof(long);
  case SYS_getpriority: return 20;
  case SYS_getpid: return FIRST_PID;
  case SYS_getppid: return 1;
  case SYS_getuid: case SYS_geteuid: case SYS_getgid: case SYS_getegid: return 65534;
  case SYS_uname: return *(struct utsname *)a = (struct utsname){"Linux", "petrel", "6.1.0", "1", "x86_64", ""}, 0;
  case SYS_sysinfo: return *(struct sysinfo *)a = (struct sysinfo){.totalram = 4l << 30, .freeram = 2l << 30, .mem_unit = 1}, 0;
  case SYS_prlimit64: return read_limit(call.b, POINTER(call.d));
  case SYS_mlock: case SYS_munlock: return 0;
  case SYS_madvise: return call.c == MADV_DONTNEED ? UNHANDLED : 0;
  case SYS_mmap: return map_memory(call);
  // After either failure, malloc falls back on mmap.
  case SYS_mremap: return -ENOMEM;
  case SYS_brk: return KERNEL(brk, 0);
  default: return UNHANDLED;
  }
}

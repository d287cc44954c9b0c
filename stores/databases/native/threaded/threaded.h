// The library that is preloaded into an unmodified threaded server (Linux, glibc, x86-64). Its threads become coroutines
// on one kernel thread, so the seed decides their order and fork() copies all of them.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "../shared.h"

// Times are in nanoseconds.
#define MICROSECOND 1000l
#define MILLISECOND 1000000l
#define SECOND 1000000000l
enum { MAX_FILES = 4096 };

// A system call. Its handler returns the result, a negative error number, or UNHANDLED.
struct call { long number, a, b, c, d, e, f; };
#define UNHANDLED INT64_MIN
#define POINTER(value) ((void *)(value))

// Makes a real system call.
#define KERNEL(name, ...) KERNEL_(SYS_##name, __VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define KERNEL_(n, a, b, c, d, e, f, ...) gate(n, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))

struct thread {
  void *stack, *tls, *argument;
  int (*entry)(void *);
  int id; // 0 marks a free slot
  int *exit_word;
  void *awaited;
  int64_t deadline; // 0 once it is woken
  bool is_working;  // it is not idle, but waits for the processor or the disk
  int connection;   // the one that it last read from; negative for a client
  int cpu_ms;       // real time, since that read
  int yields, signal;
};

#pragma GCC visibility push(hidden)
// traps.c
long gate(long number, long a, long b, long c, long d, long e, long f);
void swap_stacks(void **save, void *load);
void *new_stack(void *top, void (*entry)(void));
void set_tls(void *tls);
void start_cpu_timer(void);

// threads.c
extern struct thread *self;
void start_threads(void (*scheduler)(void));
void seed_threads(uint64_t seed);
bool await(void *awaited, int64_t deadline); // false after a timeout
void work_for(int64_t duration);
int wake(void *awaited, unsigned limit);
void run_threads(void);
int64_t next_deadline(int64_t slack);
long thread_call(struct call call);

// descriptors.c
long open_random_device(void);
void open_connection(int connection);
// The time of the latest request or response, other than a heartbeat.
extern int64_t last_activity;
long write_to_connection(int connection, const void *bytes, long count, bool is_heartbeat);
void close_connection(int connection);
int64_t max_slack(void); // how late a background timer may fire: not at all while the server starts
long descriptor_call(struct call call);

// host.c
extern int64_t now, wall_offset;
void seed_randomness(uint64_t seed);
long fill_randomly(unsigned char *bytes, long count);
int64_t deadline_of(const struct timespec *time, bool is_absolute, long clock);
const char *host_name(uint32_t address);
long host_call(struct call call);

// files.c
void list_open_files(void);
void reopen_files(bool discards_writes);
long file_call(struct call call);

// requests.c
void reply(int kind, int connection, double value, const void *bytes, long length);
void charge_cpu(int ms);
void serve(void);
#pragma GCC visibility pop

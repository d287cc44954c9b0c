// Serves the requests that the supervisor relays from Node.js.
#include "threaded.h"

#include <sched.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>

enum { CONTROL_FD = WORLD_FD };

static struct request request;
static char output[2 * CHUNK_BYTES];
static size_t output_bytes;
int64_t last_activity;
static bool is_replying;

static void transfer(long number, void *bytes, long count) {
  for (long done; count > 0; bytes += done, count -= done)
    if ((done = KERNEL_(number, CONTROL_FD, bytes, count, 0, 0, 0, 0)) <= 0) KERNEL(exit_group, 2);
}

void reply(int kind, int connection, double value, const void *bytes, long length) {
  struct reply head = {kind, connection, value, length};
  __atomic_store_n(&is_replying, true, __ATOMIC_SEQ_CST);
  memcpy(output + output_bytes, &head, sizeof head);
  if (length > 0) memcpy(output + output_bytes + sizeof head, bytes, length);
  output_bytes += sizeof head + length;
  if (kind == DONE || kind == ENDLESS || output_bytes + sizeof head > CHUNK_BYTES) {
    transfer(SYS_write, output, output_bytes);
    output_bytes = 0;
  }
  __atomic_store_n(&is_replying, false, __ATOMIC_SEQ_CST);
}

// Time slices spread an endless statement over many requests, none of which would reach the supervisor's limit.
void charge_cpu(int ms) {
  if (!self->connection || (self->cpu_ms += ms) <= request.max_cpu_ms || is_replying) return;
  reply(ENDLESS, self->connection, 0, NULL, 0);
  KERNEL(exit_group, 0);
}

static void join(void) {
  struct sockaddr_un address = {AF_UNIX, TURNS_SOCKET};
  KERNEL(prctl, PR_SET_PDEATHSIG, SIGKILL);
  KERNEL(close, CONTROL_FD);
  if (KERNEL(socket, AF_UNIX, SOCK_STREAM) != CONTROL_FD || KERNEL(connect, CONTROL_FD, &address, sizeof address))
    KERNEL(exit_group, 2);
  start_cpu_timer();
}

// The copy is a child of the supervisor, and connects to it. Neither process replies.
static void copy_process(bool is_observer) {
  long pid = KERNEL(clone, CLONE_PARENT | SIGCHLD);
  if (pid < 0) KERNEL(exit_group, 2);
  if (pid > 0) return;
  join();
  if (is_observer) list_open_files();
  reopen_files(is_observer);
}

// Returns how many bytes of a WRITE were taken.
static long handle(int kind, const char *bytes) {
  now = MAX(now, (int64_t)request.monotonic_us * MICROSECOND);
  wall_offset = (int64_t)(request.wall_us - request.monotonic_us) * MICROSECOND;
  bool is_heartbeat = kind == WRITE && request.value;
  if (kind == TICK) now += (int64_t)request.value * MICROSECOND;
  else if (!is_heartbeat) last_activity = now;
  if (kind == START_THREADED || kind == RESTORE) {
    seed_randomness(request.value);
    seed_threads((uint32_t)(uint64_t)request.value); // The higher bits vary only the random numbers.
  } else if (kind == OPEN) open_connection(request.connection);
  else if (kind == CLOSE) close_connection(request.connection);
  long written = kind == WRITE ? write_to_connection(request.connection, bytes, request.length, is_heartbeat) : 0;
  if (kind == FREEZE) list_open_files();
  else if (kind != RESTORE) run_threads();
  return written;
}

void serve(void) {
  static char bytes[CHUNK_BYTES];
  for (join();;) {
    transfer(SYS_read, &request, sizeof request);
    transfer(SYS_read, bytes, request.length);
    if (request.kind == COPY) {
      copy_process(request.is_observing);
      continue;
    }
    long written = handle(request.kind, bytes);
    // Background threads wake hundreds of times a second. The longer the server is idle, the later they may.
    int64_t idle = now - last_activity, slack = MAX(MIN(idle, 100 * MILLISECOND), idle / 4);
    int64_t next = next_deadline(MIN(slack, max_slack()));
    reply(DONE, written, next == NEVER ? -1 : next / MICROSECOND + 1, NULL, 0);
  }
}

// Preloaded into an unmodified server. Each process runs only when the supervisor gives it a turn, and gives the turn
// back wherever it would sleep. Process ids, signals and timers are virtual.
#include "preload.h"

#include <errno.h>
#include <glob.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

struct world *world;
__thread struct process *self;
static int supervisor = -1;
static int64_t alarm_us = NEVER;

// ── Turns ──

// Makes a new real process the one behind a slot.
static void join(struct process *process) {
  struct sockaddr_un address = {AF_UNIX, TURNS_SOCKET};
  int slot = process - world->processes;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  close(supervisor);
  supervisor = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  self = process;
  self->real_pid = REAL(getpid)();
  random_state = world->seed << 24 ^ self->pid;
  if (REAL(connect)(supervisor, (struct sockaddr *)&address, sizeof address)) _exit(2);
  if (write(supervisor, &slot, sizeof slot) < 0) _exit(2);
}

static void await_turn(void) {
  for (char byte;;) {
    if (TEMP_FAILURE_RETRY(read(supervisor, &byte, 1)) != 1) _exit(2);
    if (!self->is_frozen) return;
    pid_t copy = REAL(fork)();
    if (copy < 0) _exit(2);
    if (copy == 0) {
      self->is_frozen = false;
      join(self);
    } else {
      // The supervisor kills the copy after the run, and waits for this byte.
      REAL(waitpid)(copy, NULL, 0);
      if (write(supervisor, "", 1) < 0) _exit(2);
    }
  }
}

// Returns whether there were any.
static bool raise_signals(void) {
  uint64_t signals = self->signals;
  self->signals = 0;
  if (alarm_us <= world->monotonic_us) {
    alarm_us = NEVER;
    signals |= signal_bit(SIGALRM);
  }
  for (int signal = 1; signal < 32; signal++)
    if (signals & signal_bit(signal)) raise(signal);
  return signals != 0;
}

static bool has_parked, was_interrupted;

void park(int64_t deadline_us) {
  if (!self->signals) {
    // The kernel's own signals, such as SIGCHLD, wait for the turn too.
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    has_parked = true;
    publish_backend_state();
    self->wake_us = alarm_us < deadline_us ? alarm_us : deadline_us;
    if (write(supervisor, "", 1) < 0) _exit(2);
    await_turn();
    sigprocmask(SIG_SETMASK, &before, NULL);
  }
  was_interrupted = raise_signals();
}

__attribute__((constructor)) static void start(void) {
  unsetenv("LD_PRELOAD");
  world = mmap(NULL, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED, WORLD_FD, 0);
  if (world == MAP_FAILED) _exit(2);
  join(&world->processes[0]);
  await_turn();
}

// ── Processes ──

pid_t fork(void) {
  // On Arm, a starting Redis tests the kernel in a child process, and blocks until that answers.
  if (!self || !(has_parked || is_postgres())) return REAL(fork)();
  int slot = 0;
  while (slot < MAX_PROCESSES && world->processes[slot].pid) slot++;
  if (slot == MAX_PROCESSES) return errno = EAGAIN, -1;
  if (slot == world->slots) world->slots++;
  struct process *child = &world->processes[world->newest = slot];
  *child = (struct process){
      .pid = world->is_observing ? world->next_observer_pid++ : world->next_pid++,
      .parent = self - world->processes,
      .wake_us = NEVER,
      .is_runnable = true,
  };
  pid_t real_pid = REAL(fork)();
  // A server that carried on without the child would make the run depend on the host.
  if (real_pid < 0) perror("fork"), _exit(2);
  if (real_pid > 0) {
    child->real_pid = real_pid;
    return child->pid;
  }
  alarm_us = NEVER;
  prepare_backend();
  join(child);
  await_turn();
  return 0;
}

// Skips the destructors of dozens of libraries at the end of each connection.
void exit(int status) {
  fflush(NULL);
  _exit(status);
}

pid_t getpid(void) { return self ? self->pid : REAL(getpid)(); }

// The server stays one process group, which the supervisor can kill as a whole.
pid_t setsid(void) { return getpid(); }

pid_t waitpid(pid_t pid, int *status, int options) {
  if (!self || (pid > 0 && pid < FIRST_PID)) return REAL(waitpid)(pid, status, options);
  for (;; park(NEVER)) {
    bool has_child = false;
    for (struct process *child = world->processes; child < world->processes + world->slots; child++) {
      if (!child->pid || child->parent != self - world->processes || (pid > 0 && child->pid != pid)) continue;
      has_child = true;
      if (!child->has_exited) continue;
      int result = 0;
      TEMP_FAILURE_RETRY(REAL(waitpid)(child->real_pid, &result, 0));
      if (WIFSIGNALED(result)) world->crash_signal = WTERMSIG(result);
      if (status) *status = result;
      pid = child->pid;
      child->pid = 0;
      return pid;
    }
    if (!has_child) return errno = ECHILD, -1;
    if (options & WNOHANG) return 0;
  }
}

// Backends wake each other with signals, so this is how the supervisor learns who can run.
int kill(pid_t pid, int signal) {
  if (!self) return REAL(kill)(pid, signal);
  for (struct process *target = world->processes; pid && target < world->processes + world->slots; target++) {
    if (target->pid != abs(pid)) continue;
    if (signal == 0) return 0;
    if (target == self) return raise(signal);
    target->signals |= signal_bit(signal);
    target->is_runnable = true;
    return 0;
  }
  return errno = ESRCH, -1;
}

int setitimer(__itimer_which_t which, const struct itimerval *value, struct itimerval *old) {
  if (!self || which != ITIMER_REAL) return REAL(setitimer)(which, value, old);
  int64_t after_us = value->it_value.tv_sec * 1000000 + value->it_value.tv_usec;
  alarm_us = after_us ? world->monotonic_us + after_us : NEVER;
  return 0;
}

// ── Threads ──

// Redis hands work such as FLUSHALL to helper threads. They must be done before the main thread looks for events.
static bool has_woken_thread;

int pthread_cond_signal(pthread_cond_t *condition) {
  if (self) has_woken_thread = true;
  // Not REAL(): dlsym may return an obsolete version of this function. Spurious wake-ups are allowed.
  return pthread_cond_broadcast(condition);
}

static int count_busy_threads(void) {
  glob_t found;
  int count = 0;
  if (glob("/proc/self/task/*/stat", 0, NULL, &found)) return 0;
  for (size_t index = 0; index < found.gl_pathc; index++) {
    char state;
    FILE *file = fopen(found.gl_pathv[index], "r");
    if (!file) continue;
    if (fscanf(file, "%*[^)]) %c", &state) == 1 && state != 'S') count++;
    fclose(file);
  }
  globfree(&found);
  return count;
}

static void await_threads(void) {
  while (has_woken_thread && count_busy_threads() > 1) REAL(usleep)(100);
  has_woken_thread = false;
}

// ── Waiting ──

// epoll is rebuilt on poll: an epoll instance would be shared between a frozen process and its copies.
static struct watch {
  int epoll, fd;
  struct epoll_event event;
} watches[2 * MAX_PROCESSES];
static size_t watch_count;

int epoll_create1(int flags) {
  int epoll = REAL(epoll_create1)(flags);
  for (size_t index = watch_count; self && index-- > 0;)
    if (watches[index].epoll == epoll) watches[index] = watches[--watch_count];
  return epoll;
}

int epoll_ctl(int epoll, int operation, int fd, struct epoll_event *event) {
  if (!self) return REAL(epoll_ctl)(epoll, operation, fd, event);
  size_t index = 0;
  while (index < watch_count && (watches[index].epoll != epoll || watches[index].fd != fd)) index++;
  if (index == watch_count) {
    if (watch_count == sizeof watches / sizeof *watches) return errno = ENOSPC, -1;
    watch_count++;
  }
  watches[index] = operation == EPOLL_CTL_DEL ? watches[--watch_count] : (struct watch){epoll, fd, *event};
  return 0;
}

static int ready_events(int epoll, struct epoll_event *events, int max_events) {
  struct pollfd polled[watch_count + 1];
  self->awaits_room = false;
  for (size_t index = 0; index < watch_count; index++) {
    struct watch *watch = &watches[index];
    polled[index] = (struct pollfd){.fd = watch->epoll == epoll ? watch->fd : -1, .events = watch->event.events};
    self->awaits_room |= watch->epoll == epoll && watch->event.events & EPOLLOUT;
  }
  TEMP_FAILURE_RETRY(poll(polled, watch_count, 0));
  int count = 0;
  for (size_t index = 0; index < watch_count && count < max_events; index++)
    if (polled[index].revents & ~POLLNVAL)
      events[count++] = (struct epoll_event){polled[index].revents, watches[index].event.data};
  return count;
}

int epoll_wait(int epoll, struct epoll_event *events, int max_events, int timeout_ms) {
  if (!self) return REAL(epoll_wait)(epoll, events, max_events, timeout_ms);
  await_threads();
  for (int64_t deadline_us = timeout_ms < 0 ? NEVER : world->monotonic_us + timeout_ms * 1000ll;; park(deadline_us)) {
    int count = ready_events(epoll, events, max_events);
    if (count > 0 || deadline_us <= world->monotonic_us) return count;
  }
}

// Up to version 15, PostgreSQL uses this to sleep and to wait for connections.
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout) {
  if (!self || writes || errors) return REAL(select)(count, reads, writes, errors, timeout);
  int64_t deadline_us = timeout ? world->monotonic_us + timeout->tv_sec * 1000000 + timeout->tv_usec : NEVER;
  do {
    fd_set readable = reads ? *reads : (fd_set){0};
    int ready = REAL(select)(count, &readable, NULL, NULL, &(struct timeval){0});
    if (ready != 0 || deadline_us <= world->monotonic_us) {
      if (reads) *reads = readable;
      return ready;
    }
    park(deadline_us);
  } while (!was_interrupted);
  return errno = EINTR, -1;
}

int nanosleep(const struct timespec *duration, struct timespec *remaining) {
  if (!self) return REAL(nanosleep)(duration, remaining);
  if (remaining) *remaining = (struct timespec){0};
  return select(0, NULL, NULL, NULL, &(struct timeval){duration->tv_sec, duration->tv_nsec / 1000});
}

// Reached only if a parked process holds one of PostgreSQL's internal locks.
int sem_wait(sem_t *semaphore) {
  if (!self) return REAL(sem_wait)(semaphore);
  while (sem_trywait(semaphore)) park(world->monotonic_us + 1000);
  return 0;
}

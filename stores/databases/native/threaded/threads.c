// Threads, and everything that they wait for. Emulating futex covers all mutexes, condition variables and semaphores.
#include "threaded.h"

#include <dlfcn.h>
#include <linux/futex.h>
#include <pthread.h>

enum { MAX_THREADS = 2048, LOCKS_PER_TIME_SLICE = 5000, FUTEX_CALLS_PER_TIME_SLICE = 200 };

struct thread *self;
static struct thread threads[MAX_THREADS];
static int thread_count = 1, next_id = FIRST_PID + 1, pause_odds, locks_in_turn, futex_calls_in_turn;
static uint64_t schedule_state;
static void *scheduler_stack;
#define EACH_THREAD(name) for (struct thread *name = threads; name < threads + thread_count; name++)

// ── Scheduling ──

void start_threads(void (*scheduler)(void)) {
  static char stack[1 << 18];
  self = threads;
  *self = (struct thread){.tls = (void *)pthread_self(), .id = FIRST_PID};
  scheduler_stack = new_stack(stack + sizeof stack, scheduler);
  await(NULL, 0);
}

void seed_threads(uint64_t seed) {
  const int odds[] = {0, 1000, 300, 100};
  schedule_state = seed;
  pause_odds = odds[seed % 4];
}

bool await(void *awaited, int64_t deadline) {
  self->awaited = awaited;
  self->deadline = MAX(deadline, 1);
  swap_stacks(&self->stack, scheduler_stack);
  self->awaited = NULL;
  return self->deadline == 0;
}

void work_for(int64_t duration) {
  self->is_working = true;
  await(NULL, now + duration);
  self->is_working = false;
}

int wake(void *awaited, unsigned limit) {
  unsigned count = 0;
  EACH_THREAD(thread) {
    if (thread->awaited != awaited || count == limit) continue;
    thread->awaited = NULL;
    thread->deadline = 0;
    count++;
  }
  return count;
}

// Returns when all of them sleep.
void run_threads(void) {
  for (;;) {
    struct thread *runnable[MAX_THREADS];
    int count = 0;
    EACH_THREAD(thread) if (thread->deadline <= now) runnable[count++] = thread;
    if (count == 0) return;
    self = runnable[next_random(&schedule_state) % count];
    locks_in_turn = futex_calls_in_turn = 0;
    set_tls(self->tls);
    swap_stacks(&scheduler_stack, self->stack);
    set_tls(threads->tls);
    self = threads;
  }
}

// Idle background threads sleep for at least `slack`.
int64_t next_deadline(int64_t slack) {
  int64_t next = NEVER;
  EACH_THREAD(thread) {
    bool is_exact = thread->is_working || thread->connection || thread->awaited == &thread->signal;
    next = MIN(next, is_exact ? thread->deadline : MAX(thread->deadline, now + slack));
  }
  return next;
}

// Now and then a client's thread loses the processor, so that statements also interleave halfway.
int pthread_mutex_lock(pthread_mutex_t *mutex) {
  static int (*real)(pthread_mutex_t *);
  if (!real) real = dlsym(RTLD_NEXT, "pthread_mutex_lock");
  if (pause_odds && self->connection < 0 && next_random(&schedule_state) % pause_odds == 0)
    work_for(next_random(&schedule_state) % (3 * MILLISECOND));
  // Some threads of mongod poll without ever sleeping.
  if (++locks_in_turn > LOCKS_PER_TIME_SLICE) work_for(500 * MICROSECOND);
  return real(mutex);
}

// ── Life cycle ──

static void end_thread(void) {
  if (self->exit_word) {
    *self->exit_word = 0;
    wake(self->exit_word, -1);
  }
  self->id = 0;
  await(NULL, NEVER);
}

static void begin_thread(void) {
  self->entry(self->argument);
  end_thread();
}

// glibc has made the stack and the thread-local storage, and has put the function and its argument on that stack.
static long add_thread(void **stack, int *id_word, int *exit_word, void *tls) {
  struct thread *thread = threads;
  while (thread->id)
    if (++thread == threads + MAX_THREADS) return -EAGAIN;
  thread_count = MAX(thread_count, thread - threads + 1);
  *thread = (struct thread){.entry = stack[0], .argument = stack[1], .tls = tls, .exit_word = exit_word, .id = next_id++};
  thread->stack = new_stack(stack, begin_thread);
  return *id_word = thread->id;
}

// ── Signals ──

// Signals reach only threads that wait for them. MySQL's max_execution_time uses such a timer.
static struct timer {
  bool is_used;
  int64_t deadline;
  struct sigevent event;
} timers[MAX_THREADS];
static int timer_count;

static long add_timer(const struct sigevent *event, int *id) {
  for (*id = 0; timers[*id].is_used;)
    if (++*id == MAX_THREADS) return -EAGAIN;
  timer_count = MAX(timer_count, *id + 1);
  timers[*id] = (struct timer){.is_used = true, .deadline = NEVER};
  if (event) timers[*id].event = *event;
  return 0;
}

static long set_timer(struct timer *timer, const struct timespec *after, struct itimerspec *old) {
  int64_t left = timer->deadline == NEVER ? 0 : MAX(1, timer->deadline - now);
  if (old) *old = (struct itimerspec){.it_value = {left / SECOND, left % SECOND}};
  timer->deadline = after->tv_sec || after->tv_nsec ? deadline_of(after, false, 0) : NEVER;
  EACH_THREAD(thread) if (thread->id == timer->event._sigev_un._tid) wake(&thread->signal, 1);
  return 0;
}

static long await_signal(siginfo_t *info, int64_t deadline) {
  *info = (siginfo_t){0};
  while (!self->signal) {
    int64_t next = deadline;
    for (struct timer *timer = timers; timer < timers + timer_count; timer++) {
      if (!timer->is_used || timer->event._sigev_un._tid != self->id) continue;
      next = MIN(next, timer->deadline);
      if (timer->deadline > now) continue;
      timer->deadline = NEVER;
      info->si_code = SI_TIMER;
      info->si_value = timer->event.sigev_value;
      return info->si_signo = timer->event.sigev_signo;
    }
    if (deadline <= now) return -EAGAIN;
    await(&self->signal, next);
  }
  info->si_signo = self->signal;
  self->signal = 0;
  return info->si_signo;
}

// A signal for the process goes to the first thread that waits for one.
static long send_signal(int id, int signal) {
  if (signal == SIGABRT) KERNEL(exit_group, 128 + SIGABRT);
  EACH_THREAD(thread) {
    if (!signal || (id ? thread->id != id : thread->awaited != &thread->signal)) continue;
    thread->signal = signal;
    wake(&thread->signal, 1);
    // After KILL, MySQL spins until the target has left poll().
    work_for(MILLISECOND);
    break;
  }
  return 0;
}

// ── System calls ──

static long futex(int *word, int flags, int value, const struct timespec *timeout) {
  int operation = flags & FUTEX_CMD_MASK, clock = flags & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  // A reader of InnoDB can take and release a latch in a loop, until the writer that it keeps waking has had a turn.
  if (++futex_calls_in_turn > FUTEX_CALLS_PER_TIME_SLICE) work_for(500 * MICROSECOND);
  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) return wake(word, value);
  if (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) return -ENOSYS;
  if (*word != value) return -EAGAIN;
  return await(word, deadline_of(timeout, operation == FUTEX_WAIT_BITSET, clock)) ? 0 : -ETIMEDOUT;
}

long thread_call(struct call call) {
  void *a = POINTER(call.a), *b = POINTER(call.b), *c = POINTER(call.c), *d = POINTER(call.d), *e = POINTER(call.e);
  switch (call.number) {
  case SYS_futex: return futex(a, call.b, call.c, d);
  case SYS_clone: return call.a & CLONE_THREAD ? add_thread(b, c, d, e) : -ENOSYS;
  case SYS_exit: return end_thread(), 0;
  case SYS_gettid: return self->id;
  // A thread that spins may be waiting for one that sleeps.
  case SYS_sched_yield: return work_for(++self->yields % 64 ? 0 : 200 * MICROSECOND), 0;
  case SYS_nanosleep: return await(NULL, deadline_of(a, false, 0)), 0;
  case SYS_clock_nanosleep: return await(NULL, deadline_of(c, call.b & TIMER_ABSTIME, call.a)), 0;
  case SYS_pselect6: return a ? -ENOSYS : (await(NULL, deadline_of(e, false, 0)), 0);
  case SYS_fsync:
  case SYS_fdatasync: return work_for(200 * MICROSECOND + next_random(&schedule_state) % (3 * MILLISECOND)), 0;
  case SYS_rt_sigtimedwait: return await_signal(b ?: &(siginfo_t){0}, deadline_of(c, false, 0));
  case SYS_tgkill: return send_signal(call.b, call.c);
  case SYS_kill: return send_signal(0, call.b);
  case SYS_timer_create: return add_timer(b, c);
  case SYS_timer_settime: return set_timer(&timers[(int)call.a], &((struct itimerspec *)c)->it_value, d);
  case SYS_timer_delete: return timers[(int)call.a].is_used = false;
  case SYS_alarm: case SYS_rt_sigaction: case SYS_sigaltstack: case SYS_set_robust_list: case SYS_sched_setaffinity:
  case SYS_setpriority: return 0;
  case SYS_clone3: case SYS_fork: case SYS_vfork: case SYS_execve: case SYS_rseq: case SYS_membarrier: case SYS_io_setup:
  case SYS_io_uring_setup: return -ENOSYS;
  default: return UNHANDLED;
  }
}

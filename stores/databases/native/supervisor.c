// Runs one database server for engine/supervisor.ts: supervisor DIRECTORY UID
//
// It reads requests from standard input, gives turns to the server's processes until all of them sleep, and writes what
// they sent to standard output. When its input ends, for whatever reason, it kills the server and removes DIRECTORY.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "shared.h"

static struct request request;

enum { POLL_MS = 50, MAX_IDLE_MS = 60000, MAX_OUTPUT_BYTES = 256 << 20 };

static const char *directory;
static uid_t server_uid;
static pid_t server; // also its process group
static int listener;
static struct world *world, frozen_world;
static int controls[MAX_PROCESSES], frozen_controls[MAX_PROCESSES]; // 0 until the process has connected
static char *memory, *frozen_memory;
static size_t memory_bytes;
static struct connection { int id, fd, slot; } connections[MAX_PROCESSES];
static int connection_count;
// What the current request has used.
static int64_t used_cpu_ms, output_bytes;
static bool is_stuck;
static bool is_threaded;

#define EACH_PROCESS(name) \
  for (struct process *name = world->processes; name < world->processes + world->slots; name++) \
    if (name->pid && !name->has_exited)

static void reply(int kind, int connection, double value, const char *bytes, size_t length) {
  fwrite(&(struct reply){kind, connection, value, length}, sizeof(struct reply), 1, stdout);
  if (length > 0) fwrite(bytes, 1, length, stdout);
}

static long checked(long result, const char *call) {
  if (result >= 0) return result;
  char message[200];
  reply(FAILED, 0, 0, message, snprintf(message, sizeof message, "%s: %s", call, strerror(errno)));
  exit(1);
}

// ── Connections ──

static struct connection *find_connection(int id) {
  for (int index = 0; index < connection_count; index++)
    if (connections[index].id == id) return &connections[index];
  return NULL;
}

static void drop(struct connection *connection) {
  close(connection->fd);
  *connection = connections[--connection_count];
}

// Forwards what a process has sent in its turn.
static void collect(int slot) {
  static char buffer[1 << 16];
  struct process *process = &world->processes[slot];
  for (int index = connection_count; index-- > 0;) {
    struct connection *connection = &connections[index];
    if (connection->slot != slot) continue;
    ssize_t count, total = 0;
    for (; (count = read(connection->fd, buffer, sizeof buffer)) > 0; total += count)
      reply(DATA, connection->id, 0, buffer, count);
    output_bytes += total;
    if (total > 0 && process->awaits_room) process->is_runnable = true;
    if (count < 0 && errno == EAGAIN && !process->has_exited) continue;
    reply(CLOSED, connection->id, 0, NULL, 0);
    drop(connection);
  }
}

// The connection that a backend serves. Redis serves all, so there it is the one that has just sent something.
static int connection_of(pid_t pid) {
  for (int index = 0; index < connection_count; index++)
    if (pid != FIRST_PID && world->processes[connections[index].slot].pid == pid) return connections[index].id;
  return pid == FIRST_PID ? request.connection : 0;
}

static void report_lock_wait(const struct process *process) {
  const struct lock_wait *wait = &process->lock_wait;
  int ids[MAX_BLOCKERS], count = 0;
  for (; count < wait->count && count < MAX_BLOCKERS; count++) ids[count] = connection_of(wait->blockers[count]);
  if (count > 0) reply(BLOCKED, connection_of(process->pid), wait->type, (char *)ids, count * sizeof *ids);
}

// ── Turns ──

static int64_t cpu_ms_of(pid_t pid) {
  clockid_t clock;
  struct timespec used;
  if (clock_getcpuclockid(pid, &clock) || clock_gettime(clock, &used)) return -1;
  return used.tv_sec * 1000 + used.tv_nsec / 1000000;
}

static bool is_readable(int fd, int timeout_ms) {
  struct pollfd polled[] = {{.fd = fd, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  poll(polled, 2, timeout_ms);
  // The only request that can arrive during another is QUIT.
  if (polled[1].revents) exit(0);
  return polled[0].revents;
}

static void give_up(int slot) {
  reply(ENDLESS, connection_of(world->processes[slot].pid), 0, NULL, 0);
  is_stuck = true;
}

// The limit is on CPU time, so a busy host does not turn a slow statement into a finding.
static bool await_reply(int control, pid_t pid) {
  int64_t before_ms = -1, idle_ms = 0;
  while (!is_readable(control, POLL_MS)) {
    int64_t now_ms = cpu_ms_of(pid);
    if (before_ms >= 0 && now_ms > before_ms) used_cpu_ms += now_ms - before_ms;
    idle_ms = now_ms == before_ms ? idle_ms + POLL_MS : 0;
    before_ms = now_ms;
    if (used_cpu_ms > request.max_cpu_ms || idle_ms > MAX_IDLE_MS) return false;
  }
  return true;
}

static bool has_server_exited(void) {
  siginfo_t info = {0};
  return waitid(P_PID, server, &info, WEXITED | WNOHANG | WNOWAIT) || info.si_pid;
}

static bool await_connection(int slot) {
  for (int idle_ms = 0; !controls[slot];) {
    if (is_readable(listener, POLL_MS)) {
      int joined, fd = checked(accept4(listener, NULL, NULL, SOCK_CLOEXEC), "accept");
      if (read(fd, &joined, sizeof joined) == sizeof joined && joined >= 0 && joined < MAX_PROCESSES) controls[joined] = fd;
      else close(fd);
    } else if (has_server_exited() || (idle_ms += POLL_MS) > MAX_IDLE_MS) return false;
  }
  return true;
}

static void send_signal(struct process *process, int signal) {
  process->signals |= signal_bit(signal);
  process->is_runnable = true;
}

static void give_turn(int slot) {
  struct process *process = &world->processes[slot];
  char byte;
  struct process before = *process;
  process->is_runnable = false;
  bool is_alive = !process->is_frozen || write(frozen_controls[slot], "", 1) == 1;
  is_alive = is_alive && await_connection(slot) && write(controls[slot], "", 1) == 1;
  if (is_alive && !await_reply(controls[slot], process->real_pid)) give_up(slot);
  if (is_stuck) return;
  if (!is_alive || read(controls[slot], &byte, 1) != 1) {
    process->has_exited = true;
    if (controls[slot]) close(controls[slot]);
    controls[slot] = 0;
    if (slot > 0) send_signal(&world->processes[process->parent], SIGCHLD);
  }
  if (world->access_count > 0)
    reply(ACCESSED, connection_of(process->pid), 0, (char *)world->accesses, world->access_count * sizeof *world->accesses);
  world->access_count = 0;
  collect(slot);
  if (memcmp(&before.lock_wait, &process->lock_wait, sizeof before.lock_wait)) report_lock_wait(process);
  if (slot > 0 && memcmp(&before.keep_alive, &process->keep_alive, sizeof before.keep_alive))
    reply(KEEP_ALIVE, connection_of(process->pid), 0, (char *)&process->keep_alive, sizeof before.keep_alive);
  if (output_bytes > MAX_OUTPUT_BYTES) give_up(slot);
  else if (world->processes[0].has_exited || world->crash_signal) {
    reply(EXITED, 0, world->crash_signal, NULL, 0);
    is_stuck = true;
  }
}

// The seed decides the order of processes that can run at the same moment.
static void run_until_idle(void) {
  uint64_t state = world->seed << 32 ^ world->monotonic_us;
  while (!is_stuck) {
    uint64_t round = next_random(&state), best = 0;
    struct process *chosen = NULL;
    EACH_PROCESS(process) {
      uint64_t key = round ^ process->pid, rank = next_random(&key);
      if (process->is_runnable && rank >= best) chosen = process, best = rank;
    }
    if (!chosen) return;
    give_turn(chosen - world->processes);
  }
}

// Background processes work only when they are asked to: their timers would fill every run with events.
static int64_t next_wake_us(void) {
  int64_t wake_us = NEVER;
  EACH_PROCESS(process) if (!process->is_background && process->wake_us < wake_us) wake_us = process->wake_us;
  return wake_us;
}

static void advance_clock(void) {
  int64_t elapsed_us = request.monotonic_us - world->monotonic_us;
  world->ticks_us = world->ticks_us > elapsed_us ? world->ticks_us - elapsed_us : 0;
  world->monotonic_us = request.monotonic_us;
  world->wall_us = request.wall_us;
  if (world->is_observing) return;
  EACH_PROCESS(process) process->is_runnable |= !process->is_background && process->wake_us <= world->monotonic_us;
}

// ── Life cycle ──

static void close_all(int *fds) {
  for (int slot = 0; slot < MAX_PROCESSES; slot++)
    if (fds[slot]) close(fds[slot]), fds[slot] = 0;
}

static void disconnect(void) {
  close_all(controls);
  while (connection_count > 0) drop(connections);
  while (is_readable(listener, 0)) close(accept(listener, NULL, NULL));
  is_stuck = false;
}

static void kill_server(void) {
  if (server > 0) kill(-server, SIGKILL);
  // A copy of a threaded server that has yet to connect exits when it cannot.
  if (is_threaded) close(listener);
  while (wait(NULL) > 0) continue;
  server = 0;
}

// mongod's behaviour depends on its addresses. Some containers forbid this call.
static bool fix_addresses(void) { return personality(ADDR_NO_RANDOMIZE) >= 0; }

static void prepare_threaded_server(void) {
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
  setrlimit(RLIMIT_STACK, &(struct rlimit){STACK_BYTES, STACK_BYTES});
  fix_addresses();
  umask(077);
  // Only an installation has input.
  dup2(open(DIRECTORY "/input", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  if (chdir(DIRECTORY "/data")) _exit(127);
}

// `command` is the program and its arguments, each followed by a zero byte. For a threaded server, HOSTNAME=… is first.
static void spawn(char *command, size_t length, bool is_preloaded) {
  server = checked(fork(), "fork");
  setpgid(server, server);
  if (server > 0) return;
  char **arguments = calloc(length + 1, sizeof *arguments), **next = arguments;
  for (char *at = command; at < command + length; at += strlen(at) + 1) *next++ = at;
  char *environment[] = {"TZ=UTC", "LD_BIND_NOW=1", "MALLOC_TOP_PAD_=4194304",
                         is_preloaded ? "LD_PRELOAD=" LIBRARY : NULL, NULL};
  dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  dup2(open(DIRECTORY "/../log", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600), STDOUT_FILENO);
  dup2(STDOUT_FILENO, STDERR_FILENO);
  char *threaded_environment[] = {command, "TZ=UTC0", "LD_BIND_NOW=1", "GLIBC_TUNABLES=glibc.pthread.rseq=0", "LD_PRELOAD=" LIBRARY, NULL};
  if (is_threaded) {
    prepare_threaded_server();
    command = *++arguments;
  }
  if (server_uid == geteuid() || !(setgroups(0, NULL) || setgid(server_uid) || setuid(server_uid))) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execve(command, arguments, is_threaded ? threaded_environment : environment);
  }
  perror(command);
  _exit(127);
}

static void run_to_end(char *command, size_t length) {
  int status;
  spawn(command, length, false);
  while (!waitpid(server, &status, WNOHANG)) is_readable(-1, 10);
  server = 0;
  if (status) reply(EXITED, 0, 0, NULL, 0);
}

static void start(char *command, size_t length) {
  *world = (struct world){
      .wall_us = request.wall_us,
      .monotonic_us = request.monotonic_us,
      .seed = request.value,
      .ticks_us = (int64_t)request.value % 1000, // Redis seeds some of its generators from the time
      .next_pid = FIRST_PID + 1,
      .next_observer_pid = FIRST_OBSERVER_PID,
      .slots = 1,
      .processes = {{.pid = FIRST_PID, .parent = -1, .is_runnable = true}},
  };
  checked(ftruncate(MEMORY_FD, 0), "ftruncate");
  spawn(command, length, true);
  run_until_idle();
  // A server that starts several processes serves its clients with further ones.
  EACH_PROCESS(process) process->is_background = world->slots > 1;
}

// Skips the pages that the server has never touched, which are most.
static void copy_memory(char *to, const char *from) {
  for (off_t at = 0; (at = lseek(MEMORY_FD, at, SEEK_DATA)) >= 0;) {
    off_t end = lseek(MEMORY_FD, at, SEEK_HOLE);
    memcpy(to + at, from + at, end - at);
    at = end;
  }
}

static void freeze(void) {
  EACH_PROCESS(process) process->is_frozen = process->is_background = true;
  frozen_world = *world;
  memcpy(frozen_controls, controls, sizeof controls);
  memset(controls, 0, sizeof controls);
  if (memory) munmap(memory, memory_bytes), munmap(frozen_memory, memory_bytes);
  memory_bytes = lseek(MEMORY_FD, 0, SEEK_END);
  memory = mmap(NULL, memory_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, MEMORY_FD, 0);
  frozen_memory = mmap(NULL, memory_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED || frozen_memory == MAP_FAILED) checked(-1, "mmap");
  copy_memory(frozen_memory, memory);
}

// Kills every process that has run since the snapshot, and waits until none of them can write to memory any more.
static void restore(void) {
  char byte;
  EACH_PROCESS(process) if (!process->is_frozen) kill(process->real_pid, SIGKILL);
  for (int slot = 0; slot < frozen_world.slots; slot++)
    if (frozen_controls[slot] && !world->processes[slot].is_frozen) checked(read(frozen_controls[slot], &byte, 1), "read");
  // The backends are orphans now, and so children of this process.
  for (struct process *process = world->processes; process < world->processes + world->slots; process++)
    if (process->pid && !process->is_background) waitpid(process->real_pid, NULL, 0);
  disconnect();
  copy_memory(memory, frozen_memory);
  *world = frozen_world;
  world->is_in_run = true;
  world->seed = request.value;
  const int commit_us[] = {200, 1000, 3000, 10000};
  world->commit_us = commit_us[world->seed % 4];
}

// ── Requests ──

static void open_connection(const char *name) {
  if (connection_count == MAX_PROCESSES) return reply(CLOSED, request.connection, 0, NULL, 0);
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, DIRECTORY "/%s", name);
  int fd = checked(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), "socket");
  checked(connect(fd, (struct sockaddr *)&address, sizeof address), "connect");
  // The connection belongs to the process that the server forks for it, if it does.
  world->newest = 0;
  world->client_address = request.value ? NETWORK + (int)request.value % MAX_HOSTS : 0;
  world->server_address = NETWORK + (int)request.value / MAX_HOSTS;
  give_turn(0);
  connections[connection_count++] = (struct connection){request.connection, fd, world->newest};
  collect(world->newest);
}

// Returns how many bytes the socket took. A backend that waits for a lock does not read.
static size_t write_to_connection(const char *bytes, size_t length) {
  size_t written = 0;
  for (struct connection *connection; written < length && !is_stuck && (connection = find_connection(request.connection));) {
    ssize_t count = write(connection->fd, bytes + written, length - written);
    if (count <= 0) break;
    written += count;
    world->processes[connection->slot].is_runnable = true;
    run_until_idle();
  }
  return written;
}

static size_t handle(int kind, char *bytes, size_t length) {
  if (kind >= OPEN) advance_clock();
  if (kind == END_SESSIONS)
    EACH_PROCESS(process) if (!process->is_background && process->pid < FIRST_OBSERVER_PID) send_signal(process, SIGTERM);
  if (kind >= OPEN) run_until_idle();
  struct connection *connection = find_connection(request.connection);
  if (kind <= KILL) {
    kill_server();
    disconnect();
    close_all(frozen_controls);
    world->slots = 0;
  }
  if (kind == RUN) run_to_end(bytes, length);
  else if (kind == START) start(bytes, length);
  else if (kind == FREEZE) freeze();
  else if (kind == RESTORE) restore();
  else if (kind == OPEN && !is_stuck) open_connection(bytes);
  else if (kind == WRITE) return write_to_connection(bytes, length);
  else if (kind == STALL && connection) world->processes[connection->slot].stall_us = request.value;
  else if (kind == CLOSE && connection) {
    world->processes[connection->slot].is_runnable = true;
    drop(connection);
  }
  run_until_idle();
  return 0;
}

// ── Threaded servers ──

// A threaded server schedules itself, so requests are only relayed. A run uses a copy of the snapshot until the server
// restarts. A property queries a copy of the running server, which therefore cannot tell that it was observed.
static struct instance { pid_t pid; int control; } snapshot, running, observer;

// Returns the signal that had already ended it, or 0.
static int end_instance(struct instance *instance) {
  int status = 0;
  if (instance->pid) {
    kill(instance->pid, SIGKILL);
    waitpid(instance->pid, &status, 0);
    close(instance->control);
  }
  *instance = (struct instance){0};
  return WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status) > 128 ? WEXITSTATUS(status) - 128 : 0;
}

static struct instance await_instance(void) {
  for (int idle_ms = 0; !is_readable(listener, POLL_MS); idle_ms += POLL_MS) {
    siginfo_t info = {0};
    if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) || info.si_pid || idle_ms > MAX_IDLE_MS) return (struct instance){0};
  }
  struct ucred peer;
  int control = checked(accept4(listener, NULL, NULL, SOCK_CLOEXEC), "accept");
  checked(getsockopt(control, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}), "getsockopt");
  server = 0;
  return (struct instance){peer.pid, control};
}

static struct instance copy_of(struct instance original) {
  struct request copy = {.kind = COPY, .is_observing = request.is_observing, .max_cpu_ms = request.max_cpu_ms};
  return original.pid && write(original.control, &copy, sizeof copy) > 0 ? await_instance() : (struct instance){0};
}

static bool receive(int fd, void *bytes, ssize_t count) { return count == 0 || recv(fd, bytes, count, MSG_WAITALL) == count; }

static void relay(struct instance *instance, char *bytes) {
  static char buffer[CHUNK_BYTES];
  struct iovec parts[] = {{&request, sizeof request}, {bytes, request.length}};
  int failure = EXITED;
  for (bool is_alive = instance->pid && writev(instance->control, parts, 2) > 0; is_alive;) {
    struct reply head;
    if (output_bytes > MAX_OUTPUT_BYTES || !await_reply(instance->control, instance->pid)) {
      failure = ENDLESS;
      break;
    }
    if (!receive(instance->control, &head, sizeof head) || !(head.length >= 0 && head.length <= CHUNK_BYTES)) break;
    if (!receive(instance->control, buffer, head.length)) break;
    reply(head.kind, head.connection, head.value, buffer, head.length);
    output_bytes += head.length;
    if (head.kind == DONE) return;
  }
  reply(failure, request.connection, end_instance(instance), NULL, 0);
  reply(DONE, 0, -1, NULL, 0);
}

static void handle_threaded(int kind, char *bytes) {
  if (!request.is_observing) end_instance(&observer);
  else if (!observer.pid) observer = copy_of(running);
  if (kind == KILL || kind == RESTORE || kind == START_THREADED) end_instance(&running);
  if (kind == KILL) return reply(DONE, 0, -1, NULL, 0);
  if (kind == RESTORE) running = copy_of(snapshot);
  if (kind == START_THREADED) {
    spawn(bytes, request.length, true);
    running = await_instance();
    request.length = 0;
  }
  relay(request.is_observing ? &observer : &running, bytes);
  if (kind == FREEZE) snapshot = running, running = (struct instance){0};
}

// ── Main ──

static int remove_entry(const char *path, const struct stat *status, int type, struct FTW *position) {
  remove(path);
  return 0;
}

static void clean_up(void) {
  end_instance(&observer);
  end_instance(&running);
  end_instance(&snapshot);
  kill_server();
  nftw(directory, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
}

// Ends the input, so that the usual way out is taken.
static void on_signal(int signal) { close(STDIN_FILENO); }

static void set_up(void) {
  // Descriptors that Node.js has inherited would shift the numbers that Redis reports.
  for (int fd = WORLD_FD; fd < 1024; fd++) close(fd);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0});
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, on_signal);
  signal(SIGINT, on_signal);
  signal(SIGHUP, on_signal);
  // Whoever wakes a process is about to sleep, so preempting it would only add two context switches.
  sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0});
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  checked(memfd_create("world", 0), "memfd_create");
  checked(memfd_create("memory", 0), "memfd_create");
  checked(ftruncate(WORLD_FD, sizeof *world), "ftruncate");
  world = mmap(NULL, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED, WORLD_FD, 0);
  if (world == MAP_FAILED) checked(-1, "mmap");
  struct sockaddr_un address = {AF_UNIX, TURNS_SOCKET};
  listener = checked(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "socket");
  checked(bind(listener, (struct sockaddr *)&address, sizeof address), "bind");
  checked(chown(TURNS_SOCKET, server_uid, -1), "chown");
  checked(listen(listener, MAX_PROCESSES), "listen");
}

int main(int count, char **arguments) {
  // Node.js cannot create named pipes.
  if (count == 4 && strcmp(arguments[1], "--pipes") == 0) return mkfifo(arguments[2], 0600) || mkfifo(arguments[3], 0600);
  if (count == 2 && strcmp(arguments[1], "--fix-addresses") == 0) return !fix_addresses();
  if (count != 3) return 64;
  directory = arguments[1];
  server_uid = atol(arguments[2]);
  atexit(clean_up);
  set_up();
  while (fread(&request, sizeof request, 1, stdin) == 1 && request.kind != QUIT) {
    size_t length = request.length;
    char *bytes = calloc(length + 1, 1);
    if (!bytes || fread(bytes, 1, length, stdin) != length) break;
    used_cpu_ms = output_bytes = 0;
    world->is_observing = request.is_observing;
    is_threaded |= request.kind == START_THREADED;
    if (is_threaded) handle_threaded(request.kind, bytes);
    else {
      size_t written = handle(request.kind, bytes, length);
      int64_t wake_us = next_wake_us();
      reply(DONE, written, wake_us == NEVER ? -1 : wake_us, NULL, 0);
    }
    fflush(stdout);
    free(bytes);
  }
  return 0;
}

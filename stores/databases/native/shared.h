// The memory that the supervisor shares with all processes of a server. Only one of them runs at a time, so it needs no
// locks. contributing/databases.md explains the design.
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/types.h>

// The descriptors that a server inherits. It reaches its files through them, because it may run as a user who cannot
// enter the directories above.
enum { DIRECTORY_FD = 3, LIBRARY_FD, WORLD_FD, MEMORY_FD };
#define DIRECTORY "/proc/self/fd/3"
#define LIBRARY "/proc/self/fd/4"
// Each process connects here. A byte from the supervisor starts its turn, and a byte back ends it.
#define TURNS_SOCKET DIRECTORY "/turns"

// Virtual process ids lie above all real ones.
enum { FIRST_PID = 5000000, FIRST_OBSERVER_PID = 9000000, MAX_PROCESSES = 1024, MAX_BLOCKERS = 8 };
// Simulated hosts have the addresses from 10.0.0.1 on.
enum { NETWORK = 10 << 24, MAX_HOSTS = 1 << 15 };
#define NEVER INT64_MAX

// A request or reply is followed by `length` bytes. Keep these in step with engine/supervisor.ts.
enum { QUIT, RUN, START, KILL, FREEZE, RESTORE, OPEN, WRITE, CLOSE, STALL, END_SESSIONS, TICK, START_THREADED, COPY };
enum { DONE, DATA, CLOSED, BLOCKED, EXITED, ENDLESS, FAILED, KEEP_ALIVE, CONNECT, ACCESSED };
struct request { double kind, connection, value, wall_us, monotonic_us, max_cpu_ms, is_observing, length; };
struct reply { double kind, connection, value, length; };

// Limits of a threaded server.
enum { CHUNK_BYTES = 1 << 16, STACK_BYTES = 8 << 20 };

struct lock_wait {
  int type; // PostgreSQL's LockTagType
  int count;
  pid_t blockers[MAX_BLOCKERS];
};

struct keep_alive { int idle_s, interval_s, count, user_timeout_ms; };

// What a backend of PostgreSQL has done in its turn. Keep this in step with postgres/reports.ts.
// WROTE_ROW has the position of an old or a new version of a row. When the list is nearly full, WROTE_TABLE replaces it.
enum { READ_TABLE, WROTE_ROW, WROTE_TABLE, COMMITTED, OVERFLOWED };
enum { MAX_ROW_ACCESSES = 3000, MAX_ACCESSES = 4000 };
struct access { uint32_t database, relation, block; uint16_t offset, kind; };

struct process {
  pid_t pid; // 0 marks a free slot
  pid_t real_pid;
  int parent;       // a slot, or -1
  uint64_t signals; // raised when its next turn starts
  int64_t wake_us;
  int64_t stall_us; // how long its next statement takes
  struct lock_wait lock_wait;
  struct keep_alive keep_alive;
  bool is_runnable;
  bool awaits_room; // in a full socket
  bool is_frozen; // part of the snapshot: at its next turn it forks a copy, which runs in its place
  bool is_background;
  bool has_exited;
};

struct world {
  int64_t wall_us, monotonic_us;
  int64_t ticks_us; // how far readings of the wall clock have moved it ahead
  int64_t commit_us; // how long a commit takes in this run
  uint64_t seed;
  pid_t next_pid, next_observer_pid;
  bool is_in_run;    // the set-up is over
  bool is_observing; // a property is querying, which must not shift the ids and times that programs see
  int newest;        // the slot of the last fork
  uint32_t client_address, server_address; // of the connection being opened; 0 for Petrel's own
  int crash_signal;
  int slots; // in use so far
  struct process processes[MAX_PROCESSES];
  int access_count; // in the current turn
  struct access accesses[MAX_ACCESSES];
};

static inline uint64_t signal_bit(int signal) { return 1ull << (signal - 1); }

// Whether a path has a ".." in it.
static inline bool leaves_directory(const char *path) {
  for (const char *dots = path; (dots = strstr(dots, "..")); dots++)
    if ((dots == path || dots[-1] == '/') && (dots[2] == '/' || dots[2] == 0)) return true;
  return false;
}

// SplitMix64.
static inline uint64_t next_random(uint64_t *state) {
  uint64_t value = *state += 0x9e3779b97f4a7c15;
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

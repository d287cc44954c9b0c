// Preloaded with turns.c. The parts that only PostgreSQL uses. They need none of its headers.
#include "preload.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

// These are null in another server.
extern void (*ExecutorStart_hook)(void *query, int flags) __attribute__((weak));
extern void standard_ExecutorStart(void *query, int flags) __attribute__((weak));
extern volatile sig_atomic_t InterruptPending __attribute__((weak));
extern void ProcessInterrupts(void) __attribute__((weak));
extern void RegisterXactCallback(void (*callback)(int event, void *argument), void *argument) __attribute__((weak));
extern uint32_t GetTopTransactionIdIfAny(void) __attribute__((weak));
extern bool proc_exit_inprogress __attribute__((weak));
extern uint32_t *my_wait_event_info __attribute__((weak));
extern uintptr_t pg_blocking_pids(void *call) __attribute__((weak));
extern void **GetHeapamTableAmRoutine(void) __attribute__((weak));
extern void heap_index_delete_tuples(void) __attribute__((weak));
extern void heap_multi_insert(void) __attribute__((weak));
extern void heap_beginscan(void) __attribute__((weak));
extern void table_block_parallelscan_reinitialize(void) __attribute__((weak));
extern uint32_t MyDatabaseId __attribute__((weak));

enum { WAIT_CLASS_LOCK = 3, WAIT_CLASS_CLIENT = 6 };

bool is_postgres(void) { return &ExecutorStart_hook != NULL; }

// A backend that waits for a lock holds no internal ones, so it can ask who blocks it.
static struct lock_wait current_lock_wait(void) {
  if (!&my_wait_event_info || !pg_blocking_pids || *my_wait_event_info >> 24 != WAIT_CLASS_LOCK) return (struct lock_wait){0};
  struct lock_wait wait = {.type = *my_wait_event_info & 0xffff};
  // FunctionCallInfoBaseData with one argument, and an ArrayType of int4.
  struct {
    void *context[3];
    uint32_t collation;
    bool is_null;
    short count;
    uintptr_t argument;
    bool is_argument_null;
  } call = {.count = 1, .argument = self->pid};
  struct { int32_t bytes, dimensions, offset, type, length, lower_bound, items[]; } *pids = (void *)pg_blocking_pids(&call);
  for (; pids->dimensions == 1 && wait.count < pids->length && wait.count < MAX_BLOCKERS; wait.count++)
    wait.blockers[wait.count] = pids->items[wait.count];
  return wait;
}

static void stall(int64_t duration_us) {
  for (int64_t deadline_us = world->monotonic_us + duration_us; world->monotonic_us < deadline_us;) {
    park(deadline_us);
    if (InterruptPending) ProcessInterrupts();
  }
}

// A slow statement waits after it has taken its snapshot, where statement_timeout and cancel requests apply to it.
static void start_statement(void *query, int flags) {
  int64_t duration_us = self->stall_us;
  self->stall_us = 0;
  stall(duration_us);
  standard_ExecutorStart(query, flags);
}

static void report_once(int kind, uint32_t relation) {
  for (struct access *earlier = world->accesses + world->access_count; earlier-- > world->accesses;)
    if (earlier->kind == OVERFLOWED || (earlier->kind == kind && earlier->relation == relation)) return;
  if (world->access_count == MAX_ACCESSES - 1) kind = OVERFLOWED;
  world->accesses[world->access_count++] = (struct access){MyDatabaseId, relation, .kind = kind};
}

// A real commit waits for the disk. Without that wait, two writes outside transactions could never overlap.
static void on_transaction_event(int event, void *unused) {
  enum { COMMIT = 0, PRE_COMMIT = 5 };
  // PostgreSQL has changed this to a signal that an endless statement would ignore.
  static bool is_tied_to_parent;
  if (!is_tied_to_parent) is_tied_to_parent = !prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (event == PRE_COMMIT && GetTopTransactionIdIfAny() && self->pid < FIRST_OBSERVER_PID && !proc_exit_inprogress)
    stall(world->commit_us);
  if (event == COMMIT && GetTopTransactionIdIfAny()) report_once(COMMITTED, 0);
}

void prepare_backend(void) {
  if (is_postgres()) RegisterXactCallback(on_transaction_event, NULL);
}

// ── Rows ──

// The members of TableAmRoutine that follow index_delete_tuples. None has more than ten arguments.
enum { INSERT_ROW = 1, UPSERT_ROW = 2, INSERT_ROWS = 4, DELETE_ROW, UPDATE_ROW, LOCK_ROW, ROW_METHODS };
#define MORE_ARGUMENTS long d, long e, long f, long g, long h, long i, long j
#define MORE d, e, f, g, h, i, j
typedef long method(void *relation, void *b, void *c, MORE_ARGUMENTS);
static method *row_methods[ROW_METHODS], *begin_scan, *begin_index_fetch;
static unsigned row_counts[ROW_METHODS];

// Where RelationData has rd_id, and TupleTableSlot has tts_tid. Each new server is tested for this in postgres/reports.ts.
enum { RELATION_ID_OFFSET = 72, SLOT_POSITION_OFFSET = 48, FIRST_USER_ID = 16384 };
struct position { uint16_t block_high, block_low, offset; };

static uint32_t id_of(const void *relation) { return *(const uint32_t *)(relation + RELATION_ID_OFFSET); }
static struct position position_in(const void *slot) { return *(const struct position *)(slot + SLOT_POSITION_OFFSET); }

static void report_read(const void *relation) {
  if (id_of(relation) >= FIRST_USER_ID) report_once(READ_TABLE, id_of(relation));
}

static void report_write(const void *relation, struct position at) {
  uint32_t id = id_of(relation), block = (uint32_t)at.block_high << 16 | at.block_low;
  if (id < FIRST_USER_ID) return;
  if (world->access_count >= MAX_ROW_ACCESSES) report_once(WROTE_TABLE, id);
  else world->accesses[world->access_count++] = (struct access){MyDatabaseId, id, block, at.offset, WROTE_ROW};
}

// A request pauses before its 2nd, 4th, 8th… row, so that two batches can overlap, and a large one stays cheap.
static long call_after_pause(int index, void *relation, void *b, void *c, MORE_ARGUMENTS) {
  unsigned count = ++row_counts[index];
  if (count > 1 && !(count & (count - 1)) && self->pid < FIRST_OBSERVER_PID) stall(world->commit_us);
  return row_methods[index](relation, b, c, MORE);
}

static long insert_row(void *relation, void *slot, void *c, MORE_ARGUMENTS) {
  call_after_pause(INSERT_ROW, relation, slot, c, MORE);
  report_write(relation, position_in(slot));
  return 0;
}

static long upsert_row(void *relation, void *slot, void *c, MORE_ARGUMENTS) {
  call_after_pause(UPSERT_ROW, relation, slot, c, MORE);
  report_write(relation, position_in(slot));
  return 0;
}

static long insert_rows(void *relation, void *slots, void *count, MORE_ARGUMENTS) {
  row_methods[INSERT_ROWS](relation, slots, count, MORE);
  for (int index = 0; index < (int)(long)count; index++) report_write(relation, position_in(((void **)slots)[index]));
  return 0;
}

// These two return TM_Ok, which is 0, if they have changed the row.
static long delete_row(void *relation, void *position, void *c, MORE_ARGUMENTS) {
  struct position old = *(struct position *)position;
  int result = call_after_pause(DELETE_ROW, relation, position, c, MORE);
  if (result == 0) report_write(relation, old);
  return result;
}

static long update_row(void *relation, void *position, void *slot, MORE_ARGUMENTS) {
  struct position old = *(struct position *)position;
  int result = call_after_pause(UPDATE_ROW, relation, position, slot, MORE);
  if (result == 0) report_write(relation, old), report_write(relation, position_in(slot));
  return result;
}

static long lock_row(void *relation, void *b, void *c, MORE_ARGUMENTS) { return call_after_pause(LOCK_ROW, relation, b, c, MORE); }

static long scan_table(void *relation, void *b, void *c, MORE_ARGUMENTS) {
  report_read(relation);
  return begin_scan(relation, b, c, MORE);
}

static long scan_index(void *relation, void *b, void *c, MORE_ARGUMENTS) {
  report_read(relation);
  return begin_index_fetch(relation, b, c, MORE);
}

// Members move between versions, so they are found by the exported functions among them.
static void **find_member(void **first, void *function) {
  enum { MAX_MEMBERS = 40 };
  for (void **member = first; function && member < first + MAX_MEMBERS; member++)
    if (*member == function) return member;
  return NULL;
}

static void wrap_row_methods(void) {
  if (!GetHeapamTableAmRoutine) return;
  void **first = GetHeapamTableAmRoutine(), **methods = find_member(first, heap_index_delete_tuples);
  void **scan = find_member(first, heap_beginscan), **before_fetch = find_member(first, table_block_parallelscan_reinitialize);
  uintptr_t page = (uintptr_t)first & -(uintptr_t)getpagesize();
  if (!methods || mprotect((void *)page, (uintptr_t)(methods + ROW_METHODS) - page, PROT_READ | PROT_WRITE)) return;
  memcpy(row_methods, methods, sizeof row_methods);
  methods[INSERT_ROW] = insert_row;
  methods[UPSERT_ROW] = upsert_row;
  methods[DELETE_ROW] = delete_row;
  methods[UPDATE_ROW] = update_row;
  methods[LOCK_ROW] = lock_row;
  if (methods[INSERT_ROWS] == heap_multi_insert) methods[INSERT_ROWS] = insert_rows;
  if (scan) begin_scan = *scan, *scan = scan_table;
  if (before_fetch) begin_index_fetch = before_fetch[1], before_fetch[1] = scan_index;
}

__attribute__((constructor)) static void install_hooks(void) {
  if (!is_postgres()) return;
  ExecutorStart_hook = start_statement;
  wrap_row_methods();
}

// ── TCP ──

// A client's Unix socket appears to be a TCP socket, so that the server applies its own keep-alive settings to it.
static int client_fd = -1;
static struct keep_alive keep_alive;

static void write_address(struct sockaddr *address, socklen_t *length, uint32_t host, int port) {
  struct sockaddr_in value = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(host)}};
  memcpy(address, &value, *length = sizeof value);
}

int accept(int listener, struct sockaddr *address, socklen_t *length) {
  int fd = REAL(accept)(listener, address, length);
  client_fd = is_postgres() && world->client_address ? fd : -1;
  if (client_fd < 0) return fd;
  keep_alive = (struct keep_alive){.idle_s = 7200, .interval_s = 75, .count = 9};
  write_address(address, length, world->client_address, 32768 + world->next_pid % 28000);
  return fd;
}

int getsockname(int fd, struct sockaddr *address, socklen_t *length) {
  if (fd != client_fd) return REAL(getsockname)(fd, address, length);
  write_address(address, length, world->server_address, 5432);
  return 0;
}

static int *tcp_option(int name) {
  static int ignored;
  if (name == TCP_KEEPIDLE) return &keep_alive.idle_s;
  if (name == TCP_KEEPINTVL) return &keep_alive.interval_s;
  if (name == TCP_KEEPCNT) return &keep_alive.count;
  return name == TCP_USER_TIMEOUT ? &keep_alive.user_timeout_ms : &ignored;
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t length) {
  if (fd != client_fd || level != IPPROTO_TCP) return REAL(setsockopt)(fd, level, name, value, length);
  *tcp_option(name) = *(const int *)value;
  return 0;
}

int getsockopt(int fd, int level, int name, void *value, socklen_t *length) {
  if (fd != client_fd || level != IPPROTO_TCP) return REAL(getsockopt)(fd, level, name, value, length);
  *(int *)value = *tcp_option(name);
  return 0;
}

// Called at the end of each turn.
void publish_backend_state(void) {
  self->lock_wait = current_lock_wait();
  self->keep_alive = keep_alive;
  if (&my_wait_event_info && *my_wait_event_info >> 24 == WAIT_CLASS_CLIENT) memset(row_counts, 0, sizeof row_counts);
}

// ── Shared memory ──

// The server's shared memory goes into a file of the supervisor, which can then save and restore it.
void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  if (self && is_postgres() && flags & MAP_SHARED && flags & MAP_ANONYMOUS) {
    off_t page = getpagesize();
    fd = MEMORY_FD;
    flags = MAP_SHARED;
    offset = (lseek(fd, 0, SEEK_END) + page - 1) / page * page;
    if (ftruncate(fd, offset + length)) return MAP_FAILED;
  }
  // Allocators call this before dlsym can work.
  return (void *)syscall(SYS_mmap, address, length, protection, flags, fd, offset);
}

// PostgreSQL locks its data directory with a tiny System V segment. A real one would outlive a killed server, and its
// key could belong to another server of the host.
static size_t segment_bytes;

int shmget(key_t key, size_t bytes, int flags) {
  segment_bytes = bytes;
  return 0;
}

void *shmat(int id, const void *address, int flags) {
  return mmap(NULL, segment_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

int shmdt(const void *address) { return 0; }
int shmctl(int id, int command, struct shmid_ds *status) { return command == IPC_RMID ? 0 : (errno = EINVAL, -1); }

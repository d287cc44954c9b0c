// Redirects SQLite's files, clock and random numbers to JavaScript for the duration of simulate(). At other times SQLite
// works as usual. The library is both a Node-API addon and a SQLite extension, which each driver loads into its own SQLite.
#define _GNU_SOURCE
#include "abi.h"
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define UNUSED __attribute__((unused))
enum { MAX_INDEX_PAGES = 1024, INDEX_HEADER_BYTES = 96, SECTOR_BYTES = 4096, MIN_VERSION = 3038000 };
static const int64_t UNIX_EPOCH_JULIAN_MS = 210866760000000;

// The index of a write-ahead log, which all connections to a database share.
typedef struct {
  int users;
  void *pages[MAX_INDEX_PAGES];
} Index;

struct File {
  const FileMethods *methods;
  int id;
  Index *index;
};

typedef struct Patch {
  Vfs *vfs, original;
  void **api;
  struct Patch *next;
} Patch;

static Patch *_Atomic patches;
// SQLite has one random number generator for all threads, so they take turns.
static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;
static __thread Env env;
static __thread Value handler;

// Calls a method of files.ts. A negative result is an error code. The bytes are copied in, and back to `out` if given.
static double call_with(const char *name, int id, double a, double b, const void *bytes, size_t length, void *out) {
  double number = -IOERR;
  void *scope, *copy;
  Value items[5], result;
  if (!handler || napi_open_handle_scope(env, &scope)) return number;
  int failed = napi_create_string_utf8(env, name, strlen(name), items) || napi_create_double(env, id, items + 1) ||
               napi_create_double(env, a, items + 2) || napi_create_double(env, b, items + 3) ||
               (bytes && napi_create_buffer_copy(env, length, bytes, &copy, items + 4)) ||
               napi_call_function(env, handler, handler, bytes ? 5 : 4, items, &result) ||
               napi_get_value_double(env, result, &number);
  if (!failed && out) memcpy(out, copy, length);
  napi_close_handle_scope(env, scope);
  return number;
}

static double call(const char *name, int id, double a, double b) { return call_with(name, id, a, b, NULL, 0, NULL); }
static double call_path(const char *name, const char *path, int a) { return call_with(name, 0, a, 0, path, strlen(path), NULL); }
static int status(double result) { return result < 0 ? -result : OK; }

static int file_close(File *file) { return status(call("close", file->id, 0, 0)); }
static int file_truncate(File *file, int64_t size) { return status(call("truncate", file->id, size, 0)); }
static int file_sync(File *file, UNUSED int flags) { return status(call("sync", file->id, 0, 0)); }
static int file_size(File *file, int64_t *size) { return status(*size = call("size", file->id, 0, 0)); }
static int file_lock(File *file, int level) { return status(call("lock", file->id, level, 0)); }
static int file_unlock(File *file, int level) { return status(call("unlock", file->id, level, 0)); }
static int file_is_reserved(File *file, int *is) { return status(*is = call("isReserved", file->id, 0, 0)); }
static int file_sector_size(UNUSED File *file) { return SECTOR_BYTES; }
static int file_characteristics(UNUSED File *file) { return IOCAP_POWERSAFE_OVERWRITE; }

static int file_control(File *file, int operation, UNUSED void *argument) {
  return operation == FCNTL_COMMIT_PHASETWO ? status(call("committed", file->id, 0, 0)) : NOTFOUND;
}

static int file_read(File *file, void *bytes, int length, int64_t offset) {
  return status(call_with("read", file->id, offset, 0, bytes, length, bytes));
}

static int file_write(File *file, void *bytes, int length, int64_t offset) {
  return status(call_with("write", file->id, offset, 0, bytes, length, NULL));
}

static int index_map(File *file, int page, int page_bytes, int extend, void **memory) {
  *memory = NULL;
  if (!handler || page >= MAX_INDEX_PAGES) return IOERR;
  if (!file->index) {
    Index *fresh = calloc(1, sizeof *fresh);
    if (!fresh) return NOMEM;
    double address = call("attachIndex", file->id, (uintptr_t)fresh, 0);
    if (address != (uintptr_t)fresh) free(fresh);
    if (address < 0) return status(address);
    file->index = (Index *)(uintptr_t)address;
    file->index->users++;
  }
  void **slot = file->index->pages + page;
  if (!*slot && extend && !(*slot = calloc(1, page_bytes))) return NOMEM;
  *memory = *slot;
  return OK;
}

static int index_lock(File *file, int first, int count, int flags) {
  return status(call("lockIndex", file->id, ((1 << count) - 1) << first, flags));
}

static void index_barrier(UNUSED File *file) {}

static int index_unmap(File *file, UNUSED int remove) {
  Index *index = file->index;
  if (!index) return OK;
  file->index = NULL;
  // A crash can drop writes that the index already lists. Without its header, other processes rebuild it from the log.
  if (call("detachIndex", file->id, 0, 0) < 0 && index->pages[0]) memset(index->pages[0], 0, INDEX_HEADER_BYTES);
  if (--index->users > 0) return OK;
  for (int page = 0; page < MAX_INDEX_PAGES; page++) free(index->pages[page]);
  free(index);
  return OK;
}

static const FileMethods METHODS = {
  2, file_close, file_read, file_write, file_truncate, file_sync, file_size, file_lock, file_unlock, file_is_reserved,
  file_control, file_sector_size, file_characteristics, index_map, index_lock, index_barrier, index_unmap,
};

static Vfs *original(Vfs *vfs) {
  for (Patch *patch = patches; patch; patch = patch->next)
    if (patch->vfs == vfs) return &patch->original;
  return NULL;
}

static int vfs_open(Vfs *vfs, const char *path, File *file, int flags, int *granted) {
  if (!handler) return original(vfs)->open(vfs, path, file, flags, granted);
  int id = call_path("open", path ? path : "", flags);
  *file = (File){id > 0 ? &METHODS : NULL, id, NULL};
  if (granted) *granted = flags;
  return status(id);
}

static int vfs_remove(Vfs *vfs, const char *path, int sync) {
  return handler ? status(call_path("remove", path, sync)) : original(vfs)->remove(vfs, path, sync);
}

static int vfs_access(Vfs *vfs, const char *path, int flags, int *exists) {
  return handler ? status(*exists = call_path("exists", path, 0)) : original(vfs)->access(vfs, path, flags, exists);
}

static int vfs_full_path(Vfs *vfs, const char *path, int length, char *out) {
  if (!handler) return original(vfs)->full_path(vfs, path, length, out);
  if (snprintf(out, length, "%s", path) >= length) return CANTOPEN;
  return status(call_with("resolve", 0, 0, 0, out, length, out));
}

static int vfs_randomness(Vfs *vfs, int length, char *out) {
  return handler ? call_with("random", 0, 0, 0, out, length, out) : original(vfs)->randomness(vfs, length, out);
}

static int vfs_sleep(Vfs *vfs, int us) { return handler ? call("sleep", 0, us, 0) : original(vfs)->sleep(vfs, us); }

static int vfs_julian_ms(Vfs *vfs, int64_t *ms) {
  if (!handler) return original(vfs)->julian_ms(vfs, ms);
  *ms = UNIX_EPOCH_JULIAN_MS + call("now", 0, 0, 0);
  return OK;
}

static int local_time(const time_t *seconds, struct tm *out) {
  if (!handler) return !localtime_r(seconds, out);
  time_t shifted = call("localSeconds", 0, *seconds, 0);
  return !gmtime_r(&shifted, out);
}

// Patched in place, because a URI can name any of the Unix variants, and in-memory databases keep a pointer to one.
static int patch_vfs(Vfs *vfs, void **api) {
  if (strncmp(vfs->name, "unix", 4) || original(vfs)) return OK;
  Patch *patch = malloc(sizeof *patch);
  if (!patch) return NOMEM;
  *patch = (Patch){vfs, *vfs, api, patches};
  patches = patch;
  vfs->open = vfs_open;
  vfs->remove = vfs_remove;
  vfs->access = vfs_access;
  vfs->full_path = vfs_full_path;
  vfs->randomness = vfs_randomness;
  vfs->sleep = vfs_sleep;
  vfs->julian_ms = vfs_julian_ms;
  return OK;
}

// Must be called inside simulate().
int sqlite3_extension_init(UNUSED void *database, UNUSED char **error, void **api) {
  int (*version)(void) = api[API_LIBVERSION_NUMBER];
  Vfs *(*find)(const char *) = api[API_VFS_FIND];
  int (*test_control)(int, ...) = api[API_TEST_CONTROL];
  if (version() < MIN_VERSION) return ERROR;
  // Node unloads a worker's addons when it exits, but the list of patches refers to this one.
  Dl_info driver;
  if (dladdr(api, &driver)) dlopen(driver.dli_fname, RTLD_LAZY | RTLD_NOLOAD | RTLD_NODELETE);
  int result = OK;
  for (Vfs *vfs = find(NULL); vfs && result == OK; vfs = vfs->next) result = patch_vfs(vfs, api);
  test_control(TESTCTRL_LOCALTIME_FAULT, 2, local_time);
  return result == OK ? OK_LOAD_PERMANENTLY : result;
}

// SQLite then asks for a new seed when it next needs a random number.
static void forget_seeds(void) {
  for (Patch *patch = patches; patch; patch = patch->next) ((void (*)(int, void *))patch->api[API_RANDOMNESS])(0, NULL);
}

// simulate(handler, work) calls work(). Calls can nest, through user-defined SQL functions.
static Value simulate(Env caller, void *info) {
  size_t count = 2;
  Value items[2], result = NULL, outer_handler = handler;
  if (napi_get_cb_info(caller, info, &count, items, NULL, NULL)) return NULL;
  if (!outer_handler) pthread_mutex_lock(&turn);
  env = caller;
  handler = items[0];
  forget_seeds();
  napi_call_function(env, items[1], items[1], 0, NULL, &result);
  forget_seeds();
  handler = outer_handler;
  if (!outer_handler) pthread_mutex_unlock(&turn);
  return result;
}

static int report_row(UNUSED void *context, UNUSED int count, char **values, UNUSED char **names) {
  return status(call_path("row", values[0], 0));
}

// queryCopy(sql) serves copy.ts, with the SQLite of any driver.
static Value query_copy(Env caller, void *info) {
  size_t count = 1;
  Value buffer;
  void *sql, *database;
  if (!handler || !patches || napi_get_cb_info(caller, info, &count, &buffer, NULL, NULL) ||
      napi_get_buffer_info(caller, buffer, &sql, NULL))
    return NULL;
  int (*open)(const char *, void **) = patches->api[API_OPEN], (*close)(void *) = patches->api[API_CLOSE];
  int (*execute)(void *, const char *, typeof(report_row) *, void *, char **) = patches->api[API_EXEC];
  const char *(*message)(void *) = patches->api[API_ERRMSG];
  if (open("/copy", &database) || execute(database, sql, report_row, NULL, NULL)) call_path("error", message(database), 0);
  close(database);
  return NULL;
}

static void export(Env caller, Value exports, const char *name, Value (*code)(Env, void *)) {
  Value function;
  if (!napi_create_function(caller, name, strlen(name), code, NULL, &function))
    napi_set_named_property(caller, exports, name, function);
}

Value napi_register_module_v1(Env caller, Value exports) {
  export(caller, exports, "simulate", simulate);
  export(caller, exports, "queryCopy", query_copy);
  return exports;
}

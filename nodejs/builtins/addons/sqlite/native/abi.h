// The parts of two stable binary interfaces that vfs.c uses. Declaring them here spares users two sets of headers.
#include <stddef.h>
#include <stdint.h>

// Node-API: https://nodejs.org/api/n-api.html. Every function returns 0 on success.
typedef struct Env *Env;
typedef struct Value *Value;
int napi_open_handle_scope(Env, void **scope);
int napi_close_handle_scope(Env, void *scope);
int napi_create_double(Env, double, Value *);
int napi_get_value_double(Env, Value, double *);
int napi_create_string_utf8(Env, const char *, size_t, Value *);
int napi_create_buffer_copy(Env, size_t, const void *, void **copy, Value *);
int napi_get_buffer_info(Env, Value, void **bytes, size_t *length);
int napi_set_named_property(Env, Value object, const char *, Value);
int napi_create_function(Env, const char *, size_t, Value (*)(Env, void *info), void *data, Value *);
int napi_call_function(Env, Value self, Value function, size_t count, const Value *arguments, Value *result);
int napi_get_cb_info(Env, void *info, size_t *count, Value *arguments, Value *self, void **data);

// SQLite: https://sqlite.org/c3ref/vfs.html and io_methods.html, both up to version 2.
enum { OK = 0, ERROR = 1, NOMEM = 7, IOERR = 10, NOTFOUND = 12, CANTOPEN = 14, OK_LOAD_PERMANENTLY = 256 };
enum { IOCAP_POWERSAFE_OVERWRITE = 0x1000, FCNTL_COMMIT_PHASETWO = 22, TESTCTRL_LOCALTIME_FAULT = 18 };
// Positions in sqlite3_api_routines, which only ever grows at its end.
enum { API_CLOSE = 16, API_ERRMSG = 53, API_EXEC = 55, API_OPEN = 70 };
enum { API_LIBVERSION_NUMBER = 67, API_VFS_FIND = 141, API_TEST_CONTROL = 147, API_RANDOMNESS = 148 };

typedef struct File File;
typedef struct Vfs Vfs;

typedef struct {
  int version;
  int (*close)(File *);
  int (*read)(File *, void *, int, int64_t);
  int (*write)(File *, void *, int, int64_t);
  int (*truncate)(File *, int64_t);
  int (*sync)(File *, int);
  int (*size)(File *, int64_t *);
  int (*lock)(File *, int);
  int (*unlock)(File *, int);
  int (*is_reserved)(File *, int *);
  int (*control)(File *, int, void *);
  int (*sector_size)(File *);
  int (*characteristics)(File *);
  int (*index_map)(File *, int, int, int, void **);
  int (*index_lock)(File *, int, int, int);
  void (*index_barrier)(File *);
  int (*index_unmap)(File *, int);
} FileMethods;

struct Vfs {
  int version, file_bytes, max_path;
  Vfs *next;
  const char *name;
  void *data;
  int (*open)(Vfs *, const char *, File *, int, int *);
  int (*remove)(Vfs *, const char *, int);
  int (*access)(Vfs *, const char *, int, int *);
  int (*full_path)(Vfs *, const char *, int, char *);
  void *dynamic_loading[4];
  int (*randomness)(Vfs *, int, char *);
  int (*sleep)(Vfs *, int);
  void *julian_day, *last_error;
  int (*julian_ms)(Vfs *, int64_t *);
};

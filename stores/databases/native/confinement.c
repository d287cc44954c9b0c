// Preloaded with turns.c. A service is a superuser of PostgreSQL, so COPY, pg_read_file() and lo_export() would reach the
// host's files and programs. This guards against accidents, not against a service that loads native code.
#include "preload.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// These are null in another server.
extern char my_exec_path[] __attribute__((weak)), pkglib_path[] __attribute__((weak));
extern void get_share_path(const char *program, char *result) __attribute__((weak));

// The schema, the migration and the test's own queries may use real files.
static bool serves_service(void) {
  return self && is_postgres() && world->is_in_run && !self->is_background && self->pid < FIRST_OBSERVER_PID;
}

static bool is_within(const char *path, const char *directory) {
  size_t length = strlen(directory);
  return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == 0);
}

// Extensions, dictionaries and time zones are read when they are first used.
static bool is_installed(const char *path) {
  char share[PATH_MAX];
  if (!get_share_path || !pkglib_path) return false;
  get_share_path(my_exec_path, share);
  return is_within(path, share) || is_within(path, pkglib_path) || strstr(path, "/share/zoneinfo");
}

// Relative paths are in the data directory.
bool is_refused(const char *path, bool writes) {
  if (!serves_service()) return false;
  bool is_own = *path != '/' || is_within(path, DIRECTORY);
  if (!leaves_directory(path) && (is_own || (!writes && is_installed(path)))) return false;
  errno = EACCES;
  return true;
}

FILE *popen(const char *command, const char *mode) {
  return serves_service() ? (errno = EACCES, NULL) : REAL(popen)(command, mode);
}

DIR *opendir(const char *path) { return is_refused(path, false) ? NULL : REAL(opendir)(path); }
int chmod(const char *path, mode_t mode) { return is_refused(path, true) ? -1 : REAL(chmod)(path, mode); }
int mkdir(const char *path, mode_t mode) { return is_refused(path, true) ? -1 : REAL(mkdir)(path, mode); }
int unlink(const char *path) { return is_refused(path, true) ? -1 : REAL(unlink)(path); }

int rename(const char *from, const char *to) {
  return is_refused(from, true) || is_refused(to, true) ? -1 : REAL(rename)(from, to);
}

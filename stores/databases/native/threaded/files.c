// Regular files are real, but their location, file system and owner must not show. The data directory is the working one.
#include "threaded.h"

#include <dirent.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#define DATA_DIRECTORY "/proc/self/cwd"

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

// ── Copies of the process ──

static struct opened { int fd, flags; long offset; char path[1024]; } opened[MAX_FILES];
static int opened_count, highest_fd;
static bool ignores_writes[MAX_FILES];

// Paths are made relative, because the server's user cannot enter the directories above.
void list_open_files(void) {
  char directory[PATH_MAX] = "";
  KERNEL(readlink, DATA_DIRECTORY, directory, sizeof directory - 1);
  opened_count = 0;
  for (int fd = MEMORY_FD + 1; fd <= highest_fd; fd++) {
    struct stat status;
    if (KERNEL(fstat, fd, &status) || !S_ISREG(status.st_mode)) continue;
    struct opened *file = &opened[opened_count++];
    char path[PATH_MAX] = "";
    *file = (struct opened){fd, KERNEL(fcntl, fd, F_GETFL) & (O_ACCMODE | O_APPEND), KERNEL(lseek, fd, 0, SEEK_CUR), ""};
    sprintf(file->path, "/proc/self/fd/%d", fd);
    KERNEL(readlink, file->path, path, sizeof path - 1);
    if (status.st_nlink && starts_with(path, directory)) sprintf(file->path, ".%.1000s", path + strlen(directory));
  }
}

// A copy needs its own offsets, and an earlier run may have replaced the files.
void reopen_files(bool discards_writes) {
  for (struct opened *file = opened; file < opened + opened_count; file++) {
    long fd = KERNEL(open, file->path, file->flags);
    KERNEL(lseek, fd, file->offset, SEEK_SET);
    KERNEL(dup2, fd, file->fd);
    KERNEL(close, fd);
    ignores_writes[file->fd] = discards_writes;
  }
}

// ── The host's files ──

static const char *const FIXED_FILES[][2] = {
    {"/sys/devices/system/cpu/possible", "0\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/proc/cpuinfo", "processor : 0\n\n"},
    {"/proc/meminfo", "MemTotal: 4194304 kB\n"},
    {"/proc/5000000/stat", "5000000 (server) S 1 1 1 0 0 0 0 0 0 0 0 0 0 0 20 0 1 0 0 0 0 0 0 0 0 0 0\n"},
};

static bool is_hidden(const char *path) {
  if (starts_with(path, "/proc/self/")) return !starts_with(path, DATA_DIRECTORY) && !starts_with(path, "/proc/self/fd/");
  if (!strcmp(path, "/proc/self") || starts_with(path, "/etc/ld.so")) return false;
  return starts_with(path, "/proc/") || starts_with(path, "/sys/") || starts_with(path, "/etc/");
}

// A client could otherwise write anywhere, for example with general_log_file or DATA DIRECTORY.
static bool is_outside(const char *path) {
  bool is_own = *path != '/' || starts_with(path, DATA_DIRECTORY) || starts_with(path, "/proc/self/fd/");
  return leaves_directory(path) || !(is_own || !strcmp(path, "/dev/null"));
}

static long open_text(const char *text) {
  long fd = KERNEL(memfd_create, "");
  KERNEL(pwrite64, fd, text, strlen(text));
  return fd;
}

// glibc looks for the stack of the main thread. The other lines have paths, whose lengths would move the heap.
static long open_maps(void) {
  extern void *__libc_stack_end;
  char line[80];
  long top = ((long)__libc_stack_end & -4096) + 2 * 4096;
  sprintf(line, "%lx-%lx rw-p 00000000 00:00 0 [stack]\n", top - STACK_BYTES, top);
  return open_text(line);
}

static long open_file(int directory, const char *path, long flags, long mode) {
  if (!strcmp(path, "/dev/urandom") || !strcmp(path, "/dev/random")) return open_random_device();
  if (!strcmp(path, "/proc/self/maps")) return open_maps();
  for (size_t index = 0; index < sizeof FIXED_FILES / sizeof *FIXED_FILES; index++)
    if (!strcmp(path, FIXED_FILES[index][0])) return open_text(FIXED_FILES[index][1]);
  if (is_hidden(path)) return -ENOENT;
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;
  if (((flags & O_ACCMODE) != O_RDONLY || flags & O_CREAT) && is_outside(path)) return -EACCES;
  // MariaDB refuses to follow links, and the path of the data directory has two.
  long fd = KERNEL(openat, directory, path, flags & ~(O_DIRECT | O_SYNC | O_NOFOLLOW), mode);
  highest_fd = MIN(MAX(highest_fd, fd), MAX_FILES - 1);
  return fd;
}

static long normalized(long result, struct stat *status) {
  if (result < 0) return result;
  if (S_ISDIR(status->st_mode)) status->st_size = 4096;
  status->st_dev = 1;
  status->st_uid = status->st_gid = 65534;
  status->st_blksize = 4096;
  status->st_blocks = howmany(status->st_size, 512);
  status->st_atim = status->st_mtim = status->st_ctim = (struct timespec){1000000000, 0};
  return 0;
}

// Returns all entries in the order of their names, over as many calls as it takes.
static long list_sorted(unsigned fd, char *result, long size) {
  static char entries[1 << 20] __attribute__((aligned(8))), last_names[MAX_FILES][NAME_MAX + 1];
  char *last = last_names[fd % MAX_FILES];
  if (KERNEL(lseek, fd, 0, SEEK_CUR) == 0) *last = 0;
  KERNEL(lseek, fd, 0, SEEK_SET);
  long length = 0, count;
  while ((count = KERNEL(getdents64, fd, entries + length, sizeof entries - length)) > 0) length += count;
  if (count < 0) return count;
  for (long done = 0;;) {
    struct dirent64 *next = NULL;
    for (struct dirent64 *one = (void *)entries; (char *)one < entries + length; one = (void *)one + one->d_reclen)
      if (strcmp(one->d_name, last) > 0 && (!next || strcmp(one->d_name, next->d_name) < 0)) next = one;
    if (!next || done + next->d_reclen > size) return done;
    memcpy(result + done, next, next->d_reclen);
    strcpy(last, next->d_name);
    done += next->d_reclen;
  }
}

long file_call(struct call call) {
  void *a = POINTER(call.a), *b = POINTER(call.b), *c = POINTER(call.c);
  unsigned fd = call.a;
  bool is_ignored = fd < MAX_FILES && ignores_writes[fd];
  switch (call.number) {
  case SYS_open: return open_file(AT_FDCWD, a, call.b, call.c);
  case SYS_openat: return open_file(fd, b, call.c, call.d);
  case SYS_mkdir: return is_outside(a) && KERNEL(access, a, F_OK) ? -EACCES : UNHANDLED;
  case SYS_close:
    if (is_ignored) ignores_writes[fd] = false;
    return UNHANDLED;
  case SYS_write:
  case SYS_pwrite64: return is_ignored ? call.c : UNHANDLED;
  case SYS_ftruncate: return is_ignored ? 0 : UNHANDLED;
  case SYS_fallocate: return call.b ? -EOPNOTSUPP : is_ignored ? 0 : UNHANDLED;
  case SYS_stat:
  case SYS_lstat: return is_hidden(a) ? -ENOENT : normalized(KERNEL(stat, a, b), b);
  case SYS_fstat: return normalized(KERNEL(fstat, fd, b), b);
  case SYS_newfstatat: return is_hidden(b) ? -ENOENT : normalized(KERNEL(newfstatat, fd, b, c, call.d & AT_EMPTY_PATH), c);
  case SYS_access: return is_hidden(a) ? -ENOENT : UNHANDLED;
  // MariaDB's recovery gives a copy the owner that stat() has reported.
  case SYS_chown: case SYS_fchown: case SYS_lchown: case SYS_fchownat: return 0;
  case SYS_statx: return -ENOSYS;
  case SYS_statfs:
  case SYS_fstatfs:
    *(struct statfs *)b = (struct statfs){
        .f_type = 0xef53, .f_bsize = 4096, .f_blocks = 1 << 24, .f_bfree = 1 << 23, .f_bavail = 1 << 23, .f_namelen = NAME_MAX};
    return 0;
  case SYS_getcwd: return snprintf(a, call.b, DATA_DIRECTORY) + 1;
  case SYS_readlink: return !strcmp(a, "/proc/self") || !strcmp(a, DATA_DIRECTORY) ? -EINVAL : UNHANDLED;
  case SYS_getdents64: return list_sorted(fd, b, call.c);
  // The snapshot's process would keep the locks.
  case SYS_flock: return 0;
  case SYS_fcntl: return call.b == F_SETLK || (call.b == F_SETFL && call.c & O_DIRECT) ? 0 : UNHANDLED;
  default: return UNHANDLED;
  }
}

// Sockets, pipes, epoll and timers are a table in memory, so fork() copies them, and the server has no real socket.
#include "threaded.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>

static struct file {
  enum { REGULAR, SOCKET, LISTENER, UNACCEPTED, STREAM, PIPE, COUNTER, TIMER, EPOLL, RANDOM } kind;
  int connection; // on the simulated network
  int peer;       // the other end, if it is in this process
  int length;     // of the unread input
  int epoll, reported_events;
  struct epoll_event watch;
  bool is_nonblocking, has_ended, is_unanswered;
  bool has_heartbeat; // the latest request only asked whether the server is there
  int64_t value; // the count of a COUNTER, deadline of a TIMER, family of a SOCKET or read timeout of a STREAM
} files[MAX_FILES];
static char inputs[MAX_FILES][CHUNK_BYTES];
static int file_count;
#define EACH_FILE(name) for (struct file *name = files; name < files + file_count; name++)

// A real descriptor reserves the number.
static long add_file(int kind, long flags, int64_t value) {
  long fd = KERNEL(dup, STDIN_FILENO);
  if (fd < 0 || fd >= MAX_FILES) {
    dprintf(STDERR_FILENO, "The server has too many open files.\n");
    KERNEL(exit_group, 2);
  }
  files[fd] = (struct file){.kind = kind, .is_nonblocking = flags & O_NONBLOCK, .value = value};
  file_count = MAX(file_count, fd + 1);
  return fd;
}

static long add_pair(int *ends, long flags) {
  for (int end = 0; end < 2; end++) ends[end] = add_file(PIPE, flags, 0);
  for (int end = 0; end < 2; end++) files[ends[end]].peer = ends[1 - end];
  return 0;
}

long open_random_device(void) { return add_file(RANDOM, 0, 0); }

// ── Waiting ──

static void changed(struct file *file) {
  file->reported_events = 0;
  wake(files, -1);
}

static struct file *unaccepted(void) {
  EACH_FILE(file) if (file->kind == UNACCEPTED) return file;
  return NULL;
}

static int events_of(const struct file *file) {
  switch (file->kind) {
  case LISTENER: return unaccepted() ? POLLIN : 0;
  case COUNTER: return POLLOUT | (file->value ? POLLIN : 0);
  case TIMER: return file->value <= now ? POLLIN : 0;
  case STREAM:
  case PIPE: return POLLOUT | (file->length ? POLLIN : 0) | (file->has_ended ? POLLIN | POLLRDHUP : 0);
  default: return POLLIN | POLLOUT;
  }
}

static bool await_input(const struct file *file, long flags) {
  int64_t deadline = file->kind == STREAM && file->value ? now + file->value : NEVER;
  while (!(events_of(file) & POLLIN))
    if (file->is_nonblocking || flags & MSG_DONTWAIT || !await(files, deadline)) return false;
  return true;
}

static long await_poll(struct pollfd *polled, long count, int64_t deadline) {
  for (;; await(files, deadline)) {
    long ready = 0;
    for (long index = 0; index < count; index++) {
      struct pollfd *one = &polled[index];
      one->revents = (unsigned)one->fd < MAX_FILES ? events_of(&files[one->fd]) & one->events : 0;
      ready += one->revents != 0;
    }
    if (ready || deadline <= now) return ready;
  }
}

static long await_epoll(int epoll, struct epoll_event *found, int limit, int64_t deadline) {
  for (;;) {
    int64_t count = 0, next = deadline;
    EACH_FILE(file) {
      if (file->epoll != epoll || count == limit) continue;
      if (file->kind == TIMER && file->value > now) next = MIN(next, file->value);
      int events = events_of(file) & file->watch.events;
      if (events & ~file->reported_events) found[count++] = (struct epoll_event){events, file->watch.data};
      if (file->watch.events & EPOLLET) file->reported_events = events;
    }
    if (count || deadline <= now) return count;
    await(files, next);
  }
}

// ── Data ──

// Returns how many bytes fit.
static long feed(struct file *file, const void *bytes, long count) {
  count = MIN(count, CHUNK_BYTES - file->length);
  memcpy(inputs[file - files] + file->length, bytes, count);
  file->length += count;
  changed(file);
  return count;
}

static long receive(struct file *file, void *bytes, long count, long flags) {
  if (file->kind == RANDOM) return fill_randomly(bytes, count);
  if (!await_input(file, flags)) return -EAGAIN;
  if (file->kind == COUNTER || file->kind == TIMER) {
    memcpy(bytes, &(int64_t){file->kind == TIMER ? 1 : file->value}, 8);
    file->value = file->kind == TIMER ? NEVER : 0;
    return 8;
  }
  char *input = inputs[file - files];
  self->connection = file->connection;
  self->cpu_ms = 0;
  count = MIN(count, file->length);
  memcpy(bytes, input, count);
  if (!(flags & MSG_PEEK)) memmove(input, input + count, file->length -= count);
  return count;
}

static long transmit(struct file *file, const struct iovec *parts, long count) {
  if (file->kind == COUNTER) {
    file->value += *(int64_t *)parts->iov_base;
    return changed(file), 8;
  }
  long total = 0;
  file->is_unanswered = false;
  self->cpu_ms = 0;
  for (; count-- > 0; total += parts++->iov_len)
    for (size_t sent = 0, length; sent < parts->iov_len; sent += length) {
      if (file->has_ended) return -EPIPE;
      length = MIN(parts->iov_len - sent, CHUNK_BYTES);
      if (!file->peer && !file->has_heartbeat) last_activity = now;
      if (!file->peer) reply(DATA, file->connection, 0, parts->iov_base + sent, length);
      else if (!(length = feed(&files[file->peer], parts->iov_base + sent, length))) work_for(MILLISECOND);
    }
  return total;
}

// ── Connections ──

static void hang_up(struct file *file) {
  if (file->has_ended) return;
  file->has_ended = true;
  changed(file);
  if (file->peer) hang_up(&files[file->peer]);
  else if (file->connection) reply(CLOSED, file->connection, 0, NULL, 0);
}

static struct file *add_unaccepted(void) {
  EACH_FILE(file) if (file->kind == LISTENER) changed(file);
  return &files[add_file(UNACCEPTED, 0, 0)];
}

void open_connection(int connection) { add_unaccepted()->connection = connection; }

long write_to_connection(int connection, const void *bytes, long count, bool is_heartbeat) {
  EACH_FILE(file) {
    if (file->connection != connection || file->has_ended) continue;
    file->is_unanswered = true;
    file->has_heartbeat = is_heartbeat;
    return feed(file, bytes, count);
  }
  return count;
}

void close_connection(int connection) {
  EACH_FILE(file) {
    if (file->connection != connection) continue;
    file->has_ended = true;
    changed(file);
  }
}

int64_t max_slack(void) {
  bool is_listening = false, is_watched = false;
  EACH_FILE(file) {
    is_listening |= file->kind == LISTENER;
    is_watched |= file->is_unanswered || file->has_heartbeat;
  }
  return !is_listening || unaccepted() ? 0 : is_watched ? SECOND : NEVER;
}

// mongod connects to the members of its replica set, and to itself to build an index.
static long dial(struct file *file, const struct sockaddr_in *address) {
  static int next_connection = 1000; // above those of engine/session.ts
  if (address->sin_family != AF_INET) return -ENETUNREACH;
  uint32_t host = ntohl(address->sin_addr.s_addr);
  file->kind = STREAM;
  file->value = 0;
  if (host == INADDR_LOOPBACK) {
    file->peer = add_unaccepted() - files;
    files[file->peer].peer = file - files;
  } else {
    file->connection = next_connection++;
    reply(CONNECT, file->connection, ntohs(address->sin_port), host_name(host), strlen(host_name(host)));
  }
  return changed(file), 0;
}

static long name_socket(void *address, socklen_t *length) {
  struct sockaddr_in name = {.sin_family = AF_INET, .sin_port = htons(40000), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  if (address) memcpy(address, &name, *length = sizeof name);
  return 0;
}

static long accept_from(const struct file *listener, void *address, socklen_t *length, long flags) {
  if (!await_input(listener, 0)) return -EAGAIN;
  struct file *file = unaccepted();
  if (!file) return -EINVAL;
  file->kind = STREAM;
  file->is_nonblocking = flags & SOCK_NONBLOCK;
  name_socket(address, length);
  return file - files;
}

// ── System calls ──

static int64_t after_ms(int ms) { return ms < 0 ? NEVER : now + ms * MILLISECOND; }

static long call_on(struct file *file, struct call call) {
  void *b = POINTER(call.b), *c = POINTER(call.c), *d = POINTER(call.d);
  struct msghdr *message = b;
  switch (call.number) {
  case SYS_read: return receive(file, b, call.c, 0);
  case SYS_recvfrom: return receive(file, b, call.c, call.d);
  case SYS_recvmsg: return receive(file, message->msg_iov->iov_base, message->msg_iov->iov_len, call.c);
  case SYS_write:
  case SYS_sendto: return transmit(file, &(struct iovec){b, call.c}, 1);
  case SYS_writev: return transmit(file, b, call.c);
  case SYS_sendmsg: return transmit(file, message->msg_iov, message->msg_iovlen);
  case SYS_bind: return 0;
  case SYS_connect: return dial(file, b);
  case SYS_listen: return file->kind = file->value == AF_INET ? LISTENER : PIPE, 0;
  case SYS_accept: return accept_from(file, b, c, 0);
  case SYS_accept4: return accept_from(file, b, c, call.d);
  case SYS_getsockname:
  case SYS_getpeername: return name_socket(b, c);
  case SYS_getsockopt: return memset(d, 0, *(socklen_t *)call.e), 0;
  case SYS_setsockopt:
    if (file->kind == STREAM && call.b == SOL_SOCKET && call.c == SO_RCVTIMEO)
      file->value = ((struct timeval *)d)->tv_sec * SECOND + ((struct timeval *)d)->tv_usec * MICROSECOND;
    return 0;
  case SYS_shutdown: return hang_up(file), 0;
  case SYS_close:
    hang_up(file);
    *file = (struct file){0};
    return UNHANDLED;
  case SYS_fcntl:
    if (call.b == F_SETFL) file->is_nonblocking = call.c & O_NONBLOCK;
    return call.b == F_GETFL ? O_RDWR | file->is_nonblocking * O_NONBLOCK : 0;
  case SYS_ioctl:
    if (call.b == FIONBIO) file->is_nonblocking = *(int *)c;
    else if (call.b == FIONREAD) *(int *)c = file->length;
    else return -ENOTTY;
    return 0;
  case SYS_epoll_ctl:
    if ((unsigned)call.c >= MAX_FILES) return -EBADF;
    file = &files[(unsigned)call.c];
    file->epoll = call.b == EPOLL_CTL_DEL ? 0 : call.a;
    if (file->epoll) file->watch = *(struct epoll_event *)d;
    return changed(file), 0;
  case SYS_epoll_wait:
  case SYS_epoll_pwait: return await_epoll(call.a, b, call.c, after_ms(call.d));
  case SYS_timerfd_settime: {
    const struct timespec *time = &((struct itimerspec *)c)->it_value;
    file->value = time->tv_sec || time->tv_nsec ? deadline_of(time, call.b & TFD_TIMER_ABSTIME, CLOCK_MONOTONIC) : NEVER;
    return changed(file), 0;
  }
  default: return UNHANDLED;
  }
}

long descriptor_call(struct call call) {
  unsigned fd = call.a;
  switch (call.number) {
  case SYS_poll: return await_poll(POINTER(call.a), call.b, after_ms(call.c));
  case SYS_ppoll: return await_poll(POINTER(call.a), call.b, deadline_of(POINTER(call.c), false, 0));
  case SYS_socket: return call.a == AF_INET || call.a == AF_UNIX ? add_file(SOCKET, call.b, call.a) : -EAFNOSUPPORT;
  case SYS_eventfd2: return add_file(COUNTER, call.b, call.a);
  case SYS_timerfd_create: return add_file(TIMER, call.b, NEVER);
  case SYS_epoll_create:
  case SYS_epoll_create1: return add_file(EPOLL, 0, 0);
  case SYS_pipe: return add_pair(POINTER(call.a), 0);
  case SYS_pipe2: return add_pair(POINTER(call.a), call.b);
  case SYS_socketpair: return add_pair(POINTER(call.d), call.b);
  default: return fd < MAX_FILES && files[fd].kind ? call_on(&files[fd], call) : UNHANDLED;
  }
}

// What the parts of the preloaded library share.
#define _GNU_SOURCE
#include <dlfcn.h>

#include "shared.h"

// The function that this library replaces.
#define REAL(name)                             \
  ({                                           \
    static __typeof__(name) *real;             \
    if (!real) real = dlsym(RTLD_NEXT, #name); \
    real;                                      \
  })

#pragma GCC visibility push(hidden)
extern struct world *world;
// Null in helper threads and before this library has started. They get the real functions.
extern __thread struct process *self __attribute__((tls_model("initial-exec")));
extern uint64_t random_state;
// Ends this turn. The next one comes with a signal, with input, or at the deadline.
void park(int64_t deadline_us);
bool is_postgres(void);
// Whether a path is closed to this process. If so, it sets errno.
bool is_refused(const char *path, bool writes);
void prepare_backend(void);
void publish_backend_state(void);
#pragma GCC visibility pop

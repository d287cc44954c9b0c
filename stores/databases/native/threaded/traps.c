// Takes control of the server. A seccomp filter turns its system calls into SIGSYS, which also catches the calls inside
// glibc.
#include "threaded.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <execinfo.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>

enum { CPU_TIMER_MS = 4, HAS_FSGSBASE = 2 };

// `gate` has the one system call instruction that the filter lets through.
extern char after_gate[] __attribute__((visibility("hidden")));
__asm__(".pushsection .text; .globl gate, swap_stacks; .hidden gate, swap_stacks\n"
        "gate: mov %rdi,%rax; mov %rsi,%rdi; mov %rdx,%rsi; mov %rcx,%rdx; mov %r8,%r10; mov %r9,%r8; mov 8(%rsp),%r9\n"
        "  syscall\n"
        "after_gate: ret\n"
        "swap_stacks: push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15; mov %rsp,(%rdi)\n"
        "  mov %rsi,%rsp; pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp; ret\n"
        ".popsection");

// swap_stacks pops six registers, and then returns into `entry`.
void *new_stack(void *top, void (*entry)(void)) {
  void **stack = (void **)((long)top & -16) - 8;
  stack[6] = entry;
  stack[7] = NULL;
  return stack;
}

void set_tls(void *tls) {
  if (getauxval(AT_HWCAP2) & HAS_FSGSBASE) __asm__ volatile("wrfsbase %0" ::"r"(tls) : "memory");
  else KERNEL(arch_prctl, ARCH_SET_FS, tls);
}

#define TRAPPING_PAUSE "\xf4\x90" // HLT, NOP
#define SPIN_TIME (100 * MICROSECOND)

// The registers of the last interruption behind a PAUSE instruction.
static greg_t spinning[REG_RIP + 1];

// MySQL waits for a new thread in a loop without system calls. A thread that is twice found there with the same
// registers is making no progress, so it does not matter when it is interrupted. Its PAUSE is replaced by an
// instruction that traps, so that the next wait costs no CPU time.
static void on_cpu_timer(int signal, siginfo_t *info, void *context) {
  greg_t *r = ((ucontext_t *)context)->uc_mcontext.gregs;
  charge_cpu(CPU_TIMER_MS);
  if (r[REG_RIP] % 4096 < 2 || memcmp(POINTER(r[REG_RIP] - 2), "\xf3\x90", 2)) return;
  if (memcmp(spinning, r, sizeof spinning)) memcpy(spinning, r, sizeof spinning);
  else {
    spinning[REG_RIP] = 0;
    if (KERNEL(mprotect, r[REG_RIP] & -4096, 4096, PROT_READ | PROT_WRITE | PROT_EXEC)) work_for(SPIN_TIME);
    else memcpy(POINTER(r[REG_RIP] - 2), TRAPPING_PAUSE, 2);
  }
}

void start_cpu_timer(void) {
  struct timeval interval = {0, CPU_TIMER_MS * 1000};
  KERNEL(setitimer, ITIMER_VIRTUAL, (&(struct itimerval){interval, interval}));
}

static void on_system_call(int signal, siginfo_t *info, void *context) {
  greg_t *r = ((ucontext_t *)context)->uc_mcontext.gregs;
  struct call call = {info->si_syscall, r[REG_RDI], r[REG_RSI], r[REG_RDX], r[REG_R10], r[REG_R8], r[REG_R9]};
  spinning[REG_RIP] = 0;
  long result = thread_call(call);
  if (result == UNHANDLED) result = descriptor_call(call);
  if (result == UNHANDLED) result = host_call(call);
  if (result == UNHANDLED) result = file_call(call);
  r[REG_RAX] = result == UNHANDLED ? gate(call.number, call.a, call.b, call.c, call.d, call.e, call.f) : result;
}

static void crash(void) {
  static int count;
  void *frames[8];
  if (count++ == 0) backtrace_symbols_fd(frames, backtrace(frames, 8), STDERR_FILENO);
  KERNEL(exit_group, 128 + SIGSEGV);
}

// Hides the number of the core, hardware randomness, and transactional memory, whose aborts MariaDB would act on.
static void identify_processor(greg_t *r) {
  enum { HLE_AND_RTM = 1 << 4 | 1 << 11 };
  unsigned leaf = r[REG_RAX], a, b, c, d;
  KERNEL(arch_prctl, ARCH_SET_CPUID, 1);
  __asm__ volatile("cpuid" : "=a"(a), "=b"(b), "=c"(c), "=d"(d) : "a"(leaf), "c"((unsigned)r[REG_RCX]) : "memory");
  KERNEL(arch_prctl, ARCH_SET_CPUID, 0);
  r[REG_RAX] = a;
  r[REG_RBX] = leaf == 1 ? b & 0xffffff : leaf == 7 ? b & ~(HLE_AND_RTM | bit_RDSEED) : b;
  r[REG_RCX] = leaf == 1 ? c & ~bit_RDRND : c;
  r[REG_RDX] = d;
  r[REG_RIP] += 2;
}

// Emulates CPUID, PAUSE, RDTSC and RDTSCP. Any other fault is a crash.
static void on_fault(int signal, siginfo_t *info, void *context) {
  greg_t *r = ((ucontext_t *)context)->uc_mcontext.gregs;
  if (!memcmp(POINTER(r[REG_RIP]), TRAPPING_PAUSE, 2)) {
    r[REG_RIP] += 2;
    return work_for(SPIN_TIME);
  }
  if (!memcmp(POINTER(r[REG_RIP]), "\x0f\xa2", 2)) return identify_processor(r);
  bool is_rdtscp = !memcmp(POINTER(r[REG_RIP]), "\x0f\x01\xf9", 3);
  if (!is_rdtscp && memcmp(POINTER(r[REG_RIP]), "\x0f\x31", 2)) crash();
  if (is_rdtscp) r[REG_RCX] = 0;
  now += 200;
  r[REG_RAX] = (uint32_t)now;
  r[REG_RDX] = now >> 32;
  r[REG_RIP] += is_rdtscp ? 3 : 2;
}

static void handle(int signal, void (*handler)(int, siginfo_t *, void *)) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART}, NULL);
}

// Inside glibc, as in mkstemp(), the real clock is read through the vDSO. Without its pointers, glibc makes system calls.
static void hide_vdso(void) {
  enum { VDSO_BYTES = 8192, SEARCHED_WORDS = 128 };
  extern unsigned long _rtld_global_ro[];
  unsigned long vdso = getauxval(AT_SYSINFO_EHDR);
  for (unsigned long *word = _rtld_global_ro; vdso && word < _rtld_global_ro + SEARCHED_WORDS; word++)
    if (*word > vdso && *word < vdso + VDSO_BYTES && !KERNEL(mprotect, (long)word & -4096, 4096, PROT_READ | PROT_WRITE))
      *word = 0;
}

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define IF_EQUAL(value, action) BPF_JUMP(BPF_JMP | BPF_JEQ, (uint32_t)(value), 0, 1), BPF_STMT(BPF_RET, action)

// The library is linked with -z initfirst, or tcmalloc would start before the filter.
__attribute__((constructor)) static void start(void) {
  struct sock_filter filter[] = {
      LOAD(nr),
      IF_EQUAL(SYS_rt_sigreturn, SECCOMP_RET_ALLOW),
      IF_EQUAL(SYS_pread64, SECCOMP_RET_ALLOW),
      IF_EQUAL(SYS_rt_sigprocmask, SECCOMP_RET_ERRNO), // succeeds without doing anything
      LOAD(instruction_pointer),
      IF_EQUAL((long)after_gate, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET, SECCOMP_RET_TRAP),
  };
  struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
  handle(SIGSYS, on_system_call);
  handle(SIGSEGV, on_fault);
  handle(SIGVTALRM, on_cpu_timer);
  if (KERNEL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV) || KERNEL(prctl, PR_SET_NO_NEW_PRIVS, 1) ||
      KERNEL(prctl, PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program)) {
    const char message[] = "This host cannot trap system calls or the cycle counter. An emulated x86-64 will not do.\n";
    KERNEL(write, STDERR_FILENO, message, sizeof message - 1);
    KERNEL(exit_group, 2);
  }
  // Not every processor can trap CPUID, but those with transactional memory can.
  KERNEL(arch_prctl, ARCH_SET_CPUID, 0);
  hide_vdso();
  start_threads(serve);
}

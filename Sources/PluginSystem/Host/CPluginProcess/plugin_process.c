#define _GNU_SOURCE
#include "plugin_process.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int quorate_memory_file(void) {
  int descriptor = memfd_create("quorate", MFD_CLOEXEC);
  return descriptor < 0 ? -errno : descriptor;
}

// Linux 6.3: a copy that is loaded, never started. Elsewhere the flag is unknown, and not needed.
#ifndef MFD_NOEXEC_SEAL
#define MFD_NOEXEC_SEAL 0x0008U
#endif

int quorate_sealed_copy(int file) {
  const unsigned flags = MFD_CLOEXEC | MFD_ALLOW_SEALING;
  int copy = memfd_create("quorate-plugin", flags | MFD_NOEXEC_SEAL);
  if (copy < 0 && errno == EINVAL) copy = memfd_create("quorate-plugin", flags);
  if (copy < 0) return -errno;
  off_t place = 0;
  ssize_t count;
  do count = sendfile(copy, file, &place, (size_t)1 << 30);
  while (count > 0 || (count < 0 && errno == EINTR));
  if (count == 0 && fcntl(copy, F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK | F_SEAL_SEAL) == 0) return copy;
  const int failure = errno;
  close(copy);
  return -failure;
}

union control {
  struct cmsghdr alignment;
  char bytes[CMSG_SPACE(sizeof(int) * QUORATE_DESCRIPTORS_MAX)];
};

ssize_t quorate_send(int socket, const void *bytes, size_t count, const int *descriptors, size_t descriptor_count) {
  struct iovec part = {.iov_base = (void *)(uintptr_t)bytes, .iov_len = count};
  struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
  union control control;
  if (descriptor_count > QUORATE_DESCRIPTORS_MAX) return -EINVAL;
  if (descriptor_count > 0) {
    memset(&control, 0, sizeof control);
    message.msg_control = control.bytes;
    message.msg_controllen = CMSG_SPACE(sizeof(int) * descriptor_count);
    struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    header->cmsg_len = CMSG_LEN(sizeof(int) * descriptor_count);
    memcpy(CMSG_DATA(header), descriptors, sizeof(int) * descriptor_count);
  }
  ssize_t sent;
  do sent = sendmsg(socket, &message, MSG_NOSIGNAL);
  while (sent < 0 && errno == EINTR);
  return sent < 0 ? -errno : sent;
}

ssize_t quorate_receive(int socket, void *bytes, size_t count, int *descriptors, size_t *descriptor_count) {
  struct iovec part = {.iov_base = bytes, .iov_len = count};
  union control control;
  struct msghdr message = {
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = control.bytes, .msg_controllen = sizeof control.bytes};
  *descriptor_count = 0;
  ssize_t received;
  do received = recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
  while (received < 0 && errno == EINTR);
  if (received < 0) return -errno;
  for (struct cmsghdr *header = CMSG_FIRSTHDR(&message); header; header = CMSG_NXTHDR(&message, header)) {
    if (header->cmsg_level != SOL_SOCKET || header->cmsg_type != SCM_RIGHTS) continue;
    size_t here = (header->cmsg_len - CMSG_LEN(0)) / sizeof(int);
    for (size_t index = 0; index < here; index++) {
      int descriptor;
      memcpy(&descriptor, CMSG_DATA(header) + index * sizeof(int), sizeof(int));
      if (*descriptor_count < QUORATE_DESCRIPTORS_MAX)
        descriptors[(*descriptor_count)++] = descriptor;
      else
        close(descriptor);
    }
  }
  return received;
}

static int limit(int what, uint64_t value) {
  struct rlimit current;
  if (getrlimit((__rlimit_resource_t)what, &current) != 0) return errno;
  if (current.rlim_max != RLIM_INFINITY && current.rlim_max < value) value = current.rlim_max;
  struct rlimit wanted = {.rlim_cur = value, .rlim_max = value};
  return setrlimit((__rlimit_resource_t)what, &wanted) == 0 ? 0 : errno;
}

static uint64_t memory_limit;

// The bytes of address space that this process has, by a file that can be read without memory; 0 where it cannot.
static uint64_t mapped(void) {
  char text[32];
  const int file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  const ssize_t count = read(file, text, sizeof text);
  close(file);
  uint64_t pages = 0;
  for (ssize_t index = 0; index < count && text[index] >= '0' && text[index] <= '9'; index++)
    pages = pages * 10 + (uint64_t)(text[index] - '0');
  return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

int quorate_lacks_memory(uint64_t wanted) {
  // What was asked for last did not fit any more: a part of a list, a buffer, the stack of a thread.
  const uint64_t most = 128 << 20, last = memory_limit / 8 < most ? memory_limit / 8 : most;
  return memory_limit > 0 && mapped() + (wanted > last ? wanted : last) > memory_limit;
}

static void crashed(int signal_number) {
  if (quorate_lacks_memory(0)) {
    signal(QUORATE_OUT_OF_MEMORY, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    // To this thread: another one might take it too late.
    raise(QUORATE_OUT_OF_MEMORY);
  }
  // Its handler is gone (SA_RESETHAND): when this one returns, the process ends by it.
  raise(signal_number);
}

void quorate_tell_out_of_memory(uint64_t memory_bytes) {
  const int signals[] = {SIGABRT, SIGBUS, SIGILL, SIGSEGV, SIGTRAP};
  memory_limit = memory_bytes;
  if (memory_bytes == 0) return;
  struct sigaction action;
  memset(&action, 0, sizeof action);
  action.sa_handler = crashed;
  action.sa_flags = (int)SA_RESETHAND;
  for (size_t index = 0; index < sizeof signals / sizeof *signals; index++) sigaction(signals[index], &action, NULL);
}

// The same number on every machine.
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif

int quorate_process_end(pid_t id) {
  const long descriptor = syscall(SYS_pidfd_open, id, 0);
  return descriptor < 0 ? -errno : (int)descriptor;
}

static void end_group(int number) {
  (void)number;
  kill(0, SIGKILL);
}

int quorate_end_group_with_parent(void) {
  if (getpgrp() != getpid()) return 0;
  struct sigaction action = {.sa_handler = end_group};
  if (sigaction(SIGHUP, &action, NULL) != 0) return errno;
  return prctl(PR_SET_PDEATHSIG, SIGHUP, 0, 0, 0) == 0 ? 0 : errno;
}

int quorate_end_with_parent(pid_t parent) {
  if (prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0) != 0) return errno;
  return getppid() == parent ? 0 : ESRCH;
}

// The kernel asks nobody for the limit where core dumps go to a program, unless it is 1 (fs/coredump.c): that dumps
// nothing, and is too small for a file, too.
static int forbid_core_dumps(void) {
  const struct rlimit one = {.rlim_cur = 1, .rlim_max = 1};
  // Where it was 0 for good, it stays so.
  return setrlimit(RLIMIT_CORE, &one) == 0 ? 0 : limit(RLIMIT_CORE, 0);
}

int quorate_confine(uint64_t memory_bytes, uint64_t open_files) {
  int failure = forbid_core_dumps();
  if (failure == 0 && memory_bytes > 0) failure = limit(RLIMIT_AS, memory_bytes);
  if (failure == 0 && open_files > 0) failure = limit(RLIMIT_NOFILE, open_files);
  return failure;
}

int quorate_hide_memory(void) { return prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) == 0 ? 0 : errno; }

#define ANSWER(what) BPF_STMT(BPF_RET | BPF_K, (what))

// Puts a filter before every thread, those that are there already included. It takes no_new_privs with it.
static int filter_all_threads(struct sock_filter *program, size_t count) {
  struct sock_fprog filter = {.len = (unsigned short)count, .filter = program};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return errno;
  const long outcome = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &filter);
  // A positive number is a thread that has a filter of its own.
  return outcome == 0 ? 0 : outcome < 0 ? errno : EBUSY;
}

int quorate_forbid_privileges(void) {
  struct sock_filter program[] = {ANSWER(SECCOMP_RET_ALLOW)};
  return filter_all_threads(program, 1);
}

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

#ifdef ARCHITECTURE
#define FIELD(name) ((uint32_t)offsetof(struct seccomp_data, name))
#define NO_CALL 0x3FFFFFFF
// The next answer, if the number is this one.
#define REFUSE(number, code) \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (number), 0, 1), ANSWER(SECCOMP_RET_ERRNO | ((code) & SECCOMP_RET_DATA))

int quorate_forbid_processes(int may_exec) {
  struct sock_filter program[] = {
      // Numbers mean something else to another architecture (32 bit on a 64 bit kernel).
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, FIELD(arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0),
      ANSWER(SECCOMP_RET_ERRNO | (ENOSYS & SECCOMP_RET_DATA)),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, FIELD(nr)),
#ifdef __x86_64__
      // The x32 numbers.
      BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, 0, 1),
      ANSWER(SECCOMP_RET_ERRNO | (ENOSYS & SECCOMP_RET_DATA)),
      REFUSE(__NR_fork, EPERM),
      REFUSE(__NR_vfork, EPERM),
#endif
      // A number that no system call has, if exec is allowed.
      REFUSE(may_exec ? NO_CALL : __NR_execve, EPERM),
      REFUSE(may_exec ? NO_CALL : __NR_execveat, EPERM),
      // Its flags are in memory, which a filter cannot read. glibc falls back to clone for a thread.
      REFUSE(__NR_clone3, ENOSYS),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, __NR_clone, 0, 3),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, FIELD(args[0])),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, CLONE_THREAD, 1, 0),
      ANSWER(SECCOMP_RET_ERRNO | (EPERM & SECCOMP_RET_DATA)),
      ANSWER(SECCOMP_RET_ALLOW),
  };
  return filter_all_threads(program, sizeof program / sizeof program[0]);
}
#else
int quorate_forbid_processes(int may_exec) {
  (void)may_exec;
  const int failure = quorate_forbid_privileges();
  return failure == 0 ? ENOSYS : failure;
}
#endif

#pragma once
// openat2(2), which glibc has no function for: opens a file below a folder, and nothing that a link leads to outside.
#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// A descriptor to read from, or the negative of an errno: EXDEV where the path leaves the folder, ENOSYS where the kernel
// cannot tell (before Linux 5.6, or if a filter of system calls refuses it).
static inline int quorate_open_beneath(int folder, const char *path) {
  struct open_how how;
  memset(&how, 0, sizeof how);
  how.flags = O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK;
  how.resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS;
  long descriptor = syscall(SYS_openat2, folder, path, &how, sizeof how);
  if (descriptor >= 0) return (int)descriptor;
  return errno == EPERM ? -ENOSYS : -errno;
}

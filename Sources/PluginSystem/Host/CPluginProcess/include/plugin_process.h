// What the process of a plugin needs of Linux, and Swift cannot say: ancillary data, prctl, seccomp.
#pragma once
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

// The most descriptors in one message.
#define QUORATE_DESCRIPTORS_MAX 16

// pipe(2) with flags, which glibc declares for GNU sources only.
int pipe2(int ends[2], int flags);

// A file that is in memory only, closed in children: its descriptor, or the negative of an errno.
int quorate_memory_file(void);

// A copy of a file, whole, in memory only, that nobody can change; closed in children: its descriptor, or the negative of an
// errno.
int quorate_sealed_copy(int file);

// sendmsg(2) with descriptors beside the bytes, without SIGPIPE: how many bytes went, or the negative of an errno.
ssize_t quorate_send(int socket, const void *bytes, size_t count, const int *descriptors, size_t descriptor_count);

// recvmsg(2): how many bytes came, or the negative of an errno. The descriptors that came beside them are the caller's.
ssize_t quorate_receive(int socket, void *bytes, size_t count, int *descriptors, size_t *descriptor_count);

// A descriptor, closed in children, that can be read from when a child has ended (pidfd_open(2), Linux 5.3), or the negative
// of an errno.
int quorate_process_end(pid_t id);

// In a child: it and its group are killed when its parent is gone, unless it leads none. 0, or an errno.
int quorate_end_group_with_parent(void);

// In a child that becomes another program: it is killed when its parent is gone. 0, or an errno; ESRCH if it is gone
// already.
int quorate_end_with_parent(pid_t parent);

// The signal that ends a process which crashed for want of memory. Linux sends it to those that have used up their processor
// time, of which no plugin has a limit.
#define QUORATE_OUT_OF_MEMORY SIGXCPU

// From here on a crash of this process beside its limit of memory (RLIMIT_AS) ends it by QUORATE_OUT_OF_MEMORY, whatever signal
// it came by.
void quorate_tell_out_of_memory(uint64_t memory_bytes);

// Whether this process is so near to that limit that so many bytes, or an eighth of it, do not fit any more.
int quorate_lacks_memory(uint64_t wanted);

// Limits of this process: no core dump, so many bytes of memory and open descriptors (0: as it is). 0, or an errno.
int quorate_confine(uint64_t memory_bytes, uint64_t open_files);

// From here on no thread of this process gets privileges by a program that it starts (no_new_privs). 0, or an errno; ENOSYS
// or EINVAL where the kernel has no filters of system calls (seccomp), and only the calling thread is bound.
int quorate_forbid_privileges(void);

// The same, and no thread of this process, whether it is there already or not, can start a process: fork answers EPERM, and so
// does exec unless it is allowed, which makes this process another program and no second one. 0, or an errno; ENOSYS or EINVAL
// where the kernel has no such filter, or the machine's system calls are not known here.
int quorate_forbid_processes(int may_exec);

// Nobody but root can look into the memory of this process, and no handler of core dumps gets it. 0, or an errno.
int quorate_hide_memory(void);

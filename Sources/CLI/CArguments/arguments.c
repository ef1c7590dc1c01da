#include "arguments.h"

static char **arguments;

// glibc calls constructors with the arguments of main. Swift's runtime looks for them next to `environ` instead, and
// finds none if a preloaded library has called setenv, as libfaketime does.
__attribute__((constructor)) static void keep(int count, char **values) {
  (void)count;
  arguments = values;
}

char *const *quorate_arguments(void) { return arguments; }

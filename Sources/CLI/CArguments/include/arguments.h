#pragma once

// The arguments that this process was started with, beginning with its name and ending with NULL.
char *const *quorate_arguments(void);

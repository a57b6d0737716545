// Hides from a program what Linux has and a Mac lacks: /proc, /sys and the command setsid. It is loaded with LD_PRELOAD.
// The C library's own calls do not come through here, so the JVM still learns of its memory and its children, as it does on a Mac.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(name) *) dlsym(RTLD_NEXT, #name))

static int is_below(const char *path, const char *directory) {
    size_t length = strlen(directory);
    return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

// Sets errno for a hidden path. The command java needs /proc/self/exe to find its own libraries.
static int is_hidden(const char *path) {
    int hidden = is_below(path, "/proc") || is_below(path, "/sys") || strcmp(path, "/usr/bin/setsid") == 0;
    if (!hidden || strcmp(path, "/proc/self/exe") == 0) return 0;
    errno = ENOENT;
    return 1;
}

ssize_t readlink(const char *path, char *to, size_t size) { return is_hidden(path) ? -1 : REAL(readlink)(path, to, size); }
int access(const char *path, int mode) { return is_hidden(path) ? -1 : REAL(access)(path, mode); }
int eaccess(const char *path, int mode) { return is_hidden(path) ? -1 : REAL(eaccess)(path, mode); }
int faccessat(int at, const char *path, int mode, int flags) { return is_hidden(path) ? -1 : REAL(faccessat)(at, path, mode, flags); }

// Before glibc 2.36, dlsym finds a realpath that cannot allocate its result.
char *realpath(const char *path, char *to) {
    if (is_hidden(path)) return NULL;
    return to == NULL ? canonicalize_file_name(path) : REAL(realpath)(path, to);
}

#define HIDING_OPEN(name) \
    int name(const char *path, int flags, ...) { \
        va_list rest; \
        va_start(rest, flags); \
        int mode = va_arg(rest, int); \
        va_end(rest); \
        return is_hidden(path) ? -1 : REAL(name)(path, flags, mode); \
    }

HIDING_OPEN(open)
HIDING_OPEN(open64)

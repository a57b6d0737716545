// Delays a process's calls on the files below one directory. It is loaded with LD_PRELOAD, and DiskFaults.java switches it
// through the file that DISK_FAULTS names. A call that waits continues as soon as the fault ends.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum call { FSYNC, WRITE, READ, CALLS };
enum { LOOK_MS = 20 };

static struct {
    _Atomic int delay_ms[CALLS];
    _Atomic int waiting;
    char directory[PATH_MAX];
} *fault;

__attribute__((constructor)) static void map_switch(void) {
    const char *name = getenv("DISK_FAULTS");
    int file = name == NULL ? -1 : open(name, O_RDWR);
    fault = mmap(NULL, sizeof *fault, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (fault == MAP_FAILED) abort();
    close(file);
}

static long now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int is_in_directory(int file) {
    char link[40], path[PATH_MAX] = "";
    size_t length = strlen(fault->directory);
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && strncmp(path, fault->directory, length) == 0
        && (path[length] == '/' || path[length] == 0);
}

// The output of the process is spared, although its file may lie in the directory.
static void delay(enum call call, int file) {
    if (fault == NULL || fault->delay_ms[call] == 0 || file <= STDERR_FILENO || !is_in_directory(file)) return;
    fault->waiting++;
    for (long start = now_ms(), left; (left = start + fault->delay_ms[call] - now_ms()) > 0;) {
        usleep(1000 * (left < LOOK_MS ? left : LOOK_MS));
    }
    fault->waiting--;
}

#define DELAYED(call, name, ...) \
    static __typeof__(name) *real; \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name); \
    delay(call, file); \
    return real(__VA_ARGS__);

int fsync(int file) { DELAYED(FSYNC, fsync, file) }
int fdatasync(int file) { DELAYED(FSYNC, fdatasync, file) }
ssize_t write(int file, const void *bytes, size_t size) { DELAYED(WRITE, write, file, bytes, size) }
ssize_t writev(int file, const struct iovec *parts, int count) { DELAYED(WRITE, writev, file, parts, count) }
ssize_t pwrite(int file, const void *bytes, size_t size, off_t at) { DELAYED(WRITE, pwrite, file, bytes, size, at) }
ssize_t pwrite64(int file, const void *bytes, size_t size, off64_t at) { DELAYED(WRITE, pwrite64, file, bytes, size, at) }
ssize_t read(int file, void *bytes, size_t size) { DELAYED(READ, read, file, bytes, size) }
ssize_t pread(int file, void *bytes, size_t size, off_t at) { DELAYED(READ, pread, file, bytes, size, at) }
ssize_t pread64(int file, void *bytes, size_t size, off64_t at) { DELAYED(READ, pread64, file, bytes, size, at) }

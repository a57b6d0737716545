// Counts the fsyncs of a process, and makes them as slow as on a cloud's volume. It is loaded with LD_PRELOAD, on Linux.
//
//   SLOW_DISK_COUNTS  a directory, in which each process keeps its count in 8 bytes of a file named by its id
//   SLOW_DISK_IOPS    so many fsyncs of a process begin in a second; 0 for no limit
//   SLOW_DISK_MICROS  each takes at least so long
//   SLOW_DISK_SICK    a file; while it exists, each fsync takes 200 ms more
//   SLOW_DISK_STALLS  a file; while it exists, no fsync ends during the first 200 ms of each second
//
// This is kinder than a real volume, on which the fsync of a growing file takes two or three operations.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const int64_t SECOND_NS = 1000000000, SICK_NS = 200000000;

static pthread_once_t once = PTHREAD_ONCE_INIT;
static int (*real_fsync)(int), (*real_fdatasync)(int);
static int64_t gap_ns, duration_ns;
static const char *sick_file, *stalls_file;
static _Atomic int64_t *count;
static _Atomic int64_t next_turn_ns;

static int64_t number(const char *variable) {
    const char *text = getenv(variable);
    return text == NULL ? 0 : strtoll(text, NULL, 10);
}

static void set_up(void) {
    real_fsync = dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    gap_ns = number("SLOW_DISK_IOPS") == 0 ? 0 : SECOND_NS / number("SLOW_DISK_IOPS");
    duration_ns = 1000 * number("SLOW_DISK_MICROS");
    sick_file = getenv("SLOW_DISK_SICK");
    stalls_file = getenv("SLOW_DISK_STALLS");

    const char *directory = getenv("SLOW_DISK_COUNTS");
    if (directory == NULL) return;
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%d", directory, getpid());
    int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
    if (file < 0 || ftruncate(file, sizeof *count) != 0
        || (count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)) == MAP_FAILED) {
        perror(path);
        abort();
    }
    close(file);
}

// Returns the time at which the volume begins the next operation.
static int64_t take_turn(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    int64_t now_ns = now.tv_sec * SECOND_NS + now.tv_nsec, free_ns = next_turn_ns, turn_ns;
    do {
        turn_ns = free_ns > now_ns ? free_ns : now_ns;
    } while (!atomic_compare_exchange_weak(&next_turn_ns, &free_ns, turn_ns + gap_ns));
    return turn_ns;
}

static int slowed(int (**call)(int), int file) {
    pthread_once(&once, set_up);
    if (count != NULL) ++*count;
    int64_t end_ns = take_turn() + duration_ns;
    if (sick_file != NULL && access(sick_file, F_OK) == 0) end_ns += SICK_NS;
    if (stalls_file != NULL && end_ns % SECOND_NS < SICK_NS && access(stalls_file, F_OK) == 0) {
        end_ns += SICK_NS - end_ns % SECOND_NS;
    }
    int result = (*call)(file), failure = errno;
    struct timespec end = {.tv_sec = end_ns / SECOND_NS, .tv_nsec = end_ns % SECOND_NS};
    while ((gap_ns + duration_ns > 0 || sick_file != NULL || stalls_file != NULL)
           && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) continue;
    errno = failure;
    return result;
}

int fsync(int file) { return slowed(&real_fsync, file); }

int fdatasync(int file) { return slowed(&real_fdatasync, file); }

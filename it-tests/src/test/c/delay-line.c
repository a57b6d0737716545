// delay-line MICROSECONDS DEVICE NAMESPACE_FILE NAMESPACE_FILE
// Makes a network device in each of two namespaces, and carries packets between them with a delay, as not every kernel has
// netem. It prints a line when the devices exist. They go with the process, which ends with its standard input.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { PACKETS_MAX = 1 << 15, MTU = 1500 };

static struct packet {
    long due_us;
    int target;
    ssize_t size;
    char bytes[MTU];
} line[PACKETS_MAX];

static long now_us(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int device_in(const char *namespace, const char *name) {
    if (setns(open(namespace, O_RDONLY), CLONE_NEWNET) < 0) err(1, "%s", namespace);
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) err(1, "/dev/net/tun");
    return device;
}

int main(int count, char **arguments) {
    if (count != 5) errx(2, "usage: delay-line MICROSECONDS DEVICE NAMESPACE_FILE NAMESPACE_FILE");
    long delay_us = atol(arguments[1]), taken = 0, sent = 0;
    struct pollfd inputs[] = {
        {device_in(arguments[3], arguments[2]), POLLIN, 0}, {device_in(arguments[4], arguments[2]), POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}};
    puts("ready");
    fflush(stdout);
    while (inputs[2].revents == 0) {
        for (int end = 0; end < 2; end++) {
            for (; taken - sent < PACKETS_MAX; taken++) {
                struct packet *packet = &line[taken % PACKETS_MAX];
                packet->size = read(inputs[end].fd, packet->bytes, MTU);
                if (packet->size < 0 && errno == EAGAIN) break;
                if (packet->size < 0) err(1, "read");
                packet->target = inputs[1 - end].fd;
                packet->due_us = now_us() + delay_us;
            }
        }
        long wait_us = 0;
        for (; sent < taken && (wait_us = line[sent % PACKETS_MAX].due_us - now_us()) <= 0; sent++) {
            struct packet *packet = &line[sent % PACKETS_MAX];
            // A device that is not up yet answers with EIO.
            if (write(packet->target, packet->bytes, packet->size) < 0 && errno != EIO) err(1, "write");
        }
        struct timespec wait = {wait_us / 1000000, wait_us % 1000000 * 1000};
        if (ppoll(inputs, 3, sent < taken ? &wait : NULL, NULL) < 0 && errno != EINTR) err(1, "poll");
    }
    return 0;
}

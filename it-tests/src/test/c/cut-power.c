// cut-power MOUNT_POINT IMAGE
// Shuts an ext4 or XFS file system down without writing its data or its journal, as a power cut does. That hits a whole file system,
// so it refuses any but the one in this image.
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#define SHUTDOWN _IOR('X', 125, unsigned)
enum { WITHOUT_FLUSH = 2 };

int main(int count, char **arguments) {
    if (count != 3) errx(2, "usage: cut-power MOUNT_POINT IMAGE");
    struct stat facts;
    int directory = open(arguments[1], O_RDONLY | O_DIRECTORY);
    if (directory < 0 || fstat(directory, &facts) < 0) err(1, "%s", arguments[1]);

    char name[80], image[PATH_MAX];
    snprintf(name, sizeof name, "/sys/dev/block/%u:%u/loop/backing_file", major(facts.st_dev), minor(facts.st_dev));
    FILE *backing = fopen(name, "r");
    if (backing == NULL || fgets(image, sizeof image, backing) == NULL) errx(1, "%s is on no loop device", arguments[1]);
    image[strcspn(image, "\n")] = 0;
    if (strcmp(image, arguments[2]) != 0) errx(1, "%s is in %s, not in %s", arguments[1], image, arguments[2]);

    unsigned how = WITHOUT_FLUSH;
    if (ioctl(directory, SHUTDOWN, &how) < 0) err(1, "%s", arguments[1]);
    return 0;
}

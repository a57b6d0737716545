package io.lograft.broker.app.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tells the mounts of a file system apart. Its page cache ends with its last mount, also without a reboot.
 *
 * <p>The kernel's mount ids do not serve: a container gets new bind mounts at each start, while the page cache lives
 * on. But ext4 and XFS have an entry in {@code /sys/fs} for as long as they are mounted anywhere. That entry gets
 * a new inode number each time, and all containers see the same.
 *
 * @param sys where sysfs is mounted
 */
record MountIds(Path sys) {
    /** Empty if the system does not tell, as for a network file system. */
    String of(Path directory) throws IOException {
        if (!Files.isReadable(sys.resolve("fs"))) {
            return "";
        }
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
        long minor = (device & 0xff) | ((device >>> 12) & 0xffffff00L);
        Path block = sys.resolve("dev/block/" + major + ":" + minor);
        if (!Files.isSymbolicLink(block)) {
            return "";
        }
        Path name = Files.readSymbolicLink(block).getFileName();
        for (String type : List.of("ext4", "xfs")) {
            Path entry = sys.resolve("fs").resolve(type).resolve(name);
            if (Files.isDirectory(entry)) {
                return Files.getAttribute(entry, "unix:ino").toString();
            }
        }
        return "";
    }
}

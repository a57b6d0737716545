package io.lograft.broker.app.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads an id that changes each time a file system is mounted again. A changed id shows that the page cache was
 * dropped, because unmounting does that just as a reboot does.
 *
 * <p>The kernel's mount ids are unsuitable, because a container gets new bind mounts at each start while the page cache
 * survives. But ext4 and XFS have an entry in {@code /sys/fs} for as long as they are mounted anywhere. Its inode
 * number is new for each mount, and the same in all containers.
 *
 * @param sys where sysfs is mounted
 */
record MountIdReader(Path sys) {
    /**
     * Returns the mount id of a directory's file system, or an empty string if it has none, like a network file system.
     */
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

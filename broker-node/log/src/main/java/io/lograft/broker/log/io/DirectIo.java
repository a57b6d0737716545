package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * File access that bypasses the page cache ({@code O_DIRECT}). It suits bytes that are fsynced at once and hardly ever
 * read, because the kernel neither copies them nor tracks their pages.
 */
public final class DirectIo {
    /** Positions, sizes and memory addresses must be multiples of this. */
    public static final int PAGE_BYTES = 4_096;

    static final Set<OpenOption> OPTIONS = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, directOption());

    private DirectIo() {}

    /** The JDK exports this option, but naming it causes a compiler warning that cannot be suppressed. */
    private static OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this Java runtime lacks the module jdk.unsupported", missing);
        }
    }

    /** Returns zeros outside the heap that begin at a page. */
    public static ByteBuffer allocate(int sizeBytes) {
        return ByteBuffer.allocateDirect((Math.ceilDiv(sizeBytes, PAGE_BYTES) + 1) * PAGE_BYTES)
                .alignedSlice(PAGE_BYTES)
                .slice(0, sizeBytes);
    }

    /**
     * Tries to overwrite the first page of a file with zeros, and returns whether that works. Only a write can tell:
     * some file systems refuse the option, some the write, and some need larger pages.
     */
    static boolean tryWrite(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, OPTIONS)) {
            return channel.write(allocate(PAGE_BYTES), 0) == PAGE_BYTES;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException refused) {
            if (refused instanceof IOException failed && DiskFault.of(failed) == DiskFault.SHORTAGE) {
                throw failed;
            }
            // A fault of the disk shows again at the first write through the page cache, or at its fsync.
            return false;
        }
    }
}

package io.lograft.broker.log.io;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A {@link FileReservation} that uses {@code fallocate} and {@code O_DIRECT}, with a descriptor of its own. */
final class LinuxFileReservation implements FileReservation {
    private final int descriptor;
    private boolean isDirect;

    private LinuxFileReservation(int descriptor, boolean isDirect) {
        this.descriptor = descriptor;
        this.isDirect = isDirect;
    }

    /** Returns empty on another platform, or if the file cannot be opened. */
    static Optional<FileReservation> open(Path file) {
        if (!Libc.IS_AVAILABLE) {
            return Optional.empty();
        }
        int direct = Libc.O_DIRECT == 0 ? -1 : Libc.open(file, Libc.O_WRONLY | Libc.O_DIRECT);
        int descriptor = direct >= 0 ? direct : Libc.open(file, Libc.O_WRONLY);
        return descriptor < 0 ? Optional.empty() : Optional.of(new LinuxFileReservation(descriptor, direct >= 0));
    }

    @Override
    public boolean extendTo(long sizeBytes) {
        long fileBytes = Libc.sizeBytes(descriptor);
        return fileBytes >= 0
                && (sizeBytes <= fileBytes || Libc.allocate(descriptor, fileBytes, sizeBytes - fileBytes));
    }

    /** After one failure it declines all writes, because a file system that needs larger pages refuses each of them. */
    @Override
    public boolean writeDirectly(long position, List<ByteBuffer> pages) {
        long at = position;
        for (int first = 0; isDirect && first < pages.size(); first += Libc.IOV_MAX) {
            List<ByteBuffer> some = pages.subList(first, Math.min(pages.size(), first + Libc.IOV_MAX));
            long bytes = 0;
            for (ByteBuffer each : some) {
                bytes += each.remaining();
            }
            isDirect = Libc.write(descriptor, at, some) == bytes;
            at += bytes;
        }
        return isDirect;
    }

    /** A failure leaves the space to the file, which frees it when it is deleted. A fault of the disk shows at the next write. */
    @Override
    public void close() {
        long fileBytes = Libc.sizeBytes(descriptor);
        if (fileBytes >= 0) {
            Libc.truncate(descriptor, fileBytes);
        }
        Libc.close(descriptor);
    }
}

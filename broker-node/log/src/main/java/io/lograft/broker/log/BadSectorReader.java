package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.LogFile;
import io.lograft.record.BatchWalker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads a file, and returns zeros for the sectors that the disk cannot read, so that they count as damaged bytes. */
final class BadSectorReader implements BatchWalker.Source<IOException> {
    private static final int SECTOR_BYTES = 4 << 10;
    /** A failing read can take seconds, so a file with more bad sectors is no longer retried sector by sector. */
    private static final int BAD_SECTORS_MAX = 256;

    private final LogFile file;
    private int badSectors;
    private IOException failure;

    BadSectorReader(LogFile file) {
        this.file = file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        try {
            return file.read(target, position);
        } catch (IOException failed) {
            note(failed);
        }
        target.position(start);
        while (target.hasRemaining()) {
            long at = position + target.position() - start;
            target.put(sector(at, (int) Math.min(target.remaining(), SECTOR_BYTES - at % SECTOR_BYTES)));
        }
        return target.position() - start;
    }

    private ByteBuffer sector(long position, int sizeBytes) throws IOException {
        ByteBuffer sector = ByteBuffer.allocate(sizeBytes);
        if (badSectors < BAD_SECTORS_MAX) {
            try {
                file.read(sector, position);
            } catch (IOException failed) {
                note(failed);
                badSectors++;
            }
        }
        return sector.clear();
    }

    private void note(IOException failed) throws IOException {
        if (DiskFault.unreadableFile(failed).isEmpty()) {
            throw failed;
        }
        failure = failed;
    }

    /** Reads exactly so many bytes. Those beyond the file's end are zeros. */
    ByteBuffer bytesAt(long position, int sizeBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        read(bytes, position);
        return bytes.clear();
    }

    /** Returns the last failure that was replaced with zeros. */
    Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    SegmentBatchScanner scanner(long position, long endPosition, long expectedOffset) {
        return new SegmentBatchScanner(file, this, position, endPosition, expectedOffset);
    }
}

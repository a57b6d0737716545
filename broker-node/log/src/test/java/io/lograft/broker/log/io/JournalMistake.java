package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A deliberate mistake in the use of the journal, made at the edge of the real code: by a disk that skips a step. */
public enum JournalMistake {
    /** A block counts as durable while it is in the page cache. */
    BLOCK_NOT_FORCED,
    /** A half of the journal is overwritten although its segments were not forced. */
    REUSED_TOO_EARLY,
    /** A recovery leaves the segments as it finds them. */
    NOT_REPLAYED,
    /** A log gives up its mark before its segment is forced. */
    LEFT_TOO_EARLY,
    /** Entries still count after their segment was truncated or compacted. */
    MARK_KEPT;

    public FileStore plantIn(FileStore files) {
        return new ForwardingStore(files) {
            @Override
            public LogFile open(String path, OpenMode mode) throws IOException {
                return new ForwardingFile(super.open(path, mode)) {
                    @Override
                    public void force() throws IOException {
                        if (!skipsForce(path)) {
                            super.force();
                        }
                    }

                    @Override
                    public void write(long position, ByteBuffer... sources) throws IOException {
                        if (JournalMistake.this != NOT_REPLAYED || !isCalledBy("JournalReplay")) {
                            super.write(position, sources);
                        }
                    }
                };
            }

            @Override
            public boolean delete(String path) throws IOException {
                boolean isKept = JournalMistake.this == MARK_KEPT
                        && path.endsWith(".journaled")
                        && !isCalledBy("DeferredDirectoryDeleter");
                return isKept || super.delete(path);
            }
        };
    }

    private boolean skipsForce(String path) {
        return switch (this) {
            case BLOCK_NOT_FORCED -> path.endsWith(".journal");
            case REUSED_TOO_EARLY -> isCalledBy("JournalSpaceReclaimTask");
            case LEFT_TOO_EARLY -> isCalledBy("PartitionJournalLink") && path.endsWith(".log");
            case NOT_REPLAYED, MARK_KEPT -> false;
        };
    }

    private static boolean isCalledBy(String className) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith("." + className)));
    }
}

package io.lograft.broker.log.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference-counted open channel of a {@link NioLogFile}. Once the channel is retired (marked for closing), it cannot
 * be retained again, and the file opens a new channel. Safe for use by several threads.
 */
final class RefCountedFileChannel {
    private static final int RETIRED = Integer.MIN_VALUE / 2;

    private final NioLogFile file;
    private final FileChannel channel;
    private final AtomicInteger users = new AtomicInteger(1);
    /** Whether it was used since {@link OpenFileCache} looked at it last; a stale value only makes a worse choice. */
    private boolean isRecent;

    /** A handle with one user: the thread that opened it. */
    RefCountedFileChannel(NioLogFile file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    NioLogFile file() {
        return file;
    }

    FileChannel channel() {
        return channel;
    }

    /** Counts one more user; false if it is retired. */
    boolean retain() {
        int count = users.get();
        while (count >= 0) {
            if (users.compareAndSet(count, count + 1)) {
                isRecent = true;
                return true;
            }
            count = users.get();
        }
        return false;
    }

    void release() {
        users.decrementAndGet();
    }

    /** Returns whether the handle was used since the last call, and clears that flag. */
    boolean takeRecent() {
        boolean was = isRecent;
        isRecent = false;
        return was;
    }

    /** Retires the handle if it is unused; false if it is in use, or retired already. */
    boolean retireIfIdle() {
        return users.compareAndSet(0, RETIRED);
    }

    /**
     * Retires the handle, used or not: remaining users will find the channel closed. False if it is retired already.
     */
    boolean retire() {
        return users.getAndSet(RETIRED) >= 0;
    }

    void close() throws IOException {
        channel.close();
    }
}

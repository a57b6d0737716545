package io.lograft.cli.consume;

import io.lograft.cli.ResultStream;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoRegistration;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Finds out that the reader of this process's output has gone, as {@code head} goes after its lines. A write would tell
 * it, but a command that waits for records has none to write. Watches pipes only, and only on Linux.
 */
final class OutputWatch implements AutoCloseable {
    private static final int STANDARD_OUTPUT = 1;

    private final CountDownLatch gone = new CountDownLatch(1);
    /** Null where there is nothing to watch. */
    private final IoEventLoopGroup loop;

    OutputWatch() {
        loop = ResultStream.isPipe() && Epoll.isAvailable()
                ? new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("output-watch", true), EpollIoHandler.newFactory())
                : null;
        if (loop != null) {
            loop.register(new StandardOutput()).addListener(registered -> {
                if (registered.isSuccess()) {
                    ((IoRegistration) registered.getNow()).submit(EpollIoOps.EPOLLERR);
                }
            });
        }
    }

    /** True once the output has no reader. */
    boolean isReaderGone() {
        return gone.getCount() == 0;
    }

    /** The same, for a reader that may be about to go. */
    boolean isReaderGoneWithin(long timeMs) {
        try {
            return loop != null && gone.await(timeMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return isReaderGone();
        }
    }

    @Override
    public void close() {
        if (loop != null) {
            loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    private final class StandardOutput implements EpollIoHandle {
        private final FileDescriptor descriptor = new FileDescriptor(STANDARD_OUTPUT);

        @Override
        public FileDescriptor fd() {
            return descriptor;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (((EpollIoEvent) event).ops().contains(EpollIoOps.EPOLLERR)) {
                gone.countDown();
                registration.cancel();
            }
        }

        @Override
        public void close() {
            // The output stays open: others write to it.
        }
    }
}

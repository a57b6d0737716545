package io.lograft.cli.consume;

import io.lograft.cli.StandardStream;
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
 * Detects that the process reading stdout has exited, as {@code head} does. A failed write would reveal that too, but
 * an idle {@code consume} writes nothing. Works only for pipes. It uses epoll, which the client has loaded
 * already. Without epoll it asks the C library each time.
 */
final class BrokenPipeDetector implements AutoCloseable {
    private static final int STANDARD_OUTPUT = 1;

    private final CountDownLatch gone = new CountDownLatch(1);
    private final boolean isPipe = StandardStream.OUTPUT.isPipe();
    /** Null if the output is no pipe, or if there is no epoll. */
    private final IoEventLoopGroup loop;

    BrokenPipeDetector() {
        loop = isPipe && Epoll.isAvailable()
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

    /** Returns true if the process that read standard output has gone. */
    boolean isReaderGone() {
        return loop == null ? isPipe && StandardStream.OUTPUT.hasLostReader() : gone.getCount() == 0;
    }

    /** Waits up to this long for the reader to exit, and returns whether it has. */
    boolean isReaderGoneWithin(long timeMs) {
        try {
            return isPipe && (isReaderGone() || gone.await(timeMs, TimeUnit.MILLISECONDS) || isReaderGone());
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

package io.lograft.client.transport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a callback has called {@code System.exit} on a client's network thread. That thread then waits for the
 * shutdown hooks, so a hook that closes the client would wait for it for ever. The watcher costs nothing until the JVM
 * exits. Thread-safe.
 */
final class ClientLoopExitWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLoopExitWatcher.class);

    private final Thread hook;
    /** Null until the network thread is started. */
    private volatile Thread watched;

    private volatile boolean isClosed;

    /** Runs {@code onExit} on another thread, if the watched one calls {@code System.exit} before {@link #close}. */
    ClientLoopExitWatcher(Runnable onExit) {
        Runnable watch = () -> {
            ApplicationThreads.await(
                    () -> isClosed || (watched != null && ApplicationThreads.isExiting(watched)), Long.MAX_VALUE);
            if (!isClosed) {
                onExit.run();
            }
        };
        // The JVM waits for a hook, but not for a thread that the hook has started.
        hook = thread(() -> thread(watch).start());
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException alreadyExiting) {
            hook.start();
        }
    }

    private static Thread thread(Runnable task) {
        return Thread.ofPlatform()
                .daemon()
                .name("lograft-exit-watcher")
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
    }

    /** Watches this thread, and returns it. */
    Thread watch(Thread thread) {
        watched = thread;
        return thread;
    }

    void close() {
        isClosed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException alreadyExiting) {
            LOG.trace("the client was closed during the exit");
        }
    }
}

package io.lograft.broker.app.process;

import com.sun.management.OperatingSystemMXBean;
import io.lograft.broker.vitals.NetworkThreadInspector;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Asks Linux and the JVM what the network threads are doing. The JVM alone cannot tell, because it calls a thread
 * runnable that hangs in a system call. Without {@code /proc}, a thread that stays in a system call counts as blocked.
 */
public final class OsNetworkThreadInspector implements NetworkThreadInspector {
    private static final Path OWN_THREAD = Path.of("/proc/thread-self");

    private final ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final List<Watched> threads;

    private record Identity(Thread thread, Optional<Path> statFile) {}

    private static final class Watched {
        private final Executor executor;

        /** Null until the thread has run its first task. */
        private volatile Identity identity;

        private volatile boolean isPinged;
        private boolean isStalled;

        Watched(Executor executor) {
            this.executor = executor;
            executor.execute(() -> identity = new Identity(Thread.currentThread(), ownStatFile()));
        }

        void ping() {
            isPinged = true;
            executor.execute(() -> isPinged = false);
        }
    }

    /** Each executor must have one thread, and take tasks for as long as this is used. */
    public OsNetworkThreadInspector(List<? extends Executor> executors) {
        threads = executors.stream().map(Watched::new).toList();
    }

    private static Optional<Path> ownStatFile() {
        try {
            return Optional.of(OWN_THREAD.toRealPath().resolve("stat"));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }

    @Override
    public List<State> states() {
        return threads.stream().map(this::inspect).toList();
    }

    private State inspect(Watched watched) {
        Identity identity = watched.identity;
        watched.isStalled = watched.isPinged;
        boolean isRunnable = identity == null || isRunnable(identity);
        if (!watched.isStalled) {
            watched.ping();
        }
        if (isRunnable) {
            return State.RUNNABLE;
        }
        return watched.isStalled ? State.BLOCKED : State.IDLE;
    }

    private boolean isRunnable(Identity identity) {
        return switch (identity.statFile()
                .map(OsNetworkThreadInspector::osState)
                .orElse("")) {
            case "R" -> true;
            // The thread waits for a disk, perhaps for a page of a mapped file.
            case "D" -> false;
            default -> waitsForJavaCode(identity.thread());
        };
    }

    private static String osState(Path statFile) {
        try {
            return OsProcessState.stateLetter(Files.readString(statFile, StandardCharsets.ISO_8859_1));
        } catch (IOException ended) {
            return "";
        }
    }

    /**
     * Returns true if the thread, or the owner of the lock that it waits for, is in Java code or in the JVM. So a thread
     * is slow and not blocked while another one loads a class for it.
     */
    private boolean waitsForJavaCode(Thread thread) {
        ThreadInfo info = jvm.getThreadInfo(thread.threadId());
        if (info != null && info.getLockOwnerId() > 0) {
            info = jvm.getThreadInfo(info.getLockOwnerId());
        }
        return info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative();
    }

    @Override
    public String stalledStacks() {
        StringBuilder text = new StringBuilder();
        for (Watched watched : threads) {
            Identity identity = watched.identity;
            if (watched.isStalled && identity != null) {
                text.append("\nthread ").append(identity.thread().getName());
                for (StackTraceElement frame : identity.thread().getStackTrace()) {
                    text.append("\n\tat ").append(frame);
                }
            }
        }
        return text.toString();
    }

    @Override
    public long processCpuMs() {
        return TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime());
    }
}

package io.lograft.client;

import io.lograft.model.Amount;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the pending records of the open producers when the JVM exits, and warns of those that are left after a timeout.
 * It does not close the producers, because the application's own shutdown hooks run at the same time, and may still use
 * them. There is one hook, and only while a producer is open, so that an undeployed application can be unloaded.
 * Thread-safe.
 */
final class ProducerExitFlusher {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);
    private static final long TIMEOUT_MS = 10_000;

    // These two are guarded by the class's monitor. The hook is null while no producer is open.
    private static final Set<Producer> OPEN = new HashSet<>();
    private static Thread hook;

    /** A producer's flush, with the number of its records that had failed before it. */
    private record Flush(Producer producer, long failedBefore, CompletableFuture<Void> done) {
        /** Records that are sent after a completed flush come from a thread that still takes care of them. */
        long unacknowledgedCount() {
            Producer.Stats stats = producer.stats();
            return stats.failed() - failedBefore + (done.isDone() && !producer.hasLostItsLoop() ? 0 : stats.waiting());
        }
    }

    private ProducerExitFlusher() {}

    /** Flushes this producer at the exit, unless it or its connection has been closed by then. */
    static void register(Producer producer) {
        add(producer);
        producer.runtime().whenEnded(() -> remove(producer));
    }

    private static synchronized void add(Producer producer) {
        if (hook == null) {
            Thread thread = Thread.ofPlatform()
                    .name("lograft-exit")
                    .inheritInheritableThreadLocals(false)
                    .unstarted(ProducerExitFlusher::flushAll);
            try {
                Runtime.getRuntime().addShutdownHook(thread);
            } catch (IllegalStateException alreadyExiting) {
                return; // A producer that is created during the exit has to be closed by its creator.
            }
            hook = thread;
        }
        OPEN.add(producer);
    }

    private static synchronized void remove(Producer producer) {
        if (OPEN.remove(producer) && OPEN.isEmpty()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
                hook = null;
            } catch (IllegalStateException alreadyExiting) {
                LOG.trace("the last producer was closed during the exit");
            }
        }
    }

    private static synchronized List<Producer> openProducers() {
        return List.copyOf(OPEN);
    }

    private static void flushAll() {
        long timeoutMs = Long.getLong(Lograft.EXIT_TIMEOUT_PROPERTY, TIMEOUT_MS);
        if (timeoutMs <= 0) {
            return;
        }
        List<Flush> flushes = openProducers().stream()
                .filter(Producer::mayHavePendingRecords)
                .map(producer -> new Flush(
                        producer, producer.stats().failed(), producer.runtime().drain()))
                .toList();
        CompletableFuture.allOf(flushes.stream().map(Flush::done).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS)
                .join();
        long left = flushes.stream().mapToLong(Flush::unacknowledgedCount).sum();
        if (left > 0) {
            warn(Amount.past(left, "record") + " not acknowledged within " + timeoutMs
                    + " ms of the JVM's exit, and may be lost; close the producer before the program ends");
        } else if (!flushes.stream().allMatch(flush -> flush.done().isDone())) {
            warn("records with acks NONE were not sent within " + timeoutMs + " ms of the JVM's exit, and may be lost");
        }
    }

    /** The application may have no logger, or may have stopped it in its own shutdown hook. */
    private static void warn(String message) {
        if (LOG.isWarnEnabled()) {
            LOG.warn(message);
        } else {
            System.err.println("lograft: " + message);
        }
    }
}

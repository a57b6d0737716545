package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.NonOverlappingTask;
import io.lograft.broker.log.PartitionFlushRound;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.journal.JournalSpaceReclaimTask;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.WriteAheadJournal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the flushes of all partitions in a log directory into shared fsyncs of its write-ahead journal (group
 * commit). While one journal block is being fsynced, new flush requests collect for the next block. Each partition loop
 * submits its requests together, and gets their results together. Thread-safe.
 *
 * <p>Freeing the journal flushes only the logs with batches in it, which {@code log.journal.bytes} bounds.
 */
public final class JournalFlushBatcher {

    private static final Logger LOG = LoggerFactory.getLogger(JournalFlushBatcher.class);
    /** Few, so that the journal's own fsyncs do not queue behind those of a thousand segments. */
    private static final int RELEASE_THREADS = 4;

    /** A partition's round, which has a {@link PartitionFlushRound#journalWrite}. */
    record Round(PartitionFlushScheduler owner, PartitionFlushRound round) {
        JournalWrite write() {
            return round.journalWrite().orElseThrow();
        }
    }

    private final JournalConfig config;
    private final ReplicaDependencies dependencies;
    private final Runnable aging;
    private volatile Optional<WriteAheadJournal> journal = Optional.empty();

    // Guarded by this object's monitor.
    private final Deque<Round> waiting = new ArrayDeque<>();
    private boolean isWriting;

    public JournalFlushBatcher(JournalConfig config, ReplicaDependencies dependencies) {
        this.config = config;
        this.dependencies = dependencies;
        this.aging = NonOverlappingTask.on(dependencies.threads().journal(), this::ageNow);
    }

    /** Opens the journal. Must be called once, before the directory's replicas start. */
    public void begin(LogDirectory directory) throws IOException {
        journal = directory.journals().begin(config.sizeBytes());
        if (directory.journals().hasTooMany()) {
            LOG.warn(
                    "{} keeps the journals of many crashes, so each log has its own fsyncs until the next start",
                    directory);
        }
    }

    /** Returns the journal, or empty while the logs must fsync their segments directly. */
    Optional<WriteAheadJournal> usable() {
        return journal;
    }

    // ---- rounds

    synchronized void add(List<Round> rounds) {
        waiting.addAll(rounds);
    }

    /** Begins a block with the added rounds, unless one is being written. */
    void startIfNeeded() {
        synchronized (this) {
            if (isWriting || waiting.isEmpty()) {
                return;
            }
            isWriting = true;
        }
        dependencies.threads().journal().execute(this::writeBlock);
    }

    private void writeBlock() {
        List<Round> rounds = takeForBlock();
        try {
            long startNs = System.nanoTime();
            journal.orElseThrow().write(rounds.stream().map(Round::write).toList());
            count(rounds, System.nanoTime() - startNs);
            handBack(rounds, round -> round.owner().leftJournal(round.round()));
            rounds.forEach(round -> round.round().evict());
            releaseIfDue();
        } catch (IOException failed) {
            handBack(rounds, round -> round.owner().failed(failed));
        }
        if (continues()) {
            dependencies.threads().journal().execute(this::writeBlock);
        }
    }

    private synchronized List<Round> takeForBlock() {
        List<Round> rounds = new ArrayList<>(waiting.size());
        int roomBytes = journal.orElseThrow().entriesBytesMax();
        while (!waiting.isEmpty() && waiting.element().write().entry().storedBytes() <= roomBytes) {
            rounds.add(waiting.remove());
            roomBytes -= rounds.getLast().write().entry().storedBytes();
        }
        return rounds;
    }

    private synchronized boolean continues() {
        isWriting = !waiting.isEmpty();
        return isWriting;
    }

    private void count(List<Round> rounds, long tookNs) {
        int durable = 0;
        int bytes = 0;
        for (Round round : rounds) {
            if (round.write().isDurable()) {
                durable++;
                bytes += round.write().entry().sizeBytes();
            }
        }
        if (durable > 0) {
            dependencies.metrics().flushTook(tookNs);
        }
        dependencies.metrics().journaled(durable, bytes, rounds.size() - durable);
    }

    private static void handBack(List<Round> rounds, Consumer<Round> onItsLoop) {
        Map<EventLoop, List<Round>> byLoop = new LinkedHashMap<>();
        for (Round round : rounds) {
            byLoop.computeIfAbsent(round.owner().loop(), loop -> new ArrayList<>())
                    .add(round);
        }
        byLoop.forEach((loop, own) ->
                loop.execute(() -> own.forEach(round -> round.owner().runWithLog(() -> onItsLoop.accept(round)))));
    }

    // ---- maintenance

    /** See {@link WriteAheadJournal#age}. For one thread at a time. */
    public void age() {
        if (journal.isPresent()) {
            aging.run();
        }
    }

    private void ageNow() {
        try {
            journal.orElseThrow().age();
            releaseIfDue();
        } catch (IOException failed) {
            dependencies.failures().failed("the journal", failed);
        }
    }

    private void releaseIfDue() {
        journal.orElseThrow().beginRelease().ifPresent(release -> {
            AtomicInteger running = new AtomicInteger(RELEASE_THREADS);
            for (int i = 0; i < RELEASE_THREADS; i++) {
                dependencies.flushThreads().execute(() -> forceNext(release, running));
            }
        });
    }

    private void forceNext(JournalSpaceReclaimTask release, AtomicInteger running) {
        long startNs = System.nanoTime();
        if (release.forceNext()) {
            dependencies.metrics().flushTook(System.nanoTime() - startNs);
            dependencies.flushThreads().execute(() -> forceNext(release, running));
        } else if (running.decrementAndGet() == 0) {
            journal.orElseThrow().completeRelease(release);
            release.failure().ifPresent(this::releaseFailed);
        }
    }

    private void releaseFailed(IOException failed) {
        if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
            dependencies.failures().failed("a segment with records in the journal", failed);
        } else {
            // The release is tried again after each block, and the metrics show the rounds that find no room meanwhile.
            LOG.debug("the journal waits for a segment that cannot be forced: {}", DiskFault.describe(failed));
        }
    }
}

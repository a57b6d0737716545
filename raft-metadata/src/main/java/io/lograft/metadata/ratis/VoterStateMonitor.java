package io.lograft.metadata.ratis;

import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a running voter's state in the background. It computes the {@link ImageDigest} of each new mark, by which the
 * controller compares the voters. It also reads the files that only a lagging follower needs: as often as checkpoints are
 * created, and on a leader whenever a follower makes no progress.
 *
 * <p>Owned by: its own thread. Any thread may call {@link #digest} and {@link #compare}.
 */
final class VoterStateMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterStateMonitor.class);
    private static final long DIGEST_PERIOD_MS = 250;
    private static final long PROGRESS_PERIOD_MS = 2_000;
    private static final int DIGESTS_MAX = 16;

    private final Supplier<RaftServerView> raft;
    private final MetadataStateMachine stateMachine;
    private final VoterFiles files;
    private final Consumer<IOException> damaged;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("metadata-check").daemon(true).factory());

    /** The newest comes last. */
    private volatile List<ImageDigest> digests = List.of();

    private MetadataStateMachine.Mark digested;
    /** The match index of each follower that lagged at the last look. */
    private Map<BrokerId, Long> lagging = Map.of();

    VoterStateMonitor(
            Supplier<RaftServerView> raft,
            MetadataStateMachine stateMachine,
            VoterFiles files,
            Consumer<IOException> damaged) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.files = files;
        this.damaged = damaged;
    }

    void start(long scrubPeriodMs) {
        repeat(0, DIGEST_PERIOD_MS, this::digestMark);
        repeat(PROGRESS_PERIOD_MS, PROGRESS_PERIOD_MS, this::scrubIfFollowerIsStuck);
        repeat(scrubPeriodMs, scrubPeriodMs, this::scrub);
    }

    private void repeat(long delayMs, long periodMs, Runnable task) {
        thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        LOG.warn("cannot check the voter's state", e);
                    }
                },
                delayMs,
                periodMs,
                TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("ReferenceEquality") // An entry that changes nothing keeps the image.
    private void digestMark() {
        MetadataStateMachine.Mark mark = stateMachine.mark();
        if (mark == digested || mark.index() < 0) {
            return;
        }
        long hash = digested != null && digested.image() == mark.image()
                ? digests.getLast().hash()
                : ImageDigest.hashOf(mark.image().toRecords());
        digested = mark;
        digests = Stream.concat(
                        digests.stream().skip(digests.size() < DIGESTS_MAX ? 0 : 1),
                        Stream.of(new ImageDigest(mark.term(), mark.index(), hash)))
                .toList();
    }

    Optional<ImageDigest> digest() {
        List<ImageDigest> known = digests;
        return known.isEmpty() ? Optional.empty() : Optional.of(known.getLast());
    }

    /** Compares a follower's digest. One that has applied an entry which this leader's log lacks differs too. */
    ImageDigest.Comparison compare(ImageDigest other) {
        if (raft.get().lacksAsLeader(other.term(), other.index())) {
            return ImageDigest.Comparison.DIFFERENT;
        }
        return digests.stream()
                .filter(own -> own.index() == other.index())
                .findFirst()
                .map(own -> own.equals(other) ? ImageDigest.Comparison.SAME : ImageDigest.Comparison.DIFFERENT)
                .orElse(ImageDigest.Comparison.UNKNOWN);
    }

    private void scrubIfFollowerIsStuck() {
        QuorumStatus status = raft.get().status(-1);
        Map<BrokerId, Long> before = lagging;
        lagging = status.voters().stream()
                .filter(voter -> voter.isInContact() && voter.matchIndex() < status.commitIndex())
                .collect(Collectors.toMap(
                        QuorumStatus.VoterStatus::broker, QuorumStatus.VoterStatus::matchIndex, Math::max));
        if (lagging.entrySet().stream().anyMatch(before.entrySet()::contains)) {
            scrub();
        }
    }

    private void scrub() {
        try {
            // Ratis may be purging or truncating the log, so only a second look counts.
            Optional<String> damage = logDamage().isPresent() ? logDamage() : Optional.empty();
            if (damage.isPresent()) {
                damaged.accept(new IOException(damage.get()));
                return;
            }
            stateMachine.verifyCheckpoint();
        } catch (NoSuchFileException | DamagedStoreException handled) {
            LOG.debug("a file was purged during its check, or its damage has been reported", handled);
        } catch (IOException failed) {
            LOG.warn("cannot check the files in {}: {}", files.dir(), failed.toString());
        }
    }

    /** Reads the closed files of the log. Ratis has the open one in memory. */
    private Optional<String> logDamage() throws IOException {
        long nextIndex = raft.get().firstIndex();
        for (Path path : RaftLogFile.listIn(files.log())) {
            if (nextIndex >= 0 && RaftLogAndStoreReader.firstIndex(path.toString()) > nextIndex) {
                return Optional.of("the file before " + path + " is missing");
            }
            if (!RaftLogAndStoreReader.isOpen(path.toString())) {
                RaftLogFile file = RaftLogFile.read(path);
                if (file.condition() == RaftLogFile.Condition.DAMAGED) {
                    return Optional.of(path + " is damaged");
                }
                nextIndex = Math.max(nextIndex, file.lastIndex() + 1);
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}

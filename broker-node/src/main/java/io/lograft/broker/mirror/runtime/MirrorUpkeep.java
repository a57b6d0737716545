package io.lograft.broker.mirror.runtime;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.metadata.command.Mirror;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Copies a mirror's topics and its groups' offsets at intervals, on one broker of the cluster. Owned by: its own thread,
 * but for the methods that say "any thread".
 */
final class MirrorUpkeep implements Runnable {
    private static final int NOTES_MAX = 100;

    private record Offsets(OptionalLong copiedAtMs, int groupCount, List<String> notes) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final Supplier<List<CopyStatus>> partitions;
    private final OffsetSync offsetSync;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile List<String> topicNotes = List.of();
    private volatile Offsets offsets = new Offsets(OptionalLong.empty(), 0, List.of());

    /** Null while there is no connection. */
    private SourceCluster source;

    MirrorUpkeep(MirrorContext context, Mirror mirror, Supplier<List<CopyStatus>> partitions) {
        this.context = context;
        this.mirror = mirror;
        this.partitions = partitions;
        this.offsetSync = new OffsetSync(context, mirror);
    }

    /** Any thread. */
    UpkeepStatus status() {
        Offsets last = offsets;
        UpkeepStatus.Builder status = UpkeepStatus.newBuilder()
                .setGroupCount(last.groupCount())
                .addAllNotes(Stream.concat(last.notes().stream(), topicNotes.stream())
                        .limit(NOTES_MAX)
                        .toList());
        last.copiedAtMs()
                .ifPresent(atMs -> status.setOffsetsAgeMs(context.clock().nowMs() - atMs));
        return status.build();
    }

    /** Any thread. */
    void close() {
        closed.countDown();
    }

    @Override
    public void run() {
        Clock clock = context.clock();
        long topicsAtMs = clock.nowMs();
        long offsetsAtMs = topicsAtMs;
        try {
            while (!closed.await(Math.min(topicsAtMs, offsetsAtMs) - clock.nowMs(), TimeUnit.MILLISECONDS)) {
                if (clock.nowMs() >= topicsAtMs) {
                    copyTopics();
                    topicsAtMs =
                            clock.nowMs() + context.settings().topicsInterval().toMillis();
                }
                if (clock.nowMs() >= offsetsAtMs) {
                    copyOffsets();
                    offsetsAtMs =
                            clock.nowMs() + context.settings().offsetsInterval().toMillis();
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            disconnect();
        }
    }

    private void copyTopics() {
        try {
            TopicSync sync = new TopicSync(context, mirror, source(), source().await(source().view()));
            topicNotes = sync.notes(sync.apply());
        } catch (MirrorException failed) {
            topicNotes = List.of("new topics and settings are not copied now: " + failed.getMessage());
            disconnect();
        }
    }

    private void copyOffsets() {
        long startMs = context.clock().nowMs();
        try {
            OffsetSync.Outcome outcome = offsetSync.copy(source(), partitions.get());
            offsets = new Offsets(OptionalLong.of(startMs), outcome.groups().size(), outcome.notes());
        } catch (MirrorException failed) {
            List<String> notes = List.of("the groups' offsets are not copied now: " + failed.getMessage());
            offsets = new Offsets(offsets.copiedAtMs(), offsets.groupCount(), notes);
            disconnect();
        }
    }

    private SourceCluster source() {
        if (source == null) {
            source = context.sources().apply(mirror.source());
        }
        return source;
    }

    /** The next connection reads the file again, which may have a new password. */
    private void disconnect() {
        if (source != null) {
            source.close();
            source = null;
        }
    }
}

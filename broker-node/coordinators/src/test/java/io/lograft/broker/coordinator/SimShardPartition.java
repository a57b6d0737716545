package io.lograft.broker.coordinator;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * A partition of an internal topic as its successive leaders see it, without replicas and disks. A batch is
 * committed after a delay; a change of leader may lose records that are not committed, and may find the log compacted.
 */
public final class SimShardPartition<R> implements CoordinatorLogAccess {
    /** Small, so that loading takes several reads. */
    private static final int READ_BYTES = 16 << 10;

    /** The checks that watch the log. */
    public interface Observer<R> {
        default void appended(R record) {}

        default void committed(R record) {}

        /** A new leader begins with this log. */
        default void elected(List<R> log) {}
    }

    /** Planted mistakes between the shard and its log. */
    public interface Defects<R> {
        static <R> Defects<R> none() {
            return new Defects<>() {};
        }

        default boolean isWritten(R record) {
            return true;
        }

        default boolean isReplayed(R record) {
            return true;
        }

        default boolean acknowledgesAtOnce() {
            return false;
        }
    }

    /** Turns the bytes of the log into the records that observers see. */
    public interface Decoder<R> {
        Optional<R> decode(ByteString key, Optional<ByteString> value) throws IOException;
    }

    private record Stored<R>(DecodedRecord bytes, ByteString key, R record) {}

    private final SimWorld world;
    private final Decoder<R> decoder;
    private final IntSupplier commitDelayMs;
    private final Observer<R> observer;
    private final Defects<R> defects;
    private final NavigableMap<Long, Stored<R>> log = new TreeMap<>();
    private Runnable viewChanged = () -> {};
    private boolean hasLeader;
    private int leaderEpoch;
    private long logEndOffset;
    private long highWatermark;
    private int pendingCommits;

    public SimShardPartition(
            SimWorld world, Decoder<R> decoder, IntSupplier commitDelayMs, Observer<R> observer, Defects<R> defects) {
        this.world = world;
        this.decoder = decoder;
        this.commitDelayMs = commitDelayMs;
        this.observer = observer;
        this.defects = defects;
    }

    // ---- leaders

    /** Elects the first leader; {@code watcher} is told when a leader goes, comes, or has committed its log. */
    void start(Runnable watcher) {
        viewChanged = watcher;
        elect();
    }

    /**
     * The leader is gone, and the next one is elected after a while. The log may be cut within a batch: large changes
     * fill batches, so that a batch can end behind any record of a decision.
     */
    void changeLeader() {
        int uncommitted = (int) (logEndOffset - highWatermark);
        int kept = switch (world.between(0, 2)) {
            case 0 -> 0;
            case 1 -> uncommitted;
            default -> world.between(0, uncommitted);
        };
        world.trace(() -> "the next coordinator keeps " + kept + " of " + uncommitted + " uncommitted records");
        logEndOffset = highWatermark + kept;
        log.tailMap(logEndOffset).clear();
        hasLeader = false;
        leaderEpoch++;
        pendingCommits = 0;
        viewChanged.run();
        inThisEpochAfter(world.between(0, 3_000), this::elect);
    }

    private void elect() {
        if (world.chance(0.3)) {
            compact();
        }
        hasLeader = true;
        observer.elected(log.values().stream().map(Stored::record).toList());
        if (highWatermark < logEndOffset) {
            commitLater(viewChanged);
        }
        viewChanged.run();
    }

    /** Of each key the last committed record stays. */
    private void compact() {
        Set<ByteString> newerKeys = new HashSet<>();
        log.headMap(highWatermark, false).descendingMap().values().removeIf(stored -> !newerKeys.add(stored.key()));
    }

    private void inThisEpochAfter(long delayMs, Runnable action) {
        int epoch = leaderEpoch;
        world.after(delayMs, () -> {
            if (epoch == leaderEpoch) {
                action.run();
            }
        });
    }

    // ---- writing

    @Override
    public boolean produce(ProduceBatchRequest work) {
        if (!hasLeader || work.options().clientLeaderEpoch() != leaderEpoch) {
            throw new SimulationFailure("broken: the shard writes in epoch "
                    + work.options().clientLeaderEpoch() + ", and was told of " + view());
        }
        ProduceOutcome outcome = new ProduceOutcome.Acknowledged(logEndOffset, leaderEpoch, 0, 1, 1, false);
        RecordCursor records = RecordBatch.at(work.batch(), 0).records();
        while (records.advance()) {
            append(decode(records.record()));
        }
        if (defects.acknowledgesAtOnce()) {
            commitLater(() -> {});
            work.reply().complete(outcome, -1);
        } else {
            commitLater(() -> work.reply().complete(outcome, -1));
        }
        return true;
    }

    private Stored<R> decode(DecodedRecord bytes) {
        ByteString key = ByteString.copyFrom(bytes.keyBuffer());
        Optional<ByteString> value = Optional.ofNullable(bytes.valueBuffer()).map(ByteString::copyFrom);
        try {
            return new Stored<>(bytes, key, decoder.decode(key, value).orElseThrow());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private void append(Stored<R> stored) {
        if (defects.isWritten(stored.record())) {
            world.trace(() -> "   append " + stored.record());
            log.put(logEndOffset++, stored);
            observer.appended(stored.record());
        }
    }

    private void commitLater(Runnable then) {
        long endOffset = logEndOffset;
        pendingCommits++;
        inThisEpochAfter(commitDelayMs.getAsInt(), () -> {
            pendingCommits--;
            while (highWatermark < endOffset) {
                observer.committed(log.get(highWatermark++).record());
            }
            then.run();
        });
    }

    /** True while no batch waits for its commit. */
    boolean isIdle() {
        return pendingCommits == 0;
    }

    // ---- reading

    @Override
    public LogReadResult read(long offset, int maxBytes, long endOffset) {
        BatchBuilder builder = new BatchBuilder(Math.min(maxBytes, READ_BYTES));
        for (Map.Entry<Long, Stored<R>> entry : log.subMap(offset, endOffset).entrySet()) {
            DecodedRecord bytes = entry.getValue().bytes();
            // The shard skips a record without a key.
            byte[] key = defects.isReplayed(entry.getValue().record()) ? bytes.key() : null;
            if (!builder.appendAt(
                    (int) (entry.getKey() - offset), bytes.timestampMs(), key, bytes.value(), List.of())) {
                break;
            }
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(offset, leaderEpoch);
        return new LogReadResult.Batches(List.of(batch.bytes()), batch.nextOffset(), batch.sizeBytes());
    }

    @Override
    public void readFailed(IOException failed) {
        throw new UncheckedIOException("the shard cannot read what it wrote", failed);
    }

    @Override
    public String name() {
        return "internal-0";
    }

    @Override
    public ReplicaReadBounds view() {
        return ReplicaReadBounds.leaderOnly(hasLeader, leaderEpoch, highWatermark, 0);
    }

    @Override
    public long logEndOffset() {
        return logEndOffset;
    }
}

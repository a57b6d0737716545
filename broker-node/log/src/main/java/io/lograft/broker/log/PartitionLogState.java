package io.lograft.broker.log;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The mutable state of an open {@link PartitionLog}: its segments, leader epochs and producers. Appending, truncation
 * and maintenance share it. Readers see no change before {@link #publish}. Owned by the partition loop.
 */
final class PartitionLogState {
    private final PartitionFiles files;
    private final List<Segment> segments;
    private final LogStartOffsetTracker start;
    private final LogFlushTracker flushTracker;
    private final LogTailCache tail;
    private final DamagedRangeTracker damage;
    private final AppendTimeTracker appendTimes;
    private LogConfig config;
    private LogView.Sealed sealed;
    /** Whether closed segments have newer times than their views. The next roll renews the views. */
    private boolean hasOutdatedViews;

    private ProducerStateLimiter limiter;
    private EpochHistory epochs;
    private RemoteOffsetRange remote = RemoteOffsetRange.NONE;
    private FlushMode flushMode;
    private long truncations;
    private volatile LogView view;

    PartitionLogState(PartitionId id, PartitionFiles files, LogConfig config, LogLoader.Opened opened)
            throws IOException {
        this.files = files;
        this.config = config;
        this.flushMode = opened.metadata().flushMode();
        this.segments = new ArrayList<>(opened.segments());
        this.start = new LogStartOffsetTracker(files, opened, config.producerBudget());
        this.epochs = opened.epochs();
        this.damage = new DamagedRangeTracker(files, opened.damage());
        this.tail = new LogTailCache(config.tail());
        this.appendTimes = new AppendTimeTracker(files);
        this.flushTracker = new LogFlushTracker(files, new PartitionJournalLink(files, id), active(), opened);
        this.limiter = new ProducerStateLimiter(files.directory(), config.producerBudget(), opened.producers());
        segmentsChanged();
        publish();
        releaseClosedSegments();
    }

    /** Returns the last published view. Any thread. */
    LogView view() {
        return view;
    }

    LogConfig config() {
        return config;
    }

    /** The list itself, oldest first; {@link #segmentsChanged} has to follow a change to it. */
    List<Segment> segments() {
        return segments;
    }

    LogView.Sealed sealed() {
        return sealed;
    }

    LogTailCache tail() {
        return tail;
    }

    AppendTimeTracker appendTimes() {
        return appendTimes;
    }

    EpochHistory epochs() {
        return epochs;
    }

    ProducerStates producers() {
        return limiter.states();
    }

    ProducerStateLimiter budgeted() {
        return limiter;
    }

    /** See {@link PartitionLog#producersBelow}. */
    List<ProducerStates.Entry> producersBelow(long offset) throws IOException {
        if (!producers().hasTransactions()) {
            return producers().entriesBelow(offset);
        }
        SegmentView segment = SegmentList.viewOf(segments, offset);
        boolean isWithin = offset > segment.baseOffset() && offset < segment.nextOffset();
        long end = isWithin ? segment.endBelow(offset) : Math.min(offset, active().nextOffset());
        long appendedMs = segments.stream()
                .mapToLong(each -> each.retained().lastAppendMs())
                .max()
                .orElseThrow();
        // Compaction may have removed the marker of a transaction that has ended since. Every later leader must know of
        // one that is still open, or it would never end if its coordinator has lost it.
        return ProducerStateRebuilder.statesAt(files, segments, config.producerBudget(), end, appendedMs)
                .entries()
                .stream()
                .filter(entry -> producers().knows(entry.producerId()))
                .map(entry -> entry.openOffset()
                                == producers().status(entry.producerId()).openOffset()
                        ? entry
                        : entry.withoutOpenTransaction())
                .toList();
    }

    /** Counts truncations, so that work begun before one is recognised as out of date. */
    long truncations() {
        return truncations;
    }

    PartitionFiles files() {
        return files;
    }

    LogStartOffsetTracker start() {
        return start;
    }

    LogFlushTracker flushTracker() {
        return flushTracker;
    }

    Segment active() {
        return segments.getLast();
    }

    /** Accounts for a batch that was written, whose bytes are at this position of the buffer. */
    void recordBatch(BatchHeader header, ByteBuffer batches, int position, long nowMs) {
        active().recordBatch(header, config.indexIntervalBytes());
        epochs = epochs.appended(header.leaderEpoch(), header.baseOffset());
        long appendedMs = appendTimes.producerTimeOf(header, nowMs);
        if (header.isControl()) {
            producers().controlAppended(batches, position, appendedMs).ifPresent(active()::aborted);
        } else {
            producers().appended(header, appendedMs);
        }
        if (appendTimes.source().hasExpiredProducerOf(header)) {
            limiter.expireNow(header.producerId());
        }
        limiter.added(nowMs);
    }

    void roll() throws IOException {
        Segment full = active();
        full.truncateFailedWrite();
        full.seal();
        segments.add(Segment.create(files, full.nextOffset()));
        flushTracker.sealed(full, producers(), epochs.lastEpoch());
        if (hasOutdatedViews || !damage.known().isEmpty() || !full.damage().isEmpty()) {
            segmentsChanged();
        } else {
            sealed = sealed.with(full.view());
        }
    }

    /** Returns the size at which the active segment is closed. */
    int rollBytes() {
        return config.rollBytes(sealed.sizeBytes());
    }

    /** Writes all buffered appends to the segments' files. */
    void stopBuffering() throws IOException {
        for (Segment segment : segments) {
            segment.log().stopBuffering();
        }
    }

    /** Frees the memory of the closed segments' open files. A read opens its file again. */
    void releaseClosedSegments() throws IOException {
        for (Segment segment : segments.subList(0, segments.size() - 1)) {
            segment.files().release();
        }
    }

    void updateAppendTimes(long nowMs) {
        hasOutdatedViews |= appendTimes.update(segments, epochs, config, nowMs);
    }

    /** Replaces the only, empty segment with one that holds the batch containing the log start. */
    void startWithin(Segment first, EpochHistory firstEpoch, BatchHeader batch, long nowMs) throws IOException {
        segments.set(0, first).close();
        epochs = firstEpoch;
        producers().appended(batch, appendTimes.producerTimeOf(batch, nowMs));
        if (appendTimes.source().hasExpiredProducerOf(batch)) {
            limiter.expireNow(batch.producerId());
        }
        publish();
    }

    /** Hides from readers the records that are to be dropped, before their files change. */
    void hide(long startOffset, long endOffset, int keptSegment) {
        truncations++;
        tail.clear();
        view = view.cut(truncations, startOffset, endOffset, keptSegment);
    }

    void publish() {
        view = new LogView(
                truncations,
                start.offset(),
                active().nextOffset(),
                flushTracker.flushedOffset(),
                sealed,
                active().view(),
                tail.view(),
                epochs,
                flushMode,
                config.cleanup().compaction().tombstoneMs(),
                remote,
                damage.known());
    }

    void publishRemote(RemoteOffsetRange committed) {
        if (!committed.equals(remote)) {
            remote = committed;
            publish();
        }
    }

    void publishFlushMode(FlushMode mode) {
        flushMode = mode;
        publish();
    }

    void segmentsChanged() {
        sealed = LogView.Sealed.of(segments);
        hasOutdatedViews = false;
        updateDamage();
    }

    DamagedRangeTracker damage() {
        return damage;
    }

    private void updateDamage() {
        damage.change(
                damage.known().updated(DamagedRangeTracker.rangesOf(segments), start.offset(), active().nextOffset()));
    }

    /** Takes what is known about damage, together with the segments' current ranges. Stores and publishes the result. */
    void damageChanged(KnownDamage next) throws IOException {
        damage.change(next);
        segmentsChanged();
        damage.store();
        publish();
    }

    /** Accounts for a placeholder that was written at the end of the active segment. */
    void recordPlaceholder(BatchHeader placeholder) throws IOException {
        SegmentDamage copied = SegmentDamage.ofPlaceholder(placeholder, active().sizeBytes());
        active().recordDamage(copied);
        epochs = epochs.appended(placeholder.leaderEpoch(), placeholder.baseOffset());
        tail.clear();
        damageChanged(damage.known().withGaps(List.of(ProducerStateGap.pass(producers(), copied.range()))));
    }

    void startAt(long offset) {
        start.moveTo(offset);
        epochs = epochs.startingAt(offset, active().nextOffset());
        updateDamage();
    }

    /** Sets the epochs and producers that are left after a truncation. */
    void replaceHistory(EpochHistory newEpochs, ProducerStates newProducers) {
        epochs = newEpochs;
        limiter.close();
        limiter = new ProducerStateLimiter(files.directory(), config.producerBudget(), newProducers);
    }

    void reconfigure(LogConfig newer) {
        config = newer;
        publish();
    }

    /** Replaces the snapshot at the end of a closed and flushed segment, durably. */
    void writeSnapshotAtEnd(Segment segment, List<ProducerStates.Entry> producers) throws IOException {
        ProducerSnapshotFiles.write(
                files,
                segment.nextOffset(),
                ProducerSnapshotCodec.encode(
                        producers, Optional.of(segment.summary(epochs.epochAt(segment.nextOffset() - 1)))));
    }

    /** Returns the sizes and times of all segments, the oldest first. */
    List<SegmentRetentionInfo> retained() {
        return segments().stream()
                .map(segment -> appendTimes().retained(segment, epochs()))
                .toList();
    }
}

package io.lograft.broker.log;

import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.Closeables;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.log.state.SegmentInfo;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.model.EpochStart;
import io.lograft.model.Failure;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The log of one partition replica, as other packages see it. The work is done by {@link LogAppender}, {@link
 * LogReader}, {@link LogTruncation}, {@link LogSegmentMaintenance}, {@link LogFlushTracker} and {@link
 * LogWriteBackTracker}.
 *
 * <p>Owned by the partition loop: every change runs there, or on a thread that it has lent the log to.
 * Methods marked "any thread" read from an immutable view;
 * reading threads must not be interrupted, which would close the file. An {@link IOException} other than a full disk
 * means that the log directory has failed.
 */
public final class PartitionLog {
    private static final int UNFLUSHED_BYTES_MAX = 16 << 20;

    private final TopicPartition name;
    private final TopicId topicId;
    private final PartitionLogState contents;
    private final LogFlushTracker flushTracker;
    private final LogWriteBackTracker writeBacks;
    private final LogAppender appender;
    private final LogTruncation truncation;
    private final LogSegmentMaintenance maintenance;
    private final LogDamage damage;
    private final PeerCompaction peerCompaction;

    PartitionLog(TopicPartition name, PartitionFiles files, LogConfig config, LogLoader.Opened opened)
            throws IOException {
        this.name = name;
        this.topicId = opened.metadata().topicId();
        PartitionId id = new PartitionId(topicId, name.partition());
        this.contents = new PartitionLogState(id, files, config, opened);
        this.writeBacks = new LogWriteBackTracker(id, contents);
        this.flushTracker = contents.flushTracker();
        CompactionProgressTracker compactions =
                new CompactionProgressTracker(files, contents.active().nextOffset());
        this.appender = new LogAppender(name, contents, writeBacks);
        this.truncation = new LogTruncation(name, contents, compactions);
        this.maintenance = new LogSegmentMaintenance(contents, compactions);
        this.damage = new LogDamage(name, topicId, contents, compactions, maintenance);
        this.peerCompaction = new PeerCompaction(contents, compactions);
    }

    /** Returns the topic name and partition number. Any thread. */
    public TopicPartition name() {
        return name;
    }

    /** Returns the topic id. Any thread. */
    public TopicId topicId() {
        return topicId;
    }

    /** Applies new settings from the next append on. The size of the tail cache does not change. */
    public void reconfigure(LogConfig newer) {
        contents.reconfigure(newer);
    }

    // ---- appending

    /**
     * Appends one batch, validated and with its sequence checked. Sets its base offset, leader epoch and, if the topic
     * uses log append time, its time in place. Takes the buffer over: readers get its bytes. A full disk leaves the log
     * unchanged.
     *
     * @param header decoded from the batch as it is now
     */
    public AppendResult.Appended appendAsLeader(ByteBuffer batch, BatchHeader header, int leaderEpoch, long nowMs)
            throws IOException {
        maintenance.endCopy();
        return appender.appendAsLeader(batch, header, leaderEpoch, nowMs);
    }

    /** Decodes a validated batch's header, and appends the batch as leader. */
    public AppendResult.Appended appendAsLeader(ByteBuffer batch, int leaderEpoch, long nowMs) throws IOException {
        return appendAsLeader(batch, BatchHeader.read(batch, batch.position()), leaderEpoch, nowMs);
    }

    /** Appends as leader a batch that comes from another log, and keeps its times. */
    public AppendResult.Appended appendWithItsTimes(ByteBuffer batch, BatchHeader header, int leaderEpoch, long nowMs)
            throws IOException {
        maintenance.endCopy();
        return appender.appendWithItsTimes(batch, header, leaderEpoch, nowMs);
    }

    /**
     * Appends one or more whole batches as the leader sent them, with offsets and epochs in place. Refuses all of them
     * unless they continue the log without a gap and their checksums hold. Keeps no reference to the buffer. If the disk
     * is full the first of them may have been appended.
     */
    public AppendResult appendAsFollower(ByteBuffer batches, long nowMs) throws IOException {
        return appender.appendAsFollower(batches, nowMs);
    }

    /**
     * Returns true if the log is empty and its start offset lies within the first of these batches. Appending the
     * batches then takes a few fsyncs.
     */
    public boolean startsWithinFirst(ByteBuffer batches) {
        return appender.startsWithinFirst(batches);
    }

    /** Returns true if the write buffer has no room for these batches, so that appending them may wait for the disk. */
    public boolean blocksToAppend(ByteBuffer batches) {
        return contents.active().log().blocksToAppend(contents.active().sizeBytes(), batches.remaining());
    }

    /** Whether batches from the leader stay in memory and in the page cache, as consumers read them here. */
    public void cacheAsFollower(boolean hasReaders) {
        appender.cacheAsFollower(hasReaders);
    }

    /**
     * Checks a batch, and the sequence information sent with it, against the producer states; see
     * {@link ProducerStates#check(BatchHeader, SentSequences, long)}.
     */
    public SequenceCheckResult checkSequence(BatchHeader header, SentSequences sent, long fromOffset) {
        return contents.damage().checkSequence(contents.producers(), header, sent, fromOffset);
    }

    /** Records the sequences sent beside the batch appended last, which the log itself does not hold. */
    public void noteSequences(BatchHeader header, SentSequences sent) {
        contents.producers().noteFirst(header, sent);
        contents.budgeted().gapsChanged();
    }

    /** The last batch that is known of a producer. */
    public Optional<ProducerStates.Entry> lastOf(long producerId) {
        return contents.producers().lastOf(producerId);
    }

    /** Returns a producer's state, even for an unknown producer. */
    public PartitionProducerStatus producer(long producerId) {
        return contents.producers().status(producerId);
    }

    /** All producers that are known. */
    public List<PartitionProducerStatus> producers() {
        return contents.producers().statuses();
    }

    /** The producers with an open transaction, the oldest transaction first. */
    public List<PartitionProducerStatus> openTransactions() {
        return contents.producers().openTransactions();
    }

    /**
     * Returns the offset below which every transaction has its marker below the high watermark. It is limited to the
     * high watermark, and otherwise at least the log start. The given high watermark may fall only with a truncation.
     */
    public long lastStableOffset(long highWatermark) {
        long stable = contents.producers().lastStableOffset(highWatermark);
        return Math.min(highWatermark, Math.max(stable, contents.start().offset()));
    }

    /**
     * The producer states from batches that end below an offset, for a replica that starts over there. With
     * transactions they are read from the snapshot before the offset and the batches between.
     */
    public List<ProducerStates.Entry> producersBelow(long offset) throws IOException {
        return contents.producersBelow(offset);
    }

    /** See {@link LostProducersMark}. */
    public boolean hasLostProducers() {
        return contents.start().hasLostProducers();
    }

    // ---- reading

    /**
     * Any thread. Reads whole batches from the one that holds the offset, up to about {@code maxBytes} but at least
     * one, none that reaches beyond {@code endOffsetExclusive}.
     */
    public LogReadResult read(long offset, int maxBytes, long endOffsetExclusive) throws IOException {
        return read(
                offset,
                new LogReadSizeLimit(maxBytes, Integer.MAX_VALUE),
                endOffsetExclusive,
                SegmentReadCache.unshared());
    }

    /**
     * Reads whole batches from an offset, or nothing if the first is larger than the limit allows. Batches from a file
     * are shared with other readers, and are valid until the loan is closed. Any thread.
     */
    public LogReadResult read(
            long offset, LogReadSizeLimit limit, long endOffsetExclusive, SegmentReadCache.Loan memory)
            throws IOException {
        return LogReader.consistently(
                contents::view, v -> LogReader.read(v, offset, limit, endOffsetExclusive, memory));
    }

    /**
     * Reads whole batches together with their aborted transactions. The end must not be above the last stable offset.
     * Any thread.
     */
    public ReadCommittedResult readCommitted(
            long offset, LogReadSizeLimit limit, long endOffsetExclusive, SegmentReadCache.Loan memory)
            throws IOException {
        return LogReader.consistently(contents::view, view -> {
            LogReadResult read = LogReader.readDecided(view, offset, limit, endOffsetExclusive, memory);
            long end = read instanceof LogReadResult.Batches batches ? batches.nextOffset() : offset;
            return new ReadCommittedResult(read, view.aborted(offset, end));
        });
    }

    /** Any thread. Reads towards the log end; empty if that would need the disk. */
    public Optional<LogReadResult.Batches> readFromMemory(long offset, int maxBytes) {
        return LogReader.readFromMemory(contents.view(), offset, maxBytes);
    }

    /** Any thread. The first record below the end given with this timestamp or a later one. */
    public Optional<OffsetAndTime> offsetForTime(long timestampMs, long endOffsetExclusive) throws IOException {
        return LogReader.consistently(contents::view, v -> LogTimestampSearch.find(v, timestampMs, endOffsetExclusive));
    }

    /** Any thread. The record with the greatest timestamp below the end given; the first, if several have it. */
    public Optional<OffsetAndTime> offsetOfGreatestTime(long endOffsetExclusive) throws IOException {
        return LogReader.consistently(contents::view, v -> LogTimestampSearch.findGreatest(v, endOffsetExclusive));
    }

    /** Tells the log what precedes it in remote storage. */
    public void remoteChanged(RemoteOffsetRange committed) {
        contents.publishRemote(committed);
    }

    /**
     * Returns the range in remote storage. Call it after {@link #logStartOffset}, which advances only past records
     * already committed there. Any thread.
     */
    public RemoteOffsetRange remote() {
        return contents.view().remote();
    }

    /** Any thread. Where the partition starts for clients: below the log start if older records are in remote storage. */
    public long firstOffset() {
        LogView view = contents.view();
        return view.remote().firstOffset(view.logStartOffset());
    }

    /** Any thread. The first offset on this broker's disk. */
    public long logStartOffset() {
        return contents.view().logStartOffset();
    }

    /** Any thread. The offset that the next record gets. */
    public long logEndOffset() {
        return contents.view().logEndOffset();
    }

    /** Returns the offset below which all records are durable, in a segment or in the journal. Any thread. */
    public long flushedOffset() {
        return contents.view().flushedOffset();
    }

    /** Any thread. Bytes in the {@code .log} files. */
    public long sizeBytes() {
        return contents.view().sizeBytes();
    }

    /** Returns the leader epochs that have records, ascending. Any thread. */
    public List<EpochStart> epochs() {
        return contents.view().epochs().starts();
    }

    /** Any thread. Epoch of the record at this offset, also in remote storage; -1 if there is none, or it is not known. */
    public int epochAt(long offset) {
        LogView view = contents.view();
        if (offset < view.logStartOffset() && view.remote().hasRecords()) {
            return view.remote().epochAt(offset);
        }
        return offset < view.logEndOffset() ? view.epochs().epochAt(offset) : -1;
    }

    /** Any thread. Epoch of the last record, -1 if there is none. */
    public int lastEpoch() {
        return contents.view().epochs().lastEpoch();
    }

    /** Describes the segments, oldest first. Any thread. */
    public List<SegmentInfo> segments() {
        return contents.view().segmentInfos();
    }

    /** Counts the segments, including the active one. Any thread. */
    public int segmentCount() {
        return contents.view().segmentCount();
    }

    // ---- damage

    /** Returns the operations that find and repair damaged ranges. Any thread. */
    public LogDamage damage() {
        return damage;
    }

    // ---- truncating

    /**
     * Any thread that may block, while the log does not change. Saves the records from an offset on among the {@link
     * TruncatedLogArchive}, and returns the name of their directory.
     */
    public String archiveFrom(long offset) throws IOException {
        LogView view = contents.view();
        return new TruncatedLogArchive(contents.files().store())
                .keep(
                        name,
                        new PartitionMetadataFile.Metadata(topicId, view.flushMode(), OptionalInt.empty()),
                        TruncatedLogArchive.partsFrom(view, Math.max(offset, view.logStartOffset())));
    }

    /**
     * Truncates the log durably before the batch that contains this offset, and returns the new log end. Blocks for a
     * few fsyncs, and voids any flush round in flight. Does nothing for an offset at or beyond the log end.
     */
    public long truncateTo(long offset, long nowMs) throws IOException {
        return truncation.truncateTo(offset, nowMs);
    }

    /**
     * Empties the log durably, and restarts it at this offset with these producers. Its new records may lack tombstones
     * below {@code tombstonesGoneBelow}. This is atomic across a power failure.
     */
    public void startOver(long offset, long tombstonesGoneBelow, List<ProducerStates.Entry> known) throws IOException {
        truncation.startOver(offset, tombstonesGoneBelow, known);
    }

    // ---- maintenance

    /**
     * Does the work that depends on time alone; about once a second. True if a segment was closed, by its age, and is
     * to be flushed.
     */
    public boolean tick(long nowMs) throws IOException {
        writeBacks.tick();
        return !truncation.isUnfinished() && maintenance.tick(nowMs);
    }

    /**
     * Returns for how long {@link #tick}, {@link #expireProducers}, {@link #updateAppendTimes} and
     * {@link PeerCompaction#nextRequest} have nothing to do while the log does not change. Call it after them.
     */
    public long idleMs(long nowMs) {
        if (writeBacks.needsTicks() || truncation.isUnfinished()) {
            return 0;
        }
        long ofProducers =
                contents.budgeted().idleMs(contents.config().producerExpiry().toMillis(), nowMs);
        return Math.min(Math.min(maintenance.idleMs(nowMs), peerCompaction.idleMs(nowMs)), ofProducers);
    }

    /**
     * Expires idle producers. Call it only with a trusted time: a wrong clock would expire them all, and their retries
     * would be appended again.
     */
    public void expireProducers(long nowMs) {
        contents.budgeted().expire(contents.config().producerExpiry().toMillis(), nowMs);
    }

    /** This log's part of the broker's budget for producers. A truncation replaces it. */
    public ProducerStateBudget.Account producerAccount() {
        return contents.budgeted().account();
    }

    /**
     * Returns why the producer budget refuses a batch's new producer. Returns empty if the producer is known or
     * accepted.
     */
    public Optional<Failure> refusalOfProducer(
            BatchHeader batch, Supplier<Tenant> tenant, String clientId, long nowMs) {
        if (!batch.hasProducer() || contents.producers().knows(batch.producerId())) {
            return Optional.empty();
        }
        producerAccount().lead();
        ProducerStateBudget.StateRetention stateRetention =
                NamedProducerId.isLasting(batch.producerId(), batch.producerEpoch(), batch.lastSequence())
                        ? ProducerStateBudget.StateRetention.UNTIL_EXPIRY
                        : ProducerStateBudget.StateRetention.WHILE_IT_RETRIES;
        return contents.config().producerBudget().refusal(tenant.get(), clientId, stateRetention, nowMs);
    }

    /** Returns true if calling {@link #tick} now may block on disk I/O. */
    public boolean blocksToTick(long nowMs) {
        return !truncation.isUnfinished() && maintenance.blocksToTick(nowMs);
    }

    /** Returns true if calling {@link #advanceLogStart} with this offset may block on disk I/O. */
    public boolean blocksToStartAt(long offset) {
        return maintenance.blocksToStartAt(offset);
    }

    /** Returns true if reporting a checkpoint with this log start offset to {@link #recorded} may block on an fsync. */
    public boolean blocksToRecord(long startOffset) {
        return contents.start().blocksToCheckpoint(startOffset);
    }

    /** The segments, the oldest first and the one that is written to last. */
    public List<SegmentRetentionInfo> retained() {
        return contents.retained();
    }

    /** Gives this time to the records appended since the last call. Call it about once a second, with a trusted time. */
    public void updateAppendTimes(long nowMs) {
        contents.updateAppendTimes(nowMs);
    }

    public AppendTimes appendTimes() {
        return contents.appendTimes().times();
    }

    /** Returns true if a coordinator reads this whole log when it takes over. */
    public boolean isOfCoordinator() {
        return contents.config().isOfCoordinator();
    }

    /** Returns {@code delete.retention.ms}. Safe on any thread. */
    public long tombstoneMs() {
        return contents.view().tombstoneMs();
    }

    /** Returns {@code segment.ms}. */
    public long segmentMs() {
        return contents.config().segmentAge().toMillis();
    }

    /**
     * Returns the state that a replica inherits if it copies this log from an offset on.
     *
     * @param timesFrom the first offset whose append time the replica lacks
     */
    public SourceLogState stateForCopy(long fromOffset, long timesFrom) {
        return maintenance.stateForCopy(fromOffset, timesFrom);
    }

    /** Takes the state of the log that the next batches come from. It applies until the first append as leader. */
    public void inherit(SourceLogState source) {
        maintenance.inherit(source);
    }

    /**
     * Returns the offset after the expired batches of a range, or 0 if its first record is not overdue. The range may begin
     * below the log start. Any thread that may block.
     */
    public long findOverdue(OverdueRecordSearch.Rules rules, long fromOffset, long endOffset) throws IOException {
        return LogReader.consistently(
                contents::view, view -> OverdueRecordScanner.scan(view, rules, fromOffset, endOffset));
    }

    /** Has the next compaction erase the first segment's records below the log start, whatever the cleanup policy is. */
    public void requestErasure() {
        maintenance.requestErasure();
    }

    /**
     * Advances the log start, at most to the log end. Segments entirely below it are removed and queued for
     * {@link #takeDiscarded}; the active one follows at the next tick. Returns false if the log start did not move.
     */
    public boolean advanceLogStart(long offset) throws IOException {
        return maintenance.advanceLogStart(offset);
    }

    /**
     * Hands over the tasks that delete the files of segments that left the log; to be run on any thread that may block.
     */
    public List<FileDeletionTask> takeDiscarded() {
        return maintenance.takeDiscarded();
    }

    /** How much there is to compact below the last stable offset; nothing if the topic is not compacted and no erasure is due. */
    public Optional<CompactionPolicy.Plan> compactionPlan(long highWatermark, long nowMs) {
        return maintenance.compactionPlan(highWatermark, nowMs);
    }

    /** Returns false if no {@link #compactionPlan} can find work until the log or its settings change. */
    public boolean mayHaveCompactionPlan() {
        return maintenance.mayHaveCompactionPlan();
    }

    /** Begins a compaction by a plan made in the same turn; at most one at a time. */
    public Compaction beginCompaction(CompactionPolicy.Plan plan, long nowMs, Compaction.Context context) {
        return maintenance.beginCompaction(plan, nowMs, context);
    }

    /**
     * Puts a compacted segment in the place of those it was made from, durably; false if one of them has left.
     *
     * <p>Blocks for a few fsyncs. Once the first rename is durable a recovery finishes the swap, so a
     * truncation or retention between the check and the renames could see its records come back. The log has one owner,
     * which keeps them out without a lock. The compactor's thread has forced the records already: only the directory
     * and small side files are left.
     */
    public boolean replace(Compaction.Replacement replacement, long nowMs) throws IOException {
        return maintenance.replace(replacement, nowMs);
    }

    /**
     * Records how far a finished compaction got. Blocks for a few fsyncs: truncations write the same
     * checkpoint, and a late write from another thread would mark the records that replace the truncated ones as
     * compacted.
     */
    public void compacted(Compaction.Result result) throws IOException {
        maintenance.compacted(result);
    }

    /**
     * Sets the source of the lowest offset that a follower still needs. Each compaction reads it when it begins, and
     * keeps the markers that such a follower would miss.
     */
    public void keepMarkersFrom(LongSupplier offset) {
        maintenance.keepMarkersFrom(offset);
    }

    /** Returns the offset below which compaction may have removed transaction markers since the log was opened. */
    public long markersGoneBelow() {
        return maintenance.markersGoneBelow();
    }

    /** Returns the part that keeps tombstones until the other replicas have applied them. */
    public PeerCompaction peerCompaction() {
        return peerCompaction;
    }

    /** How far compactions have come, and which tombstones may be gone. Safe on any thread. */
    public CompactionCheckpoint compactionCheckpoint() {
        return maintenance.compactionCheckpoint();
    }

    /**
     * Returns an offset that bounds all compactions here, even unfinished ones: they have removed only records
     * superseded below it.
     */
    public long compactionReach() {
        return maintenance.compactionReach();
    }

    // ---- flushing and closing

    /**
     * Returns true if there is something to flush: batches, the indexes of a closed segment, or leader epochs
     * ({@link #hasUnwrittenEpochs}).
     */
    public boolean needsFlush() {
        return flushTracker.isBehind(contents.active().nextOffset());
    }

    /**
     * Returns true if a new leader epoch is durable only in the write-ahead journal. The recovery point then does not
     * advance until a flush bypasses the journal.
     */
    public boolean hasUnwrittenEpochs() {
        return flushTracker.hasUnwrittenEpochs();
    }

    /**
     * Returns true if even a rarely flushed log should be flushed now, because it has closed a segment or has many
     * unflushed bytes.
     */
    public boolean hasMuchToFlush() {
        return flushTracker.hasSealed() || flushTracker.unflushedBytes(contents.active()) >= UNFLUSHED_BYTES_MAX;
    }

    /** Begins a flush round for the files that need an fsync. No other round may be in flight. */
    public PartitionFlushRound beginFlush() {
        return beginFlush(Optional.empty());
    }

    /** Begins a flush round that may use the directory's journal. No other round may be in flight. */
    public PartitionFlushRound beginFlush(Optional<WriteAheadJournal> journal) {
        return flushTracker.begin(
                contents.active(), contents.epochs(), contents.truncations(), journal, contents.tail());
    }

    /**
     * Completes a round after {@link PartitionFlushRound#run} has returned or failed, and raises the flushed offset.
     * Returns false if the round failed or a truncation has voided it.
     */
    public boolean completeFlush(PartitionFlushRound round) throws IOException {
        if (!flushTracker.complete(round, contents.truncations())) {
            return false;
        }
        appender.flushed();
        writeBacks.flushed(round);
        contents.publish();
        return true;
    }

    /**
     * Returns the background work on the log's write buffer that is due. Call it after appends, flushes and ticks, unless
     * such work is in flight. A log for which it is never called buffers nothing.
     */
    public Optional<SegmentWriteBack> beginWriteBack(WriteBufferPool pool) {
        return writeBacks.begin(pool);
    }

    /** Completes the work after {@link SegmentWriteBack#run} has returned or failed. */
    public void completeWriteBack(SegmentWriteBack writeBack) {
        writeBacks.complete(writeBack);
    }

    /**
     * Frees the disk space that a crashed process may have reserved for the segments from this offset on. That changes
     * their files' times, so those of an idle log are left alone.
     */
    public void freeFormerReservations(long fromOffset) throws IOException {
        for (Segment segment : contents.segments().reversed()) {
            if (segment.nextOffset() <= fromOffset) {
                return;
            }
            segment.log().freeFormerReservation();
        }
    }

    /** Any thread. The mode in the partition's own file, which counts at a start instead of the configuration. */
    public FlushMode flushMode() {
        return contents.view().flushMode();
    }

    /**
     * Records the flush mode durably: {@code OS} before unflushed records are acknowledged, and {@code COMMIT} once all
     * such records are flushed.
     */
    public void recordFlushMode(FlushMode mode) throws IOException {
        if (mode != flushMode()) {
            // With OS the whole log counts as safe from a kill.
            contents.stopBuffering();
            new PartitionMetadataFile(contents.files()).writeFlushMode(topicId, mode);
            contents.publishFlushMode(mode);
        }
    }

    /** The point that the checkpoint of the log directory records for this partition. */
    public RecoveryPoint recoveryPoint() {
        return new RecoveryPoint(flushTracker.recoveryPoint(), contents.truncations());
    }

    /** To be called when a value of {@link #recoveryPoint}, and the log start of then, have been written durably. */
    public void recorded(RecoveryPoint point, long startOffset) throws IOException {
        if (point.truncations() == contents.truncations()) {
            contents.start().checkpointed(startOffset);
            flushTracker.recoveryPointRecorded(point.offset());
        }
    }

    /** Returns the log start that would survive a restart. */
    public long recordedLogStart() {
        return contents.start().recorded();
    }

    /** Flushes everything, including side files, and closes the log. No flush round may be in flight. */
    public void closeCleanly() throws IOException {
        if (!flushTracker.isUnused()) {
            flushEverything();
        }
        contents.tail().clear();
        contents.publish();
        close();
    }

    private void flushEverything() throws IOException {
        contents.active().truncateTrailingBytes();
        contents.active().seal();
        PartitionFlushRound round = beginFlush();
        round.run();
        Check.that(completeFlush(round), name + ": the last flush did not count");
        contents.active().files().force();
        contents.appendTimes().save();
        flushTracker.leaveJournal();
        flushTracker.closed(
                contents.segments(), contents.producers(), contents.epochs().lastEpoch());
    }

    /** Closes the files without an fsync; for a failed directory, a deleted partition, and tests of crashes. */
    public void abandon() {
        contents.tail().clear();
        contents.publish();
        try {
            close();
        } catch (IOException gone) {
            return; // Nothing is expected of these files any more; the descriptor is gone in any case.
        }
    }

    private void close() throws IOException {
        contents.budgeted().close();
        List<Closeable> files = new ArrayList<>(List.of(flushTracker::closeUnforced));
        contents.segments().forEach(segment -> files.add(segment::close));
        Closeables.closeAll(files);
        for (FileDeletionTask segment : takeDiscarded()) {
            segment.run();
        }
    }
}

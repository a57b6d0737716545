package io.lograft.client;

import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.group.TopicSelection;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.client.transport.OffsetLookup;
import io.lograft.client.transport.Session;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.regex.Pattern;

/**
 * Reads committed records of partitions, each from a position of its own: of those that its group gives it, or of
 * explicitly chosen ones. The leaders push batches ahead, up to {@link ConsumerOptions#prefetchBytes}; {@link #poll}
 * decodes them. When a leader changes, reading goes on behind the last record received: nothing is read twice or left
 * out.
 *
 * <pre>{@code
 * try (Consumer consumer = cluster.consumer("billing").subscribe("orders")) {
 *     while (isRunning) {
 *         for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
 *             handle(record);
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>In a group each record is handed out at least once: records handed out since the last commit come again when
 * partitions move after a failure. By default the positions are committed by themselves (see {@link
 * ConsumerOptions#autoCommit}); with {@link #commit()} the application says itself how far it got. A slow application
 * stays a member until it has not polled for {@link ConsumerOptions#maxPollInterval}.
 *
 * <p>For one thread at a time: a second one gets ConcurrentModificationException. Only {@link #wakeup} may be called
 * from any thread. {@link #close} commits, leaves the group and ends the sessions; closing the {@link Lograft} that
 * made the consumer does so, too.
 */
public final class Consumer implements AutoCloseable {
    private static final long CLOSE_WAIT_NS = 1_000_000_000;

    private final Session session;
    private final long requestTimeoutMs;
    private final Isolation isolation;
    private final ConsumerRuntime runtime;
    private final RecordFeed feed;
    private final OffsetQuestions questions;
    private final ConsumerWarnings warnings;
    /** Null without a group. */
    private final GroupParticipant group;
    /** Empty without a group. */
    private final String groupName;

    private final AssignedPartitions assigned;
    private final ManualAssignment manual;

    private final ThreadGuard guard = new ThreadGuard();

    /** The thread that is closing the consumer; others may not enter any more. */
    private volatile Thread closer;

    private volatile boolean isClosed;

    /**
     * The lag of all partitions after the last poll, for the thread that reads metrics; kept only while there are
     * observers.
     */
    private volatile long observedLag;

    Consumer(Session session, String groupId, ConsumerOptions options, Duration requestTimeout, ReadMemory memory) {
        this.session = session;
        this.isolation = options.isolation();
        this.requestTimeoutMs = requestTimeout.toMillis();
        LogEdge reset = switch (options.offsetReset()) {
            case EARLIEST -> LogEdge.EARLIEST;
            case LATEST, FROM_NOW_ON -> LogEdge.LATEST;
            case ERROR -> null;
        };
        LogEdge outOfRange = options.offsetReset() == OffsetReset.FROM_NOW_ON ? LogEdge.EARLIEST : reset;
        this.runtime = session.consumer(new ConsumerRuntime.Settings(
                () -> memory.prefetchBytes(options.prefetchBytes()),
                options.partitionBytesMax(),
                outOfRange,
                memory::tryTake,
                options.isolation(),
                options.rack()));
        this.warnings = new ConsumerWarnings(session, runtime);
        this.questions = new OffsetQuestions(session, requestTimeoutMs);
        this.assigned = new AssignedPartitions(runtime, reset);
        this.group = groupId == null
                ? null
                : new GroupParticipant(session, assigned, this::signalStep, groupId, options, requestTimeoutMs);
        if (group != null) {
            group.reportCreditBy(memory::isOutOfCredit);
        }
        this.groupName = groupId == null ? "" : groupId;
        this.manual = new ManualAssignment(session, questions, assigned, group);
        this.feed = new RecordFeed(runtime, options, assigned.byName(), group, new HeldBatches(memory));
    }

    /** Joins the group, which shares the partitions of these topics among its members. They need not exist yet. */
    public Consumer subscribe(String... topics) {
        return subscribe(List.of(topics));
    }

    /** The same for a collection of topics. */
    public Consumer subscribe(Collection<String> topics) {
        return subscribe(topics, null);
    }

    /** The same, and tells the listener which partitions come and go. */
    public Consumer subscribe(Collection<String> topics, RebalanceListener listener) {
        return subscribe(TopicSelection.toTopics(topics), listener);
    }

    /**
     * Joins the group for all topics, also later ones, whose whole name matches. The brokers read the expression, by
     * RE2's syntax, which is that of Java without the features that need backtracking; flags of the pattern are not
     * sent.
     */
    public Consumer subscribe(Pattern pattern) {
        return subscribe(pattern, null);
    }

    /** The same, and tells the listener which partitions come and go. */
    public Consumer subscribe(Pattern pattern, RebalanceListener listener) {
        return subscribe(TopicSelection.toPattern(pattern.pattern()), listener);
    }

    /**
     * Joins the group for these topics and for all, also later ones, whose whole name matches the expression, which is
     * in RE2's syntax as it stands; members with {@link GroupProtocol#CLASSIC} read it themselves, by Java's.
     */
    public Consumer subscribe(Collection<String> topics, String expression, RebalanceListener listener) {
        return subscribe(new TopicSelection(List.copyOf(topics), expression), listener);
    }

    private Consumer subscribe(TopicSelection subscription, RebalanceListener listener) {
        enter();
        try {
            if (!group().isSubscribed() && !assigned.byName().isEmpty()) {
                throw new IllegalStateException("partitions were assigned; unsubscribe first");
            }
            group.subscribe(subscription, listener);
            return this;
        } finally {
            leave();
        }
    }

    /**
     * Leaves the group, after a commit and {@link RebalanceListener#onRevoked}; without a group: reads nothing more.
     */
    public void unsubscribe() {
        enter();
        try {
            if (group != null) {
                group.unsubscribe(requestTimeoutMs);
            }
        } finally {
            assigned.names().forEach(assigned::end);
            manual.clear();
            leave();
        }
    }

    /** All partitions of a topic. Waits for metadata; throws {@link LograftException} where there is no such topic. */
    public List<TopicPartition> partitionsOf(String topic) {
        return questions.partitionsOf(topic);
    }

    /**
     * Reads these partitions and no others from now on. Partitions read before keep their positions; new ones start at
     * the offset that the group has committed, without a group or such an offset as {@link ConsumerOptions#offsetReset}
     * says, unless the application seeks. Throws {@link LograftException} for an unknown topic or partition, and
     * IllegalStateException for a member of a group.
     */
    public void assign(Collection<TopicPartition> partitions) {
        enter();
        try {
            if (group != null && group.isSubscribed()) {
                throw new IllegalStateException("the group assigns partitions; unsubscribe first");
            }
            manual.assign(partitions);
        } finally {
            leave();
        }
    }

    /**
     * Reads all partitions of these topics, besides those assigned already, without a group that shares them. As {@link
     * #assign(Collection)}, which ends it; but partitions that are added to the topics later come by themselves, and
     * are read from their start.
     */
    public void assignTopics(Collection<String> topics) {
        Set<TopicPartition> all = new LinkedHashSet<>(assigned.byName().keySet());
        topics.forEach(topic -> all.addAll(partitionsOf(topic)));
        assign(all);
        manual.follow(topics);
        runtime.watch(Set.copyOf(topics), feed::signalStep);
    }

    /** The same for partitions that are written out. */
    public void assign(TopicPartition... partitions) {
        assign(List.of(partitions));
    }

    /** The partitions that are read now. */
    public Set<TopicPartition> assignment() {
        return assigned.names();
    }

    /** Goes on at this offset. Throws IllegalArgumentException for a partition that is not assigned. */
    public void seek(TopicPartition partition, long offset) {
        seek(partition, OffsetAndMetadata.of(offset));
    }

    /**
     * The same for an offset that you have stored together with the {@link ConsumerRecord#leaderEpoch} of the record before
     * it. If the partition has lost that record, the consumer learns of it as it does for a group's committed offset.
     */
    public void seek(TopicPartition partition, OffsetAndMetadata position) {
        enter();
        try {
            assigned.of(partition).resumeAt(position.offset(), Math.max(-1, position.leaderEpoch()));
        } finally {
            leave();
        }
    }

    /** Goes on at the oldest record; without partitions: in all of them. */
    public void seekToBeginning(TopicPartition... partitions) {
        seekAll(partitions, LogEdge.EARLIEST);
    }

    /** Goes on behind the newest committed record as of now; without partitions: in all of them. */
    public void seekToEnd(TopicPartition... partitions) {
        seekAll(partitions, LogEdge.LATEST);
    }

    private void seekAll(TopicPartition[] partitions, LogEdge end) {
        enter();
        try {
            for (TopicPartition partition :
                    partitions.length == 0 ? assigned.byName().keySet() : List.of(partitions)) {
                assigned.of(partition).seek(end);
            }
        } finally {
            leave();
        }
    }

    /**
     * Offset of the next record that {@link #poll} returns. Where that is an end of the log not asked for yet, asks for
     * it. Throws {@link LograftException} with OFFSET_OUT_OF_RANGE where the partition has no position.
     */
    public long position(TopicPartition partition) {
        enter();
        try {
            ConsumerPartition read = assigned.of(partition);
            if (read.position() == ConsumerPartition.UNKNOWN) {
                if (read.pendingPlace() == null) {
                    throw AssignedPartitions.noPosition(partition);
                }
                read.settleAt(questions.find(partition, read.pendingPlace(), isolation));
            }
            return read.position();
        } finally {
            leave();
        }
    }

    /** Fetches no more from these partitions until {@link #resume}; the positions stay. */
    public void pause(Collection<TopicPartition> partitions) {
        enter();
        try {
            partitions.forEach(partition -> assigned.of(partition).pause());
        } finally {
            leave();
        }
    }

    /** Goes on with paused partitions. */
    public void resume(Collection<TopicPartition> partitions) {
        enter();
        try {
            partitions.forEach(partition -> assigned.of(partition).resume());
        } finally {
            leave();
        }
    }

    /**
     * The next records, in offset order per partition; waits up to {@code timeout} for the first one. Empty when the
     * time is over or {@link #wakeup} was called. Throws {@link LograftException} where the application has to decide:
     * OFFSET_OUT_OF_RANGE with {@link OffsetReset#ERROR}, LOG_TRUNCATED, CORRUPT_BATCH, UNKNOWN_TOPIC. The partition's
     * position stays, and other partitions can still be polled. After UNKNOWN_TOPIC, each poll that would return
     * nothing throws again, until the partition is assigned again, or a seek tells where to begin in the topic that has
     * its name now.
     */
    public List<ConsumerRecord> poll(Duration timeout) {
        return poll(timeout, Integer.MAX_VALUE);
    }

    List<ConsumerRecord> poll(Duration timeout, int recordsMax) {
        enter();
        try {
            long startNs = System.nanoTime();
            List<ConsumerRecord> records = feed.poll(startNs + timeout.toNanos(), recordsMax, this::serve);
            observePoll(records.size(), feed.takeReadBytes(), startNs);
            return records;
        } catch (LograftException e) {
            session.observers().tell(observer -> observer.pollFailed(groupName, e.code()));
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            if (group != null) {
                group.pollEnded();
            }
            leave();
        }
    }

    private void observePoll(int recordCount, long sizeBytes, long startNs) {
        if (session.observers().isEmpty()) {
            return;
        }
        long durationNs = System.nanoTime() - startNs;
        // Records that are polled one by one share a sum for each chunk.
        if (recordCount != 1 || sizeBytes > 0 || observedLag <= 1) {
            observedLag = assigned.byName().values().stream()
                    .mapToLong(partition -> partition.lag().orElse(0))
                    .sum();
        } else {
            long before = observedLag;
            observedLag = before - 1;
        }
        session.observers().tell(observer -> observer.polled(groupName, recordCount, sizeBytes, durationNs));
    }

    OffsetGaps gaps(TopicPartition partition) {
        return runtime.gaps(partition);
    }

    String groupName() {
        return groupName;
    }

    long observedLag() {
        return observedLag;
    }

    /**
     * The records one by one, by polls as they are needed; waits for more until the consumer is closed or its thread
     * interrupted. A commit, also that of {@link #close}, covers the records up to the one for which {@code hasNext} was
     * last true, which in a for loop is the current one.
     */
    public Iterable<ConsumerRecord> records() {
        return () -> new RecordIterator(this);
    }

    /**
     * Hands the records to one subscriber, as many as it asks for, on a daemon thread of its own, which is the
     * consumer's thread from the subscription on. Cancelling closes the consumer; closing it completes the subscriber.
     * A record at which the subscriber throws is not committed, nor are those behind it.
     */
    public Flow.Publisher<ConsumerRecord> publisher() {
        return new RecordPublisher(this);
    }

    private void serve() {
        if (group != null) {
            group.serve();
        }
        manual.beginAdded();
        warnings.check(assigned.byName().keySet(), group);
        assigned.requirePositions();
    }

    /**
     * Tells the listener instead of the log why records do not come, as when a partition has no leader. It is called
     * inside {@link #poll}.
     */
    public void onWarning(java.util.function.Consumer<String> listener) {
        warnings.sendTo(listener);
    }

    /** Returns why records do not come right now. Ask before you take an empty poll for the end, as a warning takes seconds. */
    public List<String> currentWarnings() {
        return List.copyOf(warnings.current(assigned.byName().keySet(), group).values());
    }

    /** Makes a poll that waits, or else the next one, return. May be called from any thread. */
    public void wakeup() {
        feed.wakeUp();
    }

    /** Makes a poll that waits look after the group. */
    private void signalStep() {
        feed.signalStep();
    }

    /** Commits how far {@link #poll} got in all partitions, and waits; a failure is a {@link LograftException}. */
    public void commit() {
        commit(positions());
    }

    /** The same for offsets that the application tells: each that of the next record to read. */
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        enter();
        try {
            if (session.isInLoop()) {
                throw new IllegalStateException("a callback must not wait for the consumer that runs it");
            }
            offsets.keySet().forEach(partition -> group().checkKnown(partition));
            Failure failure = group().send(offsets, requestTimeoutMs).join();
            if (failure != null) {
                throw new LograftException(failure);
            }
        } finally {
            leave();
        }
    }

    /** Like {@link #commit()} without waiting. Commits reach the coordinator in the order in which they were made. */
    public CompletableFuture<Void> commitAsync() {
        return commitAsync(positions());
    }

    /**
     * Like {@link #commit(Map)} without waiting. The future fails with {@link LograftException}; dependent stages run
     * on the client's network thread, and must not block.
     */
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
        enter();
        try {
            return group().send(offsets, requestTimeoutMs).thenAccept(failure -> {
                if (failure != null) {
                    throw new LograftException(failure);
                }
            });
        } finally {
            leave();
        }
    }

    /** The group's committed offsets; partitions without one are left out. Asks the coordinator, and waits for transactions that have offsets pending in them. */
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
        enter();
        try {
            partitions.forEach(partition -> group().checkKnown(partition));
            return group().committed(partitions);
        } finally {
            leave();
        }
    }

    /**
     * Records between the position and the newest high watermark that came with data, but for those that are deleted;
     * empty while either is unknown.
     */
    public OptionalLong lag(TopicPartition partition) {
        enter();
        try {
            return assigned.of(partition).lag();
        } finally {
            leave();
        }
    }

    /**
     * Why the partition's next records cannot be read. A failure of storage, such as a missing object, shows at once. Any
     * other, such as a leader that cannot be reached, shows when it has lasted for three seconds. {@link #poll} does not
     * throw for it, because the consumer retries. Empty once reading works again.
     */
    public Optional<LograftException> readFailure(TopicPartition partition) {
        return runtime.readFailure(partition).map(failure -> new LograftException(failure));
    }

    /**
     * How far {@link #poll} got in the partitions that are read: for each the offset of the next record. Does not wait,
     * and leaves out those whose position is not known yet.
     */
    public Map<TopicPartition, OffsetAndMetadata> positions() {
        return assigned.positions();
    }

    /**
     * Who this consumer is in its group, for {@link TransactionalProducer#sendOffsets(GroupGeneration, Map)} of these
     * partitions. Throws {@link LograftException} with UNKNOWN_MEMBER if it has lost them, and IllegalStateException if
     * it commits automatically.
     */
    public GroupGeneration groupGeneration(Collection<TopicPartition> partitions) {
        enter();
        try {
            return group().generation(partitions);
        } finally {
            leave();
        }
    }

    private GroupParticipant group() {
        if (group == null) {
            throw new IllegalStateException("the consumer was created without a group");
        }
        return group;
    }

    /** The log start offset of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return questions.ends(partitions, new OffsetLookup.Earliest());
    }

    /** The end of each partition: its last stable offset, or its high watermark with {@link Isolation#UNCOMMITTED}. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return questions.ends(partitions, new OffsetLookup.Latest(isolation));
    }

    /** For each partition the first record at or after a time in milliseconds; none where there is no such record. */
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> timesMs) {
        return questions.forTimes(timesMs, isolation);
    }

    /** The newest end, as in {@link #endOffsets}, that came with data; -1 before any did. */
    public long lastKnownHighWatermark(TopicPartition partition) {
        return runtime.highWatermark(partition);
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Closed, or about to be. */
    boolean isEnding() {
        return isClosed || closer != null;
    }

    /**
     * Commits (see {@link ConsumerOptions#autoCommit}), leaves the group, and ends the sessions. Called while another
     * thread is in {@link #poll}, wakes that up first; where it does not come back within a second, nothing is
     * committed.
     */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        if (closer == null) {
            closer = Thread.currentThread();
        }
        boolean isIn = guard.enterWithin(CLOSE_WAIT_NS, this::wakeup);
        try {
            if (group != null && !isClosed) {
                group.close(isIn);
            }
        } finally {
            isClosed = true;
            runtime.close();
            feed.wakeUp(); // Where a listener closes it, inside a poll.
            if (isIn) {
                guard.leave();
            }
        }
    }

    private void enter() {
        Thread closing = closer;
        if (isClosed || (closing != null && closing != Thread.currentThread())) {
            throw new IllegalStateException("the consumer is closed");
        }
        guard.enter();
    }

    private void leave() {
        guard.leave();
    }
}

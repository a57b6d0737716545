package io.lograft.client;

import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.client.transport.Session;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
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
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Consumes committed records from partitions that its group assigns, or that you assign manually. The leaders push
 * batches ahead, up to {@link ConsumerOptions#prefetchBytes}, and {@link #poll} decodes them. After a leader change,
 * reading continues after the last record received, without duplicates or gaps.
 *
 * <pre>{@code
 * try (Consumer consumer = cluster.consumer("billing").subscribe("orders")) {
 *     consumer.process(record -> bill(record.valueText()));
 * }
 * }</pre>
 *
 * <p>In a group, delivery is at least once: if partitions move after a failure, the records since the last commit are
 * delivered again. {@link #process} and {@link #processBatches} commit exactly the records that your handler has
 * finished. If you write your own
 * loop with {@link #poll}, offsets are committed automatically by default (see {@link ConsumerOptions#autoCommit}), or
 * by {@link #commit()}. A slow application stays a member until it has not polled for
 * {@link ConsumerOptions#maxPollInterval}.
 *
 * <p>Not thread-safe: concurrent use throws ConcurrentModificationException. Only {@link #wakeup} and {@link #close} may be called from
 * any thread. {@link #close} commits, leaves the group and ends the fetch sessions. Closing the {@link Lograft} that
 * created the consumer closes it too.
 */
public final class Consumer implements AutoCloseable {
    private final long requestTimeoutMs;
    private final Isolation isolation;
    private final ConsumerRuntime runtime;
    private final ConsumerPoller feed;
    private final BlockingOffsetLookup offsetQueries;
    private final ConsumerWarnings warnings;
    /** Null without a group. */
    private final ConsumerRebalanceHandler group;

    private final AssignedPartitions assigned;
    private final ConsumerManualAssignment manual;
    private final ConsumerLastPoll lastPoll;
    private final ConsumerTelemetry telemetry;
    private final ConsumerLifecycle lifecycle;
    private final ConsumerPollHandler polls;
    private final ConsumerCommitter committer;

    Consumer(Session session, String groupId, ConsumerOptions options, Duration requestTimeout, ReadMemory memory) {
        this.isolation = options.isolation();
        this.requestTimeoutMs = requestTimeout.toMillis();
        LogStartOrEnd reset = switch (options.offsetReset()) {
            case EARLIEST -> LogStartOrEnd.EARLIEST;
            case LATEST, FROM_NOW_ON -> LogStartOrEnd.LATEST;
            case ERROR -> null;
        };
        LogStartOrEnd outOfRange = options.offsetReset() == OffsetReset.FROM_NOW_ON ? LogStartOrEnd.EARLIEST : reset;
        this.runtime = session.consumer(new ConsumerRuntime.Settings(
                () -> memory.prefetchBytes(options.prefetchBytes()),
                options.partitionBytesMax(),
                outOfRange,
                memory::tryTake,
                options.isolation(),
                options.rack()));
        this.warnings = new ConsumerWarnings(session, runtime);
        this.offsetQueries = new BlockingOffsetLookup(session, requestTimeoutMs);
        this.assigned = new AssignedPartitions(runtime, reset);
        this.lastPoll = new ConsumerLastPoll(assigned);
        ConsumerPollLoopSends sends = new ConsumerPollLoopSends(session);
        this.group = groupId == null
                ? null
                : new ConsumerRebalanceHandler(
                        session, assigned, lastPoll, sends, this::signalStep, groupId, options, requestTimeoutMs);
        if (group != null) {
            group.reportCreditBy(memory::isOutOfCredit);
        }
        this.manual = new ConsumerManualAssignment(session, offsetQueries, assigned, group);
        this.feed = new ConsumerPoller(
                runtime, options, assigned.byName(), group, new ConsumerMemoryTracker(memory), warnings);
        this.telemetry = new ConsumerTelemetry(session, assigned, groupId == null ? "" : groupId);
        this.lifecycle = new ConsumerLifecycle(session, runtime, feed, group, lastPoll, sends, warnings);
        this.polls =
                new ConsumerPollHandler(feed, group, assigned, manual, lastPoll, sends, warnings, telemetry, lifecycle);
        this.committer = new ConsumerCommitter(session, this::group, lastPoll, sends, lifecycle, requestTimeoutMs);
        runtime.onNewTopic(feed::signalStep);
    }

    /** Joins the group, which shares the partitions of these topics among its members. They need not exist yet. */
    public Consumer subscribe(String... topics) {
        return subscribe(List.of(topics));
    }

    /**
     * Joins the group, which shares the partitions of these topics among its members. The topics need not exist yet.
     */
    public Consumer subscribe(Collection<String> topics) {
        return subscribe(topics, null);
    }

    /** Subscribes to these topics, and notifies the listener when partitions are assigned or revoked. */
    public Consumer subscribe(Collection<String> topics, RebalanceListener listener) {
        return subscribe(TopicSubscription.toTopics(topics), listener);
    }

    /**
     * Subscribes to all current and future topics whose whole name matches. The brokers evaluate the pattern in RE2
     * syntax, which is Java's without the features that need backtracking. The pattern's flags are ignored.
     */
    public Consumer subscribe(Pattern pattern) {
        return subscribe(pattern, null);
    }

    /**
     * Subscribes like {@link #subscribe(Pattern)}, and notifies the listener when partitions are assigned or revoked.
     */
    public Consumer subscribe(Pattern pattern, RebalanceListener listener) {
        return subscribe(TopicSubscription.toPattern(pattern.pattern()), listener);
    }

    /**
     * Subscribes to these topics, and to all current and future topics whose whole name matches the RE2 expression.
     * With {@link GroupProtocol#CLASSIC}, the consumer evaluates the expression itself, in Java's syntax.
     */
    public Consumer subscribe(Collection<String> topics, String expression, RebalanceListener listener) {
        return subscribe(new TopicSubscription(List.copyOf(topics), expression), listener);
    }

    private Consumer subscribe(TopicSubscription subscription, RebalanceListener listener) {
        lifecycle.enter();
        try {
            if (!group().isSubscribed() && !assigned.byName().isEmpty()) {
                throw new IllegalStateException("partitions were assigned; unsubscribe first");
            }
            group.subscribe(subscription, listener);
            return this;
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Stops reading all partitions. A group member leaves its group, after a commit and
     * {@link RebalanceListener#onRevoked}. Like {@link #close}, it does not confirm the last poll.
     */
    public void unsubscribe() {
        lifecycle.enter();
        try {
            if (group != null) {
                int leftCount = lastPoll.beforeLeaving();
                if (group.isSubscribed()) {
                    group.unsubscribe(requestTimeoutMs);
                    warnings.leftUnconfirmed(group, leftCount);
                }
            }
        } finally {
            assigned.names().forEach(assigned::end);
            manual.clear();
            lifecycle.leave();
        }
    }

    /**
     * Returns all partitions of a topic, waiting for metadata if necessary. Throws {@link LograftException} if the
     * topic does not exist.
     */
    public List<TopicPartition> partitionsOf(String topic) {
        return offsetQueries.partitionsOf(topic);
    }

    /**
     * Replaces the assignment with these partitions. Those already assigned keep their positions. Unless you seek, new
     * ones start at the group's committed offset, or by {@link ConsumerOptions#offsetReset} if there is none. Throws
     * {@link LograftException} for an unknown topic or partition, and IllegalStateException if the consumer is
     * subscribed.
     */
    public void assign(Collection<TopicPartition> partitions) {
        lifecycle.enter();
        try {
            if (group != null && group.isSubscribed()) {
                throw new IllegalStateException("the group assigns partitions; unsubscribe first");
            }
            manual.assign(partitions);
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Adds all partitions of these topics to the manual assignment. Partitions that are added to the topics later are
     * assigned automatically and read from their start, until you call {@link #assign(Collection)}.
     */
    public void assignTopics(Collection<String> topics) {
        Set<TopicPartition> all = new LinkedHashSet<>(assigned.byName().keySet());
        topics.forEach(topic -> all.addAll(partitionsOf(topic)));
        assign(all);
        manual.follow(topics);
        runtime.watch(Set.copyOf(topics), feed::signalStep);
    }

    /** Replaces the assignment with these partitions. See {@link #assign(Collection)}. */
    public void assign(TopicPartition... partitions) {
        assign(List.of(partitions));
    }

    /** Returns the partitions that are currently assigned. */
    public Set<TopicPartition> assignment() {
        return assigned.names();
    }

    /**
     * Returns the id of the topic to which an assigned partition's position belongs, or empty if the partition is not
     * assigned. A recreated topic has another id, so store it beside offsets that you keep yourself.
     */
    public Optional<TopicId> topicId(TopicPartition partition) {
        return assigned.topicId(partition);
    }

    /** Sets the offset of the next record to read. Throws IllegalArgumentException if the partition is not assigned. */
    public void seek(TopicPartition partition, long offset) {
        seek(partition, OffsetAndMetadata.of(offset));
    }

    /**
     * Seeks to an offset that you have stored together with the {@link ConsumerRecord#leaderEpoch} of the record before
     * it. If the partition has lost that record, the consumer detects the truncation as it does for a committed offset.
     */
    public void seek(TopicPartition partition, OffsetAndMetadata position) {
        lifecycle.enter();
        try {
            assigned.of(partition).resumeAt(position.offset(), Math.max(-1, position.leaderEpoch()));
            lastPoll.sought(partition);
        } finally {
            lifecycle.leave();
        }
    }

    /** Seeks to the oldest record of these partitions, or of all assigned partitions if none are given. */
    public void seekToBeginning(TopicPartition... partitions) {
        seekAll(partitions, LogStartOrEnd.EARLIEST);
    }

    /** Seeks past the newest committed record of these partitions, or of all assigned partitions if none are given. */
    public void seekToEnd(TopicPartition... partitions) {
        seekAll(partitions, LogStartOrEnd.LATEST);
    }

    private void seekAll(TopicPartition[] partitions, LogStartOrEnd end) {
        lifecycle.enter();
        try {
            for (TopicPartition partition :
                    partitions.length == 0 ? assigned.byName().keySet() : List.of(partitions)) {
                assigned.of(partition).seek(end);
                lastPoll.sought(partition);
            }
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Returns the offset of the next record that {@link #poll} returns. Queries the leader if a seek to the start or
     * end is not resolved yet. Throws {@link LograftException} with OFFSET_OUT_OF_RANGE if the partition has no
     * position.
     */
    public long position(TopicPartition partition) {
        lifecycle.enter();
        try {
            ConsumerPartitionState read = assigned.of(partition);
            if (read.position() == ConsumerPartitionState.UNKNOWN) {
                if (read.pendingTarget() == null) {
                    throw AssignedPartitions.noPosition(partition);
                }
                read.resolveTo(offsetQueries.find(partition, read.pendingTarget(), isolation));
            }
            return read.position();
        } finally {
            lifecycle.leave();
        }
    }

    /** Fetches no more from these partitions until {@link #resume}; the positions stay. */
    public void pause(Collection<TopicPartition> partitions) {
        lifecycle.enter();
        try {
            partitions.forEach(partition -> assigned.of(partition).pause());
        } finally {
            lifecycle.leave();
        }
    }

    /** Resumes fetching from paused partitions. */
    public void resume(Collection<TopicPartition> partitions) {
        lifecycle.enter();
        try {
            partitions.forEach(partition -> assigned.of(partition).resume());
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Calls the handler for each record, until the consumer is closed or the thread is interrupted, and leaves the
     * consumer closed. Any thread may close it, such as a shutdown hook; {@link #close} then waits up to 30 seconds for
     * the current record.
     *
     * <p>A group's consumer commits exactly the records for which the handler has returned: at the interval of
     * {@link ConsumerOptions#autoCommit}, or every 5 seconds if that is zero, before it gives partitions up, and at the
     * end. Before that, it waits for the records that the handler has sent with the SDK's producers.
     *
     * <p>Throws what the handler throws, or the failure of such a send, or what {@link #poll} throws. A checked
     * exception is wrapped in a CompletionException. The group's next reader begins with the record that has failed.
     */
    public void process(RecordHandler handler) {
        run(ConsumerProcessLoop.ofRecords(this, assigned, handler));
    }

    /**
     * Works like {@link #process}, and calls the handler with the records that have arrived, up to {@code maxRecords}
     * and {@link ConsumerOptions#pollRecordsMax}. It does not wait for a list to fill. A list may have records of
     * several partitions, each in offset order.
     *
     * <p>A group's consumer commits a list only after the handler has returned, and its sends have succeeded. Otherwise
     * the group's next reader gets the whole list again. A rebalance waits for the current list. If a call takes longer
     * than {@link ConsumerOptions#maxPollInterval}, its list is delivered again, and the next lists are shorter.
     */
    public void processBatches(int maxRecords, BatchHandler handler) {
        run(ConsumerProcessLoop.ofBatches(this, assigned, maxRecords, handler));
    }

    private void run(ConsumerProcessLoop loop) {
        lifecycle.enter();
        try {
            lifecycle.beginProcessing(loop);
        } finally {
            lifecycle.leave();
        }
        loop.run();
    }

    /**
     * Returns the next records, in offset order for each partition, waiting up to {@code timeout} for the first. The
     * list is empty after a timeout, a {@link #wakeup} or an interrupt. An interrupt's flag stays set, and if the next
     * poll is interrupted too, it throws CancellationException.
     *
     * <p>In a group, only your next poll or {@link #commit()} confirms that you have handled the list. Closing does not,
     * so commit before you close, or the list is delivered again. If you leave a loop over the list early, the next
     * poll returns the rest again, unless you have paused their partitions.
     *
     * <p>Every commit first waits for the records that the polling thread has sent with the SDK's producers. If such a
     * send has failed and you have not handled that, the consumer commits nothing more, and each poll throws.
     *
     * <p>Throws {@link LograftException} if the application has to decide: OFFSET_OUT_OF_RANGE with
     * {@link OffsetReset#ERROR}, LOG_TRUNCATED, CORRUPT_BATCH, RECORDS_DAMAGED or UNKNOWN_TOPIC. The partition keeps its position, and
     * other partitions can still be polled. After UNKNOWN_TOPIC, each poll that would be empty throws again, until the
     * topic is restored, or until you assign the partition again or seek in the recreated topic.
     */
    public List<ConsumerRecord> poll(Duration timeout) {
        return poll(timeout, Integer.MAX_VALUE);
    }

    List<ConsumerRecord> poll(Duration timeout, int recordsMax) {
        lifecycle.enter();
        try {
            return polls.poll(timeout, recordsMax);
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Returns a list of these items that stands for the last poll, for a wrapper that converts records. The consumer
     * then watches the application's loop over that list. The records that a loop over the former list has not
     * reached are read again. See {@link #poll}.
     *
     * @param items the converted records in their order, without those that the wrapper has sought back to
     */
    public <T> List<T> replaceLastPoll(List<T> items, Function<? super T, ConsumerRecord> recordOf) {
        lifecycle.enter();
        try {
            lastPoll.beforePoll();
            return group == null ? items : lastPoll.track(items, recordOf);
        } finally {
            lifecycle.leave();
        }
    }

    OffsetGaps gaps(TopicPartition partition) {
        return runtime.gaps(partition);
    }

    ConsumerTelemetry telemetry() {
        return telemetry;
    }

    ConsumerLifecycle lifecycle() {
        return lifecycle;
    }

    /**
     * Returns an iterable that polls as needed, and waits for more records until the consumer is closed or its thread
     * is interrupted. A record is confirmed when you ask for the next one, or call {@link #commit()}. So if you
     * leave the loop by {@code break} or an exception, and close the consumer, the current record is delivered again.
     */
    public Iterable<ConsumerRecord> records() {
        return new ConsumerPollIterable(this);
    }

    /**
     * Returns a publisher of the records for one subscriber, with backpressure. From the subscription on, a dedicated
     * daemon thread owns the consumer. Cancelling closes the consumer, and closing the consumer completes the
     * subscriber.
     *
     * <p>A subscriber may buffer records, so the consumer cannot know which are handled. A group's consumer therefore
     * needs an {@link ConsumerOptions#autoCommit} of zero, and you commit in {@code onNext}. Throws
     * IllegalStateException otherwise.
     */
    public Flow.Publisher<ConsumerRecord> publisher() {
        if (group != null && group.commitsAutomatically()) {
            throw new IllegalStateException("a publisher cannot know which records its subscriber has handled;"
                    + " use process or processBatches, or set autoCommit(Duration.ZERO) and commit in onNext");
        }
        return new ConsumerFlowPublisher(this);
    }

    /**
     * Sends warnings to this listener instead of the log. They explain why no records arrive, for example because a
     * partition has no leader, or that unread records were deleted. The listener is called inside {@link #poll}, and
     * inside a close that finds a poll which you have not confirmed.
     */
    public void onWarning(java.util.function.Consumer<String> listener) {
        warnings.sendTo(listener);
    }

    /**
     * Returns the current reasons why no records arrive. Check them before you treat an empty poll as the end, because
     * warnings are only issued after some seconds.
     */
    public List<String> currentWarnings() {
        return List.copyOf(warnings.current(assigned.byName().keySet(), group).values());
    }

    /** Makes the waiting poll return, or the next poll if none is waiting. May be called from any thread. */
    public void wakeup() {
        feed.wakeUp();
    }

    /** Wakes a waiting poll, so that it processes group events. */
    private void signalStep() {
        feed.signalStep();
    }

    /**
     * Commits the positions of all partitions, and waits. In a loop over a poll's records, it commits up to the current
     * one. In a handler of {@link #processBatches}, it commits only the earlier lists. Every commit first waits for the
     * sends of the polling thread. Throws {@link LograftException} if one of them, or the commit, has failed.
     */
    public void commit() {
        commit(committer.confirmedPositions());
    }

    Map<TopicPartition, OffsetAndMetadata> positionsToCommit() {
        return committer.positionsToCommit();
    }

    /** Commits these offsets, and waits. Each is the offset of the next record to read. */
    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        lifecycle.enter();
        try {
            committer.commit(offsets);
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Like {@link #commit()}, but waits only for the polling thread's sends, and not for the coordinator. Commits reach
     * the coordinator in the order in which they were made.
     */
    public CompletableFuture<Void> commitAsync() {
        return commitAsync(committer.confirmedPositions());
    }

    /**
     * Like {@link #commit(Map)} without waiting for the coordinator. The future fails with {@link LograftException};
     * dependent stages run on the client's network thread, and must not block.
     */
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
        lifecycle.enter();
        try {
            return committer.commitAsync(offsets);
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Fetches the group's committed offsets from the coordinator, omitting partitions without one. Waits for
     * transactions that have offsets pending in these partitions.
     *
     * <p>For a day after a failover or a restore, a partition without an offset gets that of its first record.
     */
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
        lifecycle.enter();
        try {
            partitions.forEach(partition -> group().checkKnown(partition));
            return group().committed(partitions);
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Returns the number of records between the position and the last fetched high watermark, excluding deleted
     * records. Empty while either offset is unknown.
     */
    public OptionalLong lag(TopicPartition partition) {
        lifecycle.enter();
        try {
            return assigned.of(partition).lag();
        } finally {
            lifecycle.leave();
        }
    }

    /**
     * Returns why the partition's next records cannot be read, or empty if reading works. A storage failure, such as a
     * missing object, shows at once. Any other, such as an unreachable leader, shows after three seconds. {@link #poll}
     * does not throw these errors, because the consumer retries.
     */
    public Optional<LograftException> readFailure(TopicPartition partition) {
        return runtime.readFailure(partition).map(failure -> new LograftException(failure));
    }

    /**
     * Returns the offset of the next record of each assigned partition. Does not block, and omits partitions whose
     * position is not known yet.
     */
    public Map<TopicPartition, OffsetAndMetadata> positions() {
        return assigned.positions();
    }

    /**
     * Returns the group metadata that {@link TransactionalProducer#sendOffsets(GroupGeneration, Map)} needs for these
     * partitions. Throws {@link LograftException} with UNKNOWN_MEMBER if the consumer has lost them, and
     * IllegalStateException if auto-commit is on.
     */
    public GroupGeneration groupGeneration(Collection<TopicPartition> partitions) {
        lifecycle.enter();
        try {
            committer.awaitSends();
            return group().generation(partitions);
        } finally {
            lifecycle.leave();
        }
    }

    private ConsumerRebalanceHandler group() {
        if (group == null) {
            throw new IllegalStateException("the consumer was created without a group");
        }
        return group;
    }

    /** Returns the log start offset of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return offsetQueries.ends(partitions, new ListOffsetsClient.Earliest());
    }

    /** Returns the last stable offset of each partition, or its high watermark with {@link Isolation#UNCOMMITTED}. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return offsetQueries.ends(partitions, new ListOffsetsClient.Latest(isolation));
    }

    /**
     * Returns the offset of each partition's first record at or after a time in milliseconds. Partitions without such a
     * record are omitted.
     */
    public Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> timesMs) {
        return offsetQueries.forTimes(timesMs, isolation);
    }

    /**
     * Returns the end offset, as defined by {@link #endOffsets}, that came with the last fetched data, or -1 if none
     * has arrived.
     */
    public long lastKnownHighWatermark(TopicPartition partition) {
        return runtime.highWatermark(partition);
    }

    /**
     * Commits the confirmed records (see {@link ConsumerOptions#autoCommit} and {@link #poll}), leaves the group, and
     * ends the fetch sessions. If another thread is in {@link #poll}, wakes it first. If that poll does not return within a second, nothing is committed.
     * If another thread is handling the list of a poll, it gets a second to confirm it.
     * If another thread is closing the consumer already, waits up to 30 seconds for that.
     * {@link #process} finishes its current record first. If its handler or a callback calls this method, it returns at once.
     */
    @Override
    public void close() {
        lifecycle.close();
    }
}

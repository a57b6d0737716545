package io.lograft.broker.gateway;

import com.google.protobuf.ByteString;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetReset;
import io.lograft.client.RebalanceListener;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records for one streaming Subscribe call of the gRPC {@code LogService}, using an SDK consumer inside the
 * broker. Not thread-safe.
 */
final class EmbeddedSdkSubscribeReader implements SubscribeStreamReader {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedSdkSubscribeReader.class);
    private static final long PREFETCH_BYTES_MIN = 64 << 10;
    private static final int POLL_RECORDS_MAX = 1_000;
    private static final long FIRST_OFFSET = 0;
    private static final long CHECK_EVERY_NS = 1_000_000_000;
    /** Added to the time to release, for the broker's own part of a rebalance. */
    private static final int REBALANCE_MARGIN_MS = 10_000;

    private final SubscribeRequest.Start start;
    private final Consumer consumer;
    private final SubscribeStartOffsets startOffsets;
    /** Empty without a group. */
    private final SubscribeOffsetGaps gaps = new SubscribeOffsetGaps();

    private final SubscribeGapCommitter gapCommits;
    private final EmbeddedConsumerMemoryBudget.ConsumerMemory memory;
    private final ForwardedRequestTracker forwarded;
    private final Runnable closed;
    private final Supplier<GroupDescription> group;
    private long checkedNs = System.nanoTime();
    /** The partitions announced to a client without a group. */
    private final Set<TopicPartition> announced = new HashSet<>();
    /** Null until reading begins. */
    private AssignmentListener listener;

    /** Null unless the stream reads until the end. */
    private SubscribeEndTracker end;

    private String membership = "";

    /** Creates the consumer from a validated start message, without subscribing yet. */
    EmbeddedSdkSubscribeReader(
            EmbeddedClientPool.Lease client,
            SubscribeRequest.Start start,
            ConsumerOptions options,
            EmbeddedConsumerMemoryBudget.ConsumerMemory memory,
            ForwardedRequestTracker forwarded) {
        this.memory = memory;
        this.forwarded = forwarded;
        this.closed = client::close;
        this.start = start;
        this.group = () -> client.cluster().admin().groups().describe(start.getGroup());
        this.consumer = client.cluster()
                .consumerWithin(memory, Optional.of(start.getGroup()).filter(name -> !name.isEmpty()), options);
        this.startOffsets = new SubscribeStartOffsets(consumer, start);
        this.gapCommits = new SubscribeGapCommitter(consumer, gaps, start.getTransactional());
    }

    static ConsumerOptions options(
            SubscribeRequest.Start start,
            String rack,
            String clientId,
            EmbeddedConsumerMemoryBudget.ConsumerMemory memory) {
        return ConsumerOptions.builder()
                .offsetReset(
                        switch (start.getOffsetReset()) {
                            // The consumer would commit the latest offset before the start time is looked up.
                            case OFFSET_RESET_LATEST ->
                                start.hasStartTimeMs() ? OffsetReset.EARLIEST : OffsetReset.FROM_NOW_ON;
                            case OFFSET_RESET_ERROR -> OffsetReset.ERROR;
                            case OFFSET_RESET_EARLIEST, OFFSET_RESET_UNSPECIFIED, UNRECOGNIZED -> OffsetReset.EARLIEST;
                        })
                .prefetchBytes(Math.clamp(start.getCreditBytes(), PREFETCH_BYTES_MIN, memory.prefetchBytesMax()))
                .pollRecordsMax(POLL_RECORDS_MAX)
                .autoCommit(Duration.ZERO)
                .sessionTimeout(Duration.ofMillis(start.getSessionTimeoutMs()))
                .rebalanceTimeout(
                        Duration.ofMillis(SubscribeClientProgress.longestReleaseMs(start) + REBALANCE_MARGIN_MS))
                .clientId(clientId)
                .rack(rack)
                .isolation(WireIsolation.of(start.getIsolation()))
                .build();
    }

    @Override
    public void begin(AssignmentListener partitions) {
        if (start.getWarnings()) {
            consumer.onWarning(partitions::warn);
        }
        listener = partitions;
        if (start.getGroup().isEmpty()) {
            Map<TopicPartition, Long> offsets = assign();
            if (start.getUntilEnd()) {
                end = new SubscribeEndTracker(consumer, start, group, offsets.keySet());
            }
            partitions.assigned(startOffsets.resolved(offsets));
        } else {
            checkPattern(start);
            if (start.getUntilEnd()) {
                List<TopicPartition> all = start.getTopicsList().stream()
                        .flatMap(topic -> consumer.partitionsOf(topic).stream())
                        .toList();
                end = new SubscribeEndTracker(consumer, start, group, all);
            }
            consumer.subscribe(start.getTopicsList(), start.getTopicPattern(), listener(partitions));
        }
    }

    /** Assigns partitions manually: all partitions of the listed topics, and those with an explicit position. */
    private Map<TopicPartition, Long> assign() {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (String topic : start.getTopicsList()) {
            consumer.partitionsOf(topic).forEach(partition -> offsets.put(partition, UNKNOWN_OFFSET));
        }
        for (SubscribeRequest.Position position : start.getPositionsList()) {
            offsets.put(new TopicPartition(position.getTopic(), position.getPartition()), position.getOffset());
        }
        consumer.assign(offsets.keySet());
        consumer.assignTopics(start.getTopicsList());
        offsets.keySet().forEach(this::checkNotRecreated);
        announced.addAll(offsets.keySet());
        offsets.forEach((partition, offset) -> {
            if (offset != UNKNOWN_OFFSET) {
                consumer.seek(partition, offset);
            }
        });
        return offsets;
    }

    private void checkNotRecreated(TopicPartition partition) {
        ByteString expected = start.getTopicIdsOrDefault(partition.topic(), ByteString.EMPTY);
        if (!expected.isEmpty() && !topicId(partition).map(WireBytes::topicId).equals(Optional.of(expected))) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_TOPIC,
                    "topic '" + partition.topic()
                            + "' was deleted and recreated; subscribe again without its positions and its id");
        }
    }

    /** Refuses a bad expression at once; the coordinator would do so only when the member joins. */
    static void checkPattern(SubscribeRequest.Start start) {
        try {
            Pattern.compile(start.getTopicPattern());
        } catch (PatternSyntaxException e) {
            throw new LograftException(
                    ErrorCode.INVALID_REQUEST,
                    "topic_pattern '" + start.getTopicPattern() + "' is not a regular expression (RE2): "
                            + e.getMessage());
        }
    }

    private RebalanceListener listener(AssignmentListener partitions) {
        return new RebalanceListener() {
            @Override
            public void onAssigned(Set<TopicPartition> assigned) {
                try {
                    Map<TopicPartition, Long> offsets = startOffsets.inGroup(assigned);
                    gaps.assigned(offsets);
                    partitions.assigned(offsets);
                } catch (LograftException e) {
                    partitions.failed(e);
                }
            }

            @Override
            public void onRevoked(Set<TopicPartition> revoked) {
                partitions.revoked(revoked);
                commitGaps(() -> gapCommits.commitBeforeRelease(revoked));
                gaps.removed(revoked);
            }

            @Override
            public void onLost(Set<TopicPartition> lost) {
                gaps.removed(lost);
                partitions.lost(lost);
            }
        };
    }

    private void commitGaps(Runnable commit) {
        try {
            commit.run();
        } catch (LograftException e) {
            listener.failed(e);
        }
    }

    @Override
    public List<ConsumerRecord> poll(long waitMs) {
        List<ConsumerRecord> polled = consumer.poll(Duration.ofMillis(waitMs));
        List<ConsumerRecord> records = end == null ? polled : end.limit(polled);
        for (ConsumerRecord record : records) {
            gaps.read(record.topicPartition(), record.offset());
        }
        if (start.getGroup().isEmpty()) {
            announceAddedPartitions();
        }
        if (System.nanoTime() - checkedNs >= CHECK_EVERY_NS) {
            reportUnreadablePartitions();
            commitGaps(gapCommits::commitWhileReading);
            checkedNs = System.nanoTime();
        }
        return records.isEmpty() || !start.getTransactional() || learnMembership(records) ? records : List.of();
    }

    private void reportUnreadablePartitions() {
        for (TopicPartition partition : consumer.assignment()) {
            consumer.readFailure(partition).ifPresent(failure -> forwarded.readFails(partition, failure));
        }
    }

    /**
     * Updates the membership. Returns false if the member has left its group or cannot commit yet. The records are then
     * polled again, or go to another member.
     */
    private boolean learnMembership(List<ConsumerRecord> records) {
        Map<TopicPartition, Long> firsts = firstOffsets(records);
        try {
            membership = TransactRequestValidator.membership(consumer.groupGeneration(firsts.keySet()));
            return true;
        } catch (LograftException e) {
            LOG.debug("records of {} are held back: {}", firsts.keySet(), e.getMessage());
            firsts.forEach(consumer::seek);
            return false;
        }
    }

    @Override
    public String membership() {
        return membership;
    }

    private static Map<TopicPartition, Long> firstOffsets(Collection<ConsumerRecord> records) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        records.forEach(record -> offsets.putIfAbsent(record.topicPartition(), record.offset()));
        return offsets;
    }

    /** Notifies the client of partitions that were added to its topics, which the consumer reads too. */
    private void announceAddedPartitions() {
        Map<TopicPartition, Long> added = new TreeMap<>();
        for (TopicPartition partition : consumer.assignment()) {
            if (announced.add(partition)) {
                added.put(partition, FIRST_OFFSET);
            }
        }
        if (!added.isEmpty()) {
            listener.assigned(added);
        }
    }

    @Override
    public Optional<TopicId> topicId(TopicPartition partition) {
        return consumer.topicId(partition);
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        memory.retain();
        consumer.pause(partitions);
    }

    @Override
    public void hold(Collection<TopicPartition> partitions, Collection<ConsumerRecord> dropped) {
        consumer.pause(partitions);
        firstOffsets(dropped).forEach(consumer::seek);
    }

    @Override
    public Map<TopicPartition, Long> seek(Map<TopicPartition, SubscribeRequest.SeekTarget> targets) {
        Map<TopicPartition, Long> offsets = SubscribeOffsetLookup.ofTargets(consumer, targets);
        if (start.getTransactional()) {
            consumer.committed(offsets.keySet()).forEach((partition, committed) -> {
                if (offsets.get(partition) < gaps.withoutSkip(partition, committed.offset())) {
                    throw new LograftException(
                            ErrorCode.INVALID_REQUEST,
                            "a transactional stream cannot seek to offset " + offsets.get(partition) + " of "
                                    + partition + ", because its group has committed " + committed.offset());
                }
            });
        }
        offsets.forEach(consumer::seek);
        offsets.forEach(gaps::continuesAt);
        if (end != null) {
            end.sought(offsets);
        }
        return offsets;
    }

    @Override
    public boolean isAtEnd() {
        return end != null && end.isAtEnd();
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        memory.releaseRetained();
        consumer.resume(partitions);
    }

    @Override
    public void reportCredit(long bytes) {
        memory.reportCredit(bytes);
    }

    @Override
    public boolean isMemoryWanted() {
        return memory.isNeededByOthers();
    }

    @Override
    public void pauseAndRewind(Collection<ConsumerRecord> dropped) {
        hold(consumer.assignment(), dropped);
        memory.releaseRetained();
    }

    @Override
    public CompletableFuture<Failure> commit(Map<TopicPartition, Long> offsets) {
        offsets.forEach(gaps::committed);
        return consumer.commitAsync(SimpleApiRecordConverter.toSdk(offsets))
                .handle((nothing, failure) -> failure == null ? null : toProto(failure));
    }

    private static Failure toProto(Throwable failure) {
        Throwable cause = FutureErrors.unwrap(failure);
        if (cause instanceof LograftException known) {
            return ErrorCodes.failure(known.failure());
        }
        return ErrorCodes.failure(ErrorCode.INTERNAL, cause.toString());
    }

    @Override
    public void wakeUp() {
        consumer.wakeup();
    }

    @Override
    public void close() {
        try (consumer) {
            if (end != null) {
                end.commitEnds();
            }
        } finally {
            closed.run();
        }
    }
}

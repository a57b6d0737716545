package io.lograft.table;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.OffsetReset;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.table.commit.TableSourceCompaction;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicId;
import io.lograft.table.commit.TableSourceTopicState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the metadata and the committed records of an Iceberg table's source topic. Owned by: the table's thread. */
final class TableSourceTopicReader implements AutoCloseable {
    /** A partition's last offsets may be transaction markers or tombstones. */
    private static final int NEWEST_OFFSETS = 10;

    private static final Duration NEWEST_WAIT = Duration.ofSeconds(10);

    /** A condition that may need the schema registry. */
    interface RecordCondition {
        boolean holdsFor(ConsumerRecord record) throws IOException;
    }

    /** The first offset of a partition at which it differs from what was read. */
    record Divergence(int partition, long offset) {
        /** Returns empty for any other failure. */
        static Optional<Divergence> in(LograftException thrown) {
            Failure failure = thrown.failure();
            return failure.detail(Failure.PARTITION)
                    .flatMap(partition -> failure.detail(Failure.DIVERGING_OFFSET)
                            .map(offset -> new Divergence(Integer.parseInt(partition), Long.parseLong(offset))));
        }
    }

    private final Lograft cluster;
    private final String topic;
    private final TableWorkerMemoryBudget budget;

    /** That of the last consumer, or null before the first. */
    private TableWorkerMemoryBudget.FetchMemory memory;

    /** Null while nothing is read. */
    private Consumer consumer;

    private TableSourceTopicId readOrigin;
    private long prefetchBytes;

    TableSourceTopicReader(Lograft cluster, String topic, TableWorkerMemoryBudget budget) {
        this.cluster = cluster;
        this.topic = topic;
        this.budget = budget;
    }

    TableSourceTopicState describe() {
        String clusterId = cluster.admin().describeCluster().clusterId();
        if (clusterId.isEmpty()) {
            throw new LograftException(
                    ErrorCode.UNAVAILABLE, "the broker is starting, and does not know its cluster yet");
        }
        long nowMs = System.currentTimeMillis();
        TopicDescription described = cluster.admin().describeTopic(topic);
        Map<Integer, TableSourceTopicState.Log> logs = new HashMap<>();
        Map<Integer, TableSourceCompaction.Log> compacted = new HashMap<>();
        for (TopicDescription.Partition partition : described.partitions()) {
            partition
                    .log()
                    .flatMap(TopicDescription.Log::compaction)
                    .ifPresent(done -> compacted.put(
                            partition.number(),
                            new TableSourceCompaction.Log(
                                    done.cleanedTo(),
                                    done.tombstonesGoneBelow(),
                                    done.deleteRetention().toMillis())));
            partition
                    .log()
                    .ifPresent(log -> logs.put(
                            partition.number(),
                            new TableSourceTopicState.Log(
                                    log.logStart(),
                                    log.lastStableOffset(),
                                    log.highWatermark(),
                                    log.gaps(),
                                    partition.lastUncleanEpoch())));
        }
        return new TableSourceTopicState(
                new TableSourceTopicId(clusterId, described.id().toString()),
                described.partitions().size(),
                logs,
                new TableSourceCompaction(nowMs, compacted));
    }

    /** Returns empty if the topic does not exist. */
    Optional<TableSourceTopicState> describeIfPresent() {
        try {
            return Optional.of(describe());
        } catch (LograftException failure) {
            if (failure.code() == ErrorCode.UNKNOWN_TOPIC) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Returns true if the last consumer has dropped a batch, because the worker had no memory for it. */
    boolean lacksMemory() {
        return memory != null && memory.wasRefused();
    }

    /**
     * Keeps what was fetched ahead if reading continues where it was.
     *
     * @param hasTurn if true, close the reader before and after this round
     */
    void startAt(TableSourceTopicId origin, Map<Integer, TableSourceOffset> start, boolean hasTurn) {
        long prefetch = budget.prefetchBytes();
        if (consumer != null && origin.equals(readOrigin) && prefetch == prefetchBytes && marks().equals(start)) {
            return;
        }
        close();
        readOrigin = origin;
        prefetchBytes = prefetch;
        ConsumerOptions options = ConsumerOptions.builder()
                .isolation(Isolation.COMMITTED)
                .offsetReset(OffsetReset.ERROR)
                .prefetchBytes(prefetchBytes)
                .pollRecordsMax(500)
                .build();
        memory = budget.fetchMemory(hasTurn);
        consumer = cluster.consumerWithin(memory, Optional.empty(), options);
        consumer.assign(start.keySet().stream()
                .map(partition -> new TopicPartition(topic, partition))
                .toList());
        start.forEach(this::seek);
    }

    /** Returns true if one of the last records of any partition meets the condition. It moves the positions. */
    boolean anyOfNewest(TableSourceTopicState state, boolean hasTurn, RecordCondition condition) throws IOException {
        Map<Integer, TableSourceOffset> start = new HashMap<>();
        state.logs()
                .forEach((partition, log) ->
                        start.put(partition, TableSourceOffset.at(Math.max(log.start(), log.end() - NEWEST_OFFSETS))));
        startAt(state.origin(), start, hasTurn);
        long startNs = System.nanoTime();
        while (!hasReachedEnds(state) && System.nanoTime() - startNs < NEWEST_WAIT.toNanos()) {
            for (ConsumerRecord record : poll(Duration.ofMillis(100))) {
                if (condition.holdsFor(record)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasReachedEnds(TableSourceTopicState state) {
        return marks().entrySet().stream()
                .allMatch(mark -> mark.getValue().offset()
                        >= state.logs().get(mark.getKey()).end());
    }

    void seek(int partition, TableSourceOffset mark) {
        consumer.seek(new TopicPartition(topic, partition), new OffsetAndMetadata(mark.offset(), mark.epoch(), ""));
    }

    List<ConsumerRecord> poll(Duration timeout) {
        return consumer.poll(timeout);
    }

    /** Returns the consumer's positions, which also advance past transaction markers and aborted records. */
    Map<Integer, TableSourceOffset> marks() {
        Map<Integer, TableSourceOffset> marks = new HashMap<>();
        consumer.positions()
                .forEach((partition, at) ->
                        marks.put(partition.partition(), new TableSourceOffset(at.offset(), at.leaderEpoch())));
        return marks;
    }

    /** Why a partition cannot be read, although the consumer keeps retrying. */
    Optional<String> readFailure() {
        if (consumer == null) {
            return Optional.empty();
        }
        return consumer.assignment().stream()
                .flatMap(partition -> consumer.readFailure(partition).stream())
                .map(LograftException::getMessage)
                .findFirst();
    }

    /** The next {@link #startAt} reads with a new consumer. */
    @Override
    public void close() {
        if (consumer != null) {
            memory.close();
            consumer.close();
            consumer = null;
        }
    }
}

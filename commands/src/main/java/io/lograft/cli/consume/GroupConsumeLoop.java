package io.lograft.cli.consume;

import io.lograft.cli.CliContext;
import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.GroupProtocol;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.OffsetReset;
import io.lograft.client.RebalanceListener;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The poll loop of {@code consume --group}, which prints records and commits their offsets.
 *
 * <p>It commits once a second, on revocation and on exit, even if there was nothing to print. It keeps reading while
 * the coordinator rejects commits. On a signal it leaves the group, so that the group need not wait for the session
 * timeout.
 *
 * <p>Used by one thread, apart from the shutdown hook.
 */
final class GroupConsumeLoop {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long COMMIT_EVERY_MS = 1_000;
    private static final Duration LEAVE_TIME = Duration.ofSeconds(5);
    /** The commit timeout on revocation, and on exit after a signal. */
    private static final long SHORT_COMMIT_TIMEOUT_MS = 4_000;
    /** The timeout of the final commit, which is longer than a coordinator failover. */
    private static final long FINAL_COMMIT_TIMEOUT_MS = 60_000;

    /**
     * The topics to read, and when to stop.
     *
     * @param pattern matches further topics, which may be created later
     * @param isUntilEnd stop at the ends found at the start
     * @param reset where to begin without committed offsets
     * @param commits false to leave the group's offsets as they are
     */
    record Task(
            List<String> topics,
            Optional<TopicPattern> pattern,
            long maxMessages,
            boolean isUntilEnd,
            OffsetReset reset,
            boolean commits,
            Isolation isolation,
            String rack) {}

    private final Task task;
    private final DamagedRangePolicy atDamage;
    private final RecordPrinter printer;
    private final CliContext context;
    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private volatile boolean isEnding;
    private String group;
    private Consumer consumer;
    private Map<TopicPartition, OffsetAndMetadata> committed = Map.of();
    /** The commit in flight, or null. */
    private Commit commit;

    private long commitDueMs;
    private boolean isFailureReported;
    /** Whether reading has ended, after which a revocation must not commit. */
    private boolean isOver;

    private record Commit(Map<TopicPartition, OffsetAndMetadata> offsets, CompletableFuture<Void> outcome) {}

    GroupConsumeLoop(Task task, RecordPrinter printer, CliContext context) {
        this.task = task;
        this.atDamage = task.isUntilEnd() ? DamagedRangePolicy.FAIL : DamagedRangePolicy.WAIT;
        this.printer = printer;
        this.context = context;
    }

    /** Reads until the limit, the end or a signal. */
    void run(Lograft cluster, String ofGroup) {
        group = ofGroup;
        ConsumerOptions options = ConsumerOptions.builder()
                .offsetReset(task.commits() ? task.reset() : OffsetReset.ERROR)
                .autoCommit(Duration.ZERO)
                .clientId("lograft consume")
                .isolation(task.isolation())
                .rack(task.rack())
                .groupProtocol(task.pattern().map(TopicPattern::groupProtocol).orElse(GroupProtocol.CONSUMER))
                .build();
        context.gracefulExit()
                .onSignal(
                        () -> isEnding = true,
                        LEAVE_TIME,
                        () -> context.err()
                                .println("note: ended without leaving the group, which took more than "
                                        + LEAVE_TIME.toSeconds() + " s"));
        try (Consumer member = cluster.consumer(group, options)) {
            consumer = member;
            findEnds();
            commitDueMs = nowMs() + COMMIT_EVERY_MS;
            member.subscribe(
                    task.topics(),
                    task.pattern().map(pattern -> pattern.names().pattern()).orElse(""),
                    task.commits() ? new CommitOnRevoke() : new SeekOnAssign(cluster.admin()));
            boolean isRead = read() && printer.hasReaderAtEnd();
            isOver = true;
            if (isRead && task.commits()) {
                commitLast();
            }
        } finally {
            isOver = true;
        }
    }

    private static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    /** Polls and prints until a stop condition holds. Returns false if the output has lost its reader. */
    private boolean read() {
        long left = task.maxMessages();
        while (left > 0
                && printer.awaitsMoreFrom(consumer)
                && !isEnding
                && !Thread.currentThread().isInterrupted()
                && !isAtEnd()) {
            if (!printer.hasReader()) {
                return false;
            }
            commitIfDue();
            List<ConsumerRecord> polled = atDamage.poll(consumer, POLL);
            List<ConsumerRecord> records =
                    polled.stream().filter(this::isWanted).limit(left).toList();
            if (!printer.print(records)) {
                return false;
            }
            left -= records.size();
            if (records.size() < polled.size()) {
                rewindUnprinted(polled, new HashSet<>(records));
            }
        }
        return true;
    }

    private boolean isWanted(ConsumerRecord record) {
        return !task.isUntilEnd() || record.offset() < ends.getOrDefault(record.topicPartition(), 0L);
    }

    /**
     * Seeks back to the first unprinted record of each partition and pauses it, so that unprinted records are not
     * committed.
     */
    private void rewindUnprinted(List<ConsumerRecord> polled, Set<ConsumerRecord> printed) {
        Map<TopicPartition, Long> first = new HashMap<>();
        for (ConsumerRecord record : polled) {
            if (!printed.contains(record)) {
                first.putIfAbsent(record.topicPartition(), record.offset());
            }
        }
        consumer.pause(first.keySet());
        first.forEach(consumer::seek);
    }

    // ---- the end

    private void findEnds() {
        if (task.isUntilEnd()) {
            Set<TopicPartition> partitions = new HashSet<>();
            task.topics().forEach(topic -> partitions.addAll(consumer.partitionsOf(topic)));
            ends.putAll(consumer.endOffsets(partitions));
        }
    }

    /**
     * Returns whether all partitions were read to their end. For those of other members, the committed offsets decide.
     */
    private boolean isAtEnd() {
        if (!task.isUntilEnd()) {
            return false;
        }
        Set<TopicPartition> assigned = consumer.assignment();
        Map<TopicPartition, OffsetAndMetadata> positions = consumer.positions();
        Set<TopicPartition> elsewhere = new HashSet<>();
        for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
            OffsetAndMetadata position = positions.get(end.getKey());
            if (end.getValue() == 0) {
                continue;
            }
            if (!assigned.contains(end.getKey())) {
                elsewhere.add(end.getKey());
            } else if (position == null || position.offset() < end.getValue()) {
                return false;
            }
        }
        return elsewhere.isEmpty() || isReadElsewhere(elsewhere);
    }

    private boolean isReadElsewhere(Set<TopicPartition> partitions) {
        commitDueMs = nowMs(); // Members that wait for the end, too, see by it that this one is done.
        commitIfDue();
        try {
            Map<TopicPartition, OffsetAndMetadata> offsets = consumer.committed(partitions);
            Set<TopicPartition> open = new HashSet<>(partitions);
            open.removeIf(partition -> {
                OffsetAndMetadata offset = offsets.get(partition);
                return offset == null ? task.reset() != OffsetReset.EARLIEST : offset.offset() >= ends.get(partition);
            });
            // An empty partition has nothing to read, and may never get a commit.
            return open.isEmpty()
                    || consumer.beginningOffsets(open).entrySet().stream()
                            .allMatch(start -> start.getValue() >= ends.get(start.getKey()));
        } catch (LograftException e) {
            if (!e.code().isRetriable()) {
                throw e;
            }
            return false;
        }
    }

    // ---- commits

    private void commitIfDue() {
        if (commit != null && commit.outcome().isDone()) {
            Commit ended = commit;
            commit = null;
            LograftException failure = failureOf(ended.outcome());
            if (failure == null) {
                committed = ended.offsets();
                isFailureReported = false;
            } else if (isFatal(failure.code())) {
                throw failure;
            } else if (!isFailureReported) {
                isFailureReported = true;
                context.err()
                        .println("note: group '" + group + "' accepts no commits now, retrying: "
                                + failure.getMessage());
            }
        }
        if (task.commits() && commit == null && nowMs() >= commitDueMs) {
            commitDueMs = nowMs() + COMMIT_EVERY_MS;
            Map<TopicPartition, OffsetAndMetadata> positions = consumer.positions();
            if (!positions.isEmpty() && !positions.equals(committed)) {
                commit = new Commit(positions, consumer.commitAsync(positions));
            }
        }
    }

    /**
     * Returns whether a commit error ends the command. An unknown member or an old generation does not, because the
     * group resolves both by revoking partitions.
     */
    private static boolean isFatal(ErrorCode code) {
        return !code.isRetriable() && code != ErrorCode.UNKNOWN_MEMBER && code != ErrorCode.ILLEGAL_GENERATION;
    }

    /** Waits for a commit, and returns its failure, or null on success. */
    private static LograftException failureOf(CompletableFuture<Void> outcome) {
        try {
            outcome.join();
            return null;
        } catch (CompletionException e) {
            if (FutureErrors.unwrap(e) instanceof LograftException failure) {
                return failure;
            }
            if (FutureErrors.unwrap(e) instanceof TimeoutException) {
                // The SDK also retries a commit that is refused, such as one for a deleted topic.
                return new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT, "the coordinator has not accepted the commit yet");
            }
            throw e;
        }
    }

    /** Commits the printed offsets, with retries until the timeout; returns the failure, or null. */
    private LograftException commitWithin(Map<TopicPartition, OffsetAndMetadata> offsets, long timeoutMs) {
        long deadlineMs = nowMs() + timeoutMs;
        LograftException failure = null;
        do {
            long leftMs = Math.max(1, deadlineMs - nowMs());
            failure = failureOf(consumer.commitAsync(offsets).orTimeout(leftMs, TimeUnit.MILLISECONDS));
        } while (failure != null && failure.code().isRetriable() && nowMs() < deadlineMs);
        return failure;
    }

    private void commitLast() {
        Map<TopicPartition, OffsetAndMetadata> offsets = consumer.positions();
        if (offsets.isEmpty() || offsets.equals(committed)) {
            return;
        }
        LograftException failure = commitWithin(offsets, isEnding ? SHORT_COMMIT_TIMEOUT_MS : FINAL_COMMIT_TIMEOUT_MS);
        if (failure != null) {
            throw new LograftException(
                    failure.code(),
                    "what was printed last is not committed, so group '" + group + "' will print it again: "
                            + failure.reason());
        }
    }

    /** Finds the positions itself, since a consumer that resets an offset also commits it. */
    private final class SeekOnAssign implements RebalanceListener {
        private final Admin admin;

        SeekOnAssign(Admin admin) {
            this.admin = admin;
        }

        @Override
        public void onAssigned(Set<TopicPartition> partitions) {
            Map<TopicPartition, OffsetAndMetadata> offsets = consumer.committed(partitions);
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
            Map<TopicPartition, Long> highWatermarks = admin.endOffsets(partitions, Isolation.UNCOMMITTED);
            Set<String> recreated = task.pattern()
                    .map(pattern -> pattern.recreated(admin.listTopics()))
                    .orElse(Set.of());
            consumer.endOffsets(partitions).forEach((partition, end) -> {
                long start = starts.get(partition);
                boolean isNewTopic =
                        !task.topics().contains(partition.topic()) || recreated.contains(partition.topic());
                long fallback = task.reset() == OffsetReset.EARLIEST || isNewTopic ? start : end;
                long wanted =
                        offsets.containsKey(partition) ? offsets.get(partition).offset() : fallback;
                consumer.seek(partition, Math.max(start, Math.min(wanted, highWatermarks.get(partition))));
            });
        }
    }

    private final class CommitOnRevoke implements RebalanceListener {
        @Override
        public void onRevoked(Set<TopicPartition> partitions) {
            if (isOver || !printer.hasReader()) {
                return;
            }
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(consumer.positions());
            offsets.keySet().retainAll(partitions);
            LograftException failure = commitWithin(offsets, SHORT_COMMIT_TIMEOUT_MS);
            if (failure != null) {
                context.err()
                        .println("note: what was printed last of " + partitions
                                + " is not committed, so another member may print it, too: " + failure.getMessage());
            }
        }

        @Override
        public void onLost(Set<TopicPartition> partitions) {
            context.err()
                    .println("note: this member's session timed out, and the group revoked its partitions; what"
                            + " was printed last of " + partitions + " may be printed by another member, too");
        }
    }
}

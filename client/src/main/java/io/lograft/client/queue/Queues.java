package io.lograft.client.queue;

import com.google.protobuf.ByteString;
import io.lograft.client.LograftException;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.group.GroupListing;
import io.lograft.client.group.Groups;
import io.lograft.client.group.OffsetTarget;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AlterQueueRequest;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.CreateQueueResponse;
import io.lograft.proto.v1.DeleteQueueRequest;
import io.lograft.proto.v1.DescribeQueueRequest;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.ResetQueueRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Admin API that creates, describes, resets, redrives and deletes queues.
 *
 * <pre>{@code
 * Queues queues = cluster.queues();
 * queues.create(NewQueue.of("billing", "orders").withKeyOrder());
 * queues.explain("billing").partitions().forEach(System.out::println);
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. All methods block, and throw {@link LograftException}: with
 * UNKNOWN_GROUP if the queue does not exist, and with INCONSISTENT_GROUP_PROTOCOL if the name belongs to a consumer
 * group.
 */
public final class Queues {
    /** A description does not wait longer for a partition without a leader. */
    private static final long DESCRIBE_MS_MAX = 5_000;

    private final QueueTopics topicAdmin;
    private final Groups groups;
    private final Runnable clusterCheck;
    private final QueueAdminCalls calls;
    private final long timeoutMs;

    /**
     * The outcome of {@link #redrive}.
     *
     * @param deadLetters how many were read
     * @param offered how many of their records are ready again
     * @param postponed how many are left for a later redrive, because their topic is deleted but can be restored. The
     *     records of the others are unfinished, or no longer in their topic
     */
    public record Redriven(long deadLetters, long offered, long postponed) {}

    /** A dead letter, by its partition and offset in the queue's dead-letter topic. */
    public record LetterId(int partition, long offset) {}

    /**
     * Creates the admin client for queues. This constructor is internal; call {@code Admin.queues()} instead.
     *
     * @param clusterCheck throws if the cluster is older than the SDK supports
     */
    public Queues(Session session, QueueTopics topicAdmin, Groups groups, Runnable clusterCheck, Duration timeout) {
        this.topicAdmin = topicAdmin;
        this.groups = groups;
        this.clusterCheck = clusterCheck;
        this.timeoutMs = timeout.toMillis();
        this.calls = new QueueAdminCalls(session, timeoutMs);
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /**
     * Creates a queue and its dead-letter topic, and fixes its first offsets. Returns false if the queue exists; its
     * settings then stay as they are.
     */
    public boolean create(NewQueue queue) {
        CreateQueueRequest request = creation(queue);
        boolean existed = validate(request).getExisted();
        if (!existed) {
            checkExist(queue.topics());
            clusterCheck.run();
            existed = !calls.create(request);
        }
        DescribeQueueResponse created = find(queue.name());
        // A queue without topics is one whose creation broke off.
        if (!existed || (created.getTopicsCount() == 0 && !created.getHasHiddenTopics())) {
            start(queue.name(), created, queue.topics());
        }
        return !existed;
    }

    /** Throws if {@link #create} would be refused, but creates nothing. The queue's topics need not exist yet. */
    public void validate(NewQueue queue) {
        validate(creation(queue));
    }

    private CreateQueueResponse validate(CreateQueueRequest request) {
        return calls.coordinator(
                request.getQueue(),
                QueueServiceGrpc.getCreateQueueMethod(),
                request.toBuilder().setValidateOnly(true).build());
    }

    private static CreateQueueRequest creation(NewQueue queue) {
        return CreateQueueRequest.newBuilder()
                .setQueue(queue.name())
                .putAllSettings(queue.settings())
                .putAllDefaultSettings(queue.defaults())
                .addAllTopics(queue.topics())
                .build();
    }

    private void checkExist(Collection<String> topics) {
        topics.forEach(topicAdmin::describeTopic);
    }

    /** Adds topics to the queue. They start according to its {@code share.auto.offset.reset}. */
    public void addTopics(String queue, Collection<String> topics) {
        checkExist(topics);
        start(queue, find(queue), topics);
    }

    private void start(String queue, DescribeQueueResponse found, Collection<String> topics) {
        topics.forEach(calls::topic);
        QueueProtoConverter.changedCount(
                command(commandOf(queue, found, CommandQueueRequest.Kind.KIND_START), topics, timeoutMs)
                        .values());
    }

    /** Creates the queue if it is missing and has topics. */
    DescribeQueueResponse forWorker(String queue, List<String> topics) {
        DescribeQueueResponse found;
        try {
            found = find(queue);
        } catch (LograftException e) {
            if (e.code() != ErrorCode.UNKNOWN_GROUP || topics.isEmpty()) {
                throw e;
            }
            create(NewQueue.of(queue, topics));
            found = find(queue);
        }
        if (topics.isEmpty() && found.getTopicsCount() == 0) {
            throw found.getHasHiddenTopics()
                    ? new LograftException(
                            ErrorCode.TOPIC_AUTHORIZATION_FAILED, "you may not read any topic of queue '" + queue + "'")
                    : new LograftException(
                            ErrorCode.INVALID_REQUEST, "queue '" + queue + "' has no topic yet: name one");
        }
        ClientMetadataSnapshot view = calls.view();
        checkExist(topics.stream().filter(name -> view.topic(name).isEmpty()).toList());
        return found;
    }

    private DescribeQueueResponse find(String queue) {
        return calls.coordinator(
                queue,
                QueueServiceGrpc.getDescribeQueueMethod(),
                DescribeQueueRequest.newBuilder().setQueue(queue).build());
    }

    /** Sets and removes settings. A removed one has the brokers' default. A missing dead-letter topic is created. */
    public void alter(String queue, Map<String, String> set, Collection<String> remove) {
        clusterCheck.run();
        calls.coordinator(
                queue,
                QueueServiceGrpc.getAlterQueueMethod(),
                AlterQueueRequest.newBuilder()
                        .setQueue(queue)
                        .putAllSet(set)
                        .addAllRemove(remove)
                        .build());
    }

    /** Returns all queues, ordered by name. */
    public List<GroupListing> list() {
        return groups.list().stream()
                .filter(group -> group.kind().equals("share"))
                .toList();
    }

    public QueueDescription describe(String queue) {
        return describe(queue, CommandQueueRequest.Kind.KIND_DESCRIBE, null);
    }

    /** Describes the queue, including the records that block others. */
    public QueueDescription explain(String queue) {
        return describe(queue, CommandQueueRequest.Kind.KIND_EXPLAIN, null);
    }

    /** Describes the queue, including the record that blocks this key. */
    public QueueDescription explain(String queue, byte[] key) {
        return describe(queue, CommandQueueRequest.Kind.KIND_EXPLAIN, Objects.requireNonNull(key, "key"));
    }

    private QueueDescription describe(String queue, CommandQueueRequest.Kind kind, byte[] key) {
        DescribeQueueResponse found = find(queue);
        CommandQueueRequest.Builder command = withKey(commandOf(queue, found, kind), key);
        return QueueProtoConverter.description(
                queue, found, command(command, found.getTopicsList(), Math.min(timeoutMs, DESCRIBE_MS_MAX)));
    }

    /**
     * Ends the backoff of all records that wait for a retry, and returns their number. Delivery delays are not
     * affected.
     */
    public long retry(String queue) {
        return endBackoffs(queue, null);
    }

    /** Ends the backoff of this key's records that wait for a retry, and returns their number. */
    public long retry(String queue, byte[] key) {
        return endBackoffs(queue, Objects.requireNonNull(key, "key"));
    }

    private long endBackoffs(String queue, byte[] key) {
        DescribeQueueResponse found = find(queue);
        CommandQueueRequest.Builder command =
                withKey(commandOf(queue, found, CommandQueueRequest.Kind.KIND_RETRY), key);
        return QueueProtoConverter.changedCount(
                command(command, found.getTopicsList(), timeoutMs).values());
    }

    private static CommandQueueRequest.Builder commandOf(
            String queue, DescribeQueueResponse found, CommandQueueRequest.Kind kind) {
        return CommandQueueRequest.newBuilder()
                .setQueue(queue)
                .setKind(kind)
                .setMetadataIndex(found.getMetadataIndex());
    }

    private static CommandQueueRequest.Builder withKey(CommandQueueRequest.Builder command, byte[] key) {
        return key == null ? command : command.setKey(ByteString.copyFrom(key));
    }

    private Map<TopicPartition, QueuePartitionReport> command(
            CommandQueueRequest.Builder command, Collection<String> topics, long withinMs) {
        return calls.command(command.build(), QueueAdminCalls.partitions(calls.view(), topics), withinMs);
    }

    /**
     * Offers the records of the queue's dead letters again, to this queue alone and with no attempt counted. Each dead
     * letter is redriven once, also if this call fails and is repeated.
     */
    public Redriven redrive(String queue) {
        return calls.redrive(queue, List.of());
    }

    /**
     * Redrives up to 256 chosen dead letters. The others remain for a later redrive, which skips these. Dead letters
     * that were already redriven are ignored and not counted.
     *
     * <p>Throws with INVALID_REQUEST, and offers nothing, if one is not a dead letter of this queue.
     */
    public Redriven redrive(String queue, Collection<LetterId> letters) {
        if (letters.isEmpty()) {
            // A request without dead letters would redrive all.
            find(queue);
            return new Redriven(0, 0, 0);
        }
        return calls.redrive(queue, new LinkedHashSet<>(letters));
    }

    /**
     * Works out the offsets for {@link #reset}, without changing anything. A shift counts from a partition's first
     * unfinished record.
     *
     * @param topics empty for all that the queue has
     */
    public Map<TopicPartition, Long> planReset(String queue, OffsetTarget target, Collection<String> topics) {
        DescribeQueueResponse found = find(queue);
        checkExist(topics);
        topics.forEach(calls::topic);
        Collection<String> meant = topics.isEmpty() ? found.getTopicsList() : topics;
        List<TopicPartition> partitions = QueueAdminCalls.partitions(calls.view(), meant);
        Map<TopicPartition, Long> starts = new HashMap<>();
        if (target.kind() == OffsetTarget.Kind.SHIFT) {
            Map<TopicPartition, QueuePartitionReport> reports =
                    command(commandOf(queue, found, CommandQueueRequest.Kind.KIND_DESCRIBE), meant, timeoutMs);
            QueueProtoConverter.changedCount(reports.values());
            reports.forEach((partition, report) -> starts.put(partition, report.getStartOffset()));
            starts.values().removeIf(offset -> offset < 0);
        }
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        groups.planFrom(starts, target, partitions).forEach(move -> offsets.put(move.topicPartition(), move.after()));
        return offsets;
    }

    /**
     * Resets partitions to these offsets, and drops their attempts, backoffs and counts. Throws with GROUP_NOT_EMPTY
     * while the queue has workers.
     */
    public void reset(String queue, Map<TopicPartition, Long> offsets) {
        ClientMetadataSnapshot view = calls.view();
        ResetQueueRequest.Builder request = ResetQueueRequest.newBuilder().setQueue(queue);
        offsets.forEach((partition, offset) -> request.addPositionsBuilder()
                .setPartition(QueueAdminCalls.id(view, partition))
                .setOffset(offset));
        calls.coordinator(
                queue,
                new ClientRpcSender.Request<>(
                        QueueServiceGrpc.getResetQueueMethod(),
                        request.build(),
                        response -> QueueProtoConverter.firstFailure(response.getReportsList())));
    }

    /** Deletes a queue's state and settings, but no topic. Throws with GROUP_NOT_EMPTY while it has workers. */
    public void delete(String queue) {
        calls.coordinator(
                queue,
                new ClientRpcSender.Request<>(
                        QueueServiceGrpc.getDeleteQueueMethod(),
                        DeleteQueueRequest.newBuilder().setQueue(queue).build(),
                        response -> null,
                        ErrorCode.UNKNOWN_GROUP));
    }

    /** Settles a record by its {@link Delivery#receipt}. Throws with LEASE_LOST if the lease has ended. */
    public void settle(String queue, String receipt, DeliveryOutcome outcome) {
        QueueLeaseReceipt lease = QueueLeaseReceipt.parse(receipt);
        outcome.checkBackoff(lease.retentionMs());
        calls.settle(queue, lease, outcome.decision);
    }
}

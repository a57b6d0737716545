package io.lograft.client;

import static io.lograft.client.AdminCalls.join;

import io.lograft.client.group.Groups;
import io.lograft.client.queue.QueueTopics;
import io.lograft.client.queue.Queues;
import io.lograft.client.reassign.ReassignmentCalls;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.client.storage.LogDirectories;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.client.transport.Session;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The admin client, which manages topics, partitions, brokers and the metadata quorum. Any live broker can serve its
 * requests. After a retriable error, a call is retried, also at other brokers, for up to
 * {@link LograftOptions#requestTimeout}.
 *
 * <pre>{@code
 * Admin admin = cluster.admin();
 * admin.createTopic(NewTopic.of("orders").withPartitions(6));
 * admin.describeTopic("orders").partitions().forEach(System.out::println);
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. Blocking methods throw {@link LograftException}, and futures
 * fail with it. A change whose response was lost is retried, and succeeds if the earlier attempt turns out to have been
 * applied.
 */
public final class Admin implements QueueTopics {
    /** A special offset for {@link #deleteRecords} that deletes all records committed so far. */
    public static final long UP_TO_HIGH_WATERMARK = -1;

    private final Session session;
    private final long timeoutMs;
    private final AdminCalls calls;
    private final TopicAdminCalls topics;
    private final BrokerAdminCalls brokers;
    private final QuorumAdminCalls quorum;
    private final Groups groups;
    private final ReassignmentCalls reassignments;
    private final BlockingOffsetLookup offsets;

    Admin(Session session, Duration timeout) {
        this.session = session;
        this.timeoutMs = timeout.toMillis();
        this.calls = new AdminCalls(session, timeoutMs);
        this.topics = new TopicAdminCalls(calls);
        this.brokers = new BrokerAdminCalls(calls);
        this.quorum = new QuorumAdminCalls(calls);
        this.groups = new Groups(session, timeout);
        this.reassignments = new ReassignmentCalls(session, timeoutMs);
        this.offsets = new BlockingOffsetLookup(session, timeoutMs);
    }

    /** Returns the admin API for consumer groups. */
    public Groups groups() {
        return groups;
    }

    /** Returns the admin API for queues. */
    public Queues queues() {
        return new Queues(session, this, groups, calls::requireSupportedCluster, Duration.ofMillis(timeoutMs));
    }

    /** Returns the admin API for transactional ids, and for open transactions that block consumers. */
    public TransactionAdmin transactions() {
        return new TransactionAdmin(session, timeoutMs);
    }

    /** Returns the admin API for mirrors, which copy topics from other clusters. */
    public MirrorAdmin mirrors() {
        return new MirrorAdmin(calls);
    }

    /** Returns the admin API for the schema registry. */
    public SchemaAdmin schemas() {
        return new SchemaAdmin(calls);
    }

    /** Returns the admin API that restores deleted topics and lost clusters from remote storage. */
    public RestoreAdmin restores() {
        return new RestoreAdmin(calls);
    }

    /** Returns the admin API for healing, balancing, and the maintenance, decommission or replacement of brokers. */
    public BalanceAdmin balance() {
        return new BalanceAdmin(calls);
    }

    /** Returns the admin API for cluster events, load, broker settings, upgrades and backups. */
    public Operations operations() {
        return new Operations(calls);
    }

    /** Returns the admin API for connected clients, their rates, and debug bundles. */
    public Diagnostics diagnostics() {
        return new Diagnostics(calls);
    }

    /**
     * Creates a temporary topic for testing the routes through each broker. Needs permission to describe the cluster,
     * and to write and read {@code topic:__lograft_probe*}.
     */
    public ClusterProbe openProbe() {
        return ClusterProbe.open(session, calls);
    }

    /** Returns the admin API for the remote storage of tiered topics. */
    public StorageAdmin storage() {
        return new StorageAdmin(calls);
    }

    /** Returns the admin API for users, ACLs and quotas. */
    public Access access() {
        return new Access(calls);
    }

    /** Creates a topic; returns its id and its numbers of partitions and replicas. */
    public TopicListing createTopic(NewTopic topic) {
        return join(createTopicAsync(topic));
    }

    /** Creates a topic asynchronously. See {@link #createTopic}. */
    public CompletableFuture<TopicListing> createTopicAsync(NewTopic topic) {
        return topics.createTopic(topic);
    }

    /**
     * Creates a topic unless it exists, so that a program can call this at each start. Returns false if it exists, and
     * leaves its partitions and settings unchanged.
     */
    public boolean createTopicIfAbsent(NewTopic topic) {
        return join(topics.createTopicIfAbsent(topic));
    }

    /** Throws as {@link #createTopic} would, but creates nothing. */
    public void validateCreateTopic(NewTopic topic) {
        topics.validateCreateTopic(topic);
    }

    /**
     * Creates up to 1,000 topics with up to 10,000 partitions in one request, and returns the outcome of each. If a
     * response is lost, a topic that this call has created may be reported as {@code TOPIC_ALREADY_EXISTS}.
     */
    public List<TopicCreationResult> createTopics(Collection<NewTopic> newTopics) {
        return topics.createTopics(newTopics, false);
    }

    /** Returns what {@link #createTopics} would return, and creates nothing. */
    public List<TopicCreationResult> validateCreateTopics(Collection<NewTopic> newTopics) {
        return topics.createTopics(newTopics, true);
    }

    /** Throws as {@link #alterTopic} would, but changes nothing. */
    public void validateAlterTopic(String name, Map<String, String> set, Collection<String> remove) {
        topics.validateAlterTopic(name, set, remove);
    }

    /** Deletes a topic with all its records. */
    public void deleteTopic(String name) {
        join(deleteTopicAsync(name));
    }

    /** Deletes a topic with all its records asynchronously. */
    public CompletableFuture<Void> deleteTopicAsync(String name) {
        return topics.deleteTopic(name);
    }

    /**
     * Increases the partition count of a topic, and returns the topic. This changes the mapping of keys to partitions.
     * Does nothing if the topic already has that many partitions.
     */
    public TopicListing addPartitions(String name, int partitionCount) {
        return topics.addPartitions(name, partitionCount);
    }

    /**
     * Changes the settings of a topic, and returns the topic. Its replicas apply them without a restart. For an unknown
     * setting or an invalid value, throws {@link LograftException} with INVALID_CONFIG and changes nothing. If
     * {@code min.insync.replicas} or {@code flush.mode} is removed, the topic gets the broker's current value.
     *
     * @param set new values by key
     * @param remove the keys to reset to the brokers' defaults
     */
    public TopicListing alterTopic(String name, Map<String, String> set, Collection<String> remove) {
        return topics.alterTopic(name, set, remove);
    }

    /**
     * Deletes all records below the given offset of each partition, and returns the new log start offsets. The call is
     * idempotent, and is retried until every in-sync replica has recorded the deletion.
     *
     * <p>Throws {@link LograftException} with the error of the first failed partition: OFFSET_OUT_OF_RANGE for an
     * offset above the high watermark, or POLICY_VIOLATION if {@code cleanup.policy} is only {@code compact}. The
     * records of other partitions may still have been deleted.
     *
     * @param beforeOffsets the first offset to keep, or {@link #UP_TO_HIGH_WATERMARK}
     */
    public Map<TopicPartition, Long> deleteRecords(Map<TopicPartition, Long> beforeOffsets) {
        return topics.deleteRecords(beforeOffsets);
    }

    /** Returns all topics, ordered by name. */
    public List<TopicListing> listTopics() {
        return join(listTopicsAsync());
    }

    /** Lists all topics asynchronously, ordered by name. */
    public CompletableFuture<List<TopicListing>> listTopicsAsync() {
        return topics.listTopics();
    }

    /** Describes a topic, its partitions and the state of their leaders' logs. */
    @Override
    public TopicDescription describeTopic(String name) {
        return join(describeTopicAsync(name));
    }

    /** Describes a topic asynchronously. See {@link #describeTopic}. */
    public CompletableFuture<TopicDescription> describeTopicAsync(String name) {
        return topics.describeTopic(name);
    }

    /**
     * Describes topics and their partitions from the metadata alone, so {@link TopicDescription.Partition#log} is
     * empty.
     *
     * @param names empty for all
     */
    public List<TopicDescription> describeTopics(Collection<String> names) {
        return join(describeTopicsAsync(names));
    }

    /** Describes topics asynchronously. See {@link #describeTopics}. */
    public CompletableFuture<List<TopicDescription>> describeTopicsAsync(Collection<String> names) {
        return topics.describeTopics(names);
    }

    /**
     * Describes topics as {@link #describeTopic} does, in one request. This queries only their leaders.
     *
     * @param names empty for all
     */
    public List<TopicDescription> describeLeaders(Collection<String> names) {
        return join(describeLeadersAsync(names));
    }

    /** Describes topics and the logs of their leaders asynchronously. See {@link #describeLeaders}. */
    public CompletableFuture<List<TopicDescription>> describeLeadersAsync(Collection<String> names) {
        return topics.describeLeaders(names);
    }

    /**
     * Describes topics, including the log state of their leaders and all other replicas. This queries every broker.
     *
     * @param names empty for all
     */
    public List<TopicDescription> describeReplicas(Collection<String> names) {
        return join(describeReplicasAsync(names));
    }

    /** Describes topics and their replicas asynchronously. See {@link #describeReplicas}. */
    public CompletableFuture<List<TopicDescription>> describeReplicasAsync(Collection<String> names) {
        return topics.describeReplicas(names);
    }

    /** Describes the brokers, the controller and the health of the partitions. */
    public ClusterDescription describeCluster() {
        return join(describeClusterAsync());
    }

    /** Describes the cluster asynchronously. See {@link #describeCluster}. */
    public CompletableFuture<ClusterDescription> describeClusterAsync() {
        return brokers.describeCluster();
    }

    /** Describes the metadata quorum. */
    public QuorumDescription describeQuorum() {
        return join(describeQuorumAsync());
    }

    /** Describes the metadata quorum asynchronously. */
    public CompletableFuture<QuorumDescription> describeQuorumAsync() {
        return quorum.describeQuorum();
    }

    /**
     * Elects leaders for partitions of a topic, and returns a separate result for each.
     *
     * @param partitions empty for all
     */
    public List<LeaderElection> electLeaders(String topic, List<Integer> partitions, LeaderElection.Type type) {
        return join(electLeadersAsync(topic, partitions, type));
    }

    /** Elects leaders asynchronously. See {@link #electLeaders}. */
    public CompletableFuture<List<LeaderElection>> electLeadersAsync(
            String topic, List<Integer> partitions, LeaderElection.Type type) {
        return topics.electLeaders(topic, partitions, type);
    }

    /**
     * Moves all leaderships away from a running broker, and keeps it out of ISRs. Fails with UNSAFE_CHANGE if a
     * partition could not commit without it. Call it again to see the progress.
     */
    public BrokerDrain drainBroker(int brokerId) {
        return join(drainBrokerAsync(brokerId));
    }

    /** Drains a broker asynchronously. See {@link #drainBroker}. */
    public CompletableFuture<BrokerDrain> drainBrokerAsync(int brokerId) {
        return brokers.drainBroker(brokerId);
    }

    /** Ends the drain of a running broker, as its restart would. */
    public void undrainBroker(int brokerId) {
        join(undrainBrokerAsync(brokerId));
    }

    /** Ends the drain of a broker asynchronously. See {@link #undrainBroker}. */
    public CompletableFuture<Void> undrainBrokerAsync(int brokerId) {
        return brokers.undrainBroker(brokerId);
    }

    /**
     * Unregisters a broker that is permanently gone. Fails with UNSAFE_CHANGE if it is live, has replicas, or is a
     * voter of the metadata quorum.
     */
    public void forgetBroker(int brokerId) {
        join(forgetBrokerAsync(brokerId));
    }

    /** Unregisters a broker asynchronously. See {@link #forgetBroker}. */
    public CompletableFuture<Void> forgetBrokerAsync(int brokerId) {
        return brokers.forgetBroker(brokerId);
    }

    /**
     * Starts partition reassignments, or changes the targets of running ones. It does not wait for them to finish;
     * {@link #describeReplicas} shows the progress. A target may change the number of replicas.
     *
     * <p>Check the outcome of each partition. It can fail with UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_BROKER,
     * INELIGIBLE_REPLICA, INVALID_REQUEST or UNSAFE_CHANGE.
     *
     * @param targets brokers in assignment order, the preferred leader first; at least one for each partition
     */
    public List<ReassignmentOutcome> reassignPartitions(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        return join(reassignPartitionsAsync(targets, options));
    }

    /** Starts reassignments asynchronously. See {@link #reassignPartitions}. */
    public CompletableFuture<List<ReassignmentOutcome>> reassignPartitionsAsync(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        return reassignments.begin(targets, options);
    }

    /**
     * Cancels running reassignments, so that the partitions return to their former replicas. A partition without one
     * fails with NO_REASSIGNMENT.
     */
    public List<ReassignmentOutcome> cancelReassignments(Collection<TopicPartition> partitions) {
        return join(cancelReassignmentsAsync(partitions));
    }

    /** Cancels reassignments asynchronously. See {@link #cancelReassignments}. */
    public CompletableFuture<List<ReassignmentOutcome>> cancelReassignmentsAsync(
            Collection<TopicPartition> partitions) {
        return reassignments.cancel(partitions);
    }

    /**
     * Starts moving a replica to another log directory of its broker. It does not wait for the move;
     * {@link #describeLogDirectories} shows the progress. Throws {@link LograftException} with UNKNOWN_TOPIC,
     * UNKNOWN_PARTITION, UNKNOWN_BROKER, DISK_FULL, BUSY or INVALID_REQUEST.
     *
     * @param directory path or id
     */
    public void moveReplica(TopicPartition partition, int brokerId, String directory) {
        join(moveReplicaAsync(partition, brokerId, directory));
    }

    /** Starts moving a replica asynchronously. See {@link #moveReplica}. */
    public CompletableFuture<Void> moveReplicaAsync(TopicPartition partition, int brokerId, String directory) {
        return brokers.moveReplica(partition, brokerId, directory);
    }

    /** Describes the log directories of a broker, and the replicas that are moving between them. */
    public LogDirectories describeLogDirectories(int brokerId) {
        return join(describeLogDirectoriesAsync(brokerId));
    }

    /** Describes log directories asynchronously. See {@link #describeLogDirectories}. */
    public CompletableFuture<LogDirectories> describeLogDirectoriesAsync(int brokerId) {
        return brokers.describeLogDirectories(brokerId);
    }

    /**
     * Returns whether each broker is fenced or draining, and why, as far as the responding broker knows. The list is
     * ordered by id.
     */
    public List<BrokerFencing> describeFencing() {
        return join(describeFencingAsync());
    }

    /** Describes the brokers' fencing asynchronously. See {@link #describeFencing}. */
    public CompletableFuture<List<BrokerFencing>> describeFencingAsync() {
        return brokers.describeFencing();
    }

    /**
     * Adds a live broker to the voters of the metadata quorum, without downtime or a restart. Only one voter change can
     * run at a time. Throws {@link LograftException} with ALREADY_A_VOTER, UNKNOWN_BROKER, BROKER_FENCED,
     * MAJORITY_WOULD_BE_LOST, VOTER_NOT_CAUGHT_UP, VOTER_CHANGE_IN_PROGRESS or OUTCOME_UNKNOWN.
     *
     * @param timeout how long it may take, at most five minutes
     */
    public QuorumDescription.Change addVoter(int brokerId, Duration timeout) {
        return join(addVoterAsync(brokerId, timeout));
    }

    /** Adds a voter asynchronously. See {@link #addVoter}. */
    public CompletableFuture<QuorumDescription.Change> addVoterAsync(int brokerId, Duration timeout) {
        return quorum.addVoter(brokerId, timeout);
    }

    /**
     * Removes a live or dead broker from the voters of the metadata quorum. A live one continues as a broker. Throws
     * {@link LograftException} with UNKNOWN_VOTER, MAJORITY_WOULD_BE_LOST, VOTER_CHANGE_IN_PROGRESS or OUTCOME_UNKNOWN.
     *
     * @param timeout how long it may take, at most five minutes
     */
    public QuorumDescription.Change removeVoter(int brokerId, Duration timeout) {
        return join(removeVoterAsync(brokerId, timeout));
    }

    /** Removes a voter asynchronously. See {@link #removeVoter}. */
    public CompletableFuture<QuorumDescription.Change> removeVoterAsync(int brokerId, Duration timeout) {
        return quorum.removeVoter(brokerId, timeout);
    }

    /**
     * Replaces a voter that is silent or stalled although its broker is live, as after the loss of its metadata
     * directory: removes it, and adds the broker again. A voter that works is left alone, so the call can be repeated
     * after any failure. Throws {@link LograftException} as {@link #removeVoter} and {@link #addVoter} do.
     *
     * @param timeout how long each of the two steps may take, at most five minutes
     * @return false if the voter works, and nothing was changed
     */
    public boolean replaceVoter(int brokerId, Duration timeout) {
        return join(replaceVoterAsync(brokerId, timeout));
    }

    /** Replaces a voter asynchronously. See {@link #replaceVoter}. */
    public CompletableFuture<Boolean> replaceVoterAsync(int brokerId, Duration timeout) {
        return quorum.replaceVoter(brokerId, timeout, describeClusterAsync());
    }

    /**
     * Makes this voter the controller. Throws {@link LograftException} with UNKNOWN_VOTER or VOTER_NOT_CAUGHT_UP.
     *
     * @param timeout how long it may take, at most five minutes
     */
    public QuorumDescription.Change transferMetadataLeadership(int brokerId, Duration timeout) {
        return join(quorum.transferTo(brokerId, timeout));
    }

    /** Transfers the controller role to any other voter that has caught up. */
    public QuorumDescription.Change transferMetadataLeadership(Duration timeout) {
        return join(quorum.transferToAny(timeout));
    }

    /** Returns the last stable offset of each partition, which is its end for {@code read_committed} consumers. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return endOffsets(partitions, Isolation.COMMITTED);
    }

    /**
     * Returns the end offset of each partition at this isolation level. With {@link Isolation#UNCOMMITTED} it is the
     * high watermark.
     */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Isolation isolation) {
        return offsets.existing(partitions, new ListOffsetsClient.Latest(isolation));
    }

    /** Returns the log start offset of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return offsets.existing(partitions, new ListOffsetsClient.Earliest());
    }

    /**
     * Returns the offset and timestamp of the first committed record with the greatest timestamp in each partition.
     * Empty partitions are omitted. If producers set the timestamps, it need not be the newest record.
     */
    public Map<TopicPartition, OffsetAndTimestamp> maxTimestampOffsets(Collection<TopicPartition> partitions) {
        return offsets.withMaxTimestamp(partitions);
    }

    /**
     * Appends batches from another log, such as Kafka's, at their original offsets. Returns the next offset once all
     * are committed. The batches must be complete, contiguous, in format version 2, and without producer ids or
     * transactions.
     *
     * <p>The call is not retried. After a failure, the log end offset shows which batches were appended. Throws
     * {@link LograftException} with OFFSET_OUT_OF_RANGE if the log does not end at the first batch's offset.
     */
    public long appendAtOffset(TopicPartition partition, ByteBuffer batches) {
        ClientRpcSender.Reply<Long> reply =
                session.transfers().append(partition, batches, timeoutMs).join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    /**
     * Returns the Kafka listener addresses of all live brokers, as {@code HOST:PORT}.
     */
    public List<String> kafkaAddresses() {
        return calls
                .callAndWait(
                        MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance())
                .getBrokersList()
                .stream()
                .filter(broker -> !broker.getFenced())
                .flatMap(broker -> broker.getKafkaAddressesList().stream())
                .toList();
    }
}

package io.lograft.client;

import static io.lograft.client.AdminCalls.join;

import io.lograft.client.group.Groups;
import io.lograft.client.queue.QueueTopics;
import io.lograft.client.queue.Queues;
import io.lograft.client.reassign.ReassignmentCalls;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.client.storage.LogDirectories;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.OffsetLookup;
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
 * Creates, deletes and describes. Any broker answers, so one live one is enough; a call that fails for a passing reason
 * is tried again, at other brokers too, for {@link LograftOptions#requestTimeout}.
 *
 * <pre>{@code
 * Admin admin = cluster.admin();
 * admin.createTopic(NewTopic.of("orders").withPartitions(6));
 * admin.describeTopic("orders").partitions().forEach(System.out::println);
 * }</pre>
 *
 * <p>May be used by many threads at once; has no state and is not closed. The blocking methods throw {@link
 * LograftException}; the futures of the others fail with it. A change whose answer was lost is tried again, and succeeds
 * if it then turns out to be made.
 */
public final class Admin implements QueueTopics {
    /** Instead of an offset, for {@link #deleteRecords}: all that is committed by then. */
    public static final long UP_TO_HIGH_WATERMARK = -1;

    private final Session session;
    private final long timeoutMs;
    private final AdminCalls calls;
    private final TopicCalls topics;
    private final BrokerCalls brokers;
    private final VoterCalls quorum;
    private final Groups groups;
    private final ReassignmentCalls reassignments;
    private final OffsetQuestions offsets;

    Admin(Session session, Duration timeout) {
        this.session = session;
        this.timeoutMs = timeout.toMillis();
        this.calls = new AdminCalls(session, timeoutMs);
        this.topics = new TopicCalls(calls);
        this.brokers = new BrokerCalls(calls);
        this.quorum = new VoterCalls(calls);
        this.groups = new Groups(session, timeout);
        this.reassignments = new ReassignmentCalls(session, timeoutMs);
        this.offsets = new OffsetQuestions(session, timeoutMs);
    }

    /** The operations on consumer groups. */
    public Groups groups() {
        return groups;
    }

    /** The operations on queues. */
    public Queues queues() {
        Duration timeout = Duration.ofMillis(timeoutMs);
        ConsumerOptions options = ConsumerOptions.builder()
                .autoCommit(Duration.ZERO)
                .offsetReset(OffsetReset.EARLIEST)
                .build();
        return new Queues(
                session,
                this,
                groups,
                group -> new Consumer(session, group, options, timeout, ReadMemory.UNBOUNDED),
                timeout);
    }

    /** Transactional ids, and the transactions that hold readers back. */
    public TransactionAdmin transactions() {
        return new TransactionAdmin(session, timeoutMs);
    }

    /** Copies of the topics of other clusters. */
    public MirrorAdmin mirrors() {
        return new MirrorAdmin(calls);
    }

    /** The schema registry. */
    public SchemaAdmin schemas() {
        return new SchemaAdmin(calls);
    }

    /** Brings deleted topics and lost clusters back from remote storage. */
    public RestoreAdmin restores() {
        return new RestoreAdmin(calls);
    }

    /** Healing and balancing: the status, maintenance, and the decommission or replacement of brokers. */
    public BalanceAdmin balance() {
        return new BalanceAdmin(calls);
    }

    /** Events, load, settings of brokers, upgrade and backup. */
    public Operations operations() {
        return new Operations(calls);
    }

    /** Clients and their rates, and the brokers' parts of a debug bundle. */
    public Diagnostics diagnostics() {
        return new Diagnostics(calls);
    }

    /** The remote storage of tiered topics. */
    public StorageAdmin storage() {
        return new StorageAdmin(calls);
    }

    /** Users, rights and quotas. */
    public Access access() {
        return new Access(calls);
    }

    /** Creates a topic; returns its id and its numbers of partitions and replicas. */
    @Override
    public TopicListing createTopic(NewTopic topic) {
        return join(createTopicAsync(topic));
    }

    /** The same without waiting. */
    public CompletableFuture<TopicListing> createTopicAsync(NewTopic topic) {
        return topics.createTopic(topic);
    }

    /**
     * Creates a topic unless one has its name, so that a program can call this at each start. Returns false for a topic
     * that exists, whose partitions and settings stay as they are.
     */
    public boolean createTopicIfAbsent(NewTopic topic) {
        return join(topics.createTopicIfAbsent(topic));
    }

    /** Deletes a topic with all its records. */
    public void deleteTopic(String name) {
        join(deleteTopicAsync(name));
    }

    /** The same without waiting. */
    public CompletableFuture<Void> deleteTopicAsync(String name) {
        return topics.deleteTopic(name);
    }

    /**
     * Raises the number of partitions of a topic; returns the changed topic. Records with a key go to other partitions
     * from then on than before. Nothing changes where it has as many already.
     */
    public TopicListing addPartitions(String name, int partitionCount) {
        return topics.addPartitions(name, partitionCount);
    }

    /**
     * Changes settings of a topic, which its replicas take up without a restart; returns the topic. Throws {@link
     * LograftException} with INVALID_CONFIG, and nothing has changed then, for an unknown setting, a value that is not
     * allowed. If min.insync.replicas or flush.mode is removed, the topic gets the broker's present value.
     *
     * @param set new values by key
     * @param remove keys whose settings are taken away, so that the brokers' defaults hold again
     */
    public TopicListing alterTopic(String name, Map<String, String> set, Collection<String> remove) {
        return topics.alterTopic(name, set, remove);
    }

    /**
     * Deletes all records below an offset, of each of these partitions; returns where they start then. Done once every
     * replica that is in sync has recorded that; tried again until then, which makes no difference.
     *
     * <p>Throws {@link LograftException} with the failure of the first partition that has one, others may have lost
     * their records then: OFFSET_OUT_OF_RANGE above the high watermark, POLICY_VIOLATION where cleanup.policy is
     * compact alone.
     *
     * @param beforeOffsets the first offset that is kept, or {@link #UP_TO_HIGH_WATERMARK}
     */
    public Map<TopicPartition, Long> deleteRecords(Map<TopicPartition, Long> beforeOffsets) {
        return topics.deleteRecords(beforeOffsets);
    }

    /** All topics, ordered by name. */
    @Override
    public List<TopicListing> listTopics() {
        return join(listTopicsAsync());
    }

    /** The same without waiting. */
    public CompletableFuture<List<TopicListing>> listTopicsAsync() {
        return topics.listTopics();
    }

    /** A topic with its partitions and the state of their leaders' logs. */
    @Override
    public TopicDescription describeTopic(String name) {
        return join(describeTopicAsync(name));
    }

    /** The same without waiting. */
    public CompletableFuture<TopicDescription> describeTopicAsync(String name) {
        return topics.describeTopic(name);
    }

    /**
     * Topics with their partitions, from the metadata alone, so without {@link TopicDescription.Partition#log}.
     *
     * @param names empty for all
     */
    public List<TopicDescription> describeTopics(Collection<String> names) {
        return join(describeTopicsAsync(names));
    }

    /** The same without waiting. */
    public CompletableFuture<List<TopicDescription>> describeTopicsAsync(Collection<String> names) {
        return topics.describeTopics(names);
    }

    /**
     * The same with the state of the leaders' logs and of all replicas', for which every broker is asked.
     *
     * @param names empty for all
     */
    public List<TopicDescription> describeReplicas(Collection<String> names) {
        return join(describeReplicasAsync(names));
    }

    /** The same without waiting. */
    public CompletableFuture<List<TopicDescription>> describeReplicasAsync(Collection<String> names) {
        return topics.describeReplicas(names);
    }

    /** Brokers, controller, and how healthy the partitions are. */
    public ClusterDescription describeCluster() {
        return join(describeClusterAsync());
    }

    /** The same without waiting. */
    public CompletableFuture<ClusterDescription> describeClusterAsync() {
        return brokers.describeCluster();
    }

    /** The metadata quorum. */
    public QuorumDescription describeQuorum() {
        return join(describeQuorumAsync());
    }

    /** The same without waiting. */
    public CompletableFuture<QuorumDescription> describeQuorumAsync() {
        return quorum.describeQuorum();
    }

    /**
     * Elects leaders of a topic's partitions; each is answered by itself.
     *
     * @param partitions empty for all
     */
    public List<LeaderElection> electLeaders(String topic, List<Integer> partitions, LeaderElection.Type type) {
        return join(electLeadersAsync(topic, partitions, type));
    }

    /** The same without waiting. */
    public CompletableFuture<List<LeaderElection>> electLeadersAsync(
            String topic, List<Integer> partitions, LeaderElection.Type type) {
        return topics.electLeaders(topic, partitions, type);
    }

    /**
     * Moves leadership away from a running broker, and keeps it out of in-sync sets. Refused with
     * UNSAFE_CHANGE where some partition could not commit without it. May be called again, to see the progress.
     */
    public BrokerDrain drainBroker(int brokerId) {
        return join(drainBrokerAsync(brokerId));
    }

    /** The same without waiting. */
    public CompletableFuture<BrokerDrain> drainBrokerAsync(int brokerId) {
        return brokers.drainBroker(brokerId);
    }

    /** Ends the drain of a running broker, as its restart would. */
    public void undrainBroker(int brokerId) {
        join(undrainBrokerAsync(brokerId));
    }

    /** The same without waiting. */
    public CompletableFuture<Void> undrainBrokerAsync(int brokerId) {
        return brokers.undrainBroker(brokerId);
    }

    /**
     * Removes the registration of a broker that is gone for good. Refused with UNSAFE_CHANGE where it is live, has
     * replicas, or votes in the metadata quorum.
     */
    public void forgetBroker(int brokerId) {
        join(forgetBrokerAsync(brokerId));
    }

    /** The same without waiting. */
    public CompletableFuture<Void> forgetBrokerAsync(int brokerId) {
        return brokers.forgetBroker(brokerId);
    }

    /**
     * Begins to give partitions other replicas, or replaces the target of a running reassignment, and returns; {@link
     * #describeReplicas} tells how far it is. More or fewer replicas than before may be named. Each partition is
     * answered by itself, so look at the outcomes: UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_BROKER,
     * INELIGIBLE_REPLICA, INVALID_REQUEST or UNSAFE_CHANGE where it was refused.
     *
     * @param targets brokers in assignment order, the preferred leader first; at least one for each partition
     */
    public List<ReassignmentOutcome> reassignPartitions(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        return join(reassignPartitionsAsync(targets, options));
    }

    /** The same without waiting. */
    public CompletableFuture<List<ReassignmentOutcome>> reassignPartitionsAsync(
            Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        return reassignments.begin(targets, options);
    }

    /**
     * Ends reassignments that are under way: the partitions go back to the replicas from before. Refused with
     * NO_REASSIGNMENT where there is none.
     */
    public List<ReassignmentOutcome> cancelReassignments(Collection<TopicPartition> partitions) {
        return join(cancelReassignmentsAsync(partitions));
    }

    /** The same without waiting. */
    public CompletableFuture<List<ReassignmentOutcome>> cancelReassignmentsAsync(
            Collection<TopicPartition> partitions) {
        return reassignments.cancel(partitions);
    }

    /**
     * Begins to move a replica to another log directory of its broker, and returns; {@link #describeLogDirectories}
     * tells how far it is. Throws {@link LograftException} with UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_BROKER,
     * DISK_FULL, BUSY or INVALID_REQUEST.
     *
     * @param directory path or id
     */
    public void moveReplica(TopicPartition partition, int brokerId, String directory) {
        join(moveReplicaAsync(partition, brokerId, directory));
    }

    /** The same without waiting. */
    public CompletableFuture<Void> moveReplicaAsync(TopicPartition partition, int brokerId, String directory) {
        return brokers.moveReplica(partition, brokerId, directory);
    }

    /** The log directories of a broker, and the replicas on their way between them. */
    public LogDirectories describeLogDirectories(int brokerId) {
        return join(describeLogDirectoriesAsync(brokerId));
    }

    /** The same without waiting. */
    public CompletableFuture<LogDirectories> describeLogDirectoriesAsync(int brokerId) {
        return brokers.describeLogDirectories(brokerId);
    }

    /** Which brokers take part, which do not, and why, as far as the broker that answers knows; ordered by id. */
    public List<BrokerFencing> describeFencing() {
        return join(describeFencingAsync());
    }

    /** The same without waiting. */
    public CompletableFuture<List<BrokerFencing>> describeFencingAsync() {
        return brokers.describeFencing();
    }

    /**
     * Makes a live broker a voter of the metadata quorum; everything goes on meanwhile, and the broker needs no
     * restart. One at a time. Throws {@link LograftException} with ALREADY_A_VOTER, UNKNOWN_BROKER, BROKER_FENCED,
     * MAJORITY_WOULD_BE_LOST, VOTER_NOT_CAUGHT_UP, VOTER_CHANGE_IN_PROGRESS or OUTCOME_UNKNOWN.
     *
     * @param timeout how long it may take, at most five minutes
     */
    public QuorumDescription.Change addVoter(int brokerId, Duration timeout) {
        return join(addVoterAsync(brokerId, timeout));
    }

    /** The same without waiting. */
    public CompletableFuture<QuorumDescription.Change> addVoterAsync(int brokerId, Duration timeout) {
        return quorum.addVoter(brokerId, timeout);
    }

    /**
     * Takes a broker's vote in the metadata quorum away, be it dead or alive; a live one goes on as a broker. Throws
     * {@link LograftException} with UNKNOWN_VOTER, MAJORITY_WOULD_BE_LOST, VOTER_CHANGE_IN_PROGRESS or OUTCOME_UNKNOWN.
     *
     * @param timeout how long it may take, at most five minutes
     */
    public QuorumDescription.Change removeVoter(int brokerId, Duration timeout) {
        return join(removeVoterAsync(brokerId, timeout));
    }

    /** The same without waiting. */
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

    /** The same without waiting. */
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

    /** Makes any other voter that has caught up the controller. */
    public QuorumDescription.Change transferMetadataLeadership(Duration timeout) {
        return join(quorum.transferToAny(timeout));
    }

    /** The end of each partition for readers of committed records: its last stable offset. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return endOffsets(partitions, Isolation.COMMITTED);
    }

    /** The same for readers at this level. With {@link Isolation#UNCOMMITTED} it is the high watermark. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Isolation isolation) {
        return offsets.existing(partitions, new OffsetLookup.Latest(isolation));
    }

    /** The offset of the oldest record of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
        return offsets.existing(partitions, new OffsetLookup.Earliest());
    }

    /**
     * The committed record with the greatest timestamp of each partition, the first of them where several have it; none
     * for a partition without records. With times that producers set it need not be the newest.
     */
    public Map<TopicPartition, OffsetAndTimestamp> maxTimestampOffsets(Collection<TopicPartition> partitions) {
        return offsets.withMaxTimestamp(partitions);
    }

    /**
     * Appends batches of another log, such as a Kafka's, at the offsets that they have there, and returns the offset
     * after them once all are committed. They are whole record batches of format version 2 that follow each other,
     * without producers and transactions. Tries once: after a failure some of the batches may be in the log, whose end
     * tells.
     *
     * <p>Throws {@link LograftException} with OFFSET_OUT_OF_RANGE where the log does not end at the first batch's
     * offset.
     */
    public long appendAtOffset(TopicPartition partition, ByteBuffer batches) {
        Calls.Reply<Long> reply =
                session.transfers().append(partition, batches, timeoutMs).join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.answer();
    }

    /** The addresses for Kafka's clients, as {@code HOST:PORT}, of all live brokers; none from a broker before 0.3. */
    public List<String> kafkaAddresses() {
        return calls
                .ask(MetadataServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance())
                .getBrokersList()
                .stream()
                .filter(broker -> !broker.getFenced())
                .flatMap(broker -> broker.getKafkaAddressesList().stream())
                .toList();
    }
}

package io.lograft.client.fake;

import io.grpc.BindableService;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.LeaderHint;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.WatchMetadataResponse;
import io.lograft.record.BatchRewriter;
import io.lograft.record.DecodedRecord;
import io.lograft.record.TransactionMarker;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A cluster in this process: real gRPC servers on loopback, one shared log per partition, and faults on demand. All
 * state is guarded by the cluster's lock.
 */
public final class FakeCluster implements AutoCloseable {
    final AtomicInteger drainCalls = new AtomicInteger();
    final IntFunction<List<BindableService>> moreServices;
    final Map<String, FakeTopic> topics = new LinkedHashMap<>();
    private final List<FakeBroker> brokers = new ArrayList<>();
    public final FakeGroups groups = new FakeGroups(this);
    private final Random ids = new Random(42);
    private Function<TopicPartition, Fault> faults = partition -> Fault.NONE;
    private Set<Integer> takingNoGaps = Set.of();
    private final Map<Integer, Integer> externalPorts = new ConcurrentHashMap<>();
    private boolean isHidingAddresses;
    /** What fetch positions said of the last record read, in the order in which they came. */
    public final List<Integer> lastReadEpochs = new CopyOnWriteArrayList<>();

    /** The messages with batches that have arrived at any broker. */
    public final AtomicInteger produceRequests = new AtomicInteger();

    // What the brokers have received, all together.
    public final AtomicInteger connections = new AtomicInteger();
    public final AtomicInteger listTopicsRequests = new AtomicInteger();
    public final AtomicInteger describeTopicsRequests = new AtomicInteger();
    public final AtomicInteger listOffsetsRequests = new AtomicInteger();

    long index = 1;
    long nextProducerId = 1000;
    /** Whether voter 2 stands still. */
    public volatile boolean hasStalledVoter;

    /** So many changes of topics are made, but nobody hears of it. */
    public final AtomicInteger unansweredChanges = new AtomicInteger();

    /** Runs between a client's deletion of a topic and the answer. */
    public volatile Runnable afterDeletion = () -> {};

    /** So many requests for offsets find that the leaders have not opened their logs yet. */
    public final AtomicInteger requestsBeforeLogsOpen = new AtomicInteger();

    /** As DescribeCluster tells it. */
    public volatile int metadataVersion = 11;

    /** Whether a topic's description has the ends of its logs. */
    public volatile boolean describesLogs;

    volatile int controllerId = 1;

    /** Runs before each request that appends at an offset. */
    public volatile Consumer<FakePartition> beforeImport = partition -> {};

    private final Map<Integer, Integer> advertisedPorts = new HashMap<>();

    public volatile String clusterId = "test-cluster";

    /** A topic. */
    static final class FakeTopic {
        final TopicId id;
        final List<FakePartition> partitions = new ArrayList<>();
        Map<String, String> configs = Map.of();
        int incarnation;

        FakeTopic(TopicId id) {
            this.id = id;
        }
    }

    public FakeCluster(int brokerCount) {
        this(brokerCount, broker -> List.of());
    }

    /** A cluster whose brokers serve something more; it takes the place of what they serve under the same name. */
    public FakeCluster(int brokerCount, IntFunction<List<BindableService>> moreServices) {
        this.moreServices = moreServices;
        for (int i = 1; i <= brokerCount; i++) {
            brokers.add(new FakeBroker(this, i));
        }
        try {
            for (FakeBroker broker : brokers) {
                broker.start(0);
            }
        } catch (IOException e) {
            throw new IllegalStateException("a server on loopback must start", e);
        }
    }

    /** Addresses of all brokers. */
    public String bootstrap() {
        return String.join(
                ",", brokers.stream().map(b -> "127.0.0.1:" + b.port()).toList());
    }

    public String bootstrap(int broker) {
        return "127.0.0.1:" + broker(broker).port();
    }

    FakeBroker broker(int id) {
        return brokers.get(id - 1);
    }

    public int brokerCount() {
        return brokers.size();
    }

    /** Creates a topic whose partitions are led by the brokers in turn. */
    public synchronized void createTopic(String name, int partitionCount) {
        FakeTopic topic = new FakeTopic(new TopicId(ids.nextLong(), ids.nextLong()));
        for (int i = 0; i < partitionCount; i++) {
            topic.partitions.add(new FakePartition(1 + i % brokers.size()));
        }
        topics.put(name, topic);
        changed();
    }

    /** Makes the topic have so many partitions. */
    public synchronized void addPartitions(String name, int partitionCount) {
        List<FakePartition> partitions = topics.get(name).partitions;
        while (partitions.size() < partitionCount) {
            partitions.add(new FakePartition(1 + partitions.size() % brokers.size()));
        }
        changed();
    }

    public synchronized int partitionCount(String name) {
        return topics.get(name).partitions.size();
    }

    public synchronized void deleteTopic(String name) {
        topics.remove(name);
        changed();
    }

    /** Clients see both changes, but a group's coordinator sees only the outcome. */
    public synchronized void deleteAndRestoreTopic(String name, String newName) {
        FakeTopic topic = topics.remove(name);
        index++;
        brokers.forEach(FakeBroker::pushMetadata);
        topics.put(newName, topic);
        changed();
    }

    /**
     * Deletes a topic, and returns the action that restores it in place of any topic of its name. Like an older broker,
     * that sends no incarnation.
     */
    public synchronized Runnable deleteRestorably(String name) {
        FakeTopic topic = topics.get(name);
        deleteTopic(name);
        return () -> {
            synchronized (this) {
                topics.put(name, topic);
                changed();
            }
        };
    }

    /** Clients see only the outcome of a deletion and a restore. */
    public synchronized void restoreUnseen(String name) {
        topics.get(name).incarnation++;
        changed();
    }

    public synchronized int leader(TopicPartition partition) {
        return topics.get(partition.topic()).partitions.get(partition.partition()).leader;
    }

    public synchronized int leaderEpoch(TopicPartition partition) {
        return topics.get(partition.topic()).partitions.get(partition.partition()).leaderEpoch;
    }

    /** Makes another broker the leader; -1 for none. */
    public synchronized void moveLeader(TopicPartition partition, int broker) {
        moveLeaderQuietly(partition, broker);
        changed();
    }

    /**
     * Makes another broker the leader without sending a metadata update, so that clients find out only from refused
     * requests.
     */
    public synchronized void moveLeaderQuietly(TopicPartition partition, int broker) {
        FakePartition moved = topics.get(partition.topic()).partitions.get(partition.partition());
        moved.leader = broker;
        moved.leaderEpoch++;
    }

    /** Asked for each batch that a leader gets. */
    public synchronized void faults(Function<TopicPartition, Fault> newFaults) {
        faults = newFaults;
    }

    synchronized Fault fault(TopicPartition partition) {
        return faults.apply(partition);
    }

    /** From now on metadata name addresses at which nobody can be reached. */
    public synchronized void hideAddresses() {
        isHidingAddresses = true;
        changed();
    }

    /** From now on metadata say that clients outside reach the broker at the port of localhost that it listens at. */
    public synchronized void publish(int broker) {
        publish(broker, broker(broker).port());
    }

    /** Advertises the given port of localhost as the broker's address for external clients. */
    public synchronized void publish(int broker, int port) {
        externalPorts.put(broker, port);
        changed();
    }

    /** From now on the broker advertises this port instead of the one that it listens at. */
    public synchronized void advertise(int broker, int port) {
        advertisedPorts.put(broker, port);
        changed();
    }

    public int port(int broker) {
        return broker(broker).port();
    }

    /** These brokers do not know yet that all of the cluster understand what is said of sequences beside a batch. */
    public synchronized void takeNoGaps(Set<Integer> brokers) {
        takingNoGaps = Set.copyOf(brokers);
    }

    synchronized boolean takesGaps(int broker) {
        return !takingNoGaps.contains(broker);
    }

    public synchronized int batchCount(TopicPartition partition) {
        return topics.get(partition.topic())
                .partitions
                .get(partition.partition())
                .batchCount();
    }

    public synchronized void forgetProducers(TopicPartition partition) {
        topics.get(partition.topic()).partitions.get(partition.partition()).forgetProducers();
    }

    /** Questions for the end of committed records get this offset from now on. Fetches are not held back. */
    public synchronized void openTransactionAt(TopicPartition partition, long offset) {
        topics.get(partition.topic()).partitions.get(partition.partition()).openOffset = offset;
    }

    /** Questions for the high watermark get this offset from now on. Fetches are not held back. */
    public synchronized void holdHighWatermarkAt(TopicPartition partition, long offset) {
        topics.get(partition.topic()).partitions.get(partition.partition()).unreplicatedOffset = offset;
    }

    /** Appends what a reader gets of an aborted transaction of two records: an empty batch and a marker. */
    public synchronized void appendAbortedTransaction(TopicPartition partition) {
        FakePartition log = topics.get(partition.topic()).partitions.get(partition.partition());
        TransactionMarker marker = new TransactionMarker(1, (short) 0, TransactionMarker.Outcome.ABORT, 1);
        for (ByteBuffer batch : List.of(BatchRewriter.filler(0, 1, 0), marker.toBatch(0))) {
            byte[] bytes = new byte[batch.remaining()];
            batch.get(bytes);
            log.store(bytes);
        }
    }

    /** Drops the records below an offset. */
    public synchronized void deleteRecordsBelow(TopicPartition partition, long offset) {
        topics.get(partition.topic()).partitions.get(partition.partition()).logStart = offset;
    }

    public synchronized List<DecodedRecord> records(TopicPartition partition) {
        return topics.get(partition.topic())
                .partitions
                .get(partition.partition())
                .records();
    }

    /** Breaks all streams of a broker. */
    public void breakStreams(int broker) {
        broker(broker).breakStreams();
    }

    /** From now on the broker takes watches and tells them nothing; completes once it has taken one. */
    public CompletableFuture<Void> ignoreWatches(int broker) {
        return broker(broker).ignoreWatches();
    }

    /** From now on the brokers say that they have no controller. */
    public void loseController() {
        controllerId = -1;
    }

    /** Stops a broker's server. */
    public void kill(int broker) {
        broker(broker).stop();
    }

    /** How many calls came in through relays. */
    public int relayedCalls() {
        return brokers.stream().mapToInt(FakeBroker::relayedCalls).sum();
    }

    synchronized LeaderHint hint(FakePartition partition) {
        LeaderHint.Builder hint = LeaderHint.newBuilder().setLeaderEpoch(partition.leaderEpoch);
        if (partition.leader > 0) {
            hint.setLeader(endpoint(broker(partition.leader)));
        }
        return hint.build();
    }

    synchronized WatchMetadataResponse fullState() {
        WatchMetadataResponse.Builder state = WatchMetadataResponse.newBuilder()
                .setIndex(index)
                .setFull(true)
                .setClusterId(clusterId)
                .setControllerId(1);
        brokers.forEach(broker -> state.addBrokers(describe(broker)));
        topics.forEach((name, topic) -> state.addTopics(describe(name, topic)));
        return state.build();
    }

    synchronized List<BrokerDescription> describeBrokers() {
        return brokers.stream().map(this::describe).toList();
    }

    synchronized TopicDescription describe(String name, FakeTopic topic) {
        TopicDescription.Builder description = TopicDescription.newBuilder()
                .setName(name)
                .setTopicId(WireBytes.topicId(topic.id))
                .setIncarnation(topic.incarnation)
                .putAllConfigs(topic.configs);
        for (int i = 0; i < topic.partitions.size(); i++) {
            FakePartition partition = topic.partitions.get(i);
            PartitionDescription.Builder described = PartitionDescription.newBuilder()
                    .setPartition(i)
                    .setLeader(partition.leader)
                    .setLeaderEpoch(partition.leaderEpoch)
                    .addReplicas(1)
                    .addIsr(1);
            if (describesLogs) {
                described
                        .getLogStateBuilder()
                        .setHighWatermark(Math.min(partition.unreplicatedOffset, partition.logEnd))
                        .setLogEndOffset(partition.logEnd);
            }
            description.addPartitions(described);
        }
        return description.build();
    }

    /** The topic with this id, or null. */
    synchronized Map.Entry<String, FakeTopic> byId(TopicId id) {
        return topics.entrySet().stream()
                .filter(entry -> entry.getValue().id.equals(id))
                .findFirst()
                .orElse(null);
    }

    synchronized void changed() {
        index++;
        brokers.forEach(FakeBroker::pushMetadata);
        groups.topicsChanged();
    }

    private BrokerDescription describe(FakeBroker broker) {
        BrokerDescription.Builder description = BrokerDescription.newBuilder().setEndpoint(endpoint(broker));
        if (externalPorts.containsKey(broker.id())) {
            description.setExternalEndpoint(
                    endpoint(broker).toBuilder().setHost("localhost").setPort(externalPorts.get(broker.id())));
        }
        return description.build();
    }

    synchronized BrokerEndpoint endpoint(int broker) {
        return endpoint(broker(broker));
    }

    private BrokerEndpoint endpoint(FakeBroker broker) {
        return BrokerEndpoint.newBuilder()
                .setBrokerId(broker.id())
                .setHost(isHidingAddresses ? "broker-" + broker.id() + ".invalid" : "127.0.0.1")
                .setPort(advertisedPorts.getOrDefault(broker.id(), broker.port()))
                .build();
    }

    @Override
    public void close() {
        brokers.forEach(FakeBroker::stop);
    }
}

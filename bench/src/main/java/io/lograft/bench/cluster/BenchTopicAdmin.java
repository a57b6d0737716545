package io.lograft.bench.cluster;

import java.io.Closeable;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Creates, inspects and deletes the topics of a benchmark cluster. It uses Kafka's admin client, which works with both
 * Kafka and Lograft.
 */
public final class BenchTopicAdmin implements Closeable {
    private final Admin admin;
    private final BenchClusterSpec shape;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<String> kept = ConcurrentHashMap.newKeySet();

    BenchTopicAdmin(Map<String, Object> connection, BenchClusterSpec shape) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of("reconnect.backoff.max.ms", 100, "retry.backoff.max.ms", 100));
        admin = Admin.create(settings);
        this.shape = shape;
    }

    public Admin admin() {
        return admin;
    }

    /** The topics that are deleted after a case. */
    public Set<String> names() {
        return names.stream().filter(name -> !kept.contains(name)).collect(Collectors.toSet());
    }

    /** Keeps these topics for later cases, as long as the cluster runs. */
    public void keep(List<String> topics) {
        kept.addAll(topics);
    }

    /** Creates a topic, and waits until each partition's leader responds. */
    public void create(String name, int partitions, Map<String, String> settings) throws Exception {
        create(List.of(name), partitions, settings);
    }

    /** Creates topics in one request, and waits until each partition's leader responds. */
    public void create(List<String> topics, int partitions, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("min.insync.replicas", String.valueOf(Math.min(2, shape.replicas())));
        admin.createTopics(topics.stream()
                        .map(name -> new NewTopic(name, partitions, shape.replicas()).configs(all))
                        .toList())
                .all()
                .get();
        names.addAll(topics);
        BenchWait.await("the new topics have leaders", () -> recordCount(topics) >= 0);
    }

    public void delete(Set<String> topics) throws Exception {
        names.removeAll(topics);
        admin.deleteTopics(topics).all().get();
    }

    public List<TopicPartitionInfo> partitions(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions();
    }

    /** The sum of the end offsets. */
    public long recordCount(String topic) throws Exception {
        return recordCount(List.of(topic));
    }

    private long recordCount(Collection<String> topics) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        admin.describeTopics(topics)
                .allTopicNames()
                .get()
                .forEach((name, topic) -> topic.partitions()
                        .forEach(each -> ends.put(new TopicPartition(name, each.partition()), OffsetSpec.latest())));
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    /** The leader of the metadata quorum. */
    public int controller() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    /** Waits until all brokers are registered, all replicas are in sync, and all leaders respond. */
    public void awaitInSync() throws Exception {
        BenchWait.await(
                "all brokers are registered",
                () -> admin.describeCluster().nodes().get().size() == shape.brokers());
        BenchWait.await(
                "all topics are in sync",
                () -> allPartitions().allMatch(each -> each.isr().size() >= shape.replicas())
                        && recordCount(names) >= 0);
    }

    /** The partitions of all topics that were created here. */
    public Stream<TopicPartitionInfo> allPartitions() throws Exception {
        return admin.describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream());
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

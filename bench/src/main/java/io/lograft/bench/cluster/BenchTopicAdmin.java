package io.lograft.bench.cluster;

import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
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

    BenchTopicAdmin(Map<String, Object> connection, BenchClusterSpec shape) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of("reconnect.backoff.max.ms", 100, "retry.backoff.max.ms", 100));
        admin = Admin.create(settings);
        this.shape = shape;
    }

    public Admin admin() {
        return admin;
    }

    public Set<String> names() {
        return Set.copyOf(names);
    }

    /** Creates a topic, and waits until each partition's leader responds. */
    public void create(String name, int partitions, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("min.insync.replicas", String.valueOf(Math.min(2, shape.replicas())));
        admin.createTopics(List.of(new NewTopic(name, partitions, shape.replicas()).configs(all)))
                .all()
                .get();
        names.add(name);
        BenchWait.await("topic " + name + " has leaders", () -> recordCount(name) >= 0);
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
        Map<TopicPartition, OffsetSpec> ends = partitions(topic).stream()
                .collect(Collectors.toMap(
                        each -> new TopicPartition(topic, each.partition()), each -> OffsetSpec.latest()));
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
        for (String topic : names) {
            BenchWait.await(
                    "topic " + topic + " is in sync",
                    () -> partitions(topic).stream().allMatch(each -> each.isr().size() >= shape.replicas())
                            && recordCount(topic) >= 0);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

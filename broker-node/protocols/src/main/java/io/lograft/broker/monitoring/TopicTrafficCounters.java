package io.lograft.broker.monitoring;

import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds up the traffic of this broker's replicas by topic. A replica that moves away stays in the sums, because
 * monitoring systems would take a decreasing counter for a restart, and show a spike in its rate. Thread-safe.
 */
public final class TopicTrafficCounters implements LocalReplicaRegistry.Watcher {
    private final LocalReplicaRegistry partitions;
    private final Map<TopicId, ReplicaTrafficMeter.Flow> sums = new ConcurrentHashMap<>();

    /** The meters that have asked for a sample, with their topics. Those of idle replicas do not ask. */
    private final Map<ReplicaTrafficMeter, TopicId> due = new ConcurrentHashMap<>();

    private long sampledMs;
    private long sampledIndex = -1;

    private TopicTrafficCounters(LocalReplicaRegistry partitions, long nowMs) {
        this.partitions = partitions;
        this.sampledMs = nowMs;
    }

    /** Creates the counters and attaches them to the registry. Must be called before the first replica runs. */
    public static TopicTrafficCounters attach(LocalReplicaRegistry partitions, long nowMs) {
        TopicTrafficCounters counters = new TopicTrafficCounters(partitions, nowMs);
        partitions.watch(counters);
        return counters;
    }

    @Override
    public void added(ReplicaRuntime replica) {
        ReplicaTrafficMeter meter = replica.traffic();
        TopicId topic = replica.id().topic();
        meter.requestSamplesBy(() -> due.put(meter, topic));
    }

    @Override
    public void removed(ReplicaRuntime replica) {
        // Its last traffic is still counted, and its meter stops asking within minutes.
    }

    /** Adds the traffic since the last call. Call about once a second. */
    public synchronized void sample(ClusterImage image, long nowMs) {
        for (ReplicaTrafficMeter meter : List.copyOf(due.keySet())) {
            TopicId topic = due.remove(meter);
            ReplicaTrafficMeter.Flow counted = meter.sample(nowMs - sampledMs);
            if (!counted.equals(ReplicaTrafficMeter.Flow.NONE)
                    && image.topic(topic).isPresent()) {
                sums.merge(topic, counted, ReplicaTrafficMeter.Flow::plus);
            }
        }
        sampledMs = nowMs;
        if (image.index() != sampledIndex) {
            sampledIndex = image.index();
            sums.keySet().removeIf(topic -> image.topic(topic).isEmpty());
        }
    }

    /** The amounts since this broker's start, by the name of each topic that had any. */
    public Map<String, ReplicaTrafficMeter.Flow> sums(ClusterImage image) {
        Map<String, ReplicaTrafficMeter.Flow> byName = new HashMap<>();
        sums.forEach((id, sum) -> image.topic(id).ifPresent(topic -> byName.put(topic.name(), sum)));
        return byName;
    }

    /** The metrics of the topics that have a replica here, in the text format of Prometheus. */
    public String metrics(ClusterImage image) {
        Map<TopicId, Long> sizes = new HashMap<>();
        partitions
                .all()
                .forEach(partition ->
                        sizes.merge(partition.id().topic(), partition.log().sizeBytes(), Long::sum));
        MetricFamily records = new MetricFamily(Metric.TOPIC_RECORDS);
        MetricFamily produced = new MetricFamily(Metric.TOPIC_PRODUCED);
        MetricFamily fetched = new MetricFamily(Metric.TOPIC_FETCHED);
        MetricFamily size = new MetricFamily(Metric.TOPIC_BYTES);
        sizes.forEach((id, bytes) -> image.topic(id).map(TopicImage::name).ifPresent(name -> {
            ReplicaTrafficMeter.Flow sum = sums.getOrDefault(id, ReplicaTrafficMeter.Flow.NONE);
            records.add(sum.producedRecords(), name);
            produced.add(sum.producedBytes(), name);
            fetched.add(sum.fetchedBytes(), name);
            size.add(bytes, name);
        }));
        return records.text() + produced.text() + fetched.text() + size.text();
    }
}

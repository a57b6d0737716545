package io.lograft.broker.queue.runtime;

import io.lograft.broker.metrics.MetricFamily;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.QueuePartitionReport;
import java.util.List;

/** Formats the metrics of the queue partitions that this broker leads. */
public final class QueueMetrics {
    /** One partition of a queue. */
    public record Sample(String queue, TopicPartition partition, QueuePartitionReport status) {}

    private QueueMetrics() {}

    static String text(List<Sample> samples) {
        MetricFamily records = new MetricFamily(QueueMetric.RECORDS);
        MetricFamily oldest = new MetricFamily(QueueMetric.OLDEST_RECORD);
        MetricFamily dead = new MetricFamily(QueueMetric.DEAD_RECORDS);
        MetricFamily expired = new MetricFamily(QueueMetric.EXPIRED_RECORDS);
        MetricFamily unreadable = new MetricFamily(QueueMetric.UNREADABLE_DELAYS);
        for (Sample sample : samples) {
            String queue = sample.queue();
            String topic = sample.partition().topic();
            String partition = Integer.toString(sample.partition().partition());
            QueuePartitionReport status = sample.status();
            records.add(status.getReady(), queue, topic, partition, "ready");
            records.add(status.getLeased(), queue, topic, partition, "leased");
            records.add(status.getWaiting(), queue, topic, partition, "waiting");
            records.add(status.getDelayed(), queue, topic, partition, "delayed");
            records.add(status.getBehind(), queue, topic, partition, "behind");
            records.add(status.getDying(), queue, topic, partition, "dying");
            oldest.add(status.getOldestAgeMs() / 1_000.0, queue, topic, partition);
            dead.add(status.getDead(), queue, topic, partition);
            expired.add(status.getExpired(), queue, topic, partition);
            unreadable.add(status.getUnreadableDelays(), queue, topic, partition);
        }
        return records.text() + oldest.text() + dead.text() + expired.text() + unreadable.text();
    }
}

package io.lograft.broker.queue.runtime;

import io.lograft.broker.metrics.MetricFamily;
import io.lograft.broker.queue.QueuePartitionStatus;
import io.lograft.model.TopicPartition;
import java.util.List;

/** Formats the metrics of the queue partitions that this broker leads. */
public final class QueueMetrics {
    /** One partition of a queue. */
    public record Sample(String queue, TopicPartition partition, QueuePartitionStatus status) {}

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
            QueuePartitionStatus status = sample.status();
            records.add(status.ready(), queue, topic, partition, "ready");
            records.add(status.leased(), queue, topic, partition, "leased");
            records.add(status.waiting(), queue, topic, partition, "waiting");
            records.add(status.delayed(), queue, topic, partition, "delayed");
            records.add(status.behind(), queue, topic, partition, "behind");
            records.add(status.dying(), queue, topic, partition, "dying");
            oldest.add(status.oldestAgeMs() / 1_000.0, queue, topic, partition);
            dead.add(status.dead(), queue, topic, partition);
            expired.add(status.expired(), queue, topic, partition);
            unreadable.add(status.unreadableDelays(), queue, topic, partition);
        }
        return records.text() + oldest.text() + dead.text() + expired.text() + unreadable.text();
    }
}

package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.runtime.QueueMetrics;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What happens to records that no worker asks for. */
final class UnattendedQueueTest {
    private static final Map<String, String> SHORT = Map.of("retention.ms", "60000");

    /** Beyond the first check of retention. */
    private static final long EXPIRED_MS = 320_000;

    private final QueueBench bench = new QueueBench();
    private final PartitionId jobs = bench.createTopic("jobs", SHORT);

    UnattendedQueueTest() {
        bench.set("errors.deadletterqueue.topic.name", QueueBench.LETTERS);
        bench.run(jobs, new QueuePartitionAdminOperation.Start());
    }

    private PartitionId createLetters() {
        return bench.createTopic(QueueBench.LETTERS, Map.of("errors.deadletterqueue.group.enable", "true"));
    }

    private ReplicaReadBounds view(PartitionId partition) {
        return bench.cluster.replica(partition).view();
    }

    private PartitionId addPartition() {
        bench.cluster.metadata.carryOut(new MetadataCommand.AddPartitions("jobs", 2, 0, 0));
        bench.cluster.openReplicas();
        return new PartitionId(jobs.topic(), 1);
    }

    @Test
    void unfinishedRecordsBecomeLettersBeforeRetentionDeletesThem() {
        PartitionId letters = createLetters();
        PartitionId unread = bench.createTopic("unread", SHORT);
        PartitionId added = addPartition();
        List.of(jobs, unread, added).forEach(partition -> bench.produce(partition, List.of("a")));
        bench.work(jobs, QueueSettlement.Kind.ACCEPT);
        bench.produce(jobs, Collections.nCopies(3_000, "b"));
        bench.newEpoch(jobs);

        bench.cluster.pass(EXPIRED_MS);

        assertThat(view(letters).highWatermark()).isEqualTo(3_001);
        assertThat(List.of(jobs, unread, added))
                .extracting(id -> view(id).logStartOffset())
                .containsExactly(3_001L, 1L, 1L);
        assertThat(bench.run(jobs, new QueuePartitionAdminOperation.Describe()).getExpired())
                .isZero();
    }

    @Test
    void retentionWaitsOnlyAWhileForLettersThatCannotBeWritten() {
        bench.produce(jobs, List.of("a"));
        bench.cluster.pass(EXPIRED_MS);
        assertThat(view(jobs).logStartOffset()).isZero();

        bench.cluster.pass(300_000);
        assertThat(bench.run(jobs, new QueuePartitionAdminOperation.Describe()).getExpired())
                .isEqualTo(1);
    }

    @Test
    void aQueueCanLetItsRecordsExpire() {
        createLetters();
        bench.set("errors.deadletterqueue.expired.enable", "false");
        bench.produce(jobs, List.of("a"));
        bench.cluster.pass(EXPIRED_MS);
        assertThat(bench.run(jobs, new QueuePartitionAdminOperation.Describe()).getExpired())
                .isEqualTo(1);
    }

    private List<QueuePartitionReport> metrics(PartitionId id) {
        return bench
                .cluster
                .await(bench.cluster.queuesOf(bench.cluster.leaderOf(id)).samples())
                .stream()
                .filter(sample -> sample.partition().partition() == id.partition())
                .map(QueueMetrics.Sample::status)
                .toList();
    }

    private void assertCountsWithoutAWorker(PartitionId id) {
        bench.produce(id, List.of("a", "b"));
        bench.cluster.pass(7_000);
        assertThat(metrics(id)).singleElement().satisfies(status -> {
            assertThat(QueueReports.lag(status)).isEqualTo(2);
            assertThat(status.getOldestAgeMs()).isBetween(7_000L, 8_000L);
        });
        assertThat(QueueReports.lag(bench.run(id, new QueuePartitionAdminOperation.Describe())))
                .isEqualTo(2);
    }

    @Test
    void addedPartitionsAndRecreatedTopicsCountUntilTheQueueIsDeleted() {
        bench.set("share.auto.offset.reset", "latest");
        bench.cluster.pass(10_000);
        PartitionId added = addPartition();
        assertCountsWithoutAWorker(added);
        assertThat(bench.work(added, QueueSettlement.Kind.ACCEPT)).containsExactly(0L, 1L);

        bench.cluster.deleteTopic("jobs");
        PartitionId recreated = bench.createTopic("jobs", Map.of());
        assertCountsWithoutAWorker(recreated);

        bench.cluster.await(bench.queues().delete(QueueBench.QUEUE, Optional.empty()));
        bench.cluster.pass(100_000);
        assertThat(metrics(recreated)).isEmpty();
    }
}

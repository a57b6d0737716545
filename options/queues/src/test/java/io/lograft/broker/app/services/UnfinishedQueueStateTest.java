package io.lograft.broker.app.services;

import static io.lograft.broker.app.services.QueueBench.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.PartitionId;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue's state as restore points and mirrors keep it, over real logs and a real store. */
final class UnfinishedQueueStateTest {
    private static final long DELAY_MS = 60_000;

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void aQueueThatIsResetToItsSavedStateKeepsItsDelaysAndRepeatsNoFinishedJob(String order) {
        QueueBench bench = new QueueBench();
        bench.set("share.delay.enable", "true");
        bench.set("share.order", order);
        PartitionId jobs = bench.createTopic("jobs", Map.of());
        RecordHeader later = new RecordHeader(
                "lograft-deliver-at",
                Long.toString(bench.cluster.wallMs() + DELAY_MS).getBytes(StandardCharsets.UTF_8));
        for (int round = 0; round < 2; round++) {
            bench.produce(jobs, List.of("reminder"), later);
            bench.produce(jobs, Collections.nCopies(300, "job"));
        }
        assertThat(bench.work(jobs, QueueSettlement.Kind.ACCEPT)).hasSize(600);

        UnfinishedQueueRecords ofMirror = bench.cluster
                .await(bench.queues().command(QUEUE, jobs, new QueuePartitionAdminOperation.ListUnfinished()))
                .unfinished();
        List<UnfinishedQueueRecords> ofPoint = bench.cluster.metadata.image().brokers().keySet().stream()
                .flatMap(id ->
                        bench
                                .cluster
                                .await(bench.cluster
                                        .queuesOf(bench.cluster.member(id))
                                        .snapshots())
                                .stream())
                .flatMap(shard -> shard.entries().stream())
                .map(start -> start.unfinished())
                .toList();
        assertThat(ofPoint).containsExactly(ofMirror);

        bench.produce(jobs, List.of("new"));
        bench.run(jobs, QueuePartitionAdminOperation.Reset.toOffset(0));
        bench.run(
                jobs,
                new QueuePartitionAdminOperation.Reset(ofMirror, QueuePartitionAdminOperation.Reset.Cause.OPERATOR));
        bench.cluster.restartAll();

        assertThat(bench.work(jobs, QueueSettlement.Kind.ACCEPT)).containsExactly(602L);
        bench.cluster.pass(DELAY_MS);
        assertThat(bench.work(jobs, QueueSettlement.Kind.ACCEPT)).containsExactly(0L, 301L);
    }
}

package io.lograft.broker.app.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** One queue on real logs and a real store, with the few things that tests of its whole life do to it. */
final class QueueBench {
    static final String QUEUE = "billing";
    static final String LETTERS = "dlq.billing";

    final QueueCluster cluster = new QueueCluster();

    QueueBench() {

        cluster.await(cluster.topic(InternalTopic.QUEUES).find(QUEUE));
        cluster.openReplicas();
        set("share.auto.offset.reset", "earliest");
    }

    void set(String key, String value) {
        cluster.metadata.carryOut(new MetadataCommand.AlterSettings(
                SettingsOwner.group(QUEUE), new TreeMap<>(Map.of(key, value)), new TreeSet<>(), false));
    }

    /** Of one partition. */
    PartitionId createTopic(String name, Map<String, String> settings) {
        TopicId id = new TopicId(8, cluster.metadata.image().index());
        cluster.metadata.carryOut(new MetadataCommand.CreateTopic(
                id, name, 1, 1, new TreeMap<>(settings), TopicDefaults.STANDARD, 0, false, false, false));
        cluster.openReplicas();
        return new PartitionId(id, 0);
    }

    BrokerQueueService queues() {
        return cluster.queuesOf(cluster.member(new BrokerId(1)));
    }

    QueuePartitionReport run(PartitionId partition, QueuePartitionAdminOperation command) {
        QueueAdminResult report = cluster.await(queues().command(QUEUE, partition, command));
        assertThat(report.message()).isEmpty();
        return report.status();
    }

    /** In one batch. */
    void produce(PartitionId to, List<String> values, RecordHeader... headers) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        values.forEach(value ->
                builder.append(cluster.wallMs(), null, value.getBytes(StandardCharsets.UTF_8), List.of(headers)));
        CompletableFuture<ProduceOutcome> outcome = new CompletableFuture<>();
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        cluster.leaderOf(to)
                .intake()
                .accept(
                        to,
                        batch,
                        ProduceOptions.of(RequiredAcks.ALL, 5_000, -1),
                        (done, timeMs) -> outcome.complete(done));
        assertThat(cluster.await(outcome)).isInstanceOf(ProduceOutcome.Acknowledged.class);
    }

    /** Settles all records that are ready, and returns their offsets. */
    List<Long> work(PartitionId partition, QueueSettlement.Kind kind) {
        WorkerSession worker = cluster.queuesOf(cluster.leaderOf(partition))
                .open(QUEUE, "one", QueueWorkerKind.NATIVE, WorkerSession.Listener.NONE);
        List<Long> offsets = new ArrayList<>();
        for (QueueAcquireResult got : cluster.await(worker.acquire(
                new QueueAcquireRequest(List.of(partition), 1_000, 1 << 20, true, 3_000, WorkerIsolation.UNKNOWN)))) {
            assertThat(got.message()).isEmpty();
            got.ranges()
                    .forEach(span ->
                            LongStream.rangeClosed(span.first(), span.last()).forEach(offsets::add));
        }
        if (!offsets.isEmpty()) {
            assertThat(cluster.await(worker.settle(
                            partition,
                            offsets.stream()
                                    .map(offset ->
                                            new QueueSettlement(offset, offset, kind, QueueSettlement.BY_POLICY, ""))
                                    .toList())))
                    .isEqualTo(QueueSettleResult.OK);
        }
        cluster.pass(1_000);
        return offsets;
    }

    /** The partition's leader restarts, and leads again. */
    void newEpoch(PartitionId partition) {
        int id = cluster.metadata.image().partition(partition).orElseThrow().leader();
        cluster.metadata.fence(id);
        cluster.metadata.carryOut(new MetadataCommand.UnfenceBroker(
                cluster.metadata.image().brokers().get(new BrokerId(id)).ref(), List.of()));
        cluster.restartAll();
    }
}

package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.group.OffsetTarget;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueHandler;
import io.lograft.client.queue.QueueKeys;
import io.lograft.client.queue.Queues;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.SettleOneResponse;
import io.lograft.proto.v1.WorkAction;
import io.lograft.proto.v1.WorkDelivery;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import io.lograft.wire.GrpcErrors;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queues through the SDK and the simple API. */
@Tag("groups")
@Timeout(180)
class QueueWorkersTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private Lograft cluster;
    private ManagedChannel channel;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        channel = ManagedChannelBuilder.forTarget(shared.brokers().address(1))
                .usePlaintext()
                .build();
        cluster.admin().createTopic(NewTopic.of("jobs").withPartitions(2));
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    void workersKeepTheOrderOfKeysWhileOneKeyIsStuck() {
        Queues queues = cluster.queues();
        NewQueue queue = NewQueue.of("sdk-ordered", "jobs").withKeyOrder();
        assertThat(queues.create(queue.withBackoff(Duration.ofHours(1), Duration.ofHours(1))))
                .isTrue();
        assertThat(queues.create(queue)).isFalse();
        Producer producer = cluster.producer();
        IntStream.range(0, 5_000).forEach(at -> producer.send(ProducerRecord.of("jobs", "k" + at % 10, "" + at)));
        producer.flush();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        List<Integer> handled = Collections.synchronizedList(new ArrayList<>());
        QueueHandler handler = delivery -> {
            if (delivery.record().keyText().equals("k3") && isBroken.get()) {
                throw new IllegalStateException("no such customer");
            }
            handled.add(Integer.valueOf(delivery.record().valueText()));
        };

        List<QueueConsumer> workers = List.of(
                cluster.queue("sdk-ordered").subscribe(),
                cluster.queue("sdk-ordered").subscribe("jobs"));
        List<CompletableFuture<Void>> runs = workers.stream()
                .map(worker -> CompletableFuture.runAsync(() -> worker.process(4, handler), Thread.ofVirtual()::start))
                .toList();
        Eventually.holds(WAIT, () -> "the other keys: " + queues.explain("sdk-ordered"), () -> {
            QueueDescription now = queues.describe("sdk-ordered");
            return now.lag() == 500 && now.partitions().stream().anyMatch(partition -> partition.waiting() == 1);
        });
        QueueDescription stuck = queues.explain("sdk-ordered", "k3".getBytes(StandardCharsets.UTF_8));
        assertThat(stuck.workers()).hasSize(2);
        assertThat(stuck.partitions().stream().flatMap(partition -> partition.holdups().stream()))
                .singleElement()
                .satisfies(held -> assertThat(held.reason()).contains("no such customer"));
        assertThatThrownBy(() -> queues.delete("sdk-ordered")).hasMessageContaining("GROUP_NOT_EMPTY");

        isBroken.set(false);
        assertThat(queues.retry("sdk-ordered")).isEqualTo(1);
        awaitEmpty("sdk-ordered");
        workers.forEach(QueueConsumer::close);
        runs.forEach(CompletableFuture::join);

        assertThat(handled).hasSize(5_000).doesNotHaveDuplicates();
        handled.stream()
                .collect(Collectors.groupingBy(number -> number % 10))
                .forEach((key, numbers) -> assertThat(numbers).isSorted());
        queues.delete("sdk-ordered");
        assertThat(queues.list()).noneMatch(listed -> listed.groupId().equals("sdk-ordered"));
    }

    @Test
    void aRejectedRecordIsRedrivenOnceAndAResetDeliversItAgain() {
        Queues queues = cluster.queues();
        Producer producer = cluster.producer();
        producer.send(ProducerRecord.of("jobs", "odd")).join();
        assertThatThrownBy(() -> producer.send(ProducerRecord.of("jobs", "far").deliverAfter(Duration.ofDays(999)))
                        .join())
                .hasMessageContaining("retention.ms");

        try (QueueConsumer worker = cluster.queue("sdk-dead").subscribe("jobs")) {
            Delivery first = worker.receive(WAIT).getFirst();
            first.renew().join();
            assertThatThrownBy(() -> first.retryAfter(Duration.ofDays(999))).hasMessageContaining("retention.ms");
            first.retryAfter(Duration.ZERO).join();
            Delivery second = worker.receive(WAIT).getFirst();
            assertThat(second.attempt()).isEqualTo(2);
            second.reject("too odd").join();
            awaitEmpty("sdk-dead");

            assertThat(queues.redrive("sdk-dead")).isEqualTo(new Queues.Redriven(1, 1, 0));
            worker.receive(WAIT).getFirst().ack().join();
            assertThat(queues.redrive("sdk-dead")).isEqualTo(new Queues.Redriven(0, 0, 0));
        }

        queues.alter("sdk-dead", Map.of(QueueKeys.ATTEMPTS, "3", QueueKeys.BACKOFF_MAX, "1h"), List.of());
        assertThat(queues.describe("sdk-dead").settings())
                .containsEntry(QueueKeys.ATTEMPTS, "3")
                .containsEntry(QueueKeys.BACKOFF_MAX, "3600000")
                .containsEntry(QueueKeys.DEAD_LETTER_TOPIC, "dlq.sdk-dead");
        queues.reset("sdk-dead", queues.planReset("sdk-dead", OffsetTarget.earliest(), List.of()));
        assertThat(queues.describe("sdk-dead").lag()).isEqualTo(1);
        queues.delete("sdk-dead");
    }

    @Test
    void aWorkStreamSendsWithinItsCreditAndItsEndReleases() throws Exception {
        LogServiceGrpc.LogServiceBlockingStub calls = LogServiceGrpc.newBlockingStub(channel);
        long dueMs = System.currentTimeMillis() + 1_000;
        for (long deliverAtMs : List.of(0L, dueMs)) {
            var unused = calls.publishOne(PublishOneRequest.newBuilder()
                    .setTopic("jobs")
                    .setPartition(0)
                    .setRecord(NewRecord.newBuilder().setDeliverAtMs(deliverAtMs))
                    .build());
        }
        var stream = LogServiceGrpc.newBlockingV2Stub(channel).work();
        WorkRequest.Builder first = WorkRequest.newBuilder().setCredit(1);
        stream.write(
                first.setStart(WorkRequest.Start.newBuilder().setQueue("plain").addTopics("jobs"))
                        .build());
        assertThat(stream.read()).isEqualTo(WorkResponse.getDefaultInstance());

        WorkDelivery delivery = stream.read().getDeliveries(0);
        assertThat(delivery.getRecord().getOffset()).isZero();
        stream.write(WorkRequest.newBuilder()
                .addSettle(
                        WorkRequest.Settle.newBuilder().setId(delivery.getId()).setAction(WorkAction.WORK_ACTION_ACK))
                .build());
        assertThat(stream.read().getSettledList())
                .containsExactly(
                        WorkResponse.Result.newBuilder().setId(delivery.getId()).build());
        stream.write(WorkRequest.newBuilder().setCredit(1).build());
        assertThat(stream.read().getDeliveries(0).getRecord().getOffset()).isEqualTo(1);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(dueMs);
        stream.halfClose();
        assertThat(stream.read().getLostList()).containsExactly(2L);
        assertThat(stream.read()).isNull();

        ReceiveOneResponse again = calls.receiveOne(ReceiveOneRequest.newBuilder()
                .setQueue("plain")
                .setMaxWaitMs(25_000)
                .build());
        assertThat(again.getAttempt()).isEqualTo(2);
        SettleOneRequest ack = SettleOneRequest.newBuilder()
                .setQueue("plain")
                .setReceipt(again.getReceipt())
                .setAction(WorkAction.WORK_ACTION_ACK)
                .build();
        assertThat(calls.settleOne(ack)).isEqualTo(SettleOneResponse.getDefaultInstance());
        assertThatThrownBy(() -> calls.settleOne(ack))
                .satisfies(thrown -> assertThat(GrpcErrors.of(thrown).code()).isEqualTo(ErrorCode.LEASE_LOST));
        awaitEmpty("plain");
        cluster.queues().delete("plain");
    }

    @Test
    void aDeliveryThatCrossesTheEndOfAWorkStreamCostsNoAttempt() throws Exception {
        cluster.admin().createTopic(NewTopic.of("crossing").withPartitions(1));
        cluster.producer().send(ProducerRecord.of("crossing", "job")).join();
        var stream = LogServiceGrpc.newBlockingV2Stub(channel).work();
        stream.write(WorkRequest.newBuilder()
                .setStart(WorkRequest.Start.newBuilder().setQueue("crossing").addTopics("crossing"))
                .setCredit(2)
                .build());
        assertThat(stream.read()).isEqualTo(WorkResponse.getDefaultInstance());
        assertThat(stream.read().getDeliveries(0).getAttempt()).isEqualTo(1);

        stream.write(WorkRequest.newBuilder().setLastReceivedId(0).build());
        stream.halfClose();

        assertThat(stream.read()).isNull();
        ReceiveOneRequest next = ReceiveOneRequest.newBuilder()
                .setQueue("crossing")
                .setMaxWaitMs(25_000)
                .build();
        assertThat(LogServiceGrpc.newBlockingStub(channel).receiveOne(next).getAttempt())
                .isEqualTo(1);
    }

    @Test
    void aWorkerThatNamesNoTopicsRenewsItsLeases() {
        cluster.queues().create(NewQueue.of("renewed", "jobs").withSetting("share.record.lock.duration.ms", "3000"));
        cluster.producer().send(ProducerRecord.of("jobs", "long")).join();

        try (QueueConsumer holder = cluster.queue("renewed").renewLeases();
                QueueConsumer other = cluster.queue("renewed")) {
            var held = holder.receive(WAIT).get(0);
            assertThat(other.receive(Duration.ofSeconds(6))).isEmpty();
            assertThat(held.ack()).succeedsWithin(WAIT);
        }
        awaitEmpty("renewed");
        cluster.queues().delete("renewed");
    }

    private void awaitEmpty(String queue) {
        Eventually.holds(
                WAIT,
                () -> "nothing is unfinished: " + cluster.queues().explain(queue),
                () -> cluster.queues().describe(queue).lag() == 0);
    }
}

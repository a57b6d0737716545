package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.RawCalls;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The SDK's stage and the simple API's {@code Transact}, with leaders and coordinators on different brokers. */
@Tag("clients")
class TransactionsOnThreeBrokersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PARTITIONS = 3;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(3);

    private final List<String> written = new ArrayList<>();
    private Lograft cluster;

    @BeforeEach
    void connect() {
        cluster = Lograft.connect(shared.bootstrap());
        for (String topic : List.of("in", "out")) {
            ReplicatedTopics.create(
                    cluster.admin(),
                    NewTopic.of(topic).withPartitions(PARTITIONS).withReplication(3));
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void eachResultCountsOnceWhileStagesJoinAndLeave() {
        AtomicInteger byFirst = new AtomicInteger();
        AtomicInteger bySecond = new AtomicInteger();
        List<CompletableFuture<Void>> runs = new ArrayList<>();
        try (Producer producer = cluster.producer();
                ExactlyOnceStage second = cluster.stage("stages", "stages-2")) {
            try (ExactlyOnceStage first = cluster.stage("stages", "stages-1")) {
                runs.add(start(first, byFirst));
                writeUntil(producer, byFirst, 10);
                runs.add(start(second, bySecond));
                writeUntil(producer, bySecond, 10);
                writeUntil(producer, byFirst, byFirst.get() + 10);
            }
            writeUntil(producer, bySecond, bySecond.get() + 10);
            Eventually.holds(PATIENCE, "all input is committed", () -> committedOffsets("stages") == written.size());
        }
        runs.forEach(CompletableFuture::join);

        awaitOutput(written);
    }

    @Test
    void transactIsServedByAnyBrokerAndARepeatElsewhereWritesNothing() {
        for (int broker = 1; broker <= 3; broker++) {
            TransactRequest.Builder request = TransactRequest.newBuilder()
                    .setTransactionalId("anywhere")
                    .setGroup("anywhere")
                    .addCommits(SubscribeRequest.Position.newBuilder()
                            .setTopic("in")
                            .setOffset(broker));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                written.add(broker + "/" + partition);
                request.addRecords(PublishOneRequest.newBuilder()
                        .setTopic("out")
                        .setPartition(partition)
                        .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(written.getLast()))));
            }

            assertThat(transact(broker, request.build()).getRecordsCount()).isEqualTo(PARTITIONS);
            assertThat(transact(broker % 3 + 1, request.build()).getDuplicate()).isTrue();
        }

        awaitOutput(written);
    }

    private TransactResponse transact(int broker, TransactRequest request) {
        try (RawCalls calls = new RawCalls(shared.brokers().address(broker))) {
            return LogServiceGrpc.newBlockingStub(calls.channel()).transact(request);
        }
    }

    private static CompletableFuture<Void> start(ExactlyOnceStage stage, AtomicInteger processed) {
        return CompletableFuture.runAsync(
                () -> stage.run(List.of("in"), record -> {
                    processed.incrementAndGet();
                    return List.of(ProducerRecord.of("out", text(record), text(record)));
                }),
                task -> new Thread(task, "stage").start());
    }

    /** Keeps all partitions busy, so that transactions are open when the group changes. */
    private void writeUntil(Producer producer, AtomicInteger processed, int count) {
        Eventually.holds(PATIENCE, "the stage has processed " + count + " records", () -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                written.add("record-" + written.size());
                producer.send(ProducerRecord.of("in", "key", written.getLast()).withPartition(partition))
                        .join();
            }
            return processed.get() >= count;
        });
    }

    private long committedOffsets(String group) {
        return cluster.admin().groups().committed(group).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Markers reach the partitions shortly after a commit has returned. */
    private void awaitOutput(List<String> expected) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition("out", partition))
                .toList();
        List<String> values = new ArrayList<>();
        try (Consumer consumer = cluster.consumer(ConsumerOptions.builder().build())) {
            consumer.assign(partitions);
            Eventually.holds(PATIENCE, "all transactions have ended, and the reader is at the end", () -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(text(record)));
                return partitions.stream()
                        .allMatch(partition ->
                                cluster.admin().transactions().openIn(partition).isEmpty()
                                        && consumer.position(partition)
                                                >= consumer.endOffsets(partitions)
                                                        .get(partition));
            });
        }
        assertThat(values).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static String text(ConsumerRecord record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }
}

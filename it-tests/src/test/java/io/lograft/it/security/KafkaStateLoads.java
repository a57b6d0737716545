package io.lograft.it.security;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Adds groups, producers and transactional ids to a broker, for the partitions of the topic "t". */
final class KafkaStateLoads {
    static final int PARTITIONS = 32;
    static final int ROUND = 50;

    private KafkaStateLoads() {}

    static void awaitCoordinators(KafkaPipeline client) {
        Eventually.holds(Operator.WAIT, "the coordinators serve", () -> {
            for (byte type = 0; type < 2; type++) {
                var find = new FindCoordinatorRequestData().setKeyType(type).setKey("any");
                client.ask(List.of(find), 1, ApiMessage.class);
            }
            return commit(client, 0, "") == ROUND * PARTITIONS && initTransactions(client, 0) == ROUND;
        });
    }

    /** Sends one round of requests, and returns how many items the broker accepted. */
    interface Round {
        long send(int first) throws IOException;
    }

    /** Sends rounds until the broker refuses a whole one, and returns how many items it accepted. */
    static long fill(Round round) throws IOException {
        long total = 0;
        for (int first = 0; ; first += ROUND) {
            long accepted = round.send(first);
            if (accepted == 0) {
                return total;
            }
            total += accepted;
        }
    }

    static long commit(KafkaPipeline client, int first, String metadata) throws IOException {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName("t");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topic.partitions()
                    .add(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                            .setPartitionIndex(partition)
                            .setCommittedMetadata(metadata));
        }
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> new OffsetCommitRequestData()
                        .setGroupId("group-" + number)
                        .setTopics(List.of(topic)))
                .toList();
        return client.ask(requests, 7, OffsetCommitResponseData.class).stream()
                .flatMap(response -> response.topics().getFirst().partitions().stream())
                .filter(partition -> partition.errorCode() == 0)
                .count();
    }

    static long produce(KafkaPipeline client, int first, int sequence) throws IOException {
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> toEachPartition(NamedProducerId.of("name-" + number), sequence))
                .toList();
        return client.ask(requests, 8, ProduceResponseData.class).stream()
                .flatMap(response -> response.responses().iterator().next().partitionResponses().stream())
                .filter(partition -> partition.errorCode() == 0)
                .count();
    }

    private static ProduceRequestData toEachPartition(long producerId, int sequence) {
        BatchBuilder batch = new BatchBuilder(100);
        batch.append(System.currentTimeMillis(), null, new byte[1]);
        byte[] bytes = batch.build(BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, sequence));
        var topic = new ProduceRequestData.TopicProduceData().setName("t");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes))));
        }
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        request.topicData().add(topic);
        return request;
    }

    static long initTransactions(KafkaPipeline client, int first) throws IOException {
        var requests = IntStream.range(first, first + ROUND)
                .mapToObj(number -> new InitProducerIdRequestData()
                        .setTransactionTimeoutMs(60_000)
                        .setTransactionalId(number + "x".repeat(30_000)))
                .toList();
        return client.ask(requests, 1, InitProducerIdResponseData.class).stream()
                .filter(response -> response.errorCode() == 0)
                .count();
    }
}

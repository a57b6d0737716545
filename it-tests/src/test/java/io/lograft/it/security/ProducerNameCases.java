package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.NamedProducer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.proto.v1.LastSequencesRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.NamedProducerId;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Two users who may write one topic, and use the same producer's name by the SDK, the simple API and Kafka's protocol. */
abstract class ProducerNameCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void noUserRaisesTheSequenceOfAnother() throws Exception {
        Path owner = writer("owner", "shared-name");
        Path rival = writer("rival", "shared-name");

        assertThat(publish(rival, "shared-name", "job", 1_000).hasFailure()).isFalse();
        assertThat(send(rival, "shared-name", "job", 1_000).isDuplicate()).isTrue();
        assertThat(produceByKafka(rival, "shared-name", "job", 2_000)).isEqualTo(Errors.NONE);

        assertThat(send(owner, "shared-name", "job", 1).isDuplicate()).isFalse();
        assertThat(publish(owner, "shared-name", "job", 1).getDuplicate()).isTrue();
        assertThat(publish(owner, "shared-name", "job", 2).getOffset()).isEqualTo(3);
        assertThat(lastSequences(owner, "shared-name", "job")).containsExactly(2L);
        assertThat(lastSequences(rival, "shared-name", "job")).containsExactly(2_000L);
    }

    @Test
    void aclsOnAPrefixAndOnAllNamesHoldInEveryProtocol() throws Exception {
        Path payer = writer("payer", "payments");
        Path denied = writer("denied", "payments");
        cluster.put(
                AccessRule.allow("payer", Operation.WRITE, "transactional-id:pay-*"),
                AccessRule.allow("denied", Operation.ALL, "transactional-id:*").denying());

        assertThatThrownBy(() -> publish(denied, "payments", "pay-1", 9))
                .hasMessageContaining("transactional-id:pay-1");
        assertThatThrownBy(() -> send(denied, "payments", "pay-1", 9)).hasMessageContaining("transactional-id:pay-1");
        assertThat(produceByKafka(denied, "payments", "pay-1", 9))
                .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(send(payer, "payments", "pay-1", 1).offset()).isZero();
    }

    /** The topic's leader is broker 1. */
    private Path writer(String user, String topic) throws Exception {
        try (Admin kafka = Admin.create(cluster.kafkaSettings(cluster.files.root()))) {
            if (!kafka.listTopics().names().get().contains(topic)) {
                kafka.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2)))))
                        .all()
                        .get();
            }
        }
        cluster.put(AccessRule.allow(user, Operation.WRITE, topic));
        return cluster.certified(user);
    }

    private RecordMetadata send(Path user, String topic, String name, long sequence) {
        try (Lograft client = cluster.connect(Credentials.of(user));
                NamedProducer producer = client.namedProducer(name, ProducerOptions.defaults())) {
            return producer.send(ProducerRecord.of(topic, "x"), sequence).join();
        }
    }

    private PublishResponse publish(Path user, String topic, String name, long sequence) throws Exception {
        ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(2), user);
        try {
            BlockingClientCall<PublishRequest, PublishResponse> stream =
                    LogServiceGrpc.newBlockingV2Stub(channel).publish();
            stream.write(PublishRequest.newBuilder()
                    .setTopic(topic)
                    .setProducerName(name)
                    .setSequence(sequence)
                    .setRecord(NewRecord.getDefaultInstance())
                    .build());
            return stream.read(1, TimeUnit.MINUTES);
        } finally {
            channel.shutdownNow();
        }
    }

    private List<Long> lastSequences(Path user, String topic, String name) throws Exception {
        ManagedChannel channel = SecureCluster.channel(cluster.brokers.address(2), user);
        try {
            return LogServiceGrpc.newBlockingV2Stub(channel)
                    .lastSequences(LastSequencesRequest.newBuilder()
                            .setTopic(topic)
                            .setProducerName(name)
                            .build())
                    .getSequencesList();
        } finally {
            channel.shutdownNow();
        }
    }

    private Errors produceByKafka(Path user, String topic, String name, int sequence) throws Exception {
        BatchBuilder batch = new BatchBuilder(1_000);
        batch.append(System.currentTimeMillis(), null, new byte[1]);
        String records = HexFormat.of()
                .formatHex(batch.build(
                        BatchOptions.idempotent(Compression.NONE, NamedProducerId.of(name), (short) 0, sequence)));
        try (KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, user)) {
            ProduceResponseData answer = (ProduceResponseData) wire.ask(
                            ApiKeys.PRODUCE,
                            (short) 8,
                            Map.of(
                                    "*",
                                    topic,
                                    "transactional_id",
                                    "none",
                                    "acks",
                                    "-1",
                                    "timeout_ms",
                                    "30000",
                                    "records",
                                    records))
                    .orElseThrow();
            return Errors.forCode(answer.responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst()
                    .errorCode());
        }
    }
}

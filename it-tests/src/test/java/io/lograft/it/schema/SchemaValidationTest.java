package io.lograft.it.schema;

import static io.lograft.it.schema.RegistryCalls.encoded;
import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.client.SchemaAdmin;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Where the registry meets the records of topics, on three brokers. Each case has subjects of its own. */
@Tag("kafka")
@Tag("long")
class SchemaValidationTest {
    private static final byte[] PLAIN = "no schema".getBytes(StandardCharsets.UTF_8);

    @RegisterExtension
    final SharedCluster cluster = new SharedCluster(3);

    private Lograft sdk;
    private Operator operator;

    @BeforeEach
    void connect() {
        sdk = Lograft.connect(cluster.bootstrap());
        operator = new Operator(cluster.brokers());
    }

    @AfterEach
    void disconnect() {
        sdk.close();
    }

    @Test
    void everyFrontRefusesOnlyTheRecordsThatDoNotFit() throws Exception {
        create("checked", "value.schema.validation=payload");
        int id = register("checked-value", "first");
        byte[] cutOff = Arrays.copyOf(encoded(id, "cut off"), 8);

        try (Producer producer = sdk.producer(
                ProducerOptions.builder().linger(Duration.ofSeconds(1)).build())) {
            List<CompletableFuture<RecordMetadata>> sent = Stream.of(encoded(id, "sdk"), cutOff, null)
                    .map(value -> producer.send(ProducerRecord.of("checked", PLAIN, value)))
                    .toList();
            producer.flush();
            assertThatThrownBy(sent.get(1)::join)
                    .hasMessageContaining("INVALID_REQUEST")
                    .hasMessageContaining("does not fit schema " + id);
            assertThat(List.of(sent.get(0).join().offset(), sent.get(2).join().offset()))
                    .containsExactly(0L, 1L);
        }
        try (KafkaProducer<byte[], byte[]> kafka = kafka()) {
            assertThatThrownBy(() -> send(kafka, "checked", PLAIN))
                    .cause()
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("names no schema");
            send(kafka, "checked", encoded(id, "kafka"));
        }
        ManagedChannel channel = Grpc.newChannelBuilder(
                        cluster.brokers().address(1), InsecureChannelCredentials.create())
                .build();
        try {
            LogServiceGrpc.LogServiceBlockingStub simple = LogServiceGrpc.newBlockingStub(channel);
            Function<byte[], PublishOneRequest> request = value -> PublishOneRequest.newBuilder()
                    .setTopic("checked")
                    .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFrom(value)))
                    .build();
            assertThatThrownBy(() -> simple.publishOne(request.apply(cutOff)))
                    .hasMessageContaining("subject 'checked-value'");
            assertThat(simple.publishOne(request.apply(encoded(id, "simple"))).getOffset())
                    .isEqualTo(3);
        } finally {
            channel.shutdownNow();
        }

        assertThat(decoded("checked")).containsExactly("\"sdk\"", "", "\"kafka\"", "\"simple\"");
    }

    @Test
    void aSchemaIsAcceptedAtOnceWhereverItWasRegistered() throws Exception {
        create("fresh", "confluent.value.schema.validation=true");
        try (KafkaProducer<byte[], byte[]> kafka = kafka()) {
            for (int round = 0; round < 9; round++) {
                int id = RegistryCalls.of(cluster.brokers(), 1 + round % 3)
                        .register("fresh-value", labelled("fresh " + round))
                        .id();
                send(kafka, "fresh", encoded(id, "at once"));
            }
            assertThatThrownBy(() -> send(kafka, "fresh", encoded(Integer.MAX_VALUE, "never")))
                    .hasMessageContaining("is not in the registry");
        }
        assertThat(decoded("fresh")).hasSize(9);
    }

    @Test
    void aTransactionWithARefusedRecordCannotCommit() {
        create("atomic", "value.schema.validation=id");
        int id = register("atomic-value", "atomic");
        try (TransactionalProducer producer = sdk.transactionalProducer("validated")) {
            producer.begin();
            producer.send(ProducerRecord.of("atomic", encoded(id, "aborted"))).join();
            assertThatThrownBy(producer.send(ProducerRecord.of("atomic", PLAIN))::join)
                    .hasMessageContaining("names no schema");
            assertThatThrownBy(producer::commit).isInstanceOf(LograftException.class);
            producer.abort();

            producer.begin();
            producer.send(ProducerRecord.of("atomic", encoded(id, "committed"))).join();
            producer.commit();
        }
        operator.sees("consume atomic --decode --from-beginning --until-end --isolation committed", "^\"committed\"\n");
    }

    @Test
    void offendersAreCountedUntilValidationIsEnforcedAndARecreatedTopicHasNone() throws Exception {
        create("legacy", "value.schema.validation=id --config schema.validation.mode=count");
        try (KafkaProducer<byte[], byte[]> kafka = kafka()) {
            send(kafka, "legacy", PLAIN);
            send(kafka, "legacy", PLAIN);
            int leader =
                    sdk.admin().describeTopic("legacy").partitions().getFirst().leader();
            assertThat(http(leader, "/metrics"))
                    .containsPattern(
                            "lograft_schema_invalid_records_total\\{topic=\"legacy\",.*client_id=\"till\",outcome=\"written\"} 2\n");

            sdk.admin().alterTopic("legacy", Map.of("schema.validation.mode", "enforce"), List.of());
            Eventually.holds(
                    Operator.WAIT,
                    "the leader refuses",
                    () -> sdk.producer()
                            .send(ProducerRecord.of("legacy", PLAIN))
                            .handle((written, failure) -> failure != null)
                            .join());
        }
        sdk.admin().deleteTopic("legacy");
        operator.runs("topic create legacy --partitions 1");
        try (KafkaProducer<byte[], byte[]> kafka = kafka()) {
            send(kafka, "legacy", PLAIN);
        }
        assertThat(decoded("legacy")).containsExactly("no schema");
    }

    @Test
    void retainedRecordsKeepTheirSchemaAndJudgeANewOne(@TempDir Path directory) throws Exception {
        SchemaAdmin schemas = sdk.admin().schemas();
        String order = "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}%s]}";
        String note = ",{\"name\":\"note\",\"type\":\"string\"%s}";
        schemas.register("kept-value", SchemaDefinition.of("AVRO", order.formatted("")));
        schemas.register(
                "kept-value", SchemaDefinition.of("AVRO", order.formatted(note.formatted(",\"default\":\"\""))));
        create("kept", "value.schema.validation=payload");
        operator.runs("topic create copy --partitions 2");
        assertThat(produce("kept", "{\"n\":1}\n{\"n\":\"x\"}\n").err())
                .contains("line 2: its value does not fit schema", "field 'n'");
        produce("copy", "{\"n\":2}\n").orFail();
        assertThat(decoded("kept")).containsExactly("{\"n\":1}");

        String demanding = Files.writeString(directory.resolve("order.avsc"), order.formatted(note.formatted("")))
                .toString();
        operator.runs("schema check kept-value", demanding);
        Shell.Result checked = operator.tries("schema check kept-value --topic kept", demanding);
        assertThat(checked.status()).isOne();
        assertThat(checked.out()).contains("'note'", "version 1");

        schemas.deleteSubject("kept-value", SchemaAdmin.Deletion.SOFT);
        assertThatThrownBy(() -> schemas.deleteSubject("kept-value", SchemaAdmin.Deletion.PERMANENT))
                .hasMessageContaining("records of topic kept use the schema");
        sdk.admin().deleteTopic("copy");
        operator.runs("topic create copy --partitions 2");
        sdk.admin().deleteRecords(Map.of(new TopicPartition("kept", 0), 1L));
        assertThat(schemas.deleteSubject("kept-value", SchemaAdmin.Deletion.PERMANENT))
                .containsExactly(1, 2);
    }

    private void create(String topic, String setting) {
        operator.runs("topic create " + topic + " --partitions 1 --config " + setting);
    }

    private int register(String subject, String label) {
        return sdk.admin()
                .schemas()
                .register(subject, SchemaDefinition.of("AVRO", labelled(label)))
                .id();
    }

    private Shell.Result produce(String topic, String lines) throws Exception {
        return Shell.asBuilt()
                .with("LOGRAFT_BOOTSTRAP", cluster.bootstrap())
                .run(
                        lines,
                        Operator.WAIT,
                        Shell.ROOT.resolve("bin/lograft").toString(),
                        "produce",
                        topic,
                        "--schema",
                        "kept-value@1");
    }

    private List<String> decoded(String topic) {
        return operator.runs("consume " + topic + " --decode --from-beginning --until-end")
                .lines()
                .toList();
    }

    private String http(int broker, String path) throws IOException {
        try (InputStream in = URI.create("http://" + cluster.brokers().httpAddress(broker) + path)
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private KafkaProducer<byte[], byte[]> kafka() {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.brokers().kafkaBootstrap(),
                        "client.id",
                        "till",
                        "compression.type",
                        "lz4"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static void send(KafkaProducer<byte[], byte[]> kafka, String topic, byte[] value) throws Exception {
        kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, value))
                .get();
    }
}

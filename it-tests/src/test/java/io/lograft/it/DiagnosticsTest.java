package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lograft.client.Credentials;
import io.lograft.client.Diagnostics;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds the client that floods a cluster, and gathers a debug bundle while brokers fail. */
@Tag("operations")
class DiagnosticsTest {
    private static final String SECRET = "planted-secret";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir
    Path root;

    @Test
    void theFlooderIsNamedAndABundleSurvivesTheController() throws Exception {
        Path security = root.resolve("security");
        Operator operator = new Operator(brokers);
        Operator admin = new Operator(brokers, security.toString());
        admin.runs("security init");
        brokers.start(
                root,
                "offsets.topic.num.partitions=1",
                "security.dir=" + security,
                "security.mode=optional",
                "sasl.oauthbearer.expected.issuer=https://login.example/?key=" + SECRET);
        operator.runs("topic create orders -p 3");
        operator.runs("topic create clicks -p 3");
        Path password = Files.writeString(root.resolve("password"), SECRET);
        admin.runs("security user add shop --password-file " + password);

        findTheFlooder(operator);

        // On a busy machine a part may miss its time limit.
        Map<String, String> whole = new TreeMap<>();
        Eventually.holds(Operator.WAIT, () -> "a bundle lacks nothing: " + whole.get("missing.txt"), () -> {
            whole.clear();
            whole.putAll(bundle(admin));
            return !whole.containsKey("missing.txt");
        });
        assertThat(whole.keySet()).contains("cluster-health.txt", "topic-describe.txt");
        for (int id : brokers.ids()) {
            assertThat(whole.get("broker-" + id + "/log.txt"))
                    .contains("starts as broker " + id)
                    .doesNotContain("\"audit\":");
            assertThat(whole.get("broker-" + id + "/threads.txt")).contains("\"metadata\"");
            assertThat(whole.get("broker-" + id + "/settings.txt")).contains("login.example/?[hidden]");
            assertThat(brokers.said(id)).doesNotContain("\"audit\":");
        }
        assertThat(brokers.logDirectory(1).resolve("audit.jsonl")).content().contains("\"audit\":");
        assertThat(String.join("", whole.values()))
                .doesNotContain(SECRET, "PRIVATE KEY")
                .containsPattern("lograft_request_seconds_bucket.protocol=.kafka.,request=.Produce.")
                .containsPattern("lograft_request_seconds_bucket.protocol=.grpc.,request=.PublishOne.")
                .containsPattern("lograft_client_received_bytes_total.user=.ANONYMOUS.,client_id=.flooder.");

        brokers.kill(List.of(1, 2));
        Map<String, String> partial = bundle(admin);
        assertThat(partial.keySet()).contains("broker-3/log.txt").doesNotContain("broker-1/log.txt");
        assertThat(partial.get("missing.txt")).contains("broker 1: no answer", "broker 2: no answer");
    }

    private void findTheFlooder(Operator operator) {
        ManagedChannel simple = ManagedChannelBuilder.forTarget(brokers.address(1))
                .usePlaintext()
                .build();
        try (KafkaProducer<byte[], byte[]> flooder = kafkaProducer("flooder");
                KafkaProducer<byte[], byte[]> shop = kafkaProducer("shop");
                KafkaConsumer<byte[], byte[]> billing = kafkaConsumer("billing");
                Lograft sdk = Lograft.connect(
                        LograftOptions.of(brokers.bootstrap()),
                        Credentials.none().withClientId("sensors"));
                Producer sensors = sdk.producer()) {
            billing.subscribe(List.of("orders"));
            Eventually.holds(Operator.WAIT, "billing reads", () -> {
                shop.send(new org.apache.kafka.clients.producer.ProducerRecord<>("orders", new byte[10]))
                        .get();
                return !billing.poll(Duration.ofMillis(500)).isEmpty();
            });
            billing.commitSync();
            sensors.send(ProducerRecord.of("orders", "small")).join();
            publishOne(simple);

            Eventually.holds(Operator.WAIT, "the flooder leads all tables", () -> {
                flooder.send(new org.apache.kafka.clients.producer.ProducerRecord<>("clicks", new byte[900_000]))
                        .get();
                String top = operator.runs("cluster top --once --rows 1");
                String first =
                        operator.runs("client list").lines().skip(1).findFirst().orElse("");
                return top.contains("flooder") && top.contains("clicks") && first.contains("flooder");
            });
            operator.sees("cluster top --once", " \\d +billing\n");
            assertThat(operator.runs("client list"))
                    .containsPattern("flooder +kafka +127.0.0.1:\\d+ .* apache-kafka-java \\d")
                    .containsPattern("sensors +grpc .* lograft-java")
                    .contains("shop", "billing", "webhook");
            assertThat(operator.runs("client list --user nobody")).hasLineCount(1);
            // The broker's own producer, which has passed the simple API's record on, is no client.
            assertThat(sdk.admin().diagnostics().clients().clients())
                    .map(Diagnostics.Client::who)
                    .noneMatch(who -> who.user().startsWith("broker-"));
        } finally {
            simple.shutdownNow();
        }
    }

    private static void publishOne(ManagedChannel channel) {
        Metadata headers = new Metadata();
        headers.put(CallHeaders.CLIENT_ID, "webhook");
        PublishOneRequest.Builder request = PublishOneRequest.newBuilder().setTopic("orders");
        request.getRecordBuilder().setValue(ByteString.copyFromUtf8("hello"));
        var unused = LogServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .publishOne(request.build());
    }

    private KafkaProducer<byte[], byte[]> kafkaProducer(String clientId) {
        Map<String, Object> settings = Map.of("bootstrap.servers", brokers.kafkaBootstrap(), "client.id", clientId);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> kafkaConsumer(String name) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers.kafkaBootstrap(),
                "client.id",
                name,
                "group.id",
                name,
                "auto.offset.reset",
                "earliest");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** The files by their names in the bundle's folder. */
    private Map<String, String> bundle(Operator operator) throws IOException {
        Path file = root.resolve("bundle.zip");
        Shell.Result result = operator.tries("debug bundle", file.toString());
        System.out.println(result.orFail() + result.err());
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(
                        entry.getName().replaceFirst(".*?/", ""),
                        new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}

package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.wire.CallHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Five clients that work until they are closed. The Kafka producer "flooder" writes large records to the topic "clicks".
 * Small records go to "purchases" from "shop" (Kafka), "sensors" (the SDK) and "webhook" (the simple API), and the Kafka
 * consumer "invoicing" reads them in the group of that name.
 */
final class FloodingClients implements AutoCloseable {
    private static final Duration ROUND = Duration.ofMillis(500);

    private final ClusterProcesses brokers;
    private final FutureTask<Void> work = new FutureTask<>(this::work);
    private volatile boolean isClosed;

    private FloodingClients(ClusterProcesses brokers) {
        this.brokers = brokers;
    }

    static FloodingClients start(ClusterProcesses brokers) {
        FloodingClients clients = new FloodingClients(brokers);
        Thread.ofPlatform().daemon().name("flooding clients").start(clients.work);
        return clients;
    }

    private Void work() throws ExecutionException, InterruptedException {
        ManagedChannel webhook = ManagedChannelBuilder.forTarget(brokers.address(1))
                .usePlaintext()
                .build();
        try (KafkaProducer<byte[], byte[]> flooder = kafkaProducer("flooder");
                KafkaProducer<byte[], byte[]> shop = kafkaProducer("shop");
                KafkaConsumer<byte[], byte[]> invoicing = kafkaConsumer("invoicing");
                Lograft sdk = Lograft.connect(
                        LograftOptions.of(brokers.bootstrap()),
                        Credentials.none().withClientId("sensors"));
                Producer sensors = sdk.producer()) {
            sdk.admin().createTopic(NewTopic.of("purchases").withPartitions(3));
            sdk.admin().createTopic(NewTopic.of("clicks").withPartitions(3));
            invoicing.subscribe(List.of("purchases"));
            while (!isClosed) {
                send(flooder, "clicks", 900_000);
                send(shop, "purchases", 10);
                sensors.send(ProducerRecord.of("purchases", "small")).join();
                publishOne(webhook);
                invoicing.poll(Duration.ZERO);
                Thread.sleep(ROUND);
            }
            return null;
        } finally {
            webhook.shutdownNow();
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int sizeBytes)
            throws ExecutionException, InterruptedException {
        producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, new byte[sizeBytes]))
                .get();
    }

    private static void publishOne(ManagedChannel channel) {
        Metadata headers = new Metadata();
        headers.put(CallHeaders.CLIENT_ID, "webhook");
        PublishOneRequest.Builder request = PublishOneRequest.newBuilder().setTopic("purchases");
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
                "auto.commit.interval.ms",
                500,
                "auto.offset.reset",
                "earliest");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Throws if one of the clients has failed. */
    @Override
    public void close() {
        isClosed = true;
        assertThat(work).succeedsWithin(Operator.WAIT);
    }
}

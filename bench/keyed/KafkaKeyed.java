import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Runs {@link KeyedLoad} with Kafka's client. */
final class KafkaKeyed implements KeyedLoad.Client {
    private final String address;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    private KafkaKeyed(String address) {
        this.address = address;
        Map<String, Object> settings = Map.of("bootstrap.servers", address);
        admin = Admin.create(settings);
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public static void main(String[] arguments) throws Exception {
        try (KafkaKeyed client = new KafkaKeyed(arguments[0])) {
            KeyedLoad.run(client, arguments);
        }
    }

    @Override
    public void create(String topic, int partitions) throws InterruptedException, ExecutionException {
        if (!admin.listTopics().names().get().contains(topic)) {
            NewTopic wanted = new NewTopic(topic, partitions, (short) 3).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(wanted)).all().get();
        }
    }

    @Override
    public Future<?> sendTo(String topic, int partition) {
        return producer.send(new ProducerRecord<>(topic, partition, null, new byte[0]));
    }

    @Override
    public void send(String topic, byte[] key, byte[] value, Consumer<Throwable> done) {
        producer.send(new ProducerRecord<>(topic, key, value), (written, failure) -> done.accept(failure));
    }

    @Override
    public void read(String topic, int count) {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "group.id", topic, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            for (int read = 0; read < count; ) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            consumer.commitSync();
        }
    }

    @Override
    public void close() {
        producer.close();
        admin.close();
    }
}

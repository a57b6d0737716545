import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.time.Duration;
import java.util.concurrent.Future;

/** Runs {@link KeyedLoad} with Lograft's SDK. */
final class SdkKeyed implements KeyedLoad.Client {
    private final Lograft cluster;
    private final Producer producer;

    private SdkKeyed(String address) {
        cluster = Lograft.connect(address);
        producer = cluster.producer();
    }

    public static void main(String[] arguments) throws Exception {
        try (SdkKeyed client = new SdkKeyed(arguments[0])) {
            KeyedLoad.run(client, arguments);
        }
    }

    @Override
    public void create(String topic, int partitions) {
        cluster.admin().createTopicIfAbsent(NewTopic.of(topic).withPartitions(partitions).withReplication(3));
    }

    @Override
    public Future<?> sendTo(String topic, int partition) {
        return producer.send(ProducerRecord.of(topic, "").withPartition(partition));
    }

    @Override
    public void send(String topic, byte[] key, byte[] value, java.util.function.Consumer<Throwable> done) {
        producer.send(ProducerRecord.of(topic, key, value)).whenComplete((written, failure) -> done.accept(failure));
    }

    @Override
    public void read(String topic, int count) {
        ConsumerOptions options = ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build();
        try (Consumer consumer = cluster.consumer(topic, options).subscribe(topic)) {
            for (int read = 0; read < count; ) {
                read += consumer.poll(Duration.ofSeconds(1)).size();
            }
            consumer.commit();
        }
    }

    @Override
    public void close() {
        producer.close();
        cluster.close();
    }
}

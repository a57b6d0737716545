import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes records while it reads in a group. Arguments: address, topic, count, group. */
public final class Example {
    private static final long QUIET_NS = 10_000_000_000L;

    private Example() {}

    public static void main(String[] arguments) throws InterruptedException {
        String topic = arguments[1];
        int count = Integer.parseInt(arguments[2]);
        Properties properties = new Properties();
        properties.put("bootstrap.servers", arguments[0]);
        properties.put("group.id", arguments[3]);
        properties.put("auto.offset.reset", "earliest");
        properties.put("enable.idempotence", "true"); // the default since 3.0
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long last = System.nanoTime();
            for (int i = 0; i < count || System.nanoTime() - last < QUIET_NS; i++) {
                if (i < count) {
                    write(producer, new ProducerRecord<>(topic, "key " + i % 10, Integer.toString(i)));
                    last = System.nanoTime();
                }
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ZERO)) {
                    System.out.println("read " + record.partition() + " " + record.offset() + " " + record.value());
                    last = System.nanoTime();
                }
                Thread.sleep(10);
            }
        }
    }

    private static void write(KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        producer.send(record, (written, failure) -> {
            System.out.println(
                    failure == null ? "wrote " + record.value() : "failed " + record.value() + " " + failure);
        });
    }
}

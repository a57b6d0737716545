import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the latency of Kafka's producer. Kafka's own tool counts whole milliseconds, from the call of {@code send}.
 *
 * <p>Arguments: a file with the producer's properties, the topic, and those of {@link PacedWrites}.
 */
final class KafkaWrites {
    void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(arguments[0]))) {
            properties.load(file);
        }
        String topic = arguments[1];
        try (var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            PacedWrites.Writer writer = (number, value, done) ->
                    producer.send(new ProducerRecord<>(topic, value), (written, failure) -> done.accept(failure));
            // The producer's own buffer limits the records in flight.
            PacedWrites.parse(arguments, 2).run(writer, Integer.MAX_VALUE);
        }
    }
}

import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerOptions;
import io.lograft.client.serde.Serdes;
import io.lograft.record.Compression;
import java.time.Duration;

/** An application of ShadedSdkTest that has neither protobuf nor Micrometer. Arguments: bootstrap, topic. */
public final class PlainApplication {
    public static void main(String[] arguments) {
        String topic = arguments[1];
        try (Lograft cluster = Lograft.connect(arguments[0])) {
            cluster.admin().createTopic(NewTopic.of(topic));
            var consumer = cluster.consumer(topic, Serdes.string(), Serdes.string()).subscribe(topic);
            for (Compression codec : Compression.values()) {
                ProducerOptions options = ProducerOptions.builder().compression(codec).build();
                cluster.producer(Serdes.string(), Serdes.string(), options).send(topic, "7", codec.name()).join();
                consumer.poll(Duration.ofMinutes(1)).forEach(record -> System.out.println(record.value()));
            }
            try {
                cluster.admin().createTopic(NewTopic.of("not a name"));
            } catch (LograftException e) {
                System.out.println(e.code());
            }
        }
    }
}

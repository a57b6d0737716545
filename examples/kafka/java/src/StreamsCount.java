import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Counts how often each value occurs in a topic, exactly once, with Kafka Streams, until it is stopped. It writes each new
 * count to another topic, with the value as its key. Arguments: address, the two topics, directory for its state.
 */
public final class StreamsCount {
    private StreamsCount() {}

    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(arguments[1], Consumed.with(Serdes.ByteArray(), Serdes.String()))
                .groupBy((key, value) -> value, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(arguments[2], Produced.with(Serdes.String(), Serdes.String()));
        Properties properties = new Properties();
        properties.put("bootstrap.servers", arguments[0]);
        properties.put("application.id", "streams-count");
        properties.put("processing.guarantee", "exactly_once_v2");
        properties.put("state.dir", arguments[3]);
        // Without a cache, Streams writes every count, not only the last one before each commit.
        properties.put("statestore.cache.max.bytes", "0");
        // With an instance id, a restarted instance gets its tasks back without waiting for the old session to expire.
        properties.put("group.instance.id", "streams-count-1");
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Counts how often each value occurs in a topic, exactly once, with a Flink cluster inside this process, until it is
 * stopped. It writes each new count to another topic, with the value as its key. When it is started again, it continues from
 * its last checkpoint. Arguments: address, the two topics, directory for its checkpoints.
 */
public final class FlinkCount {
    private FlinkCount() {}

    public static void main(String[] arguments) throws Exception {
        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(arguments[0])
                .setTopics(arguments[1])
                .setGroupId("flink-count")
                .setProperty("isolation.level", "read_committed")
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        KafkaSink<Tuple2<String, Long>> sink = KafkaSink.<Tuple2<String, Long>>builder()
                .setBootstrapServers(arguments[0])
                .setRecordSerializer(recordsOf(arguments[2]))
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("flink-count")
                .build();
        StreamExecutionEnvironment flink =
                StreamExecutionEnvironment.createLocalEnvironment(2, configuration(Path.of(arguments[3])));
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "values")
                .map(value -> Tuple2.of(value, 1L), Types.TUPLE(Types.STRING, Types.LONG))
                .keyBy(count -> count.f0, Types.STRING)
                .sum(1)
                .sinkTo(sink);
        flink.execute("flink-count");
    }

    private static KafkaRecordSerializationSchema<Tuple2<String, Long>> recordsOf(String topic) {
        return (count, context, timestamp) -> new ProducerRecord<>(
                topic,
                count.f0.getBytes(StandardCharsets.UTF_8),
                count.f1.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** The sink commits a transaction with each checkpoint. */
    private static Configuration configuration(Path checkpoints) throws IOException {
        Configuration configuration = new Configuration()
                .set(JobManagerOptions.BIND_HOST, "localhost")
                .set(RestOptions.BIND_ADDRESS, "localhost")
                .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofSeconds(1))
                .set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, checkpoints.toUri().toString())
                .set(
                        CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                        ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
        lastCheckpoint(checkpoints)
                .ifPresent(last -> configuration.set(
                        StateRecoveryOptions.SAVEPOINT_PATH, last.toUri().toString()));
        return configuration;
    }

    /** A checkpoint is complete once the file JOB/chk-NUMBER/_metadata exists. */
    private static Optional<Path> lastCheckpoint(Path checkpoints) throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(checkpoints))) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .map(Path::getParent)
                    .max(Comparator.comparingLong(checkpoint ->
                            Long.parseLong(checkpoint.getFileName().toString().substring("chk-".length()))));
        }
    }
}

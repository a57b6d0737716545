import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * A Kafka Streams application with exactly-once. It repartitions the topic orders by customer, counts each customer's
 * orders in a state store, and writes "ORDER COUNT" to the topic invoices. An order is "CUSTOMER/NUMBER".
 *
 * <p>Arguments: the address, a directory for its state, and a file. While that file exists, the application does not read its
 * repartition topic, so a backlog grows there. It prints each invoice, each purge and each failure of its thread.
 */
public final class InvoiceStream {
    private InvoiceStream() {}

    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .groupBy((key, order) -> order.split("/")[0], Grouped.as("customers"))
                .aggregate(
                        () -> "none 0",
                        (customer, order, last) -> order + " " + (Long.parseLong(last.split(" ")[1]) + 1),
                        Materialized.as("counts"))
                .toStream()
                .peek((customer, invoice) -> System.out.println("invoice " + invoice))
                .to("invoices");
        Properties settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("state.dir", arguments[1]);
        settings.put("application.id", "billing");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        // Without a cache, Streams writes an invoice for every order.
        settings.put("statestore.cache.max.bytes", 0);
        // These only shorten the waits.
        settings.put("repartition.purge.interval.ms", 500);
        settings.put("session.timeout.ms", 4_000);
        settings.put("heartbeat.interval.ms", 500);
        KafkaStreams streams = new KafkaStreams(builder.build(), settings, new Clients(Path.of(arguments[2])));
        // By default, Streams stops for good if its input topic is missing.
        streams.setUncaughtExceptionHandler(failure -> {
            System.out.println("failed: " + failure);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.start();
    }

    private static final class Clients extends DefaultKafkaClientSupplier {
        private final Path holdFile;

        Clients(Path holdFile) {
            this.holdFile = holdFile;
        }

        @Override
        public Consumer<byte[], byte[]> getConsumer(Map<String, Object> settings) {
            return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()) {
                private boolean wasHeld;

                @Override
                public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
                    List<TopicPartition> repartition = assignment().stream()
                            .filter(partition -> partition.topic().endsWith("-repartition"))
                            .toList();
                    boolean isHeld = Files.exists(holdFile);
                    if (isHeld) {
                        pause(repartition);
                    } else if (wasHeld) {
                        resume(repartition);
                    }
                    wasHeld = isHeld;
                    return super.poll(timeout);
                }
            };
        }

        @Override
        public Admin getAdmin(Map<String, Object> settings) {
            Admin admin = super.getAdmin(settings);
            return (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, values) -> {
                        Object result = method.invoke(admin, values);
                        if (result instanceof DeleteRecordsResult purge) {
                            purge.all().whenComplete((done, failure) -> report((Map<?, ?>) values[0], failure));
                        }
                        return result;
                    });
        }

        private static void report(Map<?, ?> purged, Throwable failure) {
            for (Object records : purged.values()) {
                System.out.println(
                        failure == null
                                ? "purged below " + ((RecordsToDelete) records).beforeOffset()
                                : "cannot purge: " + failure);
            }
        }
    }
}

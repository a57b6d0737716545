import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Times whole transactions that follow each other without a pause, with Kafka's client at its default settings. Each has
 * one record of 100 bytes for each partition. Prints a line for each case and round: case, figure and value, with tabs
 * between them. Arguments: the brokers' addresses, seconds of warm-up, rounds, and milliseconds for a case in a round.
 */
public final class KafkaTransactions {
    private static final String TOPIC = "transactions";
    private static final int PARTITIONS = 10;
    private static final byte[] VALUE = new byte[100];
    private static final int WARM_UP_TURN_MS = 200;

    private enum Kind {
        PLAIN("plain write"),
        TRANSACTION("transaction"),
        WITH_OFFSETS("transaction with offsets");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private record Case(Kind kind, int partitions) {
        @Override
        public String toString() {
            return kind.text + ", " + partitions + (partitions == 1 ? " partition" : " partitions");
        }
    }

    private final KafkaProducer<byte[], byte[]> plain;
    private final KafkaProducer<byte[], byte[]> transactional;
    private final KafkaConsumer<byte[], byte[]> group;
    private long offset;

    private KafkaTransactions(String bootstrap) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        plain = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        settings.put("transactional.id", "bench");
        transactional = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        group = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", "bench"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    public static void main(String[] arguments) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(topic)).all().get();
        }
        KafkaTransactions bench = new KafkaTransactions(arguments[0]);
        try (bench.plain;
                bench.transactional;
                bench.group) {
            bench.run(Long.parseLong(arguments[1]), Integer.parseInt(arguments[2]), Long.parseLong(arguments[3]));
        }
    }

    private void run(long warmUpSeconds, int rounds, long caseMs) throws ExecutionException, InterruptedException {
        List<Case> cases = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            cases.addAll(List.of(new Case(kind, 1), new Case(kind, PARTITIONS)));
        }
        transactional.initTransactions();
        // The first transaction with offsets waits for a new internal topic, which must not use up the warm-up.
        once(cases.getLast());
        long warmNs = System.nanoTime() + warmUpSeconds * 1_000_000_000;
        while (System.nanoTime() < warmNs) {
            for (Case each : cases) {
                repeat(each, WARM_UP_TURN_MS);
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (Case each : cases) {
                List<Double> times = repeat(each, caseMs);
                double mean = times.stream().mapToDouble(time -> time).average().orElseThrow();
                System.out.printf(Locale.ROOT, "%s\tp50, ms\t%.2f%n", each, times.get(times.size() / 2));
                System.out.printf(Locale.ROOT, "%s\tmean, ms\t%.2f%n", each, mean);
            }
        }
    }

    /** Returns the times in milliseconds, sorted. */
    private List<Double> repeat(Case each, long forMs) throws ExecutionException, InterruptedException {
        // This one is not timed, as it follows another case.
        once(each);
        List<Double> times = new ArrayList<>();
        long endNs = System.nanoTime() + forMs * 1_000_000;
        do {
            long startNs = System.nanoTime();
            once(each);
            times.add((System.nanoTime() - startNs) / 1e6);
        } while (System.nanoTime() < endNs);
        times.sort(null);
        return times;
    }

    private void once(Case each) throws ExecutionException, InterruptedException {
        if (each.kind() == Kind.PLAIN) {
            write(plain, each.partitions());
            return;
        }
        transactional.beginTransaction();
        write(transactional, each.partitions());
        if (each.kind() == Kind.WITH_OFFSETS) {
            transactional.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(++offset)), group.groupMetadata());
        }
        transactional.commitTransaction();
    }

    /** It flushes, so that no time is spent lingering. */
    private static void write(KafkaProducer<byte[], byte[]> producer, int partitions)
            throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> written = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            written.add(producer.send(new ProducerRecord<>(TOPIC, partition, null, VALUE)));
        }
        producer.flush();
        for (Future<RecordMetadata> record : written) {
            record.get();
        }
    }
}

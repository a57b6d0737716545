import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes keyed records at a fixed rate to one topic after the other, while a consumer group reads them.
 *
 * <p>Arguments: the brokers' address, their process ids with commas, the directory with the counts of slow-disk.c, the rate, the seconds
 * of warm-up and of measurement, and then a {@code TOPIC:PARTITIONS} for each round. A topic is created unless it exists.
 *
 * <p>Prints a line for each round: the topic, p50 and p99 in ms, the brokers' cores, and the fsyncs a second of one broker.
 */
final class KeyedLoad {
    private static final int KEYS = 65_536;
    private static final int VALUE_BYTES = 200;
    private static final long READ_SECONDS_MAX = 180;

    /** A system's producer, consumer and admin client, all with their default settings. */
    interface Client extends AutoCloseable {
        /** Creates the topic with three replicas, unless it exists. */
        void create(String topic, int partitions) throws Exception;

        /** Sends an empty record to a partition. */
        Future<?> sendTo(String topic, int partition);

        /** Calls {@code done} with null when the record is acknowledged, or with the failure. */
        void send(String topic, byte[] key, byte[] value, Consumer<Throwable> done);

        /** Reads so many records as a group with the topic's name, and commits. */
        void read(String topic, int count);

        @Override
        void close();
    }

    private record Usage(long atNs, long cpuNs, long fsyncs) {}

    private final Client client;
    private final List<String> pids;
    private final Path counts;
    private final int rate;
    private final int warmUpCount;
    private final int count;

    private KeyedLoad(Client client, String[] arguments) {
        this.client = client;
        pids = List.of(arguments[1].split(","));
        counts = Path.of(arguments[2]);
        rate = Integer.parseInt(arguments[3]);
        warmUpCount = rate * Integer.parseInt(arguments[4]);
        count = rate * Integer.parseInt(arguments[5]);
    }

    static void run(Client client, String[] arguments) throws Exception {
        KeyedLoad load = new KeyedLoad(client, arguments);
        for (String round : List.of(arguments).subList(6, arguments.length)) {
            String[] parts = round.split(":");
            int partitions = Integer.parseInt(parts[1]);
            client.create(parts[0], partitions);
            load.awaitLeaders(parts[0], partitions);
            load.measure(parts[0], partitions);
        }
    }

    /**
     * Writes one record to each partition. If a new leader of Kafka refuses a producer's first batch and is ready for the second,
     * it refuses the first for good, as out of order.
     */
    private void awaitLeaders(String topic, int partitions) throws Exception {
        for (Future<?> sent : IntStream.range(0, partitions).mapToObj(partition -> client.sendTo(topic, partition)).toList()) {
            sent.get();
        }
    }

    private void measure(String topic, int partitions) throws Exception {
        CompletableFuture<Void> read = CompletableFuture.runAsync(
                () -> client.read(topic, partitions + warmUpCount + count), task -> Thread.ofPlatform().daemon().start(task));
        PacedWrites.Writer writer = (number, value, done) ->
                client.send(topic, ("key" + number % KEYS).getBytes(StandardCharsets.UTF_8), value, done);
        PacedWrites writes = new PacedWrites(warmUpCount, count, rate, VALUE_BYTES);
        writes.warmUp(writer, Integer.MAX_VALUE);
        Usage before = usage();
        PacedWrites.Outcome outcome = writes.measure(writer, Integer.MAX_VALUE);
        Usage after = usage();
        read.get(READ_SECONDS_MAX, TimeUnit.SECONDS);

        double ns = after.atNs() - before.atNs();
        System.out.printf(Locale.ROOT, "%s %.1f %.1f %.2f %.0f%n", topic, outcome.percentileMs(0.5), outcome.percentileMs(0.99),
                (after.cpuNs() - before.cpuNs()) / ns, (after.fsyncs() - before.fsyncs()) * 1e9 / ns / pids.size());
    }

    private Usage usage() throws IOException {
        long cpuNs = 0;
        long fsyncs = 0;
        for (String pid : pids) {
            cpuNs += ProcessHandle.of(Long.parseLong(pid)).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos();
            fsyncs += ByteBuffer.wrap(Files.readAllBytes(counts.resolve(pid))).order(ByteOrder.nativeOrder()).getLong();
        }
        return new Usage(System.nanoTime(), cpuNs, fsyncs);
    }
}

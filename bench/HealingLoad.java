import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Writes keyed records at a fixed rate, kills a broker, and writes on until the cluster has healed. The time from the kill to the
 * first move is not measured, as that is a failover.
 *
 * <p>Arguments: the brokers' address, the id and the process of the broker to kill, the rate, and the seconds of warm-up and of
 * measurement before the kill.
 *
 * <p>Prints p50 and p99 in ms before the kill, the same from the first move until every partition is whole, and the seconds of that.
 */
final class HealingLoad {
    private static final String TOPIC = "keyed";
    private static final int PARTITIONS = 12;
    private static final int KEYS = 65_536;
    private static final int VALUE_BYTES = 200;
    private static final int PHASE_SECONDS_MAX = 600;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Admin admin;
    private final PacedWrites.Writer writer;
    private final int rate;

    private HealingLoad(Admin admin, Producer producer, int rate) {
        this.admin = admin;
        this.rate = rate;
        writer = (number, value, done) -> producer.send(
                        ProducerRecord.of(TOPIC, ("key" + number % KEYS).getBytes(StandardCharsets.UTF_8), value))
                .whenComplete((written, failure) -> done.accept(failure));
    }

    public static void main(String[] arguments) throws Exception {
        int dead = Integer.parseInt(arguments[1]);
        ProcessHandle process = ProcessHandle.of(Long.parseLong(arguments[2])).orElseThrow();
        try (Lograft cluster = Lograft.connect(arguments[0]);
                Producer producer = cluster.producer()) {
            cluster.admin().createTopicIfAbsent(NewTopic.of(TOPIC).withPartitions(PARTITIONS).withReplication(3));
            HealingLoad load = new HealingLoad(cluster.admin(), producer, Integer.parseInt(arguments[3]));
            load.writeFor(Integer.parseInt(arguments[4]));
            PacedWrites.Outcome usual = load.writeFor(Integer.parseInt(arguments[5]));

            process.destroyForcibly();
            load.writeUntil("a move begins", all -> all.stream().anyMatch(partition -> partition.reassignment().isPresent()));
            PacedWrites.Outcome healing = load.writeUntil("every partition is whole", all -> all.stream()
                    .allMatch(partition -> !partition.replicas().contains(dead) && partition.isr().size() == 3));

            System.out.printf(Locale.ROOT, "%.1f %.1f %.1f %.1f %.1f%n", usual.percentileMs(0.5), usual.percentileMs(0.99),
                    healing.percentileMs(0.5), healing.percentileMs(0.99), healing.seconds());
        }
    }

    /** It watches the partitions too, so that the brokers have the same work in every phase. */
    private PacedWrites.Outcome writeFor(int seconds) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return writeUntil("the time is over", all -> System.nanoTime() - endNs >= 0);
    }

    private PacedWrites.Outcome writeUntil(String what, Predicate<List<TopicDescription.Partition>> condition) throws Exception {
        CompletableFuture<Void> reached = CompletableFuture.runAsync(() -> {
            do {
                LockSupport.parkNanos(LOOK_NS);
            } while (!condition.test(partitions()));
        }, task -> Thread.ofPlatform().daemon().start(task));
        PacedWrites.Outcome outcome = new PacedWrites(0, rate * PHASE_SECONDS_MAX, rate, VALUE_BYTES)
                .measureUntil(reached::isDone, writer, Integer.MAX_VALUE);
        if (!reached.isDone()) {
            throw new IllegalStateException("after " + PHASE_SECONDS_MAX + " s it is not true that " + what + ": " + admin.balance().status());
        }
        reached.get();
        return outcome;
    }

    private List<TopicDescription.Partition> partitions() {
        return admin.describeTopics(List.of()).stream().flatMap(topic -> topic.partitions().stream()).toList();
    }
}

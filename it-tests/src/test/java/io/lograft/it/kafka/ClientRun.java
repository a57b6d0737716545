package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.GroupProtocol;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.kafka.ExampleProcess.Place;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * An example at work on a topic of its own, with a member of ours in its group. What both read is collected by place, and
 * compared with the log at the end. For one thread, beside which the member has its own.
 */
final class ClientRun implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final ExampleClient client;
    private final int count;
    private final Lograft cluster;
    private final Thread member;
    private final Map<Place, String> readByMember = new ConcurrentHashMap<>();
    private ExampleProcess example;
    private volatile boolean hasJoined;
    private volatile boolean isClosed;
    private volatile RuntimeException failure;
    private Map<Integer, Long> endsAtFault = Map.of();

    private ClientRun(ExampleClient client, int count, Lograft cluster) {
        this.client = client;
        this.count = count;
        this.cluster = cluster;
        this.member = new Thread(this::read, "beside-" + client);
    }

    /** Creates the topic, and starts the client and the member beside it. */
    static ClientRun start(ExampleClient client, int count, Lograft cluster, String kafkaAddress, Path directory)
            throws IOException {
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of(client.name()).withPartitions(6).withReplication(3));
        ClientRun run = new ClientRun(client, count, cluster);
        run.member.start();
        try {
            // The first member leads the group, and an old Sarama cannot read the subscriptions of newer clients.
            Eventually.holds(Operator.WAIT, () -> "the member beside " + client + " has joined", () -> run.hasJoined);
            run.example = ExampleProcess.start(client, count, kafkaAddress, directory.resolve(client.name()));
        } finally {
            run.isClosed = run.example == null;
        }
        return run;
    }

    ExampleClient client() {
        return client;
    }

    private void read() {
        ConsumerOptions options = ConsumerOptions.builder()
                .groupProtocol(GroupProtocol.CLASSIC)
                .assignors(List.of(client.assignor()))
                .offsetReset(OffsetReset.EARLIEST)
                .build();
        try (Consumer consumer = cluster.consumer(client.name() + "-readers", options)) {
            consumer.subscribe(client.name());
            while (!isClosed) {
                consumer.poll(POLL).forEach(record -> readByMember.put(place(record), text(record)));
                hasJoined = !consumer.assignment().isEmpty();
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private static Place place(ConsumerRecord record) {
        return new Place(record.partition(), record.offset());
    }

    private static String text(ConsumerRecord record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }

    /** True once the client writes, and both read. */
    boolean isShared() {
        assertThat(example.process().isAlive() && failure == null)
                .as("%s; it said%n%s", this, example.errors())
                .isTrue();
        return !readByMember.isEmpty() && !example.read().isEmpty();
    }

    /** Notes how far the log is now, that is, when a broker is killed. */
    void beforeFault() {
        endsAtFault = CommittedEnds.of(cluster, client.name());
        assertThat(endsAtFault.values().stream().mapToLong(Long::longValue).sum())
                .as("records of %s before the fault, which must come while it writes", client)
                .isLessThan(count);
    }

    boolean hasEnded() {
        return !example.process().isAlive();
    }

    /** True once the group has read all that is in the log. */
    boolean hasReadAll() {
        return CommittedEnds.total(cluster, client.name()) == readByGroup().size();
    }

    /** Fails unless every record is in the log, once and in order if the client can do that, and was read by the group. */
    void assertNothingLost() {
        assertThat(example.process().exitValue())
                .as("exit status; it said%n%s", example.errors())
                .isZero();
        List<String> numbers =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        assertThat(example.lines("wrote "))
                .as("acknowledged; it said%n%s", example.errors())
                .containsExactlyInAnyOrderElementsOf(numbers);
        Map<Place, String> log = log();
        if (client.isIdempotent()) {
            assertThat(log.values()).as("in the log").containsExactlyInAnyOrderElementsOf(numbers);
            assertInOrder(log);
        } else {
            assertThat(log.values()).as("in the log").containsAll(numbers);
        }
        assertThat(readByGroup()).as("read by the group").isEqualTo(log);
        assertThat(readByMember.size())
                .as("read by the member, which goes on at commits of the client")
                .isLessThan(count);
        assertThat(example.read().keySet())
                .as("read by the client after the fault")
                .anyMatch(place -> place.offset() >= endsAtFault.get(place.partition()));
    }

    private static void assertInOrder(Map<Place, String> log) {
        Map<Integer, Integer> lastOfPartition = new HashMap<>();
        log.forEach((place, value) -> {
            int number = Integer.parseInt(value);
            Integer last = lastOfPartition.put(place.partition(), number);
            assertThat(last == null || last < number)
                    .as("%s at %s comes after %s", value, place, last)
                    .isTrue();
        });
    }

    private Map<Place, String> log() {
        Map<Place, String> log = new TreeMap<>(
                java.util.Comparator.comparingInt(Place::partition).thenComparingLong(Place::offset));
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(consumer.partitionsOf(client.name()));
            long end = CommittedEnds.total(cluster, client.name());
            while (log.size() < end) {
                consumer.poll(POLL).forEach(record -> log.put(place(record), text(record)));
            }
        }
        return log;
    }

    private Map<Place, String> readByGroup() {
        Map<Place, String> all = new HashMap<>(readByMember);
        all.putAll(example.read());
        return all;
    }

    @Override
    public String toString() {
        return client
                + (example.process().isAlive()
                        ? " runs"
                        : " has ended with " + example.process().exitValue()) + ", has read "
                + example.read().size() + ", the member beside it "
                + (failure == null ? readByMember.size() : "failed: " + failure);
    }

    @Override
    public void close() {
        example.close();
        isClosed = true;
        try {
            member.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

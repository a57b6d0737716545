package io.lograft.it.schema;

import static io.lograft.it.schema.RegistryCalls.encoded;
import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * Registers one schema after the other, at each broker in turn, and later mostly those that it has. Each is used at once for a record in a topic with
 * validation, and a record that does not fit it must be refused. The order of its life: {@link #start}, the faults,
 * {@link #finish}, {@link #close}. The methods are for one thread.
 */
public final class SchemaLoad implements AutoCloseable {
    private static final String TOPIC = "validated";
    private static final String SUBJECT = TOPIC + "-value";
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Brokers keep each schema in their heap, so only every twentieth is new after so many. A leak would else be hidden. */
    private static final int ALL_NEW_MAX = 300;

    private static final int ONE_NEW_IN = 20;
    /** Faults are shorter, so no record may fail. */
    private static final Duration DELIVERY_MAX = Duration.ofMinutes(10);

    private final Lograft cluster;
    private final Producer producer;

    /** The acknowledged id of each schema, whose label is its index here. */
    private final List<Integer> ids = new CopyOnWriteArrayList<>();

    /** The id in each record that was written. */
    private final List<Integer> used = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Void> writing;
    private volatile boolean isEnding;

    private SchemaLoad(Lograft cluster, List<RegistryCalls> registries) {
        this.cluster = cluster;
        this.producer = cluster.producer(ProducerOptions.builder()
                .deliveryTimeout(DELIVERY_MAX)
                .blockTimeout(DELIVERY_MAX)
                .build());
        this.writing = CompletableFuture.runAsync(
                () -> write(registries), Thread.ofPlatform().name("schema-load").daemon()::start);
    }

    /** Creates the topic, and starts to register and to write. */
    public static SchemaLoad start(Lograft cluster, List<RegistryCalls> registries) {
        ReplicatedTopics.create(
                cluster.admin(),
                NewTopic.of(TOPIC)
                        .withPartitions(1)
                        .withReplication(3)
                        .withConfig("value.schema.validation", "payload"));
        return new SchemaLoad(cluster, registries);
    }

    private void write(List<RegistryCalls> registries) {
        for (int turn = 0; !isEnding; turn++) {
            int label = nextLabel();
            register(registries.get(turn % registries.size()), label).ifPresent(id -> {
                if (label == ids.size()) {
                    ids.add(id);
                }
                assertThat(id).as("the id of schema %d", label).isEqualTo(ids.get(label));
                use(id);
                used.add(id);
            });
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private int nextLabel() {
        return count() < ALL_NEW_MAX || count() % ONE_NEW_IN == 0 ? ids.size() : count() % ids.size();
    }

    /** Empty if the broker is down, or if the registry has no leader. */
    private static OptionalInt register(RegistryCalls registry, int label) {
        try {
            RegistryCalls.Reply reply = registry.register(SUBJECT, labelled(label));
            return reply.status() >= 500 ? OptionalInt.empty() : OptionalInt.of(reply.id());
        } catch (IOException brokerIsDown) {
            return OptionalInt.empty();
        }
    }

    private void use(int id) {
        byte[] value = valueOf(id);
        producer.send(ProducerRecord.of(TOPIC, value)).join();
        byte[] cutOff = Arrays.copyOf(value, value.length - 1);
        assertThatThrownBy(() -> producer.send(ProducerRecord.of(TOPIC, cutOff)).join())
                .as("a record that does not fit schema %d", id)
                .hasMessageContaining("INVALID_REQUEST");
    }

    private static byte[] valueOf(int id) {
        return encoded(id, "with schema " + id);
    }

    /** How often a schema was registered and used. */
    public int count() {
        return used.size();
    }

    /** Returns once another schema is registered and used. */
    public void awaitProgress(Duration timeout) {
        int before = count();
        Eventually.holds(timeout, "another schema is registered and used", () -> count() > before || writing.isDone());
        if (writing.isDone()) {
            writing.join();
        }
    }

    /** Ends the writing, and fails unless these registries and the topic have what was acknowledged. Returns a summary. */
    public String finish(List<RegistryCalls> registries, Duration timeout) throws IOException {
        isEnding = true;
        Eventually.holds(timeout, "the last schema is registered and used", writing::isDone);
        writing.join();
        assertThat(ids).doesNotHaveDuplicates();
        for (int label = 0; label < ids.size(); label++) {
            int id = ids.get(label);
            for (RegistryCalls registry : registries) {
                assertThat(registry.read("/schemas/ids/" + id).schema())
                        .as("schema %d at %s", id, registry.url())
                        .isEqualTo(labelled(label));
            }
            assertThat(registries.getFirst().register(SUBJECT, labelled(label)).id())
                    .as("the id of schema %d when it is registered again", id)
                    .isEqualTo(id);
        }
        assertThat(values(timeout))
                .as("the values in %s", TOPIC)
                .containsExactlyElementsOf(
                        used.stream().map(SchemaLoad::valueOf).toList());
        return "%d schemas have kept their ids. With them, %d records are stored and as many were refused"
                .formatted(ids.size(), used.size());
    }

    private List<byte[]> values(Duration timeout) {
        long count = CommittedEnds.total(cluster, TOPIC);
        List<byte[]> values = new ArrayList<>();
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(consumer.partitionsOf(TOPIC));
            consumer.seekToBeginning();
            Eventually.holds(timeout, "all " + count + " validated records are read", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }

    @Override
    public void close() {
        isEnding = true;
        producer.close(Duration.ZERO);
    }
}

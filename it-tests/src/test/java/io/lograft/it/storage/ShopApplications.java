package io.lograft.it.storage;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.kafka.KilledProgram;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * One run of a shop's applications on one cluster. Both read the topic orders: {@code InvoiceStream} writes invoices
 * with Kafka Streams, and the workers of a queue write mails. A test can hold both back, so that they have a backlog.
 */
final class ShopApplications implements AutoCloseable {
    static final String GROUP = "billing";
    static final String QUEUE = "mailer";
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final TopicPartition INVOICES = new TopicPartition("invoices", 0);
    static final TopicPartition MAILS = new TopicPartition("mails", 0);
    static final TopicPartition REPARTITION = new TopicPartition("billing-customers-repartition", 0);

    private static final Path SOURCE = Shell.ROOT.resolve("it-tests/src/test/applications/InvoiceStream.java");
    private static final Pattern PURGED = Pattern.compile("purged below (\\d+)");

    private final Path holdFile;
    private final Path output;
    private final Lograft cluster;
    private final Producer producer;
    private final QueueConsumer workers;
    private final KilledProgram streams;
    private final CompletableFuture<Void> working;
    private final Set<String> mailed = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** Whether the applications begin with their work, or wait for {@link #release}. */
    enum Start {
        WORKING,
        HELD
    }

    /** Starts the applications without any local state. */
    ShopApplications(ClusterProcesses brokers, Path root, Start start) throws IOException {
        Path directory = Files.createTempDirectory(root, "applications");
        holdFile = directory.resolve("hold");
        output = directory.resolve("printed");
        if (start == Start.HELD) {
            hold();
        }
        cluster = Lograft.connect(brokers.bootstrap());
        producer = cluster.producer();
        workers = cluster.queue(QUEUE).subscribe(ORDERS.topic());
        streams = new KilledProgram(
                output,
                directory,
                ExampleClients.java(SOURCE.toString()),
                brokers.kafkaBootstrap(),
                directory.resolve("state").toString(),
                holdFile.toString());
        working = CompletableFuture.runAsync(this::work, Thread.ofPlatform().daemon()::start);
    }

    private void work() {
        workers.process(4, delivery -> {
            released.get();
            String order = delivery.record().valueText();
            producer.send(ProducerRecord.of(MAILS.topic(), order)).get();
            mailed.add(order);
        });
    }

    /** From now on, Streams only fills its repartition topic, and the workers finish no further order. */
    void hold() throws IOException {
        Files.createFile(holdFile);
        released = new CompletableFuture<>();
    }

    void release() throws IOException {
        Files.delete(holdFile);
        released.complete(null);
    }

    /** Waits until Streams has committed all orders to its repartition topic. */
    void awaitRepartitioned() {
        long end = endOf(ORDERS);
        Eventually.holds(
                Operator.WAIT,
                () -> "Streams has read the orders below " + end + "; " + this,
                () -> cluster.admin().groups().committed(GROUP).getOrDefault(ORDERS, 0L) >= end);
    }

    /** Waits until these orders are finished, and Streams has purged them from its repartition topic. */
    void awaitFinishedAndPurged(List<String> orders) {
        awaitRepartitioned();
        // The last offset may be a transaction's marker.
        long end = endOf(REPARTITION) - 1;
        Eventually.holds(
                Operator.WAIT,
                () -> "Streams has purged below " + end + "; " + this,
                () -> PURGED.matcher(Files.readString(output))
                        .results()
                        .anyMatch(purge -> Long.parseLong(purge.group(1)) >= end));
        Eventually.holds(Operator.WAIT, () -> "all mails are sent; " + this, () -> mailed.containsAll(orders));
    }

    void awaitPrinted(String text) {
        Eventually.holds(
                Operator.WAIT,
                () -> "Streams prints '" + text + "'; " + this,
                () -> Files.readString(output).contains(text));
    }

    private long endOf(TopicPartition partition) {
        return cluster.admin().endOffsets(List.of(partition)).get(partition);
    }

    @Override
    public String toString() {
        return "the workers " + (working.isCompletedExceptionally() ? "failed with " + working.exceptionNow() : "run")
                + ", and Streams said\n" + streams.tail();
    }

    /** Kills Streams, and interrupts the workers. */
    @Override
    public void close() {
        try (Lograft _ = cluster) {
            streams.close();
            workers.close(Duration.ZERO);
        }
    }
}

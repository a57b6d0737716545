package io.lograft.it.storage;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.ExactlyOnceStage;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;

/** Three kinds of stages that copy the orders. They have a process of their own, so that they can die with their cluster. */
final class CopyingClients implements AutoCloseable {
    /** Each is the name of a group or queue, and of the topic that it writes. */
    static final List<String> STAGES = List.of("plain", "exact", "work");

    private static final Duration POLL = Duration.ofMillis(200);

    /** Whether a producer runs too. */
    enum NewOrders {
        WRITTEN,
        NONE
    }

    private final Process process;
    private final Path output;

    CopyingClients(String bootstrap, NewOrders orders, Path output) throws IOException {
        this.output = output;
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ClusterProcesses.todaysClassPath(),
                        CopyingClients.class.getName(),
                        bootstrap,
                        orders.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    String output() {
        return Assertions.contentOf(output.toFile());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Runs until the test closes it, or ends. */
    public static void main(String[] args) throws IOException {
        Lograft cluster = Lograft.connect(args[0]);
        Thread.Builder threads = Thread.ofPlatform();
        threads.start(() -> copyPlainly(cluster));
        threads.start(() -> copyInTransactions(cluster));
        threads.start(() -> copyAsWorker(cluster));
        if (NewOrders.valueOf(args[1]) == NewOrders.WRITTEN) {
            threads.start(() -> writeOrders(cluster));
        }
        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }

    private static void writeOrders(Lograft cluster) {
        Producer producer = cluster.producer();
        for (int from = 0; ; from += 4) {
            write(producer, "orders", IntStream.range(from, from + 4).mapToObj(Integer::toString));
        }
    }

    private static void write(Producer producer, String topic, Stream<String> values) {
        values.map(value -> producer.send(ProducerRecord.of(topic, value, value)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static Consumer consumer(Lograft cluster, String group) {
        return cluster.consumer(
                group,
                ConsumerOptions.builder()
                        .autoCommit(Duration.ZERO)
                        .offsetReset(OffsetReset.EARLIEST)
                        .build());
    }

    private static void copyPlainly(Lograft cluster) {
        Producer producer = cluster.producer();
        Consumer consumer = consumer(cluster, "plain");
        consumer.subscribe(List.of("orders"));
        while (true) {
            List<ConsumerRecord> orders = consumer.poll(POLL);
            if (!orders.isEmpty()) {
                write(producer, "plain", orders.stream().map(ConsumerRecord::valueText));
                consumer.commit();
            }
        }
    }

    private static void copyInTransactions(Lograft cluster) {
        new ExactlyOnceStage(consumer(cluster, "exact"), cluster.transactionalProducer("exact"))
                .run(List.of("orders"), order -> List.of(ProducerRecord.of("exact", order.valueText())));
    }

    private static void copyAsWorker(Lograft cluster) {
        Producer producer = cluster.producer();
        QueueConsumer worker = cluster.queue("work").subscribe("orders");
        while (true) {
            List<Delivery> orders = worker.receive(POLL);
            write(producer, "work", orders.stream().map(order -> order.record().valueText()));
            orders.forEach(order -> {
                var unused = order.ack();
            });
        }
    }
}

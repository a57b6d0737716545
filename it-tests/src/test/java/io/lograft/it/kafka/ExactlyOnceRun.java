package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Feeds an application numbered input, kills a broker and then the application, each inside a transaction, and compares the
 * committed output with the input. For the Nth input of a key, the application has to write that key and N. For one thread.
 */
final class ExactlyOnceRun {
    private static final int KEYS = 10;
    private static final int KILLS_MAX = 3;
    private static final Duration STALL_MAX = Duration.ofMinutes(3);

    /** Gives the application the Nth input of a key. */
    interface Input {
        void write(String key, int number) throws IOException;
    }

    private final ClusterProcesses brokers;
    private final Admin admin;
    private final KilledProgram application;
    private final Input input;
    private final OutputTopic output;
    private final List<String> expected = new ArrayList<>();

    ExactlyOnceRun(ClusterProcesses brokers, Admin admin, KilledProgram application, Input input, OutputTopic output) {
        this.brokers = brokers;
        this.admin = admin;
        this.application = application;
        this.input = input;
        this.output = output;
    }

    /** {@code step}: how many records the application has to commit before and after each kill. */
    void run(int step) throws IOException {
        awaitProgress(step, "after the start");

        int coordinator = freezeInTransaction(step);
        brokers.kill(List.of(coordinator));
        application.thaw();
        awaitProgress(step, "without broker " + coordinator);

        // Flink commits a transaction after the restart if its checkpoint was complete, so a kill may abort nothing.
        long abortedBefore = output.abortedCount();
        for (int kills = 0; kills < KILLS_MAX && output.abortedCount() == abortedBefore; kills++) {
            freezeInTransaction(step);
            application.killAndRestart();
            if (!brokers.isAlive(coordinator)) {
                brokers.restart(List.of(coordinator));
            }
            awaitProgress(step, "after the application's restart");
        }
        assertThat(output.abortedCount())
                .as("aborted records, which would be duplicates without transactions")
                .isGreaterThan(abortedBefore);

        await("all input is processed and no transaction is open", () -> {
            output.poll();
            return output.committed().size() >= expected.size() && output.isReadToEnd();
        });
        assertExact();
        System.out.printf(
                "%s: %d records committed, %d aborted%n",
                output.partitions().getFirst().topic(), expected.size(), output.abortedCount());
    }

    /** Waits for the output of input that is written from now on, because older output may come from before the kill. */
    private void awaitProgress(int step, String when) {
        int goal = expected.size() + step;
        while (output.committed().size() < goal) {
            int before = output.committed().size();
            await("more output is committed " + when, () -> {
                feed(step / 2);
                return output.committed().size() > before;
            });
        }
    }

    /** The input stays only a little ahead of the committed output, so a slow machine gets no more records than a fast one. */
    private void feed(int backlogMax) throws IOException {
        output.poll();
        if (expected.size() - output.committed().size() < backlogMax) {
            int number = expected.size() / KEYS + 1;
            for (int key = 0; key < KEYS; key++) {
                input.write("key-" + key, number);
                expected.add("key-" + key + " " + number);
            }
        }
    }

    /** Freezes the application while a transaction with records in the output is open, and returns its coordinator. */
    private int freezeInTransaction(int step) {
        AtomicInteger coordinator = new AtomicInteger();
        await("the application is frozen inside a transaction", () -> {
            application.thaw();
            feed(step / 2);
            application.freeze();
            Optional<String> open = openTransaction();
            // A commit may have been on its way at the first look.
            if (open.isEmpty() || !open.equals(openTransaction())) {
                application.thaw();
                return false;
            }
            coordinator.set(admin.describeTransactions(List.of(open.get()))
                    .description(open.get())
                    .get()
                    .coordinatorId());
            return true;
        });
        return coordinator.get();
    }

    private Optional<String> openTransaction() throws ExecutionException, InterruptedException {
        Set<Long> producers = admin.describeProducers(output.partitions()).all().get().values().stream()
                .flatMap(partition -> partition.activeProducers().stream())
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .map(producer -> producer.producerId())
                .collect(Collectors.toSet());
        if (producers.isEmpty()) {
            return Optional.empty();
        }
        ListTransactionsOptions ongoing = new ListTransactionsOptions()
                .filterProducerIds(producers)
                .filterStates(Set.of(TransactionState.ONGOING));
        return admin.listTransactions(ongoing).all().get().stream()
                .map(TransactionListing::transactionalId)
                .min(String::compareTo);
    }

    private void await(String what, Callable<Boolean> condition) {
        Eventually.holds(
                STALL_MAX,
                () -> "%s (%d written, %d committed); the application said%n%s"
                        .formatted(what, expected.size(), output.committed().size(), application.tail()),
                () -> {
                    application.assertAlive();
                    return condition.call();
                });
    }

    private void assertExact() {
        assertThat(output.committed().stream().map(ExactlyOnceRun::keyAndNumber))
                .containsExactlyInAnyOrderElementsOf(expected);
        Map<String, List<Integer>> numbers = new HashMap<>();
        for (ConsumerRecord<String, String> record : output.committed()) {
            String[] fields = keyAndNumber(record).split(" ", 2);
            numbers.computeIfAbsent(fields[0] + " in partition " + record.partition(), none -> new ArrayList<>())
                    .add(Integer.parseInt(fields[1]));
        }
        numbers.forEach((where, inOrder) -> assertThat(inOrder).as(where).isSorted());
    }

    /** The lines of a file have no key, so their value has both. */
    private static String keyAndNumber(ConsumerRecord<String, String> record) {
        return record.key() == null ? record.value() : record.key() + " " + record.value();
    }
}

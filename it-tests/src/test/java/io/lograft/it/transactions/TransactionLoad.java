package io.lograft.it.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.UnservedClientCheck;
import io.lograft.it.transactions.Attempt.Result;
import io.lograft.it.transactions.Attempt.Write;
import io.lograft.it.transactions.ClientLibraries.Client;
import io.lograft.it.transactions.TransactionWorker.Surroundings;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.slf4j.LoggerFactory;

/**
 * Transactions by each client library, on {@link TestTopic} and a compacted topic. Call {@link #start}, inject faults, and
 * then call {@link #finish} and {@link #close}. For one thread.
 */
public final class TransactionLoad implements AutoCloseable {
    private static final int COMMITS_AFTER_FAULT = 4;
    private static final int ANOMALIES_SHOWN = 20;

    private final Lograft cluster;
    private final Path directory;
    private final Admin kafkaAdmin;
    private final PrintStream journal;
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final List<TransactionWorker> workers = new ArrayList<>();
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private Optional<UnservedClientCheck> unserved = Optional.empty();
    private volatile Throwable unnamedWait;

    /** The clients' logs and the journal of all transactions go into {@code directory}. */
    public TransactionLoad(Lograft cluster, Map<String, Object> kafkaSettings, Path directory) throws IOException {
        // Each attempt that a fault makes fail would be a warning.
        ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.ERROR);
        this.cluster = cluster;
        this.journal = new PrintStream(directory.resolve("journal.txt").toFile(), UTF_8);
        this.kafkaAdmin = Admin.create(kafkaSettings);
        this.directory = directory;
    }

    /** Creates the topics, and starts the clients. Each pauses for up to {@code pauseMax} after every second transaction. */
    public void start(long seed, List<Client> clients, Duration pauseMax) {
        TestTopic.create(cluster);
        ReplicatedTopics.create(
                cluster.admin(),
                NewTopic.of(TransactionPlan.COMPACTED_TOPIC)
                        .withPartitions(TransactionPlan.COMPACTED_PARTITIONS)
                        .withReplication(3)
                        .withConfig("cleanup.policy", "compact")
                        .withConfig("segment.bytes", "4096")
                        .withConfig("min.cleanable.dirty.ratio", "0.1")
                        // Markers are removed within the time of a fault.
                        .withConfig("delete.retention.ms", "3000"));
        Surroundings surroundings = new Surroundings(recorder, this::fence, journal, directory, pauseMax);
        for (Client client : clients) {
            TransactionWorker worker = new TransactionWorker(client, surroundings, seed);
            workers.add(worker);
            launch(worker, worker::run);
        }
        unserved = Optional.of(
                UnservedClientCheck.start(cluster, TestTopic.NAME, this::waits, failure -> unnamedWait = failure));
    }

    private List<UnservedClientCheck.Wait> waits() {
        return workers.stream().flatMap(worker -> worker.waiting().stream()).toList();
    }

    private void launch(TransactionWorker worker, Runnable task) {
        tasks.add(CompletableFuture.runAsync(
                task, Thread.ofPlatform().name(worker.name()).daemon()::start));
    }

    /** Takes over a transactional id, as Kafka Connect does. */
    private boolean fence(String id) {
        try {
            kafkaAdmin
                    .fenceProducers(List.of(id))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            return true;
        } catch (CompletionException e) {
            note("fencing " + id + " failed: " + e.getCause());
            return false;
        }
    }

    /** Adds a line to the journal. */
    public void note(String text) {
        journal.println(Instant.now() + " " + text);
    }

    /** Returns once each client has committed a few more transactions. */
    public void awaitCommits(Duration timeout) {
        Map<String, Integer> before = commitCounts();
        await(
                timeout,
                "every client commits again, after " + before,
                worker -> worker.commitCount() >= before.get(worker.name()) + COMMITS_AFTER_FAULT);
    }

    public Map<String, Integer> commitCounts() {
        return workers.stream().collect(Collectors.toMap(TransactionWorker::name, TransactionWorker::commitCount));
    }

    private void await(Duration timeout, String what, Predicate<TransactionWorker> condition) {
        Eventually.holds(timeout, () -> what + "; commits: " + commitCounts(), () -> {
            checkWorkers();
            return workers.stream().allMatch(condition);
        });
    }

    private void checkWorkers() {
        if (unnamedWait != null) {
            throw new AssertionError("the check of waiting clients failed: " + unnamedWait, unnamedWait);
        }
        for (CompletableFuture<Void> task : tasks) {
            if (task.isCompletedExceptionally()) {
                throw new AssertionError("a worker failed: " + task.exceptionNow(), task.exceptionNow());
            }
        }
    }

    private void awaitTasks(Duration timeout, String what) {
        await(timeout, what, _ -> tasks.stream().allMatch(CompletableFuture::isDone));
        checkWorkers();
    }

    /**
     * Ends the transactions, has every client read everything, and fails on any anomaly. The cluster must be healthy.
     * Returns a summary.
     */
    public String finish(int commitsMin, Duration timeout) {
        await(
                timeout,
                "every client is fenced and killed",
                worker -> worker.attemptCount() > TransactionPlan.FIRST_ROUND);
        workers.forEach(TransactionWorker::stop);
        awaitTasks(timeout, "the last transactions end");
        Map<TopicPartition, Long> ends = writeLastRecords(timeout);
        workers.forEach(worker -> launch(worker, () -> worker.readToEnd(ends)));
        awaitTasks(timeout.multipliedBy(2), "the clients read to the end");

        History history = recorder.history(ends, Set.of(TransactionPlan.COMPACTED_TOPIC));
        List<Anomaly> anomalies = HistoryChecker.check(
                history, workers.stream().collect(Collectors.toMap(TransactionWorker::name, _ -> commitsMin)));
        anomalies.forEach(anomaly -> note(anomaly.toString()));
        String summary = summary(history);
        assertThat(anomalies.stream().limit(ANOMALIES_SHOWN))
                .as("%d anomalies; see %s%n%s", anomalies.size(), directory, summary)
                .isEmpty();
        return summary;
    }

    /** A reader gets these plain records only after every transaction before them has ended. */
    private Map<TopicPartition, Long> writeLastRecords(Duration timeout) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (Producer producer = cluster.producer()) {
            for (TopicPartition partition : TransactionPlan.PARTITIONS) {
                Write write = new Write(partition, "end", recorder.next());
                recorder.add(new Attempt(
                        "end", ends.size(), List.of(write), List.of(), Map.of(), 0, false, Result.COMMITTED));
                ProducerRecord record = ProducerRecord.of(partition.topic(), write.key(), Long.toString(write.value()));
                ends.put(
                        partition,
                        producer.send(record.withPartition(partition.partition()))
                                .orTimeout(timeout.toSeconds(), TimeUnit.SECONDS)
                                .join()
                                .offset());
            }
        }
        return ends;
    }

    private String summary(History history) {
        StringBuilder text = new StringBuilder();
        for (TransactionWorker worker : workers) {
            List<Attempt> own = history.attempts().stream()
                    .filter(attempt -> attempt.client().equals(worker.name()))
                    .toList();
            text.append("%s: %d committed, %d aborted, %d unknown; %d with offsets, %d fenced%n"
                    .formatted(
                            worker.name(),
                            count(own, attempt -> attempt.result() == Result.COMMITTED),
                            count(own, attempt -> attempt.result() == Result.ABORTED),
                            count(own, attempt -> attempt.result() == Result.UNKNOWN),
                            count(own, attempt -> !attempt.offsets().isEmpty()),
                            count(own, Attempt::isFenced)));
        }
        for (History.Reading reading : history.readings()) {
            text.append("%s read %d records, %d of them in the compacted topic%n"
                    .formatted(
                            reading.reader(),
                            reading.records().size(),
                            count(
                                    reading.records(),
                                    record -> history.compactedTopics()
                                            .contains(record.partition().topic()))));
        }
        return text.toString();
    }

    private static <T> long count(List<T> items, Predicate<T> condition) {
        return items.stream().filter(condition).count();
    }

    @Override
    public void close() {
        unserved.ifPresent(UnservedClientCheck::close);
        workers.forEach(TransactionWorker::close);
        kafkaAdmin.close(Duration.ZERO);
        journal.close();
    }
}

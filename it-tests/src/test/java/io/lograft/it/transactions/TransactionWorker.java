package io.lograft.it.transactions;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.load.UnservedClientCheck;
import io.lograft.it.transactions.Attempt.Result;
import io.lograft.it.transactions.Attempt.Write;
import io.lograft.it.transactions.ClientLibraries.Client;
import io.lograft.it.transactions.ClientProcess.Answer;
import io.lograft.it.transactions.History.FetchedOffsets;
import io.lograft.it.transactions.TransactionPlan.Ending;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Runs one transaction after the other in a client's process, and records each with its result. After an error it does
 * what an application would do: it aborts, and if that fails too, it creates a new producer. One thread runs it; others
 * may count, stop and close it.
 */
final class TransactionWorker implements AutoCloseable {
    private static final int TRANSACTION_TIMEOUT_MS = 10_000;
    private static final Duration ANSWER_MAX = Duration.ofMinutes(2);
    private static final Duration KILL_DELAY_MAX = Duration.ofMillis(20);

    /** The commands that need the cluster, and wait for no other client's transaction. */
    private static final Set<String> CLUSTER_COMMANDS = Set.of("init", "flush", "offsets", "commit");

    /**
     * What all workers share.
     *
     * @param fence takes over a transactional id, and says whether that surely succeeded
     * @param journal gets a line for each transaction and each error
     * @param pauseMax between two transactions of a worker
     */
    record Surroundings(
            HistoryRecorder recorder,
            Predicate<String> fence,
            PrintStream journal,
            Path directory,
            Duration pauseMax) {}

    private final Client client;
    private final Surroundings surroundings;
    private final HistoryRecorder recorder;
    private final Random random;
    private final ClientReader reader;
    private final AtomicInteger attemptCount = new AtomicInteger();
    private final AtomicInteger commitCount = new AtomicInteger();
    private volatile ClientProcess process;
    private volatile boolean isStopping;

    /** The first command for the cluster since the last one that has succeeded. */
    private volatile Optional<UnservedClientCheck.Wait> wait = Optional.empty();

    private int abandonedCount;
    private boolean needsAssignment;
    private boolean needsProducer;

    TransactionWorker(Client client, Surroundings surroundings, long seed) {
        this.client = client;
        this.surroundings = surroundings;
        this.recorder = surroundings.recorder();
        this.random = new Random(seed + client.index());
        this.reader = new ClientReader(client.name(), recorder);
        launch();
    }

    /** Returns after {@link #stop}. */
    void run() {
        while (!isStopping) {
            if (prepare()) {
                TransactionPlan plan = TransactionPlan.draw(client.index(), attemptCount.get(), random, recorder::next);
                Attempt attempt = attempt(plan);
                recorder.add(attempt);
                note(plan.ending() + " " + attempt);
                commitCount.addAndGet(attempt.result() == Result.COMMITTED ? 1 : 0);
                attemptCount.incrementAndGet();
                collectAcknowledgements();
            }
            // Half of the transactions follow at once, and so meet the markers of the one before.
            if (random.nextBoolean() || needsProducer) {
                LockSupport.parkNanos(random.nextLong(surroundings.pauseMax().toNanos()));
            }
        }
    }

    private boolean prepare() {
        needsAssignment = needsAssignment && !reader.assign(process);
        needsProducer = needsProducer && !succeeds("init " + transactionalId() + " " + TRANSACTION_TIMEOUT_MS);
        return !needsAssignment && !needsProducer;
    }

    private Attempt attempt(TransactionPlan plan) {
        if (plan.sendsOffsets()) {
            fetchOffsets();
        }
        List<Write> writes = plan.writes();
        boolean isSound = succeeds("begin")
                && writes.subList(0, writes.size() - 1).stream().allMatch(this::send)
                && (!plan.isFlushed() || succeeds("flush"));
        // With its first records in the log, a client would now read its own open transaction if it could.
        List<Long> reads = plan.isFlushed() || plan.sendsOffsets() ? reader.poll(process) : List.of();
        Map<TopicPartition, Long> offsets = plan.sendsOffsets() ? reader.positions() : Map.of();
        isSound = isSound && (offsets.isEmpty() || succeeds("offsets " + ClientReader.words(offsets)));
        boolean isFenced = isSound && plan.ending() == Ending.FENCE_BEFORE_WRITE && fence();
        isSound = isSound && send(writes.getLast());
        isFenced |= isSound && plan.ending() == Ending.FENCE_BEFORE_COMMIT && succeeds("flush") && fence();
        long endTime = recorder.next();
        Result result = end(isSound ? plan.ending() : Ending.ABORT);
        return new Attempt(client.name(), attemptCount.get(), writes, reads, offsets, endTime, isFenced, result);
    }

    private boolean fence() {
        return surroundings.fence().test(transactionalId());
    }

    private Result end(Ending ending) {
        return switch (ending) {
            case COMMIT, FENCE_BEFORE_WRITE, FENCE_BEFORE_COMMIT -> commit();
            case ABORT -> abort();
            case KILL -> kill(Result.ABORTED);
            case ABANDON -> {
                abandonedCount++;
                yield kill(Result.ABORTED);
            }
            case KILL_IN_COMMIT -> {
                succeeds("flush");
                process.tell("commit");
                LockSupport.parkNanos(random.nextLong(KILL_DELAY_MAX.toNanos()));
                yield kill(Result.UNKNOWN);
            }
        };
    }

    private Result commit() {
        Answer answer = call("commit");
        if (answer.isOk()) {
            return Result.COMMITTED;
        }
        if (answer.isRefused()) {
            return abort();
        }
        needsProducer = true;
        return Result.UNKNOWN;
    }

    private Result abort() {
        needsProducer = !succeeds("abort");
        return Result.ABORTED;
    }

    private Result kill(Result result) {
        process.close();
        launch();
        return result;
    }

    private void launch() {
        process = new ClientProcess(client.command(), surroundings.directory().resolve(client.name() + ".log"));
        needsAssignment = true;
        needsProducer = true;
    }

    private boolean send(Write write) {
        TopicPartition partition = write.partition();
        return succeeds(
                "send %s %s %s %s".formatted(partition.topic(), partition.partition(), write.key(), write.value()));
    }

    private void collectAcknowledgements() {
        List<String> words = call("acknowledged").result();
        for (int i = 0; i < words.size(); i += 2) {
            recorder.acknowledge(Long.parseLong(words.get(i)), Long.parseLong(words.get(i + 1)));
        }
    }

    private boolean fetchOffsets() {
        Answer answer = call("committed");
        if (answer.isOk()) {
            List<String> words = answer.result();
            Map<TopicPartition, Long> offsets = new HashMap<>();
            for (int i = 0; i < words.size(); i += 3) {
                offsets.put(
                        new TopicPartition(words.get(i).intern(), Integer.parseInt(words.get(i + 1))),
                        Long.parseLong(words.get(i + 2)));
            }
            recorder.add(new FetchedOffsets(client.name(), offsets, recorder.next()));
        }
        return answer.isOk();
    }

    /** Reads to these ends, then reads all again from the start, and fetches the group's final offsets. */
    void readToEnd(Map<TopicPartition, Long> ends) {
        ClientReader again = new ClientReader(client.name() + " from the start", recorder);
        for (ClientReader pass : List.of(reader, again)) {
            Eventually.holds(ANSWER_MAX, client.name() + " is assigned its partitions", () -> pass.assign(process));
            pass.finish(process, ends);
        }
        Eventually.holds(ANSWER_MAX, client.name() + " fetches its group's stable offsets", this::fetchOffsets);
    }

    private boolean succeeds(String command) {
        return call(command).isOk();
    }

    private Answer call(String command) {
        boolean needsCluster = CLUSTER_COMMANDS.contains(command.split(" ", 2)[0]);
        if (needsCluster && wait.isEmpty()) {
            wait = Optional.of(new UnservedClientCheck.Wait(
                    UnservedClientCheck.ANYWHERE, client.name() + "#" + attemptCount + " " + command));
        }
        Answer answer = process.call(command);
        if (!answer.isOk()) {
            note(client.name() + "#" + attemptCount + " " + command + ": " + answer.line());
        } else if (needsCluster) {
            wait = Optional.empty();
        }
        return answer;
    }

    /** Returns what this worker waits for. A worker that stops does not repeat what has failed. */
    Optional<UnservedClientCheck.Wait> waiting() {
        return isStopping ? Optional.empty() : wait;
    }

    private void note(String text) {
        surroundings.journal().println(Instant.now() + " " + text);
    }

    private String transactionalId() {
        return client.name() + "-" + abandonedCount;
    }

    String name() {
        return client.name();
    }

    int attemptCount() {
        return attemptCount.get();
    }

    int commitCount() {
        return commitCount.get();
    }

    void stop() {
        isStopping = true;
    }

    @Override
    public void close() {
        stop();
        process.close();
    }
}

package io.lograft.cli.quickstart;

import io.lograft.cli.Deadline;
import io.lograft.cli.ProgressPrinter;
import io.lograft.cli.local.LocalCluster;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the quickstart demo on a ready local cluster: produces and consumes a file's lines, kills a broker and a
 * consumer, and verifies the result. An instance runs the demo once, and is not thread-safe.
 */
final class Quickstart {
    private static final int PARTITIONS = 6;
    private static final int REPLICAS = 3;
    /** One thread for each of the two members, and one for the task that kills the broker. */
    private static final int THREADS = 3;

    private static final int RUNS_MAX = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MS = 20;

    private final LocalCluster cluster;
    private final List<String> lines;
    private final QuickstartKeyExtractor keys;
    private final PrintStream notes;
    private final PrintStream progress;

    /** A run with lines in {@link QuickstartProducer#CHARSET}. */
    Quickstart(LocalCluster cluster, List<String> lines, PrintStream notes, PrintStream progress) {
        this.cluster = cluster;
        this.lines = List.copyOf(lines);
        this.keys = QuickstartKeyExtractor.of(lines);
        this.notes = notes;
        this.progress = progress;
    }

    QuickstartResult run() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        QuickstartRecordVerifier audit = new QuickstartRecordVerifier(lines);
        try (Lograft client = Lograft.connect(LograftOptions.of(cluster.bootstrap()), cluster.credentials());
                ProgressPrinter read = ProgressPrinter.ofSteps("read", lines.size(), progress)) {
            String topic = createTopic(client);
            int victim = victim(client, topic);
            try (QuickstartConsumerGroup group =
                    new QuickstartConsumerGroup(client, topic, audit, keys, read, threads)) {
                notes.println("A group of two reads it; one of them is a process of its own …");
                group.start(cluster.bootstrap(), PARTITIONS);
                long start = System.nanoTime();
                Written written = write(client, topic, victim, threads);
                notes.println("  kill -9 of one of the two members");
                long takeOverMs = group.killOther(PARTITIONS);
                long lag = group.finish();
                long readMs = sinceMs(start);
                return new QuickstartResult(
                        topic,
                        new QuickstartResult.Lines(lines.size(), audit.keyCount(), audit.rereadCount(), lag),
                        written.writer().tookMs(),
                        written.writer().latencies(),
                        new QuickstartResult.Broker(victim, written.leaderlessMs(), rejoin(client, topic, victim)),
                        new QuickstartResult.Reading(readMs, takeOverMs),
                        audit.faultMessages());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A leader that is not the controller, so that every run shows the same kind of failure. */
    private static int victim(Lograft client, String topic) {
        int controller = client.admin().describeCluster().controllerId();
        List<Integer> leaders = describe(client, topic).partitions().stream()
                .map(TopicDescription.Partition::leader)
                .toList();
        return leaders.stream().filter(id -> id != controller).findFirst().orElse(controller);
    }

    /** The result of the writing; {@code leaderlessMs}: the longest time that a partition had no leader. */
    private record Written(QuickstartProducer writer, long leaderlessMs) {}

    private Written write(Lograft client, String topic, int victim, ExecutorService threads) throws Exception {
        String survivors = IntStream.rangeClosed(1, cluster.brokerCount())
                .filter(id -> id != victim)
                .mapToObj(cluster::address)
                .collect(Collectors.joining(","));
        try (Lograft observer = Lograft.connect(LograftOptions.of(survivors), cluster.credentials());
                ProgressPrinter written = ProgressPrinter.ofSteps("written", lines.size(), progress)) {
            QuickstartBrokerKiller kill =
                    new QuickstartBrokerKiller(cluster, victim, id -> leadsSomething(observer, topic, id));
            List<Future<Long>> killed = new ArrayList<>();
            QuickstartProducer writer = new QuickstartProducer(topic, lines, keys, written);
            // Otherwise the time that the observer needs to connect would count as time without a leader.
            describe(observer, topic);
            writer.write(client, () -> {
                notes.println("  kill -9 of broker " + victim + ", which leads partitions; writing continues");
                killed.add(threads.submit(kill));
            });
            return new Written(writer, killed.get(0).get());
        }
    }

    /** A topic of its own for each run, so that the command can be run again and again. */
    private String createTopic(Lograft client) {
        for (int run = 1; run <= RUNS_MAX; run++) {
            String name = "quickstart-" + run;
            try {
                client.admin()
                        .createTopic(
                                NewTopic.of(name).withPartitions(PARTITIONS).withReplication(REPLICAS));
                notes.println("Topic " + name + ": " + PARTITIONS + " partitions, " + REPLICAS + " replicas");
                return name;
            } catch (LograftException e) {
                if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                    throw e;
                }
            }
        }
        throw new IllegalStateException("there are " + RUNS_MAX + " topics of earlier runs; delete some");
    }

    /** Starts the killed broker, and waits until it is in sync everywhere. */
    private long rejoin(Lograft client, String topic, int victim) throws Exception {
        notes.println("Starting broker " + victim + " again …");
        Deadline deadline = new Deadline(TIMEOUT);
        cluster.restart(victim, TIMEOUT);
        if (!deadline.until(
                () -> describe(client, topic).partitions().stream()
                        .noneMatch(TopicDescription.Partition::isUnderReplicated),
                POLL_MS)) {
            throw new IllegalStateException(
                    "broker " + victim + " is not in sync again after " + TIMEOUT.toSeconds() + " s");
        }
        return deadline.elapsed().toMillis();
    }

    private static boolean leadsSomething(Lograft observer, String topic, int brokerId) {
        return describe(observer, topic).partitions().stream()
                .anyMatch(partition -> partition.isOffline() || partition.leader() == brokerId);
    }

    private static TopicDescription describe(Lograft client, String topic) {
        return client.admin().describeTopic(topic);
    }

    private static long sinceMs(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}

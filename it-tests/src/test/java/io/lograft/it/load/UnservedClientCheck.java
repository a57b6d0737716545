package io.lograft.it.load;

import io.lograft.broker.app.extension.BrokerExtension;
import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.model.TopicPartition;
import io.lograft.options.Extensions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Runs beside each load, and breaks it if a client has not been served for 30 seconds in which no finding has named its
 * partition. It asks the cluster only while a client waits. One finding in that time is enough, because a real client may sit
 * out its timeouts after the fault has ended.
 *
 * <p>For transactions and queues, any finding is enough.
 */
public final class UnservedClientCheck implements AutoCloseable {
    /**
     * The partition of a client that needs several partitions and a coordinator. Any problem explains its wait, and does so
     * until the wait ends, because such a client may sit out several timeouts in a row.
     */
    public static final int ANYWHERE = -1;

    private static final Duration UNSERVED_MAX = Duration.ofSeconds(30);
    private static final long LOOK_AFTER_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * What a client waits for. It has got on once this is no longer among the waits.
     *
     * @param what such as "the write of record 7"
     */
    public record Wait(int partition, String what) {}

    /** Since when a wait has lasted, and since when no finding has named its partition. */
    private record Times(long sinceNs, long unnamedSinceNs) {
        boolean wasNamed() {
            return unnamedSinceNs != sinceNs;
        }
    }

    private final Lograft cluster;
    private final String topic;
    private final Supplier<List<Wait>> waits;
    private final Map<Wait, Times> times = new HashMap<>();
    private volatile boolean isClosed;

    /** Creates a check that runs only in {@link #tick}. */
    public UnservedClientCheck(Lograft cluster, String topic, Supplier<List<Wait>> waits) {
        this.cluster = cluster;
        this.topic = topic;
        this.waits = waits;
    }

    /** Starts to check on a thread of its own. */
    public static UnservedClientCheck start(
            Lograft cluster, String topic, Supplier<List<Wait>> waits, Consumer<Throwable> broken) {
        UnservedClientCheck check = new UnservedClientCheck(cluster, topic, waits);
        Thread.ofPlatform().name("unserved-" + topic).daemon().start(() -> check.run(broken));
        return check;
    }

    private void run(Consumer<Throwable> broken) {
        try {
            while (!isClosed) {
                tick(System.nanoTime());
                LockSupport.parkNanos(TICK_NS);
            }
        } catch (RuntimeException | Error e) {
            if (!isClosed) {
                broken.accept(e);
            }
        }
    }

    /** Throws an AssertionError if a wait has been without a finding for too long. */
    public void tick(long nowNs) {
        List<Wait> current = waits.get();
        times.keySet().retainAll(current);
        current.forEach(wait -> times.putIfAbsent(wait, new Times(nowNs, nowNs)));
        if (times.values().stream().allMatch(known -> nowNs - known.sinceNs() < LOOK_AFTER_NS)) {
            return;
        }
        Answer answer = ask();
        for (Wait wait : current) {
            Times known = times.get(wait);
            if (answer.names().test(wait.partition()) || (wait.partition() == ANYWHERE && known.wasNamed())) {
                times.put(wait, new Times(known.sinceNs(), nowNs));
            } else if (nowNs - known.unnamedSinceNs() >= UNSERVED_MAX.toNanos()) {
                throw new AssertionError(wait.what() + " has waited at " + topic
                        + (wait.partition() == ANYWHERE ? "" : "-" + wait.partition()) + " for "
                        + TimeUnit.NANOSECONDS.toSeconds(nowNs - known.sinceNs())
                        + " s, and no finding names that partition; cluster health says "
                        + answer.text());
            }
        }
    }

    private Answer ask() {
        try {
            TopicDescription described = cluster.admin().describeTopic(topic);
            ClusterFindings findings = new ClusterFindingsCollector(
                            cluster.admin(), BrokerExtension.findingRulesOf(Extensions.all()))
                    .ofTopics(List.of(described));
            return new Answer(
                    partition -> names(findings, described, partition),
                    findings.sentences().toString());
        } catch (LograftException failed) {
            // A cluster that does not answer fails "cluster health" too. A denial or a fault of the call names nothing.
            return new Answer(_ -> failed.code().isRetriable(), failed.failure().toString());
        }
    }

    /** {@code cluster health} must fail, and {@code partition explain} must have a reason. */
    private static boolean names(ClusterFindings findings, TopicDescription described, int partition) {
        if (partition == ANYWHERE) {
            return !findings.problems().isEmpty();
        }
        int leader = described.partitions().get(partition).leader();
        return !findings.problems().isEmpty()
                && findings.affecting(new TopicPartition(described.name(), partition), leader).stream()
                        .anyMatch(finding -> !finding.kind().isNote());
    }

    private record Answer(IntPredicate names, String text) {}

    @Override
    public void close() {
        isClosed = true;
    }
}

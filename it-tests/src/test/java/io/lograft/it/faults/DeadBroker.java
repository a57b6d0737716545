package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A broker that dies for good. A thread times its healing, so that other faults can go on meanwhile. */
final class DeadBroker implements AutoCloseable {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final ClusterProcesses brokers;
    private final Admin admin;
    private final int id;
    private int replicaCount;
    private CompletableFuture<Duration> healing;
    private volatile boolean isClosed;

    DeadBroker(ClusterProcesses brokers, Admin admin, int id) {
        this.brokers = brokers;
        this.admin = admin;
        this.id = id;
    }

    /** True if every partition has three replicas, which are in sync and on other brokers. */
    static boolean isWholeWithout(List<Integer> dead, Admin admin) {
        return admin.describeTopics(List.of()).stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == 3
                        && partition.replicas().size() == 3
                        && Collections.disjoint(partition.replicas(), dead));
    }

    boolean hasDied() {
        return healing != null;
    }

    /** Kills it. Its healing is watched for the given time at most. */
    void die(Duration healingMax) {
        replicaCount = admin.describeCluster().brokers().stream()
                .filter(broker -> broker.id() == id)
                .mapToInt(ClusterDescription.Broker::replicaCount)
                .sum();
        assertThat(replicaCount).as("the replicas of broker %d", id).isPositive();
        brokers.killForGood(id);
        healing = CompletableFuture.supplyAsync(
                () -> timeHealing(healingMax),
                Thread.ofPlatform().name("healing").daemon()::start);
    }

    private Duration timeHealing(Duration timeout) {
        long diedNs = System.nanoTime();
        Eventually.holds(
                timeout, () -> "every partition is whole: " + admin.balance().status(), () -> {
                    LockSupport.parkNanos(LOOK_EVERY.toNanos());
                    return isClosed || isWholeWithout(List.of(id), admin);
                });
        return Duration.ofNanos(System.nanoTime() - diedNs);
    }

    /** Waits until every partition is whole without it, also those that were created later. Returns a summary. */
    String awaitHealing(Duration timeout) {
        Duration time = healing.join();
        Eventually.holds(
                timeout,
                () -> "every partition is still whole: " + admin.describeTopics(List.of()),
                () -> isWholeWithout(List.of(id), admin));
        return "broker %d died with %d replicas, and %d s later every partition was whole without it"
                .formatted(id, replicaCount, time.toSeconds());
    }

    @Override
    public void close() {
        isClosed = true;
    }
}

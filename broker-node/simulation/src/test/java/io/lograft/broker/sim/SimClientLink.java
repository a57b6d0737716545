package io.lograft.broker.sim;

import io.lograft.broker.sim.transaction.SimTransactionHost;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A client's connection to the leader of one partition. Until the faults heal, a request may reach another broker, its
 * answer may be lost, and it may arrive long after the client has given up and connected again.
 */
public final class SimClientLink {
    private static final int LATE_MS_MAX = 4_000;
    private static final int WATCH_MS = 50;

    private final SimCluster cluster;
    private final SimWorld world;
    private final PartitionId partition;
    private final double mishapChance;
    /** Null while there is no connection. */
    private SimProcess process;

    private long connection;
    private double stayChance = 0.5;

    /**
     * A request at its broker.
     *
     * @param connection the broker's number for the connection that it came by
     * @param isOfEarlierLeader the client has given it up, and the partition has had an election since it was sent
     */
    public record Arrival(SimProcess process, long connection, boolean isOfEarlierLeader) {
        public SimTransactionHost host() {
            return process.transactions();
        }
    }

    public SimClientLink(SimCluster cluster, PartitionId partition, double mishapChance) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.partition = partition;
        this.mishapChance = mishapChance;
    }

    /** From now on the client looks for a new leader only after it has closed the connection, or waited in vain. */
    public void stayUntilClosed() {
        stayChance = 1;
    }

    public void close() {
        process = null;
    }

    /** Sends a request once. The answer comes once, and is empty if the client has waited in vain. */
    public <R> void send(Function<Arrival, CompletableFuture<R>> request, Consumer<Optional<R>> answer) {
        connect();
        if (process == null) {
            world.after(world.between(50, 500), () -> answer.accept(Optional.empty()));
        } else {
            new Call<>(request, answer).send();
        }
    }

    /** A client does not hear of an election at once, so it may stay with a deposed leader. */
    private void connect() {
        if (process != null && process.isAlive() && !cluster.isHealed() && world.chance(stayChance)) {
            return;
        }
        SimProcess leader = cluster.process(
                isMishap()
                        ? world.between(1, cluster.size())
                        : cluster.partitionImage(partition)
                                .map(PartitionImage::leader)
                                .orElse(-1));
        if (leader != process) {
            process = leader;
            connection = leader == null ? 0 : leader.accept();
        }
    }

    private boolean isMishap() {
        return !cluster.isHealed() && world.chance(mishapChance);
    }

    private int leaderEpoch() {
        return cluster.partitionImage(partition)
                .map(PartitionImage::leaderEpoch)
                .orElse(-1);
    }

    private final class Call<R> {
        private final Function<Arrival, CompletableFuture<R>> request;
        private final Consumer<Optional<R>> answer;
        private final SimProcess to = process;
        private final long by = connection;
        private final int sentInEpoch = leaderEpoch();
        private boolean isOver;

        Call(Function<Arrival, CompletableFuture<R>> request, Consumer<Optional<R>> answer) {
            this.request = request;
            this.answer = answer;
        }

        void send() {
            boolean isLate = isMishap();
            int patienceMs = isLate ? world.between(50, 300) : world.between(100, world.chance(0.7) ? 600 : 7_000);
            int delayMs = isLate
                    ? patienceMs + world.between(1, world.chance(0.5) ? 200 : LATE_MS_MAX)
                    : cluster.network().delayMs();
            world.after(delayMs, () -> to.serve(this::arrive));
            watch(world.nowMs() + patienceMs);
        }

        /** The end of a process breaks its connections. */
        private void watch(long untilMs) {
            if (!to.isAlive() || world.nowMs() >= untilMs) {
                giveUp();
            } else if (!isOver) {
                world.after(WATCH_MS, () -> watch(untilMs));
            }
        }

        private void arrive() {
            request.apply(new Arrival(to, by, isOver && leaderEpoch() != sentInEpoch))
                    .whenComplete((reply, failure) -> {
                        boolean isSent = to.isAlive();
                        // A step of its own, as the future would swallow a broken promise.
                        world.after(cluster.network().delayMs(), () -> answered(reply, failure, isSent));
                    });
        }

        private void answered(R reply, Throwable failure, boolean isSent) {
            if (failure != null) {
                throw new IllegalStateException("a call to broker " + to.id() + " has failed", failure);
            }
            if (isSent && isMishap()) {
                giveUp();
            } else if (isSent && !isOver) {
                isOver = true;
                answer.accept(Optional.of(reply));
            }
        }

        private void giveUp() {
            if (!isOver) {
                isOver = true;
                close();
                answer.accept(Optional.empty());
            }
        }
    }
}

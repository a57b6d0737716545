package io.lograft.broker.service;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets requests wait for a local replica that has been elected leader but is still opening. Such requests arrive
 * because a client may learn of an election before this broker has opened the log, or even knows of the election. The
 * requests wait instead of failing, because not all clients retry. Thread-safe.
 */
public final class LeaderReadinessTracker implements LeaderReadinessGate, LocalReplicaRegistry.Watcher {
    /** A replica that takes longer may never open, so later requests do not wait for it in the same leader epoch. */
    static final long OPENING_MS_MAX = 2_000;

    /** Each request for a deleted topic waits this long while the controller hangs. */
    static final long REFRESH_MS_MAX = 500;

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    private record Term(PartitionId partition, int leaderEpoch) {}

    private final ClusterState state;
    private final LocalReplicaRegistry registry;
    private final FreshMetadataBarrier barrier;
    private final EventLoop timers;

    /** A wait that has timed out stays for as long as its replica is opening. */
    private final Map<Term, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

    private LeaderReadinessTracker(
            ClusterState state, LocalReplicaRegistry registry, FreshMetadataBarrier barrier, EventLoop timers) {
        this.state = state;
        this.registry = registry;
        this.barrier = barrier;
        this.timers = timers;
    }

    /** Creates the tracker and attaches it to the registry. Must be called before the first replica runs. */
    public static LeaderReadinessTracker attach(
            ClusterState state, LocalReplicaRegistry registry, FreshMetadataBarrier barrier, EventLoop timers) {
        LeaderReadinessTracker leaders = new LeaderReadinessTracker(state, registry, barrier, timers);
        registry.watch(leaders);
        timers.scheduleEvery(OPENING_MS_MAX, leaders::forgetPastTerms);
        return leaders;
    }

    @Override
    public CompletableFuture<Void> whenReady(Supplier<List<PartitionId>> partitions) {
        ClusterImage image = state.image();
        List<PartitionId> named = partitions.get();
        if (state.controller().isEmpty()
                || named.stream().allMatch(id -> image.partition(id).isPresent())) {
            return opened(named);
        }
        CompletableFuture<Void> refreshed = limitedTo(REFRESH_MS_MAX);
        // Without a controller the request is answered from the metadata that are here.
        barrier.pass().whenComplete((passed, failure) -> refreshed.complete(null));
        return refreshed.thenCompose(done -> opened(partitions.get()));
    }

    private CompletableFuture<Void> opened(List<PartitionId> partitions) {
        CompletableFuture<Void> all = NOW;
        for (PartitionId id : partitions) {
            Optional<Term> term = opening(id);
            if (term.isPresent()) {
                all = CompletableFuture.allOf(all, waitFor(term.get()));
            }
        }
        return all;
    }

    /** Present if the metadata name this broker as the leader, and its replica does not know that yet. */
    private Optional<Term> opening(PartitionId id) {
        return state.image()
                .partition(id)
                .filter(partition -> partition.leader() == state.self().value())
                .filter(partition -> registry.find(id)
                        .map(replica -> !replica.hasFailed()
                                && !replica.isStopped()
                                && replica.view().leaderEpoch() < partition.leaderEpoch())
                        .orElseGet(() -> !isDraining()))
                .map(partition -> new Term(id, partition.leaderEpoch()));
    }

    /** A broker that is stopping has closed its replicas for good. */
    private boolean isDraining() {
        return state.image().broker(state.self()).filter(BrokerImage::draining).isPresent();
    }

    private boolean isOpening(Term term) {
        return opening(term.partition()).equals(Optional.of(term));
    }

    private CompletableFuture<Void> waitFor(Term term) {
        CompletableFuture<Void> known = waits.get(term);
        if (known != null) {
            return known;
        }
        CompletableFuture<Void> wait = waits.computeIfAbsent(term, absent -> limitedTo(OPENING_MS_MAX));
        registry.find(term.partition()).ifPresent(replica -> watch(replica, term, wait));
        return wait;
    }

    @Override
    public void added(ReplicaRuntime replica) {
        state.image().partition(replica.id()).ifPresent(partition -> {
            Term term = new Term(replica.id(), partition.leaderEpoch());
            CompletableFuture<Void> wait = waits.get(term);
            if (wait != null) {
                watch(replica, term, wait);
            }
        });
    }

    @Override
    public void removed(ReplicaRuntime replica) {
        // Its requests wait for the replica that takes its place, or until their time is over.
    }

    private void watch(ReplicaRuntime replica, Term term, CompletableFuture<Void> wait) {
        Runnable tryComplete = () -> {
            if (!isOpening(term)) {
                wait.complete(null);
            }
        };
        replica.watch(tryComplete);
        wait.thenRun(() -> replica.unwatch(tryComplete));
        tryComplete.run();
    }

    private CompletableFuture<Void> limitedTo(long ms) {
        CompletableFuture<Void> wait = new CompletableFuture<>();
        EventLoop.Timer timeout = timers.schedule(ms, () -> wait.complete(null));
        wait.thenRun(timeout::cancel);
        return wait;
    }

    private void forgetPastTerms() {
        waits.entrySet().removeIf(wait -> wait.getValue().isDone() && !isOpening(wait.getKey()));
    }
}

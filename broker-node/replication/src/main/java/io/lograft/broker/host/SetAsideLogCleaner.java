package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.LogDirectoryRegistry.Host;
import io.lograft.broker.host.repair.SetAsideLogReview;
import io.lograft.broker.host.repair.SetAsideLogReview.Finding;
import io.lograft.broker.host.repair.SetAsideLogReview.Refill;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the logs that this broker has set aside, each when its {@link SetAsideLogReview} allows it. One
 * whose partition the metadata lacks becomes unclaimed. Its timer runs only while there are such logs. Owned by: metadata loop.
 */
final class SetAsideLogCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideLogCleaner.class);
    private static final long TICK_MS = 100;
    private static final int CHECKS_MAX = 64;

    /** Asks a broker for the damaged ranges of its in-sync replica. */
    interface DamageLookup {
        CompletableFuture<List<DamagedRange>> damageOf(BrokerId broker, PartitionId id);
    }

    private record SetAsideLog(Host host, LogFolder folder, PartitionId id) {}

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final KeptCopyHandler copies;
    private final DamageLookup replicas;

    /** The log that was checked last comes last, so that each gets its turn. */
    private final SequencedMap<SetAsideLog, SetAsideLogReview> reviews = new LinkedHashMap<>();

    private final Set<SetAsideLog> reported = new HashSet<>();
    private int runningChecks;
    private boolean isTickDue;
    private volatile boolean isStopped;

    SetAsideLogCleaner(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            KeptCopyHandler copies,
            DamageLookup replicas) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.copies = copies;
        this.replicas = replicas;
    }

    /** Looks for new logs. The broker's metadata must have caught up, or their topics would seem to be deleted. */
    void wake() {
        if (!isTickDue) {
            tick();
        }
    }

    /** Leaves the remaining logs to the next start. Any thread. */
    void stop() {
        isStopped = true;
    }

    private void tick() {
        Set<SetAsideLog> logs = new LinkedHashSet<>();
        for (Host host : hosts.usable()) {
            host.replicas()
                    .setAsideLogs()
                    .folders()
                    .forEach((folder, id) -> logs.add(new SetAsideLog(host, folder, id)));
        }
        reviews.keySet().retainAll(logs);
        reported.retainAll(logs);
        logs.forEach(log -> reviews.computeIfAbsent(
                log, absent -> new SetAsideLogReview(controller.registration().id())));
        isTickDue = !logs.isEmpty() && !isStopped;
        if (isTickDue) {
            loop.schedule(TICK_MS, this::tick);
            if (controller.image().deletionGate().allows(Deletion.UNUSED_LOGS)) {
                List.copyOf(reviews.keySet()).forEach(this::review);
            }
        }
    }

    private void review(SetAsideLog log) {
        Optional<PartitionImage> partition = controller.image().hostedPartition(log.id());
        if (partition.isEmpty() && UnclaimedLogTracker.appliesIn(controller.image())) {
            DirectoryReplicaHost host = log.host().replicas();
            host.setAsideLogs()
                    .markUnclaimed(
                            log.folder(), host.unclaimedLogs(), loop.clock().wallMs());
        } else if (partition.isEmpty()) {
            log.host().replicas().setAsideLogs().drop(log.id());
        } else if (runningChecks < CHECKS_MAX) {
            List<BrokerId> inSync = reviews.get(log)
                    .beginCheck(partition.get(), refillOf(log), loop.clock().nowMs());
            if (!inSync.isEmpty()) {
                check(log, reviews.get(log), inSync);
            }
        }
    }

    private static Refill refillOf(SetAsideLog log) {
        boolean needsRoom = log.host().replicas().isRefillStalled(log.id());
        return needsRoom || log.folder().state() == LogFolder.State.REMOVED ? Refill.NOT_AWAITED : Refill.AWAITED;
    }

    private void check(SetAsideLog log, SetAsideLogReview review, List<BrokerId> inSync) {
        runningChecks++;
        reviews.putLast(log, review);
        CompletableFuture<List<DamagedRange>> damage = CompletableFuture.completedFuture(List.of());
        for (BrokerId broker : inSync) {
            damage = damage.thenCombine(
                    replicas.damageOf(broker, log.id()),
                    (some, more) -> DamagedRange.merged(
                            Stream.concat(some.stream(), more.stream()).toList()));
        }
        damage.thenCompose(
                        ranges -> copies.hasAnyOf(log.host().id(), log.folder().name(), ranges))
                .whenComplete((isNeeded, failure) -> loop.execute(() -> {
                    runningChecks--;
                    if (review.endCheck(
                                    findingOf(log, isNeeded, failure),
                                    controller.image().hostedPartition(log.id()),
                                    loop.clock().nowMs())
                            && !isStopped) {
                        log.host().replicas().setAsideLogs().dropFolder(log.folder());
                    }
                }));
    }

    private Finding findingOf(SetAsideLog log, Boolean isNeeded, Throwable failure) {
        if (failure == null && !isNeeded) {
            return Finding.NOT_NEEDED;
        }
        if (reported.add(log)) {
            LOG.info(
                    "{} keeps {} for now: {}",
                    log.host().storage(),
                    log.folder().name(),
                    failure == null
                            ? "it has records that are damaged in another replica"
                            : FutureErrors.unwrap(failure).getMessage());
        }
        return failure == null ? Finding.NEEDED : Finding.UNKNOWN;
    }
}

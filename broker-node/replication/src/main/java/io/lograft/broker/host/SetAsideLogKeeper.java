package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.LogDirectoryRegistry.Host;
import io.lograft.broker.host.life.ReplicaLocation;
import io.lograft.broker.host.repair.SetAsideLogPolicy;
import io.lograft.broker.host.repair.SetAsideLogReview;
import io.lograft.broker.host.repair.SetAsideLogReview.Finding;
import io.lograft.broker.host.repair.SetAsideLogReview.Refill;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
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
 * Keeps this broker's logs on which no replica runs. It sets a log aside where a deletion could lose records, and then
 * takes the steps of the {@link SetAsideLogPolicy}. Its timer runs only while a log awaits a review. Owned by: metadata
 * loop.
 */
final class SetAsideLogKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideLogKeeper.class);

    private static final long TICK_MS = 100;
    private static final long RETRY_MS = 60_000;
    private static final int CHECKS_MAX = 64;

    /** Asks the in-sync replicas whether they need a log. */
    interface NeedLookup {
        /** Yields true if the log has an intact batch in a damaged range of one of these replicas. */
        CompletableFuture<Boolean> isNeeded(DirectoryId directory, SetAsideLogs.Log log, List<BrokerId> inSync);
    }

    private record Place(Host host, SetAsideLogs.Log log) {}

    /** What is under way for one log. */
    private static final class Progress {
        final SetAsideLogReview review;

        /** No step begins before this time, because one is running or has failed. */
        long idleAtMs = Long.MIN_VALUE;

        boolean isNeedLogged;

        Progress(BrokerId self) {
            review = new SetAsideLogReview(self);
        }
    }

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final NeedLookup replicas;

    /** The logs in use that a whole image lacks, until they are set aside or assigned again. */
    private final Set<ReplicaLocation> unclaimed = new HashSet<>();

    /** The log that was checked last comes last, so that each gets its turn. */
    private final SequencedMap<Place, Progress> logs = new LinkedHashMap<>();

    private int runningChecks;
    private boolean isTickDue;
    private boolean isWoken;

    /** Before the broker's metadata has caught up, the topics of the logs would seem to be deleted. */
    private boolean isAdmitted;

    private volatile boolean isStopped;

    SetAsideLogKeeper(
            LogDirectoryControllerLink controller, EventLoop loop, LogDirectoryRegistry hosts, NeedLookup replicas) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.replicas = replicas;
    }

    // ---- setting aside

    /** Takes the logs that a whole image lacks. The broker has not seen their removal, so the image may be wrong. */
    void lacked(Stream<ReplicaLocation> locations) {
        locations.forEach(unclaimed::add);
    }

    /** The metadata assigns a replica to this place. */
    void claimed(ReplicaLocation location) {
        unclaimed.remove(location);
    }

    /** Frees the name of a closed log that the metadata no longer assigns to this place. */
    CompletableFuture<Void> remove(Host host, TopicPartition name, ReplicaLocation location) {
        if (unclaimed.contains(location)) {
            return setAside(host, name, location, LogFolder.State.UNCLAIMED);
        }
        return controller.image().hostedPartition(location.id()).isPresent()
                ? setAside(host, name, location, LogFolder.State.REMOVED)
                : host.replicas().inactiveLogs().delete(name, location.id().topic());
    }

    /** Frees the name of a closed log, and keeps its files for this reason. */
    CompletableFuture<Void> setAside(Host host, TopicPartition name, ReplicaLocation location, LogFolder.State reason) {
        return host.replicas()
                .inactiveLogs()
                .takeOutOfUse(name, location.id(), () -> rename(host, LogFolder.inUse(name), location.id(), reason));
    }

    /** A removal has freed the name of the log in this place. */
    void removed(ReplicaLocation location) {
        unclaimed.remove(location);
        wake();
    }

    /**
     * Begins the reviews, once the metadata is known to assign exactly these replicas to the broker. The complete copy of
     * a move may be all that is left of any other replica.
     */
    void admitted(Set<PartitionId> assigned) {
        isAdmitted = true;
        for (Host host : hosts.usable()) {
            host.replicas()
                    .copies()
                    .forEach(
                            id -> !assigned.contains(id),
                            copy -> rename(host, copy.folder(), copy.id().orElseThrow(), LogFolder.State.UNCLAIMED));
        }
        wake();
    }

    /** Runs on the storage thread. */
    private void rename(Host host, LogFolder folder, PartitionId id, LogFolder.State reason) throws IOException {
        Optional<LogFolder> renamed =
                filesOf(host).add(folder, id.topic(), reason, loop.clock().wallMs());
        if (renamed.isPresent() && reason != LogFolder.State.REMOVED) {
            LOG.warn(
                    "{}: {}",
                    folder.partition(),
                    explain(reason, host.storage() + "/" + renamed.get().name()));
        }
    }

    private static String explain(LogFolder.State reason, String path) {
        return switch (reason) {
            case DAMAGED -> "the damaged files are set aside in " + path + " until this replica is in sync";
            case KEPT -> "an unclean election has given up this copy; it is kept in " + path + " until you delete it";
            case UNCLAIMED ->
                "the metadata does not list this log here, and this broker has not seen its removal. It is kept in "
                        + path + " for log.unclaimed.retention.ms. If it was deleted or moved on purpose, you may"
                        + " delete it sooner";
            case REMOVED, IN_USE, COPY -> throw new IllegalArgumentException("no warning explains " + reason);
        };
    }

    // ---- the end of a log

    /** Deletes the logs of a topic whose removal the broker has seen, also those that are just being set aside. */
    void topicRemoved(TopicId topic) {
        for (Host host : isStopped ? List.<Host>of() : hosts.usable()) {
            change(host, () -> {
                for (SetAsideLogs.Log log : filesOf(host).known()) {
                    if (log.id().topic().equals(topic) && log.folder().state() != LogFolder.State.KEPT) {
                        delete(host, log.folder());
                    }
                }
            });
        }
    }

    /** Ends the delay of the logs that have been unclaimed since this time or longer. */
    void expireUpTo(long wallMs) {
        if (isAdmitted) {
            advanceAll(wallMs);
        }
    }

    /** A running replica of this directory has set some of its segments aside. */
    void findAgain(Host host) {
        change(host, () -> filesOf(host).find()).thenAccept(isDone -> wake());
    }

    /** Leaves the remaining logs to the next start. Any thread. */
    void stop() {
        isStopped = true;
    }

    /** A tick looks at all logs, so the changes of many logs share one. */
    private void wake() {
        isWoken = true;
        if (!isTickDue) {
            tick();
        }
    }

    private void tick() {
        boolean expectsMore = isWoken;
        isWoken = false;
        advanceAll(Long.MIN_VALUE);
        isTickDue = !isStopped
                && logs.keySet().stream()
                        .anyMatch(place ->
                                expectsMore || place.log().folder().state().awaitsReview());
        if (isTickDue) {
            loop.schedule(TICK_MS, this::tick);
        }
    }

    private void advanceAll(long expiredUpToMs) {
        Set<Place> present = new LinkedHashSet<>();
        for (Host host : isStopped ? List.<Host>of() : hosts.usable()) {
            filesOf(host).known().forEach(log -> present.add(new Place(host, log)));
        }
        BrokerId self = controller.registration().id();
        logs.keySet().retainAll(present);
        present.forEach(place -> logs.computeIfAbsent(place, absent -> new Progress(self)));
        for (Place place : List.copyOf(logs.keySet())) {
            if (loop.clock().nowMs() >= logs.get(place).idleAtMs) {
                take(SetAsideLogPolicy.next(place.log(), controller.image(), self, expiredUpToMs), place);
            }
        }
    }

    private void take(SetAsideLogPolicy.Step step, Place place) {
        SetAsideLogs.Log log = place.log();
        switch (step) {
            case SetAsideLogPolicy.Step.Wait _ -> {}
            case SetAsideLogPolicy.Step.Review(PartitionImage partition) -> review(place, partition);
            case SetAsideLogPolicy.Step.Become(LogFolder.State state) ->
                change(place, () -> rename(place.host(), log.folder(), log.id(), state));
            case SetAsideLogPolicy.Step.Delete _ -> change(place, () -> delete(place.host(), log.folder()));
        }
    }

    private void review(Place place, PartitionImage partition) {
        Progress progress = logs.get(place);
        boolean needsRoom =
                place.host().replicas().freeSpace().isRefillStalled(place.log().id());
        Refill refill = needsRoom || place.log().folder().state() == LogFolder.State.REMOVED
                ? Refill.NOT_AWAITED
                : Refill.AWAITED;
        List<BrokerId> inSync = runningChecks < CHECKS_MAX
                ? progress.review.beginCheck(partition, refill, loop.clock().nowMs())
                : List.of();
        if (inSync.isEmpty()) {
            return;
        }
        runningChecks++;
        logs.putLast(place, progress);
        replicas.isNeeded(place.host().id(), place.log(), inSync)
                .whenComplete((isNeeded, failure) -> loop.execute(() -> {
                    runningChecks--;
                    boolean isNeedless = progress.review.endCheck(
                            findingOf(place, progress, isNeeded, failure),
                            controller.image().hostedPartition(place.log().id()),
                            loop.clock().nowMs());
                    if (isNeedless && logs.containsKey(place) && !isStopped) {
                        take(new SetAsideLogPolicy.Step.Delete(), place);
                    }
                }));
    }

    private static Finding findingOf(Place place, Progress progress, Boolean isNeeded, Throwable failure) {
        if (failure == null && !isNeeded) {
            return Finding.NOT_NEEDED;
        }
        if (!progress.isNeedLogged) {
            progress.isNeedLogged = true;
            LOG.info(
                    "{} keeps {} for now: {}",
                    place.host().storage(),
                    place.log().folder().name(),
                    failure == null
                            ? "it has records that are damaged in another replica"
                            : FutureErrors.unwrap(failure).getMessage());
        }
        return failure == null ? Finding.NEEDED : Finding.UNKNOWN;
    }

    /** Runs on the storage thread. */
    private static void delete(Host host, LogFolder folder) throws IOException {
        filesOf(host).delete(folder);
        host.replicas().purgeDeletedLogs();
        LOG.info("{} deletes {}, which no replica needs", host.storage(), folder.name());
    }

    private void change(Place place, FileIoTask.Step step) {
        Progress progress = logs.get(place);
        progress.idleAtMs = Long.MAX_VALUE;
        change(place.host(), step).thenAccept(isDone -> {
            progress.idleAtMs = loop.clock().nowMs() + (isDone ? 0 : RETRY_MS);
            wake();
        });
    }

    /** Runs a step on the storage thread. The future completes on the loop, with false if the step has failed. */
    private CompletableFuture<Boolean> change(Host host, FileIoTask.Step step) {
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        FileIoTask.then(host.replicas().write(step), loop, nothing -> isDone.complete(true), failed -> {
            if (failed instanceof DirectoryStorageThread.ClosedException
                    || DiskFault.of(failed) == DiskFault.DIRECTORY) {
                hosts.fail(host.id(), "a log that is set aside", failed);
            } else {
                LOG.warn(
                        "{} leaves a log that is set aside as it is for now: {}",
                        host.storage(),
                        DiskFault.describe(failed));
            }
            isDone.complete(false);
        });
        return isDone;
    }

    private static SetAsideLogs filesOf(Host host) {
        return host.storage().directory().setAsideLogs();
    }
}

package io.lograft.broker.host;

import io.lograft.broker.host.repair.GiveUpRequest;
import io.lograft.broker.host.repair.ReplicaRepairCore;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.DamagedRangeException;
import io.lograft.broker.log.LogDamage;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Repairs the damaged replicas of one log directory, each with a {@link ReplicaRepairer}. They take turns step by step, except
 * that only one segment is rebuilt at a time, which bounds the disk space. It has no timers: a damaged replica reports itself
 * every second. The methods may be called by any thread, and the state is owned by the directory's repair thread.
 */
public final class LogDirectoryRepairer {
    private final RepairService.Context broker;
    private final LogDirectoryRegistry.Host host;
    private final Executor thread;
    private final ReplicaRepairer.Context context;
    /** The replicas with damage, in the order of their turns. */
    private final SequencedMap<ReplicaRuntime, ReplicaRepairer> repairs = new LinkedHashMap<>();
    /** The reports that wait for the thread. Blocked readers repeat theirs while it is busy. */
    private final Set<Report> queued = ConcurrentHashMap.newKeySet();

    private volatile boolean isStopped;
    private boolean isInStep;

    private enum ReportKind {
        STILL_DAMAGED,
        READER_WAITS,
        NEW_BATCHES,
        BATCH_SUSPECTED,
        SEGMENT_SUSPECTED
    }

    private record Report(PartitionId id, ReportKind kind, long offset) {}

    LogDirectoryRepairer(
            RepairService.Context broker,
            LogDirectoryRegistry.Host host,
            Executor thread,
            RepairSourceClient sources,
            Supplier<ScrubConfig> config) {
        this.broker = broker;
        this.host = host;
        this.thread = thread;
        this.context = new ReplicaRepairer.Context(
                broker.loop(), this::onThread, sources, config, new AtomicLong(), new AtomicLong());
    }

    void stop() {
        isStopped = true;
    }

    /** Returns true unless repairs are stopped or the directory has failed. */
    boolean isRunning() {
        return !isStopped && broker.hosts().usable().contains(host);
    }

    private void onThread(Runnable task) {
        if (isRunning()) {
            thread.execute(task);
        }
    }

    // ---- reports

    /** Takes a failed read. Returns false if its cause is no damage that other copies could repair, such as a missing permission. */
    boolean readFailed(PartitionId id, IOException failure) {
        if (failure instanceof DamagedRangeException) {
            report(new Report(id, ReportKind.READER_WAITS, 0));
            return true;
        }
        if (failure instanceof CorruptLogException corrupt && corrupt.offset() >= 0) {
            report(new Report(id, ReportKind.BATCH_SUSPECTED, corrupt.offset()));
            return true;
        }
        Optional<String> file = failure instanceof CorruptLogException corrupt
                ? Optional.of(corrupt.file())
                : DiskFault.unreadableFile(failure);
        OptionalLong segment = file.map(LogDamage::segmentOf).orElse(OptionalLong.empty());
        segment.ifPresent(baseOffset -> report(new Report(id, ReportKind.SEGMENT_SUSPECTED, baseOffset)));
        return segment.isPresent();
    }

    /** Reports that the batch at this offset seems to be damaged. */
    void suspect(ReplicaRuntime replica, long offset) {
        if (replica.log().damage().ranges().stream().noneMatch(range -> range.contains(offset))) {
            report(new Report(replica.id(), ReportKind.BATCH_SUSPECTED, offset));
        }
    }

    void stillDamaged(PartitionId id) {
        report(new Report(id, ReportKind.STILL_DAMAGED, 0));
    }

    /** Reports that another replica has batches which it lacked before. */
    void retryNow(PartitionId id) {
        report(new Report(id, ReportKind.NEW_BATCHES, 0));
    }

    private void report(Report report) {
        if (isRunning() && queued.add(report)) {
            onThread(() -> {
                queued.remove(report);
                host.replicas()
                        .replica(report.id())
                        .ifPresent(replica -> apply(report, repairOf(replica).core()));
                beginStep();
            });
        }
    }

    private void apply(Report report, ReplicaRepairCore core) {
        switch (report.kind()) {
            case STILL_DAMAGED -> {} // The next step looks at the log.
            case READER_WAITS -> core.readerWaits(broker.loop().clock().nowMs());
            case NEW_BATCHES -> core.retryNow();
            case BATCH_SUSPECTED -> core.inspect(report.offset(), 1);
            case SEGMENT_SUSPECTED ->
                core.inspectSegment(report.offset(), broker.loop().clock().nowMs());
        }
    }

    /** See {@link RepairService#giveUp}. */
    CompletableFuture<GiveUpRequest.Result> giveUp(ReplicaRuntime replica, GiveUpRequest request) {
        CompletableFuture<GiveUpRequest.Result> result = new CompletableFuture<>();
        onThread(() -> {
            repairOf(replica).requestGiveUp(request, result);
            beginStep();
        });
        return result;
    }

    // ---- turns

    private ReplicaRepairer repairOf(ReplicaRuntime replica) {
        return repairs.computeIfAbsent(
                replica, absent -> new ReplicaRepairer(context, replica, () -> onThread(() -> stepEnded(replica))));
    }

    private void beginStep() {
        for (int left = repairs.size(); left > 0 && !isInStep; left--) {
            Map.Entry<ReplicaRuntime, ReplicaRepairer> first = repairs.pollFirstEntry();
            isInStep = first.getValue().beginStep();
            if (isInStep || !first.getValue().isOver()) {
                repairs.putLast(first.getKey(), first.getValue());
            }
        }
    }

    private void stepEnded(ReplicaRuntime replica) {
        isInStep = false;
        if (repairs.get(replica).core().isRebuilding()) {
            repairs.putFirst(replica, repairs.get(replica));
        }
        beginStep();
    }

    // ---- metrics

    /** Returns the number of damaged ranges that this process has found. */
    public long findings() {
        return context.findings().get();
    }

    /** Returns the number of damaged ranges that this process has filled. */
    public long patches() {
        return context.patches().get();
    }

    /** Returns the number of replicas that have a damaged range. */
    public long damagedCount() {
        return host.replicas().replicas().stream()
                .filter(replica -> !replica.log().damage().ranges().isEmpty())
                .count();
    }

    /** Returns the directory's path. */
    @Override
    public String toString() {
        return host.storage().disk().toString();
    }
}

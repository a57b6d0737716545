package io.lograft.broker.host;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.host.repair.GiveUpRequest;
import io.lograft.broker.host.repair.RepairSource;
import io.lograft.broker.host.repair.RepairSources;
import io.lograft.broker.host.repair.RepairStep;
import io.lograft.broker.host.repair.ReplicaRepairCore;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.LogDamage;
import io.lograft.broker.log.SegmentRebuild;
import io.lograft.broker.log.SegmentVerificationResult;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.GiveUpPlanner;
import io.lograft.broker.log.damage.RepairBatchPolicy;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaFileMaintenance;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the steps that a {@link ReplicaRepairCore} chooses for one replica. Owned by: the directory's repair thread. */
final class ReplicaRepairer {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepairer.class);
    private static final long FLUSH_WAIT_MS = 50;
    private static final int FLUSH_WAITS_MAX = 600;

    /** What the repairs of one directory share. The loop only keeps their timers. */
    record Context(
            EventLoop loop,
            Executor thread,
            RepairSourceClient sources,
            Supplier<ScrubConfig> rate,
            AtomicLong findings,
            AtomicLong patches) {}

    /** An operator's request that waits for its result. {@code decided} is null until the range is being replaced. */
    private record PendingGiveUp(
            GiveUpRequest request, CompletableFuture<GiveUpRequest.Result> response, GiveUpRequest.Result decided) {}

    /** The rest of a step, which may fail with its files. */
    private interface Continuation<T> {
        void with(T result) throws IOException;
    }

    /** A change of the log's damage that has no result. */
    private interface Change {
        void apply(LogDamage damage, long highWatermark) throws IOException;
    }

    private final Context context;
    private final ReplicaRuntime replica;
    private final LogDamage damage;
    private final Runnable stepEnded;
    private final ReplicaRepairCore core = new ReplicaRepairCore();
    private final Set<RepairSource> usedSources = new LinkedHashSet<>();

    /** Null unless a segment is being rebuilt. */
    private SegmentRebuild rebuild;
    /** Null unless an operator waits. */
    private PendingGiveUp giveUp;

    private List<DamagedRange> logged = List.of();

    ReplicaRepairer(Context context, ReplicaRuntime replica, Runnable stepEnded) {
        this.context = context;
        this.replica = replica;
        this.damage = replica.log().damage();
        this.stepEnded = stepEnded;
    }

    ReplicaRepairCore core() {
        return core;
    }

    /** Returns true if nothing needs to be remembered, given that no step is due. */
    boolean isOver() {
        return replica.isStopped()
                || (damage.ranges().isEmpty()
                        && damage.known().gaps().isEmpty()
                        && !core.isBackingOff(context.loop().clock().nowMs()));
    }

    /** Begins the next step, which ends with a call of {@code stepEnded}. Returns false if none is due. */
    boolean beginStep() {
        Optional<RepairSources> sources = context.sources().sourcesOf(replica);
        if (sources.isEmpty() || replica.isStopped() || replica.hasFailed()) {
            abort("the replica has stopped");
            return false;
        }
        logNewRanges();
        Optional<RepairStep> step = core.next(
                damage.known(),
                replica.log().logStartOffset(),
                sources.get(),
                context.loop().clock().nowMs());
        step.ifPresent(due -> proceed(due, this::execute));
        return step.isPresent();
    }

    private void logNewRanges() {
        List<DamagedRange> ranges = damage.ranges();
        for (DamagedRange range : ranges) {
            if (logged.stream().noneMatch(known -> known.contains(range))) {
                context.findings().incrementAndGet();
                LOG.error(
                        "{}: {} are damaged{}",
                        replica.name(),
                        range,
                        damage.describe(range.startOffset())
                                .map(cause -> ": " + cause.getMessage())
                                .orElse(""));
            }
        }
        logged = ranges;
    }

    private void execute(RepairStep step) throws IOException {
        switch (step) {
            case RepairStep.Inspect(long offset, int bytesMax) -> inspect(offset, bytesMax);
            case RepairStep.Fill(long offset, RepairSource source) ->
                ask(
                        source,
                        context.sources().read(replica, source, offset),
                        copy -> fill(offset, source, copy),
                        () -> core.unanswered(source));
            case RepairStep.ListKeptCopies(RepairSource.KeptCopies source) ->
                ask(
                        source,
                        context.sources().keptCopies(source.broker(), replica.id()),
                        copies -> {
                            core.listed(source, copies);
                            stepEnded.run();
                        },
                        () -> core.unanswered(source));
            case RepairStep.ReplaceSegment() -> writeRebuild(this::finishRebuild);
            case RepairStep.ReplayProducers() ->
                change((log, highWatermark) -> log.replayProducers(highWatermark, wallMs()));
            case RepairStep.ResumeWrites() -> change((log, highWatermark) -> log.resumeWrites());
            case RepairStep.MarkUnavailable(List<DamagedRange> ranges) -> {
                ranges.forEach(range -> LOG.error(
                        "{}: no other copy of {} has been found; their readers get an error, and writes continue",
                        replica.name(),
                        range));
                change((log, highWatermark) -> log.markUnavailable(ranges));
            }
            case RepairStep.DecideGiveUp(List<RepairSource> doubtful) -> {
                DamagedRange range = giveUp.request().range();
                withLog(
                        (log, highWatermark) -> damage.planGiveUp(range, wallMs()),
                        plan -> decideGiveUp(plan, doubtful));
            }
            case RepairStep.CompleteGiveUp() -> completeGiveUp();
            case RepairStep.VerifyPeer(long offset, BrokerId peer) ->
                ask(
                        new RepairSource.Replica(peer),
                        context.sources().verify(replica, peer, offset),
                        response -> {
                            core.peerVerified(response.getNextOffset(), response.getLogEndOffset());
                            later(context.rate().get().pauseMs(response.getSizeBytes()), stepEnded);
                        },
                        core::peerVerificationFailed);
            case RepairStep.TransferLeadership() -> {
                replica.transferLeadership("it has damage that it cannot repair now");
                stepEnded.run();
            }
            case RepairStep.Refill() -> {
                damage.ranges().stream()
                        .findFirst()
                        .flatMap(range -> damage.describe(range.startOffset()))
                        .ifPresent(replica::reportUnrepairable);
                stepEnded.run();
            }
        }
    }

    // ---- rebuilding a segment

    private void inspect(long offset, int bytesMax) throws IOException {
        SegmentVerificationResult result = damage.verify(offset, bytesMax);
        boolean needsRebuild = result.needsRebuild(replica.log().logStartOffset());
        withLog((log, highWatermark) -> damage.record(result), isRecorded -> {
            if (isRecorded) {
                result.wrongEpochs().forEach(this::logRewrite);
            }
            if (needsRebuild) {
                withRebuild(offset, this::rebuildWithoutSource);
            } else {
                stepEnded.run();
            }
        });
    }

    private void logRewrite(SegmentVerificationResult.WrongEpoch wrong) {
        context.findings().incrementAndGet();
        context.patches().incrementAndGet();
        LOG.warn(
                "{}: the batch at offset {} had a damaged leader epoch, and has epoch {} again, at position {} of {}",
                replica.name(),
                wrong.offset(),
                wrong.epoch(),
                wrong.position(),
                wrong.file());
    }

    /** A failure here must not keep the search from this segment, because a source may have what cannot be read. */
    private void rebuildWithoutSource() {
        try {
            finishRebuild();
        } catch (IOException failed) {
            core.inspectionFailed(context.loop().clock().nowMs());
            abandonRebuild(failed);
        }
    }

    private void fill(long offset, RepairSource source, RepairBatches copy) {
        if (copy.isEmpty()) {
            core.answered(source, new RepairBatchPolicy.Missing(copy.nextOffset()), offset);
            stepEnded.run();
            return;
        }
        withRebuild(offset, () -> {
            RepairBatchPolicy.Choice choice = source instanceof RepairSource.Forced
                    ? rebuild.fillForced(offset, copy)
                    : rebuild.fill(offset, copy);
            core.answered(source, choice, rebuild.endOffset());
            if (choice instanceof RepairBatchPolicy.Usable) {
                usedSources.add(source);
            } else if (choice instanceof RepairBatchPolicy.CompactedDifferently refused) {
                LOG.warn(
                        "{}: {} has offset {}, but is compacted so differently that {} could return",
                        replica.name(),
                        source,
                        offset,
                        refused.risk());
            }
            if (!core.isRebuilding()) {
                discardRebuild();
            }
            stepEnded.run();
        });
    }

    private void withRebuild(long offset, FileIoTask.Step write) {
        if (rebuild != null) {
            writeRebuild(write);
            return;
        }
        withLog((log, highWatermark) -> damage.beginRebuild(offset), begun -> {
            rebuild = begun;
            writeRebuild(write);
        });
    }

    private void writeRebuild(FileIoTask.Step write) {
        try {
            if (replica.storage().areFilesHeld()) {
                throw new IOException("the replica is being moved to another directory");
            }
            write.run();
        } catch (IOException failed) {
            core.rebuildFailed(rebuild.endOffset());
            abandonRebuild(failed);
        }
    }

    private void abandonRebuild(IOException cause) {
        LOG.warn("{}: the damaged segment cannot be rebuilt now: {}", replica.name(), DiskFault.describe(cause));
        discardRebuild();
        stepEnded.run();
    }

    private void finishRebuild() throws IOException {
        rebuild.finish();
        replace(rebuild, FLUSH_WAITS_MAX);
    }

    private void replace(SegmentRebuild finished, int waitsLeft) {
        // A move to another directory copies the files as they are, and the repair continues there.
        withLog(
                (log, highWatermark) ->
                        replica.storage().areFilesHeld() ? LogDamage.Replacement.OUTDATED : damage.replace(finished),
                result -> {
                    if (result == LogDamage.Replacement.NOT_YET && waitsLeft > 0) {
                        later(FLUSH_WAIT_MS, () -> replace(finished, waitsLeft - 1));
                        return;
                    }
                    if (result != LogDamage.Replacement.DONE) {
                        throw new IOException(
                                "the segment could not be replaced, because it was in use or has changed");
                    }
                    for (DamagedRange range : finished.filled()) {
                        context.patches().incrementAndGet();
                        LOG.warn(
                                "{}: {} are repaired from {}",
                                replica.name(),
                                range,
                                usedSources.stream().map(RepairSource::toString).collect(Collectors.joining(" and ")));
                    }
                    finished.filled().stream()
                            .findFirst()
                            .ifPresent(range -> context.sources().announce(replica, range.startOffset()));
                    if (finished.lacksUnreadableBytes()) {
                        replica.reportSetAside();
                    }
                    if (!finished.filled().isEmpty()) {
                        core.replaced();
                    }
                    discardRebuild();
                    stepEnded.run();
                });
    }

    private void discardRebuild() {
        try {
            if (rebuild != null) {
                rebuild.discard();
            }
        } catch (IOException failed) {
            LOG.warn(
                    "{}: the files of an unfinished repair stay until the next start: {}",
                    replica.name(),
                    DiskFault.describe(failed));
        }
        rebuild = null;
        usedSources.clear();
    }

    // ---- giving up a range

    void requestGiveUp(GiveUpRequest request, CompletableFuture<GiveUpRequest.Result> response) {
        if (giveUp != null) {
            response.completeExceptionally(
                    new RequestFailedException(ErrorCode.BUSY, giveUp.request().range() + " are being given up"));
            return;
        }
        giveUp = new PendingGiveUp(request, response, null);
        core.inspect(request.range().startOffset(), 1);
        core.requestGiveUp();
    }

    private void decideGiveUp(Optional<GiveUpPlanner.Plan> plan, List<RepairSource> doubtful) {
        GiveUpRequest request = giveUp.request();
        DamagedRange range = request.range();
        List<RepairSource> copies = plan.isEmpty() ? List.of() : core.compactedDifferently(range);
        if (!replica.view().isLeader()) {
            endGiveUp(Optional.of(new Failure(
                    ErrorCode.NOT_LEADER, "broker " + replica.broker() + " does not lead " + replica.name())));
        } else if (copies.isEmpty()) {
            request.refusal(damage.ranges(), plan, doubtful)
                    .ifPresentOrElse(
                            refusal -> endGiveUp(Optional.of(refusal)),
                            () -> beginGiveUp(
                                    new GiveUpRequest.Result(
                                            doubtful, plan.get().undecided(), copies),
                                    List.of(new RepairSource.GivenUp(
                                            range, plan.get().batches()))));
        } else {
            beginGiveUp(
                    new GiveUpRequest.Result(doubtful, List.of(), copies),
                    copies.stream()
                            .<RepairSource>map(copy -> new RepairSource.Forced(range, copy))
                            .toList());
        }
        stepEnded.run();
    }

    private void beginGiveUp(GiveUpRequest.Result consequences, List<RepairSource> replacements) {
        GiveUpRequest request = giveUp.request();
        giveUp = new PendingGiveUp(request, giveUp.response(), consequences);
        Optional<Failure> refusal = request.refusalOf(consequences);
        if (refusal.isPresent() || request.mode() == GiveUpRequest.Mode.DRY_RUN) {
            endGiveUp(refusal);
        } else {
            String action = consequences.usedCopies().isEmpty() ? "gives up the records of" : "forces the repair of";
            LOG.warn("{}: an operator {} {}", replica.name(), action, request.range());
            core.giveUp(replacements);
        }
    }

    private void completeGiveUp() {
        endGiveUp(damage.ranges().stream()
                .filter(giveUp.request().range()::overlaps)
                .findFirst()
                .map(left -> new Failure(
                        ErrorCode.STORAGE_ERROR,
                        left
                                + " are still damaged; repeat the command for them, or look for the cause in the log of broker "
                                + replica.broker())));
        stepEnded.run();
    }

    private void endGiveUp(Optional<Failure> failure) {
        PendingGiveUp ended = giveUp;
        giveUp = null;
        failure.ifPresentOrElse(
                cause -> ended.response().completeExceptionally(new RequestFailedException(cause)),
                () -> ended.response().complete(ended.decided()));
    }

    // ---- waiting for other threads

    private <T> void ask(
            RepairSource source, CompletableFuture<T> response, Consumer<T> answered, Runnable unanswered) {
        response.whenComplete((result, failure) -> context.thread().execute(() -> {
            if (failure == null) {
                answered.accept(result);
                return;
            }
            LOG.warn(
                    "{}: {} cannot help with the repair: {}",
                    replica.name(),
                    source,
                    FutureErrors.unwrap(failure).getMessage());
            unanswered.run();
            stepEnded.run();
        }));
    }

    private void change(Change change) {
        withLog(
                (log, highWatermark) -> {
                    change.apply(damage, highWatermark);
                    return change;
                },
                done -> stepEnded.run());
    }

    private <T> void withLog(ReplicaFileMaintenance.LogWork<T> work, Continuation<T> then) {
        FileIoTask.then(
                replica.storage().repairLog(work), context.thread(), result -> proceed(result, then), this::failed);
    }

    /** Continues a step with a result, which is null if the replica has stopped. */
    private <T> void proceed(T result, Continuation<T> then) {
        try {
            if (result == null) {
                throw new IOException("the replica has stopped");
            }
            then.with(result);
        } catch (IOException failure) {
            failed(failure);
        }
    }

    private void failed(IOException failure) {
        LOG.warn("{}: the repair is interrupted: {}", replica.name(), DiskFault.describe(failure));
        abort(DiskFault.describe(failure));
        stepEnded.run();
    }

    private void abort(String reason) {
        discardRebuild();
        core.failed(context.loop().clock().nowMs());
        if (giveUp != null) {
            endGiveUp(Optional.of(new Failure(ErrorCode.STORAGE_ERROR, reason)));
        }
    }

    private void later(long delayMs, Runnable task) {
        context.loop()
                .execute(() ->
                        context.loop().schedule(delayMs, () -> context.thread().execute(task)));
    }

    private long wallMs() {
        return replica.loop().clock().wallMs();
    }
}

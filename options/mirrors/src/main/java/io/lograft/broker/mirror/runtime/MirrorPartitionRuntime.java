package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.MirrorPartitionCore;
import io.lograft.broker.mirror.MirrorPartitionEffect;
import io.lograft.broker.mirror.MirrorPartitionEvent;
import io.lograft.broker.mirror.MirroredTopicConfig;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.service.OffsetPreservingAppender;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.record.RecordBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one mirrored partition that this broker leads. As the {@link MirrorPartitionCore} state machine directs, it
 * appends the batches fetched from the source cluster, and reports gaps and failures. Owned by: the mirror's fetcher.
 */
final class MirrorPartitionRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorPartitionRuntime.class);
    private static final long REPORT_RETRY_MS = 1_000;

    /** One leadership of one partition. */
    record Key(PartitionId id, TopicPartition name, int leaderEpoch) {}

    private final MirrorContext context;
    private final Key key;
    private final Executor fetcher;
    private final Optional<MirrorSchemaCopier> schemas;
    private final MirrorPartitionCore core;
    private final List<MirrorChange.Fail> unreported = new ArrayList<>();
    private long reportAtMs;
    private long appendingBytes;
    private long servedAtMs = Long.MIN_VALUE;
    private boolean isRetired;

    /** The log start that the partition's hold asks for, and the last one that was passed to the log. */
    private long releasedStartOffset;

    private long followedStartOffset;

    /** Completes once the last batches have their gap and schemas stored, and are handed to the log. Later ones wait for it. */
    private CompletableFuture<Void> lastAppend = CompletableFuture.completedFuture(null);

    /** The source's leader that the copy was last checked against. */
    private SourceClusterMetadata.Leader leader = SourceClusterMetadata.Leader.NONE;

    MirrorPartitionRuntime(MirrorContext context, Key key, Executor fetcher, Optional<MirrorSchemaCopier> schemas) {
        this.schemas = schemas;
        this.context = context;
        this.key = key;
        this.fetcher = fetcher;
        this.core = new MirrorPartitionCore(context.clock().nowMs());
    }

    Key key() {
        return key;
    }

    MirrorPartitionCore core() {
        return core;
    }

    long appendingBytes() {
        return appendingBytes;
    }

    /** When the source last sent records. */
    long servedAtMs() {
        return servedAtMs;
    }

    void onFetchResult(MirrorFetchResult response, boolean followsOtherRecords) {
        if (response.sizeBytes() > 0) {
            servedAtMs = context.clock().nowMs();
        }
        on(new MirrorPartitionEvent.Fetched(response, followsOtherRecords));
    }

    SourceClusterMetadata.Leader leader() {
        return leader;
    }

    /** A new leader of the source may lack records, so the tail is compared again. */
    void routeTo(SourceClusterMetadata.Leader next) {
        if (!next.equals(leader) && !leader.equals(SourceClusterMetadata.Leader.NONE)) {
            on(new MirrorPartitionEvent.Interrupted("the source has a new leader"));
        }
        leader = next;
    }

    void unroute(String reason) {
        leader = SourceClusterMetadata.Leader.NONE;
        on(new MirrorPartitionEvent.Interrupted(reason));
    }

    /** Stops mirroring because this leadership has ended. */
    void retire() {
        isRetired = true;
        on(new MirrorPartitionEvent.Wanted(false));
    }

    /** Gives the core its tail if it asks for it, the source can be read, and the log has settled. */
    void openIfDue(Mirror mirror) {
        if (leader.equals(SourceClusterMetadata.Leader.NONE)
                || !core.needsLocalTail(context.clock().nowMs())) {
            return;
        }
        try {
            log().filter(MirrorLocalLog::isAllCommitted)
                    .ifPresent(log -> on(new MirrorPartitionEvent.Opened(
                            log.tail(),
                            log.isCompacted(),
                            mirror.keepsRecords(),
                            tombstoneMs(),
                            storedAgeMs().orElse(0L),
                            context.deletionDelayMs())));
        } catch (RequestFailedException unreadable) {
            on(new MirrorPartitionEvent.Interrupted(unreadable.getMessage()));
        }
    }

    /** Takes note that no copied offset needs the records below, which the source has deleted. */
    void releaseBelow(long offset) {
        releasedStartOffset = offset;
    }

    /** Deletes the released records. A stopped copy does so too, because a promotion waits for it. */
    void followHold() {
        if (releasedStartOffset > followedStartOffset) {
            log().filter(log -> log.view().highWatermark() >= releasedStartOffset)
                    .ifPresent(log -> {
                        followedStartOffset = releasedStartOffset;
                        log.advanceStart(releasedStartOffset);
                    });
        }
    }

    private long tombstoneMs() {
        return MirroredTopicConfig.tombstoneMs(
                context.image().topic(key.id().topic()).map(TopicImage::configs).orElse(Collections.emptySortedMap()));
    }

    private Optional<Long> storedAgeMs() {
        return context.image()
                .mirrors()
                .link(key.id().topic())
                .map(link -> link.findings().caughtUpAtMs().get(key.id().partition()))
                .map(wallMs -> context.clock().wallMs() - wallMs);
    }

    /** The wall time at which the copy had everything, if the metadata should have it. */
    Optional<Long> timeToStore() {
        long nowMs = context.clock().nowMs();
        return core.hasNewerTime(storedAgeMs(), nowMs)
                ? Optional.of(context.clock().wallMs() - core.lag().incompleteMillis(nowMs))
                : Optional.empty();
    }

    void on(MirrorPartitionEvent event) {
        List<MirrorPartitionEffect> effects = new ArrayList<>();
        core.on(event, context.clock().nowMs(), effects);
        for (MirrorPartitionEffect effect : effects) {
            switch (effect) {
                case MirrorPartitionEffect.Append(List<RecordBatch> batches) -> append(batches);
                case MirrorPartitionEffect.AdvanceLogStart(long offset) ->
                    log().ifPresent(log -> log.advanceStart(offset));
                case MirrorPartitionEffect.ReportGap(TopicLink.Gap gap) -> storeGap(gap);
                case MirrorPartitionEffect.ReportFailure(String reason) -> {
                    LOG.error("{} is not mirrored any further: {}", key.name(), reason);
                    report(new MirrorChange.Fail(key.id(), reason));
                }
            }
        }
    }

    /** The next append waits, because a filled gap cannot be recognized later, and a failover has to count it. */
    private void storeGap(TopicLink.Gap gap) {
        boolean hasOffsets = context.image()
                .mirrors()
                .link(key.id().topic())
                .filter(link -> link.hold(key.id().partition()).sourceStartOffset() >= 0)
                .isPresent();
        if (gap.fromOffset() > 0 || hasOffsets) {
            lastAppend = lastAppend
                    .thenCompose(turn -> context.metadata().change(new MirrorChange.Skip(key.id(), gap)))
                    .thenRunAsync(() -> LOG.warn("{}: {}", key.name(), gap), fetcher);
        }
    }

    private void append(List<RecordBatch> batches) {
        long bytes = batches.stream().mapToLong(RecordBatch::sizeBytes).sum();
        appendingBytes += bytes;
        Consumer<MirrorPartitionEvent> done = event -> fetcher.execute(() -> {
            appendingBytes -= bytes;
            on(event);
        });
        if (schemas.isEmpty() && lastAppend.state() == Future.State.SUCCESS) {
            append(batches, done);
            return;
        }
        lastAppend = lastAppend
                .thenCompose(
                        turn -> schemas.map(copier -> copier.copyFor(key.name().topic(), batches))
                                .orElseGet(() -> CompletableFuture.completedFuture(null)))
                .handleAsync(
                        (copied, failure) -> {
                            if (failure == null) {
                                append(batches, done);
                            } else {
                                done.accept(new MirrorPartitionEvent.AppendRefused(
                                        MirrorFailures.of(failure).getMessage()));
                            }
                            return null;
                        },
                        fetcher);
    }

    private void append(List<RecordBatch> batches, Consumer<MirrorPartitionEvent> done) {
        log().ifPresentOrElse(
                        log -> log.append(batches, key.leaderEpoch(), outcome -> done.accept(eventOf(outcome))),
                        () -> done.accept(
                                new MirrorPartitionEvent.AppendRefused("this broker no longer leads the partition")));
    }

    private static MirrorPartitionEvent eventOf(OffsetPreservingAppender.Outcome outcome) {
        return switch (outcome) {
            case OffsetPreservingAppender.Appended(long nextOffset) -> new MirrorPartitionEvent.Appended(nextOffset);
            case OffsetPreservingAppender.Stopped(ProduceOutcome.Refused refusal) ->
                new MirrorPartitionEvent.AppendRefused(refusal.code() + " here: " + refusal.message());
        };
    }

    /** Repeats the report until the controller has it. From then on the metadata decide whether a failed copy runs. */
    private void report(MirrorChange.Fail finding) {
        context.metadata()
                .submit(new MetadataCommand.AlterMirror(finding))
                .thenAcceptAsync(
                        reply -> {
                            if (reply.error().isRetriable() && !isRetired && isMirrored()) {
                                unreported.add(finding);
                                reportAtMs = context.clock().nowMs() + REPORT_RETRY_MS;
                            } else if (core.phase() == MirrorPartitionCore.Phase.FAILED) {
                                on(new MirrorPartitionEvent.Wanted(false));
                            }
                        },
                        fetcher);
    }

    void repeatReportsIfDue() {
        if (!unreported.isEmpty() && context.clock().nowMs() >= reportAtMs) {
            List<MirrorChange.Fail> findings = List.copyOf(unreported);
            unreported.clear();
            findings.forEach(this::report);
        }
    }

    private boolean isMirrored() {
        return context.image().mirrors().readOnlyLink(key.id().topic()).isPresent();
    }

    private Optional<MirrorLocalLog> log() {
        return context.logs().find(key.id()).filter(log -> log.view().leaderEpoch() == key.leaderEpoch());
    }

    CopyStatus status() {
        Optional<MirrorLocalLog> log = log();
        boolean isSettled = !core.isAppending()
                && log.filter(MirrorLocalLog::isAllCommitted).isPresent();
        String state = switch (core.phase()) {
            case STOPPED -> isSettled ? MirrorCopies.STOPPED : MirrorCopies.WAITING;
            case OPENING -> MirrorCopies.WAITING;
            case CHECKING, COPYING -> core.lastError().isEmpty() ? MirrorCopies.MIRRORING : MirrorCopies.WAITING;
            case FAILED -> MirrorCopies.FAILED;
        };
        return MirrorCopies.status(key.name(), state)
                .setEndOffset(log.map(own -> own.view().highWatermark()).orElse(-1L))
                .setCompleteFromOffset(core.completeFromOffset())
                .setSourceEndOffset(core.lag().sourceEndOffset())
                .setLagMs(core.lag()
                        .millis(context.clock().nowMs(), context.clock().wallMs()))
                .setNote(
                        core.lastError().isEmpty()
                                ? core.causeOfLag(context.clock().nowMs())
                                : core.lastError())
                .build();
    }
}

package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RefusedException;
import io.lograft.broker.mirror.CopiedSettings;
import io.lograft.broker.mirror.CopyEffect;
import io.lograft.broker.mirror.CopyEvent;
import io.lograft.broker.mirror.CopyReport;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.PartitionCopy;
import io.lograft.broker.mirror.SourceAnswer;
import io.lograft.broker.mirror.SourceView;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.service.OffsetAppends;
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
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one mirrored partition that this broker leads. It carries out the effects of its {@link PartitionCopy}: appends
 * fetched batches, and reports gaps and failures. Owned by: the mirror's fetcher.
 */
final class LedCopy {
    private static final Logger LOG = LoggerFactory.getLogger(LedCopy.class);
    private static final long REPORT_RETRY_MS = 1_000;

    /** One leadership of one partition. */
    record Key(PartitionId id, TopicPartition name, int leaderEpoch) {}

    private final MirrorContext context;
    private final Key key;
    private final Executor fetcher;
    private final Optional<SourceSchemas> schemas;
    private final PartitionCopy core;
    private final List<MirrorChange> unreported = new ArrayList<>();
    private long reportAtMs;
    private long appendingBytes;
    private long servedAtMs = Long.MIN_VALUE;
    private boolean isRetired;

    /** Completes once the last batches have their schemas and are handed to the log. Later ones wait for it. */
    private CompletableFuture<Void> lastAppend = CompletableFuture.completedFuture(null);

    /** The source's leader that the copy was last checked against. */
    private SourceView.Leader leader = SourceView.Leader.NONE;

    LedCopy(MirrorContext context, Key key, Executor fetcher, Optional<SourceSchemas> schemas) {
        this.schemas = schemas;
        this.context = context;
        this.key = key;
        this.fetcher = fetcher;
        this.core = new PartitionCopy(context.clock().nowMs());
    }

    Key key() {
        return key;
    }

    PartitionCopy core() {
        return core;
    }

    long appendingBytes() {
        return appendingBytes;
    }

    /** When the source last sent records. */
    long servedAtMs() {
        return servedAtMs;
    }

    void answered(SourceAnswer answer) {
        if (answer.sizeBytes() > 0) {
            servedAtMs = context.clock().nowMs();
        }
        on(new CopyEvent.Answered(answer));
    }

    SourceView.Leader leader() {
        return leader;
    }

    /** A new leader of the source may lack records, so the tail is compared again. */
    void routeTo(SourceView.Leader next) {
        if (!next.equals(leader) && !leader.equals(SourceView.Leader.NONE)) {
            on(new CopyEvent.Interrupted("the source has a new leader"));
        }
        leader = next;
    }

    void unroute(String reason) {
        leader = SourceView.Leader.NONE;
        on(new CopyEvent.Interrupted(reason));
    }

    /** Stops mirroring because this leadership has ended. */
    void retire() {
        isRetired = true;
        on(new CopyEvent.Wanted(false));
    }

    /** Gives the core its tail if it asks for it, the source can be read, and the log has settled. */
    void openIfDue(Mirror mirror) {
        if (leader.equals(SourceView.Leader.NONE)
                || !core.needsOwnTail(context.clock().nowMs())) {
            return;
        }
        try {
            log().filter(OwnLog::isAllCommitted)
                    .ifPresent(log -> on(new CopyEvent.Opened(
                            log.tail(),
                            log.isCompacted(),
                            mirror.keepsRecords(),
                            tombstoneMs(),
                            storedAgeMs().orElse(0L))));
        } catch (RefusedException unreadable) {
            on(new CopyEvent.Interrupted(unreadable.getMessage()));
        }
    }

    private long tombstoneMs() {
        return CopiedSettings.tombstoneMs(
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

    void on(CopyEvent event) {
        List<CopyEffect> effects = new ArrayList<>();
        core.on(event, context.clock().nowMs(), effects);
        for (CopyEffect effect : effects) {
            switch (effect) {
                case CopyEffect.Append(List<RecordBatch> batches) -> append(batches);
                case CopyEffect.AdvanceLogStart(long offset) -> log().ifPresent(log -> log.advanceStart(offset));
                case CopyEffect.ReportGap(TopicLink.Gap gap) -> {
                    LOG.warn("{}: {}", key.name(), gap);
                    report(new MirrorChange.Skip(key.id(), gap));
                }
                case CopyEffect.ReportFailure(String reason) -> {
                    LOG.error("{} is not mirrored any further: {}", key.name(), reason);
                    report(new MirrorChange.Fail(key.id(), reason));
                }
            }
        }
    }

    private void append(List<RecordBatch> batches) {
        long bytes = batches.stream().mapToLong(RecordBatch::sizeBytes).sum();
        appendingBytes += bytes;
        Consumer<CopyEvent> done = event -> fetcher.execute(() -> {
            appendingBytes -= bytes;
            on(event);
        });
        if (schemas.isEmpty()) {
            append(batches, done);
            return;
        }
        lastAppend = lastAppend
                .thenCompose(turn -> schemas.get().copyFor(key.name().topic(), batches))
                .handleAsync(
                        (copied, failure) -> {
                            if (failure == null) {
                                append(batches, done);
                            } else {
                                done.accept(new CopyEvent.AppendRefused(
                                        MirrorFailures.of(failure).getMessage()));
                            }
                            return null;
                        },
                        fetcher);
    }

    private void append(List<RecordBatch> batches, Consumer<CopyEvent> done) {
        log().ifPresentOrElse(
                        log -> log.append(batches, key.leaderEpoch(), outcome -> done.accept(eventOf(outcome))),
                        () -> done.accept(new CopyEvent.AppendRefused("this broker no longer leads the partition")));
    }

    private static CopyEvent eventOf(OffsetAppends.Outcome outcome) {
        return switch (outcome) {
            case OffsetAppends.Appended(long nextOffset) -> new CopyEvent.Appended(nextOffset);
            case OffsetAppends.Stopped(ProduceOutcome.Refused refusal) ->
                new CopyEvent.AppendRefused(refusal.code() + " here: " + refusal.message());
        };
    }

    /** Repeats the report until the controller has it. From then on the metadata decide whether a failed copy runs. */
    private void report(MirrorChange finding) {
        var unused = context.metadata()
                .submit(new MetadataCommand.AlterMirror(finding))
                .thenAcceptAsync(
                        reply -> {
                            if (reply.error().isRetriable() && !isRetired && isMirrored()) {
                                unreported.add(finding);
                                reportAtMs = context.clock().nowMs() + REPORT_RETRY_MS;
                            } else if (core.phase() == PartitionCopy.Phase.FAILED
                                    && finding instanceof MirrorChange.Fail) {
                                on(new CopyEvent.Wanted(false));
                            }
                        },
                        fetcher);
    }

    void repeatReportsIfDue() {
        if (!unreported.isEmpty() && context.clock().nowMs() >= reportAtMs) {
            List<MirrorChange> findings = List.copyOf(unreported);
            unreported.clear();
            findings.forEach(this::report);
        }
    }

    private boolean isMirrored() {
        return context.image().mirrors().readOnlyLink(key.id().topic()).isPresent();
    }

    private Optional<OwnLog> log() {
        return context.logs().find(key.id()).filter(log -> log.view().leaderEpoch() == key.leaderEpoch());
    }

    CopyStatus status() {
        Optional<OwnLog> log = log();
        boolean isSettled =
                !core.isAppending() && log.filter(OwnLog::isAllCommitted).isPresent();
        String state = switch (core.phase()) {
            case STOPPED -> isSettled ? CopyReport.STOPPED : CopyReport.WAITING;
            case OPENING -> CopyReport.WAITING;
            case CHECKING, COPYING -> core.trouble().isEmpty() ? CopyReport.MIRRORING : CopyReport.WAITING;
            case FAILED -> CopyReport.FAILED;
        };
        return CopyStates.status(key.name(), state)
                .setEndOffset(log.map(own -> own.view().highWatermark()).orElse(-1L))
                .setSourceEndOffset(core.lag().sourceEndOffset())
                .setLagMs(core.lag()
                        .millis(context.clock().nowMs(), context.clock().wallMs()))
                .setNote(
                        core.trouble().isEmpty()
                                ? core.causeOfLag(context.clock().nowMs())
                                : core.trouble())
                .build();
    }
}

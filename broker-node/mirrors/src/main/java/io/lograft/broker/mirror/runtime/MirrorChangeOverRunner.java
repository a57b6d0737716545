package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.ChangeOverProcedure;
import io.lograft.broker.mirror.MirrorChangeOverEffect;
import io.lograft.broker.mirror.MirrorChangeOverEvent;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs one change-over of a mirror (a promotion or failover, which makes its topics writable here), or undoes one. It
 * performs the I/O that the change-over's state machine requests. Owned by: its own loop.
 */
final class MirrorChangeOverRunner implements MirrorLoop.Work {
    private static final long NEVER = Long.MAX_VALUE;

    /** The result, with the last status collected while the topics were read-only, if one was needed. */
    record Outcome(MirrorChangeOverEffect.Succeed success, Optional<MirrorStatusSnapshot> status) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final ChangeOverProcedure core;
    private final MirrorLoop loop;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private Optional<MirrorStatusSnapshot> latestStatus = Optional.empty();
    private Optional<MirrorStatusSnapshot> statusBeforeLastChange = Optional.empty();
    private long wakeAtMs;

    MirrorChangeOverRunner(MirrorContext context, Mirror mirror, ChangeOverProcedure core, long delayMs) {
        this.context = context;
        this.mirror = mirror;
        this.core = core;
        this.loop = context.loop("mirror-change-over", mirror, this);
        this.wakeAtMs = context.clock().nowMs() + delayMs;
    }

    MirrorLoop loop() {
        return loop;
    }

    /** Fails with a {@link RequestFailedException}. */
    CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    @Override
    public long turn() {
        if (context.clock().nowMs() >= wakeAtMs) {
            wakeAtMs = NEVER;
            on(new MirrorChangeOverEvent.Done());
        }
        return MirrorLoop.TURN_MS;
    }

    @Override
    public void end() {
        outcome.completeExceptionally(new RequestFailedException(ErrorCode.UNAVAILABLE, "the broker is stopping"));
    }

    private void on(MirrorChangeOverEvent event) {
        MirrorChangeOverEffect effect =
                core.on(event, context.image(), context.clock().nowMs());
        try {
            carryOut(effect);
        } catch (RequestFailedException unusableFile) {
            deliverResult(CompletableFuture.failedFuture(unusableFile));
        }
    }

    private void carryOut(MirrorChangeOverEffect effect) {
        switch (effect) {
            case MirrorChangeOverEffect.SyncTopics sync -> deliverResult(syncTopics());
            case MirrorChangeOverEffect.CollectProgress progress -> deliverResult(collectProgress());
            case MirrorChangeOverEffect.ReadAccess read ->
                deliverResult(atSource(read.topics()).access());
            case MirrorChangeOverEffect.SetReadOnly set -> {
                long attempt = storedAttempt();
                deliverResult(atSource(set.topics()).setReadOnly(set.isReadOnly(), () -> storedAttempt() == attempt));
            }
            case MirrorChangeOverEffect.ReadEnds read ->
                deliverResult(atSource(read.topics()).ends());
            case MirrorChangeOverEffect.CopyOffsets copy ->
                deliverResult(copyAccess().thenComposeAsync(notes -> copyOffsets(copy.topics(), notes), loop));
            case MirrorChangeOverEffect.ReadStarts read ->
                deliverResult(new MirrorLocalOffsetReader(context, read.topics())
                        .edges(Edge.LOG_START)
                        .thenApply(MirrorChangeOverEvent.StartsRead::new));
            case MirrorChangeOverEffect.ReadGroups read ->
                deliverResult(new MirrorLocalOffsetReader(context, read.topics())
                        .read()
                        .thenApply(MirrorChangeOverEvent.GroupsRead::new));
            case MirrorChangeOverEffect.SkipSchemaIds(int jumpCount) ->
                deliverResult(context.sources()
                        .schemas(mirror.source())
                        .orElseThrow()
                        .skipIds(jumpCount)
                        .thenApply(done -> new MirrorChangeOverEvent.Done()));
            case MirrorChangeOverEffect.Submit submit -> {
                statusBeforeLastChange = latestStatus;
                deliverResult(context.metadata()
                        .changeAll(submit.changes())
                        .thenApply(done -> new MirrorChangeOverEvent.Done()));
            }
            case MirrorChangeOverEffect.Wait(long ms) ->
                wakeAtMs = context.clock().nowMs() + ms;
            case MirrorChangeOverEffect.Succeed success -> {
                loop.close();
                outcome.complete(new Outcome(success, statusBeforeLastChange));
            }
            case MirrorChangeOverEffect.Fail(RequestFailedException cause) -> {
                loop.close();
                outcome.completeExceptionally(cause);
            }
        }
    }

    private void deliverResult(CompletableFuture<? extends MirrorChangeOverEvent> pending) {
        var unused = pending.whenComplete((event, failure) -> loop.execute(() -> {
            if (failure == null) {
                on(event);
            } else {
                loop.disconnect();
                on(new MirrorChangeOverEvent.Failed(MirrorFailures.of(failure)));
            }
        }));
    }

    private long storedAttempt() {
        return context.image().mirrors().progress(mirror.name()).attemptId();
    }

    private MirrorSourceTopicAdmin atSource(Collection<String> topics) {
        return new MirrorSourceTopicAdmin(mirror, loop.source(), topics);
    }

    private CompletableFuture<MirrorChangeOverEvent> syncTopics() {
        SourceClusterClient source = loop.source();
        return source.view()
                .thenCompose(view -> MirrorTopicSync.read(context, mirror, source, view))
                .thenCompose(sync -> sync.apply().thenApply(sync::outcome));
    }

    private CompletableFuture<MirrorChangeOverEvent> collectProgress() {
        return MirrorStatusSnapshot.of(context, mirror.name())
                .thenApplyAsync(
                        progress -> {
                            latestStatus = Optional.of(progress);
                            return new MirrorChangeOverEvent.ProgressCollected(progress.copies(), progress.isCurrent());
                        },
                        loop);
    }

    /** A failure loses no record, so it is only a note. */
    private CompletableFuture<List<String>> copyAccess() {
        return MirrorAclSync.follow(context, mirror, loop)
                .handle((done, failure) -> failure == null
                        ? List.of()
                        : List.of("the last changes of ACLs and users are NOT copied: "
                                + MirrorFailures.of(failure).getMessage()));
    }

    private CompletableFuture<MirrorChangeOverEvent> copyOffsets(Set<String> topics, List<String> earlierNotes) {
        MirrorOffsetSync sync = new MirrorOffsetSync(context, mirror, loop, MirrorOffsetSyncPhase.LAST);
        return sync.read(topics::contains)
                .thenCompose(
                        read -> sync.commitReached(latestStatus.orElseThrow().copies()))
                .thenApply(copied -> {
                    List<String> notes = new ArrayList<>(earlierNotes);
                    notes.addAll(copied.notes());
                    if (!copied.activeAtSource().isEmpty()) {
                        notes.add("what these groups commit at the source from now on is not copied: "
                                + Amount.some(copied.activeAtSource()));
                    }
                    return new MirrorChangeOverEvent.OffsetsCopied(
                            copied.behind().isEmpty()
                                    ? Optional.empty()
                                    : Optional.of("producers still write to " + Amount.some(copied.behind())
                                            + " at the source; stop them first"),
                            copied.copiedGroups(),
                            notes);
                });
    }
}

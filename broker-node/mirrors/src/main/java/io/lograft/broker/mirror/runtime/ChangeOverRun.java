package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RefusedException;
import io.lograft.broker.mirror.ChangeOverCore;
import io.lograft.broker.mirror.ChangeOverEffect;
import io.lograft.broker.mirror.ChangeOverEvent;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.OffsetCopy;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Drives one promotion, failover or undo of a mirror, and carries out its effects. Owned by: its own loop. */
final class ChangeOverRun implements MirrorLoop.Work {
    private static final long NEVER = Long.MAX_VALUE;

    /** The result, with the last status collected while the topics were read-only, if one was needed. */
    record Outcome(ChangeOverEffect.Succeed success, Optional<MirrorSurvey> survey) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final ChangeOverCore core;
    private final MirrorLoop loop;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private Optional<MirrorSurvey> latestSurvey = Optional.empty();
    private Optional<MirrorSurvey> surveyBeforeLastChange = Optional.empty();
    private long wakeAtMs;

    ChangeOverRun(MirrorContext context, Mirror mirror, ChangeOverCore core, long delayMs) {
        this.context = context;
        this.mirror = mirror;
        this.core = core;
        this.loop = context.loop("mirror-change-over", mirror, this);
        this.wakeAtMs = context.clock().nowMs() + delayMs;
    }

    MirrorLoop loop() {
        return loop;
    }

    /** Fails with a {@link RefusedException}. */
    CompletableFuture<Outcome> outcome() {
        return outcome;
    }

    @Override
    public long turn() {
        if (context.clock().nowMs() >= wakeAtMs) {
            wakeAtMs = NEVER;
            on(new ChangeOverEvent.Done());
        }
        return MirrorLoop.TURN_MS;
    }

    @Override
    public void end() {
        outcome.completeExceptionally(new RefusedException(ErrorCode.UNAVAILABLE, "the broker is stopping"));
    }

    private void on(ChangeOverEvent event) {
        ChangeOverEffect effect =
                core.on(event, context.image(), context.clock().nowMs());
        try {
            carryOut(effect);
        } catch (RefusedException unusableFile) {
            answer(CompletableFuture.failedFuture(unusableFile));
        }
    }

    private void carryOut(ChangeOverEffect effect) {
        switch (effect) {
            case ChangeOverEffect.SyncTopics sync -> answer(syncTopics());
            case ChangeOverEffect.Survey survey -> answer(survey());
            case ChangeOverEffect.ReadAccess read ->
                answer(atSource(read.topics()).access());
            case ChangeOverEffect.SetReadOnly set -> {
                long attempt = storedAttempt();
                answer(atSource(set.topics()).setReadOnly(set.isReadOnly(), () -> storedAttempt() == attempt));
            }
            case ChangeOverEffect.ReadEnds read ->
                answer(atSource(read.topics()).ends());
            case ChangeOverEffect.CopyOffsets copy ->
                answer(copyAccess().thenComposeAsync(notes -> copyOffsets(copy.topics(), notes), loop));
            case ChangeOverEffect.SkipSchemaIds(int jumpCount) ->
                answer(context.sources()
                        .schemas(mirror.source())
                        .orElseThrow()
                        .skipIds(jumpCount)
                        .thenApply(done -> new ChangeOverEvent.Done()));
            case ChangeOverEffect.Submit submit -> {
                surveyBeforeLastChange = latestSurvey;
                answer(context.metadata().changeAll(submit.changes()).thenApply(done -> new ChangeOverEvent.Done()));
            }
            case ChangeOverEffect.Wait(long ms) -> wakeAtMs = context.clock().nowMs() + ms;
            case ChangeOverEffect.Succeed success -> {
                loop.close();
                outcome.complete(new Outcome(success, surveyBeforeLastChange));
            }
            case ChangeOverEffect.Fail(RefusedException cause) -> {
                loop.close();
                outcome.completeExceptionally(cause);
            }
        }
    }

    private void answer(CompletableFuture<? extends ChangeOverEvent> pending) {
        var unused = pending.whenComplete((event, failure) -> loop.execute(() -> {
            if (failure == null) {
                on(event);
            } else {
                loop.disconnect();
                on(new ChangeOverEvent.Failed(MirrorFailures.of(failure)));
            }
        }));
    }

    private long storedAttempt() {
        return context.image().mirrors().progress(mirror.name()).attemptId();
    }

    private SourceTopics atSource(Collection<String> topics) {
        return new SourceTopics(mirror, loop.source(), topics);
    }

    private CompletableFuture<ChangeOverEvent> syncTopics() {
        SourceCluster source = loop.source();
        return source.view()
                .thenCompose(view -> TopicSync.read(context, mirror, source, view))
                .thenCompose(sync -> sync.apply().thenApply(sync::outcome));
    }

    private CompletableFuture<ChangeOverEvent> survey() {
        return MirrorSurvey.of(context, mirror.name())
                .thenApplyAsync(
                        survey -> {
                            latestSurvey = Optional.of(survey);
                            return new ChangeOverEvent.Surveyed(survey.copies(), survey.isCurrent());
                        },
                        loop);
    }

    /** A failure loses no record, so it is only a note. */
    private CompletableFuture<List<String>> copyAccess() {
        return AccessSync.follow(context, mirror, loop)
                .handle((done, failure) -> failure == null
                        ? List.of()
                        : List.of("the last changes of ACLs and users are NOT copied: "
                                + MirrorFailures.of(failure).getMessage()));
    }

    private CompletableFuture<ChangeOverEvent> copyOffsets(Set<String> topics, List<String> earlierNotes) {
        OffsetSync sync = new OffsetSync(context, mirror, loop, OffsetCopy.LAST);
        return sync.read(topics::contains)
                .thenCompose(
                        read -> sync.commitReached(latestSurvey.orElseThrow().copies()))
                .thenApply(copied -> {
                    List<String> notes = new ArrayList<>(earlierNotes);
                    notes.addAll(copied.notes());
                    if (!copied.activeAtSource().isEmpty()) {
                        notes.add("what these groups commit at the source from now on is not copied: "
                                + Amount.some(copied.activeAtSource()));
                    }
                    return new ChangeOverEvent.OffsetsCopied(
                            copied.behind().isEmpty()
                                    ? Optional.empty()
                                    : Optional.of("producers still write to " + Amount.some(copied.behind())
                                            + " at the source; stop them first"),
                            notes);
                });
    }
}

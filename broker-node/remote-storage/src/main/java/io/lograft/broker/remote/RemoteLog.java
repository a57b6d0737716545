package io.lograft.broker.remote;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.retention.LocalLog;
import io.lograft.broker.remote.RemotePhase.Changing;
import io.lograft.broker.remote.RemotePhase.Committing;
import io.lograft.broker.remote.RemotePhase.Drafting;
import io.lograft.broker.remote.RemotePhase.Idle;
import io.lograft.broker.remote.RemotePhase.ManifestLost;
import io.lograft.broker.remote.RemotePhase.Storing;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.RemoteKeys;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The tiered storage state machine of one partition's leader, for one leader epoch. It decides when to upload, expire
 * objects, and commit a new manifest pointer to the metadata. It has one effect in flight at a time, and starts one
 * only on a tick. Owned by: the loop of its shell.
 *
 * <p>{@link RemotePhase} has the steps of a change.
 *
 * <p>A failed upload is abandoned, and left to the {@link Sweeper}. A manifest and its commit are retried until the
 * metadata shows the pointer, because a commit without a response may still take effect.
 */
public final class RemoteLog {
    private static final long PAUSE_MS_MAX = 15_000;
    private static final long SEARCH_PAUSE_MS_MAX = 3_600_000;

    /** The effect, if any, whose result is outstanding. */
    private sealed interface Owed {
        record Nothing() implements Owed {}

        record AnswerTo(RemoteEffect effect) implements Owed {}

        /** The pointer changed while the effect was in flight, so its result is ignored. */
        record OutdatedAnswer() implements Owed {}
    }

    private final RemoteKeys keys;
    private final RemoteLimits limits;
    private final LongSupplier random;
    private final Sweeper sweeper;
    private final RetryPause pause = new RetryPause(PAUSE_MS_MAX);

    /** A search for the objects of a lost manifest opens many of them, so it is repeated seldom. */
    private final RetryPause searchPause = new RetryPause(SEARCH_PAUSE_MS_MAX);

    private RemoteLogRecord pointer;

    /** The manifest that the pointer names; empty if it names none, or until it is loaded. */
    private Optional<Manifest> manifest = Optional.empty();

    private RemotePhase phase = new Idle();
    private Owed owed = new Owed.Nothing();
    /** The last step has failed, and expiry has not been considered since. */
    private boolean hasFailed;

    /** The records below have waited for a whole interval or are asked for, and are uploaded even if they take several objects. */
    private long overdueOffset;

    /** The log end offset at the first tick. */
    private long inheritedEnd = Long.MAX_VALUE;

    private long dueSinceMs = Long.MAX_VALUE;
    private OptionalLong expiredBelow = OptionalLong.empty();

    /** {@code random} makes keys unique. */
    public RemoteLog(RemoteLogRecord pointer, RemoteKeys keys, RemoteLimits limits, LongSupplier random, long nowMs) {
        this.pointer = pointer;
        this.keys = keys;
        this.limits = limits;
        this.random = random;
        this.sweeper = new Sweeper(keys, limits, nowMs);
    }

    /** Takes one event; appends what is to be done to {@code effects}. */
    public void on(RemoteEvent event, long nowMs, List<RemoteEffect> effects) {
        if (event instanceof RemoteEvent.Looked look) {
            RemotePolicy policy = new RemotePolicy(look, limits);
            inheritedEnd =
                    Math.min(inheritedEnd, look.log().segments().getLast().nextOffset());
            follow(look.pointer(), nowMs);
            expiredBelow = policy.isHeldTier() ? OptionalLong.of(policy.expiredBelow(entries())) : OptionalLong.empty();
            dueSinceMs = isUploadDue(policy) ? Math.min(dueSinceMs, nowMs) : Long.MAX_VALUE;
            if (owed instanceof Owed.Nothing) {
                cleanUp(nowMs).or(() -> advance(policy, nowMs)).ifPresent(effect -> {
                    owed = new Owed.AnswerTo(effect);
                    effects.add(effect);
                });
            }
        } else {
            if (owed instanceof Owed.AnswerTo(RemoteEffect effect)) {
                answered(effect, event, nowMs);
            }
            owed = new Owed.Nothing();
        }
    }

    /**
     * Returns the offset below which retention would delete as of the last tick, ignoring holds. Empty if the replica's
     * own retention applies.
     */
    public OptionalLong expiredBelow() {
        return expiredBelow;
    }

    /** Makes the records below this offset due for upload at the next tick, because a restore point needs them. */
    public void hasten(long belowOffset) {
        overdueOffset = Math.max(overdueOffset, belowOffset);
    }

    /** For how long an upload has been due without being committed; 0 if none is due. */
    public long overdueMs(long nowMs) {
        return dueSinceMs == Long.MAX_VALUE ? 0 : nowMs - dueSinceMs;
    }

    // ---- the pointer

    private void follow(RemoteLogRecord committed, long nowMs) {
        if (committed.equals(pointer)) {
            return;
        }
        if (phase instanceof Changing change && committed.equals(change.pointer())) {
            discardDropped(change.manifest(), nowMs);
            manifest = change.manifest().map(RemoteEffect.StoreManifest::manifest);
        } else {
            // A restore has set the pointer, or the quorum has when uploads were turned off.
            forgetManifest(nowMs);
        }
        pointer = committed;
        phase = new Idle();
        if (owed instanceof Owed.AnswerTo) {
            owed = new Owed.OutdatedAnswer();
        }
        pause.succeeded();
    }

    private void forgetManifest(long nowMs) {
        manifest = Optional.empty();
        sweeper.forget(nowMs);
    }

    private void discardDropped(Optional<RemoteEffect.StoreManifest> next, long nowMs) {
        if (pointer.hasManifest()) {
            sweeper.discard(pointer.manifestKey(), nowMs);
        }
        if (next.isEmpty()) {
            sweeper.sweepSoon(nowMs);
            return;
        }
        Set<String> kept = keysOf(next.get().manifest().entries());
        next.get().page().ifPresent(page -> kept.addAll(keysOf(page.objects())));
        for (RemoteObject entry : entries()) {
            if (!kept.contains(entry.key())) {
                sweeper.discard(entry.key(), nowMs);
                if (entry.isPage()) {
                    sweeper.sweepSoon(nowMs);
                }
            }
        }
    }

    private List<RemoteObject> entries() {
        return manifest.map(Manifest::entries).orElse(List.of());
    }

    private static Set<String> keysOf(List<RemoteObject> entries) {
        return entries.stream().map(RemoteObject::key).collect(Collectors.toCollection(HashSet::new));
    }

    // ---- decisions

    private Optional<RemoteEffect> cleanUp(long nowMs) {
        boolean isSettled = phase instanceof Idle && !needsManifest();
        return isSettled && sweeper.isSweepDue(nowMs)
                ? Optional.of(new RemoteEffect.ListKeys(keys.prefix(), entries()))
                : sweeper.deletion(nowMs);
    }

    private boolean needsManifest() {
        return pointer.hasManifest() && manifest.isEmpty();
    }

    private Optional<RemoteEffect> advance(RemotePolicy policy, long nowMs) {
        if (!pause.isOver(nowMs)) {
            return Optional.empty();
        }
        if (phase instanceof Committing committing) {
            Check.equal(
                    committing.pointer().generation(),
                    pointer.generation() + 1,
                    "the generation of a remote log's commit");
            return Optional.of(new RemoteEffect.Commit(committing.pointer()));
        }
        if (policy.givesUp()
                || (phase instanceof ManifestLost && pointer.extent().isBackup())) {
            return Optional.of(dropAllObjects(RemoteExtent.NONE));
        }
        if (!pointer.hasManifest() && !policy.copies()) {
            // The replica has its ordinary retention again, and a first commit would bring deleted records back.
            abandon(nowMs);
            return Optional.empty();
        }
        OptionalLong start = hasFailed ? policy.startBeyondAllObjects() : OptionalLong.empty();
        hasFailed = false;
        if (start.isPresent()) {
            return Optional.of(dropAllObjects(RemoteExtent.emptyAt(start.getAsLong())));
        }
        return switch (phase) {
            case Idle idle ->
                needsManifest()
                        ? Optional.of(new RemoteEffect.LoadManifest(pointer.manifestKey()))
                        : begin(policy, nowMs);
            case ManifestLost lost -> Optional.of(searchObjects(nowMs));
            case Drafting drafting -> continueDraft(drafting, policy, nowMs);
            case Changing change -> change.manifest().map(RemoteEffect.class::cast);
        };
    }

    private RemoteEffect searchObjects(long nowMs) {
        phase = new Idle();
        forgetManifest(nowMs);
        return new RemoteEffect.FindObjects(keys.prefix(), pointer.extent());
    }

    /** This needs no store, so it also frees a partition from one that is down or lost. */
    private RemoteEffect dropAllObjects(RemoteExtent left) {
        RemoteLogRecord next = new RemoteLogRecord(pointer.id(), pointer.generation() + 1, "", left);
        phase = new Committing(next, Optional.empty());
        return new RemoteEffect.Commit(next);
    }

    private Optional<RemoteEffect> begin(RemotePolicy policy, long nowMs) {
        LocalLog log = policy.look().log();
        ManifestDraft present =
                pointer.extent().hasRecords() ? new ManifestDraft(manifest.orElseThrow()) : emptyDraft(policy);
        // A start that was committed without the store has to reach the bucket too, for a restore.
        boolean isBucketOutdated = manifest.map(
                        stored -> !stored.topic().equals(policy.look().topic()))
                .orElse(pointer.extent().startOffset() > 0);
        if (isBucketOutdated || policy.startOffset(present) > present.startOffset()) {
            return Optional.of(propose(present, policy, nowMs));
        }
        if (!entries().isEmpty() && entries().getFirst().isPage()) {
            return Optional.of(new RemoteEffect.LoadPage(entries().getFirst()));
        }
        if (policy.wantsBackup() && log.highWatermark() < inheritedEnd) {
            // The log may have been compacted for records that this new leader does not know as committed yet.
            return Optional.empty();
        }
        if (policy.isRewriteDue(present, isUploadDue(policy), keys.prefix())) {
            return Optional.of(upload(new Drafting(emptyDraft(policy), log.stableOffset()), log));
        }
        if (isUploadDue(policy) && log.stableOffset() > present.endOffset()) {
            present.continueFrom(log);
            overdueOffset = policy.isIntervalOver() ? log.stableOffset() : overdueOffset;
            // A part of a compacted log lacks the keys whose newer values are in the rest.
            long endOffset = present.isBackup() ? log.stableOffset() : present.endOffset() + 1;
            return Optional.of(upload(new Drafting(present, endOffset), log));
        }
        return policy.look().owesTail() ? finishTail(present, policy, nowMs) : Optional.empty();
    }

    /** Uploads end below uncommitted records and open transactions. So both have ended once they reach the log's end. */
    private Optional<RemoteEffect> finishTail(ManifestDraft present, RemotePolicy policy, long nowMs) {
        long endOffset = policy.look().log().segments().getLast().nextOffset();
        if (pointer.extent().endOffset() >= endOffset) {
            return Optional.of(new RemoteEffect.ConfirmTail());
        }
        // A log whose records have all expired has nothing to upload but the offset at which it continues.
        return present.endOffset() >= endOffset ? Optional.of(propose(present, policy, nowMs)) : Optional.empty();
    }

    private ManifestDraft emptyDraft(RemotePolicy policy) {
        LocalLog log = policy.look().log();
        return new ManifestDraft(
                policy.wantsBackup(),
                Math.max(pointer.extent().startOffset(), log.startOffset()),
                log.tombstonesAppliedBelow());
    }

    private boolean isUploadDue(RemotePolicy policy) {
        long from = Math.max(pointer.extent().endOffset(), policy.look().log().startOffset());
        return policy.isUploadDue() || (policy.copies() && from < overdueOffset);
    }

    private RemoteEffect upload(Drafting drafting, LocalLog log) {
        phase = drafting;
        ManifestDraft draft = drafting.draft();
        return new RemoteEffect.Upload(
                newKey(RemoteKeys.OBJECT, draft.endOffset()),
                draft.endOffset(),
                log.stableOffset(),
                draft.entries().reversed().stream().findFirst());
    }

    private Optional<RemoteEffect> continueDraft(Drafting drafting, RemotePolicy policy, long nowMs) {
        ManifestDraft draft = drafting.draft();
        LocalLog log = policy.look().log();
        boolean hasUploaded = drafting.endOffset() > 0;
        boolean isSpoilt = hasUploaded
                && (draft.isBackup() != policy.wantsBackup()
                        || draft.mayMissTombstone(draft.entries().getLast().baseOffset(), log));
        if (isSpoilt) {
            abandon(nowMs);
            pause.failed(nowMs);
            return Optional.empty();
        }
        // A compaction during the uploads may have removed values for records beyond the planned end.
        boolean isOvertaken = hasUploaded
                && draft.isBackup()
                && draft.endOffset() < Math.min(log.compactionReach(), log.stableOffset());
        return Optional.of(
                draft.endOffset() < drafting.endOffset() || isOvertaken
                        ? upload(drafting, log)
                        : propose(draft, policy, nowMs));
    }

    private RemoteEffect propose(ManifestDraft next, RemotePolicy policy, long nowMs) {
        Set<String> dropped = keysOf(next.entries());
        next.startAt(policy.startOffset(next));
        dropped.removeAll(keysOf(next.entries()));
        if (!keysOf(entries()).containsAll(dropped)) {
            // An object has expired before any manifest named it.
            sweeper.sweepSoon(nowMs);
        }
        var page = next.fold(limits.pageEntries(), first -> newKey(RemoteKeys.PAGE, first.baseOffset()));
        Manifest finished = next.finish(pointer, policy.look().topic());
        String key = newKey(RemoteKeys.MANIFEST, finished.generation());
        RemoteEffect.StoreManifest store = new RemoteEffect.StoreManifest(key, finished, page);
        phase = new Storing(finished.pointer(key), store);
        return store;
    }

    /** Gives up what has not been proposed to the quorum. */
    private void abandon(long nowMs) {
        if (phase instanceof Drafting || phase instanceof Storing) {
            sweeper.sweepSoon(nowMs);
            phase = new Idle();
        }
    }

    private String newKey(String kind, long number) {
        return keys.key(kind, number, random.getAsLong());
    }

    // ---- results

    private void answered(RemoteEffect effect, RemoteEvent answer, long nowMs) {
        switch (answer) {
            case RemoteEvent.ManifestLoaded loaded -> manifest = Optional.of(loaded.manifest());
            case RemoteEvent.PageLoaded loaded -> {
                ManifestDraft draft = new ManifestDraft(manifest.orElseThrow());
                draft.unfold(loaded.objects());
                phase = new Drafting(draft, 0);
            }
            case RemoteEvent.ObjectsFound found -> {
                phase = new Drafting(new ManifestDraft(pointer.extent(), 0, found.entries()), 0);
                searchPause.succeeded();
                sweeper.sweepSoon(nowMs);
            }
            case RemoteEvent.Uploaded uploaded ->
                ((Drafting) phase).draft().append(uploaded.object(), uploaded.epochs());
            case RemoteEvent.KeysListed listed -> {
                Set<String> named = keysOf(listed.objects());
                named.addAll(keysOf(entries()));
                named.add(pointer.manifestKey());
                sweeper.swept(listed.keys(), named, nowMs);
            }
            case RemoteEvent.Succeeded done -> {
                if (phase instanceof Storing storing && effect instanceof RemoteEffect.StoreManifest) {
                    phase = new Committing(storing.pointer(), storing.manifest());
                } else if (effect instanceof RemoteEffect.Delete deletion) {
                    sweeper.deleted(deletion.keys());
                }
            }
            case RemoteEvent.Failed failed -> failed(effect, nowMs);
            case RemoteEvent.Lost lost -> {
                failed(effect, nowMs);
                if (effect instanceof RemoteEffect.FindObjects) {
                    searchPause.failed(nowMs);
                }
                if (effect.readsManifest() && searchPause.isOver(nowMs)) {
                    phase = new ManifestLost();
                }
            }
            case RemoteEvent.Looked look -> throw new IllegalArgumentException("a look is no answer");
        }
    }

    private void failed(RemoteEffect effect, long nowMs) {
        if (effect instanceof RemoteEffect.ListKeys || effect instanceof RemoteEffect.Delete) {
            // Uploads continue, for example if the credentials lack permission to delete.
            sweeper.failed(nowMs);
            return;
        }
        pause.failed(nowMs);
        hasFailed = !(effect instanceof RemoteEffect.Commit);
        if (effect instanceof RemoteEffect.Upload) {
            abandon(nowMs);
        }
    }
}

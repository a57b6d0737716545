package io.lograft.broker.remote;

import io.lograft.broker.log.retention.LocalLog;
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
 * One partition's remote storage, for one leader epoch: decides on uploads, expiry and commits. It has one effect under
 * way at a time, and decides only when it is shown the partition. Owned by: the loop of its shell.
 *
 * <pre>
 * idle ──▶ upload objects ──▶ store a manifest ──▶ commit ──the metadata show the pointer──▶ idle
 *   └──────a new start or other settings──▲
 * </pre>
 *
 * <p>A failed upload is given up, and left to the {@link Sweeper}. A manifest and its commit are repeated until the
 * metadata show the pointer, because a commit without an answer may still take place.
 */
public final class RemoteLog {
    private static final long PAUSE_MS_MAX = 15_000;
    private static final long SEARCH_PAUSE_MS_MAX = 3_600_000;

    /**
     * A new pointer on its way to the quorum.
     *
     * @param manifest empty if the partition gives up its objects
     */
    private record Change(RemoteLogRecord pointer, Optional<RemoteEffect.StoreManifest> manifest) {}

    private final RemoteKeys keys;
    private final RemoteLimits limits;
    private final LongSupplier random;
    private final Sweeper sweeper;
    private final RetryPause pause = new RetryPause(PAUSE_MS_MAX);

    /** A search for the objects of a lost manifest opens many of them, so it is repeated seldom. */
    private final RetryPause searchPause = new RetryPause(SEARCH_PAUSE_MS_MAX);

    private RemoteLogRecord pointer;

    /** The one that the pointer names; null if it names none, or until it is loaded. */
    private Manifest manifest;

    /** Null unless objects are being uploaded, a page is being unfolded, or a lost manifest is being replaced. */
    private ManifestDraft draft;

    /** The draft is complete once it ends here or later; 0 for one that uploads nothing. */
    private long draftEndOffset;

    /** Null unless a change is under way. */
    private Change change;

    private boolean isChangeStored;

    /** The last step has failed, and expiry has not been considered since. */
    private boolean hasFailed;

    /** The manifest or one of its pages is missing or damaged, and is to be replaced. */
    private boolean isManifestLost;

    /** The effect that is not answered yet, or null. */
    private RemoteEffect running;

    /** The pointer has changed under the running effect, whose answer is out of date. */
    private boolean isRunningVoid;

    /** The records below have waited for a whole interval, and are uploaded even if they take several objects. */
    private long overdueOffset;

    private long dueSinceMs = Long.MAX_VALUE;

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
            follow(look.pointer(), nowMs);
            dueSinceMs = isUploadDue(policy) ? Math.min(dueSinceMs, nowMs) : Long.MAX_VALUE;
            if (running == null) {
                Optional<RemoteEffect> next = cleanUp(nowMs).or(() -> advance(policy, nowMs));
                running = next.orElse(null);
                next.ifPresent(effects::add);
            }
        } else {
            RemoteEffect effect = running;
            running = null;
            if (!isRunningVoid) {
                answered(effect, event, nowMs);
            }
            isRunningVoid = false;
        }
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
        if (change != null && committed.equals(change.pointer())) {
            Manifest next =
                    change.manifest().map(RemoteEffect.StoreManifest::manifest).orElse(null);
            discardDropped(next, nowMs);
            manifest = next;
        } else {
            // A restore has set the pointer, or the quorum has when uploads were turned off.
            manifest = null;
            sweeper.forget(nowMs);
        }
        pointer = committed;
        change = null;
        draft = null;
        isManifestLost = false;
        isRunningVoid = running != null;
        pause.succeeded();
    }

    private void discardDropped(Manifest next, long nowMs) {
        if (pointer.hasManifest()) {
            sweeper.discard(pointer.manifestKey(), nowMs);
        }
        if (next == null) {
            sweeper.sweepSoon(nowMs);
            return;
        }
        Set<String> kept = keysOf(next.entries());
        change.manifest()
                .flatMap(RemoteEffect.StoreManifest::page)
                .ifPresent(page -> kept.addAll(keysOf(page.objects())));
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
        return manifest == null ? List.of() : manifest.entries();
    }

    private static Set<String> keysOf(List<RemoteObject> entries) {
        return entries.stream().map(RemoteObject::key).collect(Collectors.toCollection(HashSet::new));
    }

    // ---- decisions

    private Optional<RemoteEffect> cleanUp(long nowMs) {
        boolean isSettled = change == null && draft == null && !needsManifest() && !isManifestLost;
        return isSettled && sweeper.isSweepDue(nowMs)
                ? Optional.of(new RemoteEffect.ListKeys(keys.prefix(), entries()))
                : sweeper.deletion(nowMs);
    }

    private boolean needsManifest() {
        return pointer.hasManifest() && manifest == null;
    }

    private Optional<RemoteEffect> advance(RemotePolicy policy, long nowMs) {
        if (!pause.isOver(nowMs)) {
            return Optional.empty();
        }
        if (change != null && isChangeStored) {
            return Optional.of(new RemoteEffect.Commit(change.pointer()));
        }
        if (policy.givesUp() || (isManifestLost && pointer.extent().isBackup())) {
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
        if (change != null) {
            return change.manifest().map(RemoteEffect.class::cast);
        }
        if (draft != null) {
            return continueDraft(policy, nowMs);
        }
        if (isManifestLost) {
            isManifestLost = false;
            manifest = null;
            sweeper.forget(nowMs);
            return Optional.of(new RemoteEffect.FindObjects(keys.prefix(), pointer.extent()));
        }
        return needsManifest()
                ? Optional.of(new RemoteEffect.LoadManifest(pointer.manifestKey()))
                : begin(policy, nowMs);
    }

    /** This needs no store, so it also frees a partition from one that is down or lost. */
    private RemoteEffect dropAllObjects(RemoteExtent left) {
        draft = null;
        change = new Change(new RemoteLogRecord(pointer.id(), pointer.generation() + 1, "", left), Optional.empty());
        isChangeStored = true;
        return new RemoteEffect.Commit(change.pointer());
    }

    private Optional<RemoteEffect> begin(RemotePolicy policy, long nowMs) {
        LocalLog log = policy.look().log();
        ManifestDraft present = pointer.extent().hasRecords() ? new ManifestDraft(manifest) : emptyDraft(policy);
        // A start that was committed without the store has to reach the bucket too, for a restore.
        boolean isBucketOutdated = manifest == null
                ? pointer.extent().startOffset() > 0
                : !manifest.topic().equals(policy.look().topic());
        if (isBucketOutdated || policy.startOffset(present) > present.startOffset()) {
            return Optional.of(propose(present, policy, nowMs));
        }
        if (!entries().isEmpty() && entries().getFirst().isPage()) {
            return Optional.of(new RemoteEffect.LoadPage(entries().getFirst()));
        }
        if (policy.isRewriteDue(present, isUploadDue(policy), keys.prefix())) {
            draft = emptyDraft(policy);
            draftEndOffset = log.stableOffset();
        } else if (isUploadDue(policy) && log.stableOffset() > present.endOffset()) {
            draft = present;
            draft.continueFrom(log);
            draftEndOffset = present.endOffset() + 1;
            overdueOffset = policy.isIntervalOver() ? log.stableOffset() : overdueOffset;
        } else {
            return Optional.empty();
        }
        return Optional.of(upload(log));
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

    private RemoteEffect upload(LocalLog log) {
        return new RemoteEffect.Upload(
                newKey(RemoteKeys.OBJECT, draft.endOffset()),
                draft.endOffset(),
                log.stableOffset(),
                draft.entries().reversed().stream().findFirst());
    }

    private Optional<RemoteEffect> continueDraft(RemotePolicy policy, long nowMs) {
        LocalLog log = policy.look().log();
        boolean hasUploaded = draftEndOffset > 0;
        boolean isSpoilt = hasUploaded
                && (draft.isBackup() != policy.wantsBackup()
                        || draft.mayMissTombstone(draft.entries().getLast().baseOffset(), log));
        if (isSpoilt) {
            abandon(nowMs);
            pause.failed(nowMs);
            return Optional.empty();
        }
        return Optional.of(draft.endOffset() < draftEndOffset ? upload(log) : propose(draft, policy, nowMs));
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
        draft = null;
        change = new Change(finished.pointer(key), Optional.of(store));
        isChangeStored = false;
        return store;
    }

    /** Gives up what has not been proposed to the quorum. */
    private void abandon(long nowMs) {
        if (draft != null || change != null) {
            sweeper.sweepSoon(nowMs);
        }
        draft = null;
        change = null;
    }

    private String newKey(String kind, long number) {
        return keys.key(kind, number, random.getAsLong());
    }

    // ---- answers

    private void answered(RemoteEffect effect, RemoteEvent answer, long nowMs) {
        switch (answer) {
            case RemoteEvent.ManifestLoaded loaded -> manifest = loaded.manifest();
            case RemoteEvent.PageLoaded loaded -> {
                draft = new ManifestDraft(manifest);
                draft.unfold(loaded.objects());
                draftEndOffset = 0;
            }
            case RemoteEvent.ObjectsFound found -> {
                draft = new ManifestDraft(pointer.extent(), 0, found.entries());
                draftEndOffset = 0;
                searchPause.succeeded();
                sweeper.sweepSoon(nowMs);
            }
            case RemoteEvent.Uploaded uploaded -> draft.append(uploaded.object(), uploaded.epochs());
            case RemoteEvent.KeysListed listed -> {
                Set<String> named = keysOf(listed.objects());
                named.addAll(keysOf(entries()));
                named.add(pointer.manifestKey());
                sweeper.swept(listed.keys(), named, nowMs);
            }
            case RemoteEvent.Succeeded done -> {
                isChangeStored |= effect instanceof RemoteEffect.StoreManifest;
                if (effect instanceof RemoteEffect.Delete deletion) {
                    sweeper.deleted(deletion.keys());
                }
            }
            case RemoteEvent.Failed failed -> failed(effect, nowMs);
            case RemoteEvent.Lost lost -> {
                failed(effect, nowMs);
                if (effect instanceof RemoteEffect.FindObjects) {
                    searchPause.failed(nowMs);
                }
                isManifestLost = effect.readsManifest() && searchPause.isOver(nowMs);
            }
            case RemoteEvent.Looked look -> throw new IllegalArgumentException("a look is no answer");
        }
    }

    private void failed(RemoteEffect effect, long nowMs) {
        if (effect instanceof RemoteEffect.ListKeys || effect instanceof RemoteEffect.Delete) {
            // Uploads go on, for example if the credentials lack the right to delete.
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

package io.lograft.broker.remote;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.RemoteUploadPhase.Building;
import io.lograft.broker.remote.RemoteUploadPhase.Changing;
import io.lograft.broker.remote.RemoteUploadPhase.Committing;
import io.lograft.broker.remote.RemoteUploadPhase.Idle;
import io.lograft.broker.remote.RemoteUploadPhase.ManifestLost;
import io.lograft.broker.remote.RemoteUploadPhase.Storing;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.Deletion;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The tiered storage state machine of one partition's leader, for one leader epoch. It decides when to upload and
 * expire objects. Such a change normally stores a new manifest (the list of the partition's objects), and then commits
 * a pointer to that manifest to the cluster metadata. Dropping all objects needs only the commit.
 * {@link RemoteUploadPhase} has the steps.
 *
 * <p>A failed object upload is abandoned, and left to the {@link RemoteGarbageCollector}. Storing and committing a
 * manifest are retried until the metadata shows the pointer, because a commit without a response may still take effect.
 *
 * <p>The caller carries out the I/O actions. Only one is in flight at a time, and each starts on a tick. But the upload of a backlog
 * goes on to the next object while the last ones are still on their way, and commits them with one manifest. The requests
 * of the {@link RemoteSweeper} run beside them. Owned by: the caller's event loop.
 */
public final class RemoteLogCore {
    private static final long BACKOFF_MS_MAX = 15_000;
    private static final long SEARCH_BACKOFF_MS_MAX = 3_600_000;

    /** The effect, if any, whose result is outstanding. */
    private sealed interface InFlight {
        record Nothing() implements InFlight {}

        record Awaiting(RemoteLogEffect effect) implements InFlight {}

        /** The pointer changed while the effect was in flight, so its result is ignored. */
        record Outdated() implements InFlight {}
    }

    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;
    private final LongSupplier random;
    private final RemoteSweepSchedule sweeps;
    private final RemoteGarbageCollector collector;
    private final RemoteSweeper sweeper;
    private final LostPageTracker lostPages;
    private final InheritedObjectTracker inherited;
    private final OverdueObjectTracker overdueObjects = new OverdueObjectTracker();
    private final RestoreHoldPolicy restoreHold = new RestoreHoldPolicy();
    private final RemoteRetryBackoff backoff = new RemoteRetryBackoff(BACKOFF_MS_MAX);

    /** A search for the objects of a lost manifest opens many of them, so it is repeated seldom. */
    private final RemoteRetryBackoff searchBackoff = new RemoteRetryBackoff(SEARCH_BACKOFF_MS_MAX);

    private RemoteLogRecord pointer;

    /** The manifest that the pointer names; empty if it names none, or until it is loaded. */
    private Optional<RemoteManifest> manifest = Optional.empty();

    private RemoteUploadPhase phase = new Idle();
    private InFlight inFlight = new InFlight.Nothing();
    /** The last step has failed, and expiry has not been considered since. */
    private boolean hasFailed;

    /** An upload has failed since the last commit. The next object goes alone, so that those before a lasting fault are committed. */
    private boolean uploadsOneObject;

    /** The records below have waited for a whole interval or are asked for, and are uploaded even if they take several objects. */
    private long overdueOffset;

    /** The log end offset at the first tick. */
    private long inheritedEnd = Long.MAX_VALUE;

    private long dueSinceMs = Long.MAX_VALUE;
    private OptionalLong expiredBelow = OptionalLong.empty();
    private OptionalLong foldAtMs = OptionalLong.empty();

    /** {@code random} makes keys unique, and spreads the sweeps of the partitions. */
    public RemoteLogCore(
            RemoteLogRecord pointer, RemoteObjectKeys keys, RemoteLogLimits limits, LongSupplier random, long nowMs) {
        this.pointer = pointer;
        this.keys = keys;
        this.limits = limits;
        this.random = random;
        this.sweeps = new RemoteSweepSchedule(keys, limits, random.getAsLong(), nowMs);
        this.collector = new RemoteGarbageCollector(keys, limits, sweeps);
        this.lostPages = new LostPageTracker(keys, limits);
        this.inherited = new InheritedObjectTracker(keys);
        this.sweeper = new RemoteSweeper(keys, limits, sweeps, collector, lostPages);
    }

    /** Takes one event; appends what is to be done to {@code effects}. */
    public void on(RemoteLogEvent event, long nowMs, List<RemoteLogEffect> effects) {
        if (event instanceof RemoteLogEvent.Tick tick) {
            inheritedEnd =
                    Math.min(inheritedEnd, tick.log().segments().getLast().nextOffset());
            applyPointer(tick.pointer(), nowMs);
            overdueObjects.configure(tick.log().cleanup());
            RemoteUploadPolicy policy =
                    new RemoteUploadPolicy(tick, limits, overdueObjects.expiredBelow(), inherited.deletedBelow());
            OptionalLong awaitedStart = policy.startAwaitingStore();
            restoreHold.observe(awaitedStart, tick, nowMs);
            requestUploadBelow(Math.min(awaitedStart.orElse(0), tick.log().stableOffset()));
            expiredBelow = policy.isHeldTier() ? OptionalLong.of(policy.expiredBelow(entries())) : OptionalLong.empty();
            dueSinceMs = isUploadDue(policy) ? Math.min(dueSinceMs, nowMs) : Long.MAX_VALUE;
            boolean mayDelete = tick.log().cleanup().allows(Deletion.OBJECTS);
            if (inFlight instanceof InFlight.Nothing) {
                settle(nowMs);
                Optional<RemoteLogEffect> deletion = mayDelete ? collector.deletion(nowMs) : Optional.empty();
                deletion.or(() -> advance(policy, nowMs)).ifPresent(effect -> {
                    inFlight = new InFlight.Awaiting(effect);
                    effects.add(effect);
                });
            }
            if (mayDelete && !needsManifest() && !(phase instanceof ManifestLost)) {
                sweeper.begin(pointer, referencedEntries(), nowMs).ifPresent(effects::add);
            }
        } else if (event instanceof RemoteLogEvent.SweepResult result) {
            sweeper.on(result, pointer, referencedEntries(), nowMs).ifPresent(effects::add);
        } else {
            if (inFlight instanceof InFlight.Awaiting(RemoteLogEffect effect)) {
                onResult(effect, event, nowMs);
            }
            inFlight = new InFlight.Nothing();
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
    public void requestUploadBelow(long belowOffset) {
        overdueOffset = Math.max(overdueOffset, belowOffset);
    }

    /**
     * Notes that a reader has found an object missing or damaged. If it is a page that the manifest still needs, a
     * rebuild follows. If it is a former cluster's, the start passes the objects that were deleted there.
     */
    public void reportLostObject(RemoteObject object) {
        inherited.report(object);
        if (object.isPage()) {
            lostPages.report(object);
        }
    }

    /** Returns how long an upload has been due without being committed, or 0 if none is due. */
    public long overdueMs(long nowMs) {
        return dueSinceMs == Long.MAX_VALUE ? 0 : nowMs - dueSinceMs;
    }

    // ---- the pointer

    private void applyPointer(RemoteLogRecord committed, long nowMs) {
        if (committed.equals(pointer)) {
            return;
        }
        if (phase instanceof Changing change && committed.equals(change.pointer())) {
            discardDropped(change.manifest(), nowMs);
            manifest = change.manifest().map(RemoteLogEffect.StoreManifest::manifest);
        } else {
            // A restore has set the pointer, or the quorum has when uploads were turned off.
            forgetManifest();
        }
        if (pointer.extent().startOffset() < inherited.deletedBelow()) {
            lostPages.allowForeignRebuild();
        }
        pointer = committed;
        uploadsOneObject = false;
        phase = new Idle();
        if (inFlight instanceof InFlight.Awaiting) {
            inFlight = new InFlight.Outdated();
        }
        backoff.succeeded();
    }

    private void forgetManifest() {
        manifest = Optional.empty();
        collector.forget();
        sweeper.cancel();
        lostPages.forget();
        overdueObjects.reset();
    }

    private void discardDropped(Optional<RemoteLogEffect.StoreManifest> next, long nowMs) {
        if (pointer.hasManifest()) {
            collector.discard(pointer.manifestKey(), nowMs);
        }
        if (next.isEmpty() || needsManifest()) {
            // All objects are dropped, or a lost manifest is replaced.
            sweeps.requestAll();
            lostPages.forget();
        }
        next.ifPresent(stored -> collector.committed(referencedEntries(), stored, nowMs));
    }

    /** Returns the number of entries of the manifest that is in memory. */
    public int manifestEntryCount() {
        return referencedEntries().size();
    }

    private List<RemoteObject> entries() {
        return manifest.map(RemoteManifest::entries).orElse(List.of());
    }

    private List<RemoteObject> referencedEntries() {
        return manifest.map(RemoteManifest::referencedEntries).orElse(List.of());
    }

    private HeldObjects held() {
        return manifest.map(RemoteManifest::held).orElse(HeldObjects.NONE);
    }

    // ---- decisions

    /** Between two changes, gives up the keys that were not committed, and acts on a page that was found lost. */
    private void settle(long nowMs) {
        if (phase instanceof Idle) {
            collector.discardUncommitted(nowMs);
            if (searchBackoff.isOver(nowMs) && lostPages.takeRebuild(entries(), nowMs)) {
                phase = new ManifestLost();
            }
        }
    }

    private boolean needsManifest() {
        return pointer.hasManifest() && manifest.isEmpty();
    }

    private Optional<RemoteLogEffect> advance(RemoteUploadPolicy policy, long nowMs) {
        if (!backoff.isOver(nowMs)) {
            return Optional.empty();
        }
        if (phase instanceof Committing committing) {
            Check.equal(
                    committing.pointer().generation(),
                    pointer.generation() + 1,
                    "the generation of a remote log's commit");
            return Optional.of(new RemoteLogEffect.Commit(committing.pointer()));
        }
        if (policy.shouldDropManifest()
                || (phase instanceof ManifestLost && pointer.extent().isBackup())) {
            return Optional.of(dropAllObjects(RemoteExtent.NONE));
        }
        if (!pointer.hasManifest() && !policy.copies()) {
            // The replica has its ordinary retention again, and a first commit would bring deleted records back.
            abandon();
            return Optional.empty();
        }
        OptionalLong start = hasFailed ? restoreHold.startWithoutStore(policy, nowMs) : OptionalLong.empty();
        hasFailed = false;
        if (start.isPresent()) {
            return Optional.of(dropAllObjects(RemoteExtent.emptyAt(start.getAsLong())));
        }
        return switch (phase) {
            case Idle idle ->
                needsManifest()
                        ? Optional.of(new RemoteLogEffect.LoadManifest(pointer.manifestKey()))
                        : begin(policy, nowMs);
            // The search could take an object that a sweep is deleting.
            case ManifestLost lost -> sweeper.isDeleting() ? Optional.empty() : Optional.of(searchObjects());
            case Building building -> continueBuilding(building, policy, nowMs);
            case Changing change -> change.manifest().map(RemoteLogEffect.class::cast);
        };
    }

    private RemoteLogEffect searchObjects() {
        phase = new Idle();
        forgetManifest();
        return new RemoteLogEffect.FindObjects(keys.prefix(), pointer.extent());
    }

    /** This needs no store, so it also frees a partition from one that is down or lost. */
    private RemoteLogEffect dropAllObjects(RemoteExtent left) {
        RemoteLogRecord next = new RemoteLogRecord(pointer.id(), pointer.generation() + 1, "", left);
        phase = new Committing(next, Optional.empty());
        return new RemoteLogEffect.Commit(next);
    }

    private Optional<RemoteLogEffect> begin(RemoteUploadPolicy policy, long nowMs) {
        LogSnapshotForUpload log = policy.tick().log();
        RemoteManifestBuilder present = presentBuilder(policy);
        // A start that was committed without the store has to reach the bucket too, for a restore.
        boolean isBucketOutdated = manifest.map(
                        stored -> !stored.topic().equals(policy.tick().topic()))
                .orElse(pointer.extent().startOffset() > 0);
        if (isBucketOutdated
                || isStartDue(present, policy)
                || !restoreHold.stillHeld(present, policy.tick()).equals(held())
                || isFoldDue(present, nowMs)) {
            return Optional.of(propose(present, policy));
        }
        Optional<RemoteLogEffect> expiry = entries().stream()
                .findFirst()
                .flatMap(first -> first.isPage() ? unfold(first, nowMs) : eraseOverdue(first, policy, nowMs))
                .or(() -> inherited.search(entries(), policy.tick(), nowMs));
        if (expiry.isPresent()) {
            return expiry;
        }
        if (policy.wantsBackup() && log.highWatermark() < inheritedEnd) {
            // The log may have been compacted for records that this new leader does not know as committed yet.
            return Optional.empty();
        }
        if (policy.isRewriteDue(present, isUploadDue(policy), keys.prefix())) {
            return Optional.of(upload(new Building(emptyBuilder(policy), log.stableOffset(), 0), policy));
        }
        if (isUploadDue(policy) && log.stableOffset() > present.endOffset()) {
            present.continueFrom(log);
            overdueOffset = policy.isIntervalOver() ? log.stableOffset() : overdueOffset;
            // A part of a compacted log lacks the keys whose newer values are in the rest.
            long endOffset = present.isBackup() ? log.stableOffset() : present.endOffset() + 1;
            return Optional.of(upload(new Building(present, endOffset, 0), policy));
        }
        return policy.tick().isTailPending() ? finishTail(present, policy) : Optional.empty();
    }

    /**
     * Without records, a manifest is continued only for its held objects, and only if the local log can follow them.
     */
    private RemoteManifestBuilder presentBuilder(RemoteUploadPolicy policy) {
        if (!pointer.extent().hasRecords() && held().isEmpty()) {
            return emptyBuilder(policy);
        }
        RemoteManifestBuilder present = new RemoteManifestBuilder(manifest.orElseThrow());
        LogSnapshotForUpload log = policy.tick().log();
        boolean isContinued = pointer.extent().hasRecords()
                || (present.isBackup() == policy.wantsBackup()
                        && log.startOffset() <= present.endOffset()
                        && !present.mayMissTombstone(present.endOffset(), log));
        return isContinued ? present : emptyBuilder(policy);
    }

    /** A start that waits for an upload moves with that upload's manifest, and needs none of its own before. */
    private boolean isStartDue(RemoteManifestBuilder present, RemoteUploadPolicy policy) {
        LogSnapshotForUpload log = policy.tick().log();
        long wanted = policy.startOffset(present);
        long allowed = restoreHold.allowedStart(present, wanted, log);
        boolean followsUpload = allowed < wanted && overdueOffset > allowed && log.stableOffset() > allowed;
        return allowed > present.startOffset() && !followsUpload;
    }

    /**
     * Each change folds its manifest, but a quiet partition may have inherited one that is not folded. After an upgrade
     * that is true of all partitions at once, so each waits for a random time, and uploads do not queue behind them.
     */
    private boolean isFoldDue(RemoteManifestBuilder present, long nowMs) {
        if (!present.isFoldDue(limits.pageEntries())) {
            foldAtMs = OptionalLong.empty();
        } else if (foldAtMs.isEmpty()) {
            foldAtMs = OptionalLong.of(nowMs + Math.floorMod(random.getAsLong(), limits.foldDelayMsMax()));
        }
        return foldAtMs.isPresent() && nowMs >= foldAtMs.getAsLong();
    }

    /** A page that cannot be read stops no uploads, and still expires whole. */
    private Optional<RemoteLogEffect> unfold(RemoteObject page, long nowMs) {
        return lostPages.isSkipped(page, nowMs) ? Optional.empty() : Optional.of(new RemoteLogEffect.LoadPage(page));
    }

    private Optional<RemoteLogEffect> eraseOverdue(RemoteObject first, RemoteUploadPolicy policy, long nowMs) {
        long start = held().firstOffset(pointer.extent().startOffset());
        return overdueObjects.isTrimDue(first, start)
                ? Optional.of(new RemoteLogEffect.Trim(
                        collector.reserve(keys.trimmedKey(start, random.getAsLong())), first, start))
                : overdueObjects.search(first, policy.tick(), nowMs);
    }

    /** Uploads end below uncommitted records and open transactions. So both have ended once they reach the log's end. */
    private Optional<RemoteLogEffect> finishTail(RemoteManifestBuilder present, RemoteUploadPolicy policy) {
        long endOffset = policy.tick().log().segments().getLast().nextOffset();
        if (pointer.extent().endOffset() >= endOffset) {
            return Optional.of(new RemoteLogEffect.ConfirmTail());
        }
        // A log whose records have all expired has nothing to upload but the offset at which it continues.
        return present.endOffset() >= endOffset ? Optional.of(propose(present, policy)) : Optional.empty();
    }

    private RemoteManifestBuilder emptyBuilder(RemoteUploadPolicy policy) {
        LogSnapshotForUpload log = policy.tick().log();
        return new RemoteManifestBuilder(
                policy.wantsBackup(),
                Math.max(pointer.extent().startOffset(), log.startOffset()),
                log.tombstonesAppliedBelow());
    }

    private boolean isUploadDue(RemoteUploadPolicy policy) {
        long from = Math.max(pointer.extent().endOffset(), policy.tick().log().startOffset());
        return policy.isUploadDue() || (policy.copies() && from < overdueOffset);
    }

    private RemoteLogEffect upload(Building building, RemoteUploadPolicy policy) {
        phase = building;
        LogSnapshotForUpload log = policy.tick().log();
        RemoteManifestBuilder builder = building.builder();
        long from = builder.endOffset();
        // The next object has to be worth its request too.
        boolean mayContinue = !uploadsOneObject
                && !builder.isBackup()
                && building.begunCount() + 1 < limits.objectsPerManifest()
                && log.stableBytesFrom(from) >= 2L * limits.objectBytes();
        return new RemoteLogEffect.Upload(
                building.begunCount() == 0
                        ? newKey(RemoteObjectKeys.OBJECT, from)
                        : collector.reserve(keys.aheadKey(from, random.getAsLong())),
                from,
                log.stableOffset(),
                builder.entries().reversed().stream().findFirst(),
                log.appendTimes(),
                mayContinue);
    }

    private Optional<RemoteLogEffect> continueBuilding(Building building, RemoteUploadPolicy policy, long nowMs) {
        RemoteManifestBuilder builder = building.builder();
        LogSnapshotForUpload log = policy.tick().log();
        boolean hasUploaded = building.endOffset() > 0;
        boolean isInvalid = hasUploaded
                && (builder.isBackup() != policy.wantsBackup()
                        || builder.mayMissTombstone(builder.entries().getLast().baseOffset(), log));
        if (isInvalid) {
            abandon();
            backoff.failed(nowMs);
            return Optional.empty();
        }
        // A compaction during the uploads may have removed values for records beyond the planned end.
        boolean isOvertaken = hasUploaded
                && builder.isBackup()
                && builder.endOffset() < Math.min(log.compactionReach(), log.stableOffset());
        return Optional.of(
                builder.endOffset() < building.endOffset() || isOvertaken || building.begunCount() > 0
                        ? upload(building, policy)
                        : propose(builder, policy));
    }

    private RemoteLogEffect propose(RemoteManifestBuilder next, RemoteUploadPolicy policy) {
        restoreHold.advanceStart(next, policy.startOffset(next), policy.tick());
        List<RemoteLogEffect.StoreManifest.Page> pages =
                next.fold(limits.pageEntries(), first -> newKey(RemoteObjectKeys.PAGE, first.baseOffset()));
        RemoteManifest finished = next.build(pointer, policy.tick().topic());
        String key = newKey(RemoteObjectKeys.MANIFEST, finished.generation());
        RemoteLogEffect.StoreManifest store = new RemoteLogEffect.StoreManifest(key, finished, pages);
        phase = new Storing(finished.pointer(key), store);
        return store;
    }

    /** Gives up what has not been proposed to the quorum. */
    private void abandon() {
        if (phase instanceof Building || phase instanceof Storing) {
            phase = new Idle();
        }
    }

    private String newKey(String kind, long number) {
        return collector.reserve(keys.key(kind, number, random.getAsLong()));
    }

    // ---- results

    private void onResult(RemoteLogEffect effect, RemoteLogEvent result, long nowMs) {
        switch (result) {
            case RemoteLogEvent.ManifestLoaded loaded -> {
                manifest = Optional.of(loaded.manifest());
                restoreHold.storeSucceeded();
            }
            case RemoteLogEvent.PageLoaded loaded -> {
                RemoteManifestBuilder builder = new RemoteManifestBuilder(manifest.orElseThrow());
                collector.unfolded(entries().getFirst(), loaded.objects());
                builder.unfold(loaded.objects());
                phase = new Building(builder, 0, 0);
            }
            case RemoteLogEvent.OverdueFound found ->
                overdueObjects.found((RemoteLogEffect.FindOverdue) effect, found.expiredBelow());
            case RemoteLogEvent.FirstObjectFound found ->
                inherited.found((RemoteLogEffect.FindFirstObject) effect, found.offset());
            case RemoteLogEvent.Trimmed trimmed -> {
                RemoteManifestBuilder builder = new RemoteManifestBuilder(manifest.orElseThrow());
                builder.replaceFirst(trimmed.object());
                phase = new Building(builder, 0, 0);
            }
            case RemoteLogEvent.ObjectsFound found -> {
                phase = new Building(new RemoteManifestBuilder(pointer.extent(), 0, found.entries()), 0, 0);
                searchBackoff.succeeded();
            }
            case RemoteLogEvent.UploadBegun begun -> {
                Building building = (Building) phase;
                building.builder().append(begun.object(), begun.epochs());
                phase = new Building(building.builder(), building.endOffset(), building.begunCount() + 1);
            }
            case RemoteLogEvent.Uploaded uploaded -> {
                Building building = (Building) phase;
                building.builder().append(uploaded.object(), uploaded.epochs());
                phase = new Building(building.builder(), building.endOffset(), 0);
                restoreHold.storeSucceeded();
            }
            case RemoteLogEvent.Succeeded done -> {
                if (phase instanceof Storing storing && effect instanceof RemoteLogEffect.StoreManifest) {
                    phase = new Committing(storing.pointer(), storing.manifest());
                    restoreHold.storeSucceeded();
                } else if (effect instanceof RemoteLogEffect.Delete deletion) {
                    collector.deleted(deletion.keys());
                }
            }
            case RemoteLogEvent.Failed failed -> {
                failed(effect, nowMs);
                if (effect instanceof RemoteLogEffect.FindObjects) {
                    lostPages.rebuildInterrupted(nowMs);
                }
            }
            case RemoteLogEvent.Lost lost -> {
                failed(effect, nowMs);
                if (effect instanceof RemoteLogEffect.FindObjects) {
                    searchBackoff.failed(nowMs);
                }
                if (effect instanceof RemoteLogEffect.LoadPage load) {
                    lostPages.unfoldingFailed(load.page(), nowMs);
                }
                if (effect instanceof RemoteLogEffect.LoadManifest && searchBackoff.isOver(nowMs)) {
                    phase = new ManifestLost();
                }
            }
            case RemoteLogEvent.Tick tick -> throw new IllegalArgumentException("a look is no answer");
            case RemoteLogEvent.SweepResult swept -> throw new IllegalArgumentException("a sweep has its own results");
        }
    }

    private void failed(RemoteLogEffect effect, long nowMs) {
        if (effect instanceof RemoteLogEffect.Delete) {
            // Uploads continue, for example if the credentials lack permission to delete.
            collector.failed(nowMs);
            return;
        }
        if (effect instanceof RemoteLogEffect.FindFirstObject) {
            // Uploads continue, and the next report of a reader repeats the search.
            return;
        }
        if (effect instanceof RemoteLogEffect.FindOverdue || effect instanceof RemoteLogEffect.Trim) {
            // A damaged object stops no uploads, and still expires whole.
            overdueObjects.failed(nowMs);
            return;
        }
        backoff.failed(nowMs);
        hasFailed = !(effect instanceof RemoteLogEffect.Commit);
        if (hasFailed) {
            restoreHold.storeFailed(nowMs);
        }
        if (effect instanceof RemoteLogEffect.Upload) {
            uploadsOneObject = true;
            abandon();
        }
    }
}

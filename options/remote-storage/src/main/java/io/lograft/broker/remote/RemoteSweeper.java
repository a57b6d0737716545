package io.lograft.broker.remote;

import io.lograft.broker.remote.UnreferencedKeyFinder.Candidate;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists a partition's keys in remote storage, and deletes those that no manifest will reference again. It works in
 * steps, beside the uploads. A step takes one listing, loads the pages that it needs, and deletes what is left.
 *
 * <p>A listing is compared with the manifest that is committed when the listing arrives. A later manifest references
 * only what that one does, the keys of the change under way, and keys that are written later. So any other listed key
 * can be deleted, unless a successor wrote it. A pointer that is set from outside and a rebuilt manifest break this
 * rule, and {@link #cancel} the step.
 *
 * <p>A daily sweep visits all keys of the partition, so it is paced. A step holds 1,000 keys, and a broker runs two
 * steps at a time, with 23 requests a second.
 *
 * <p>Owned by: its {@link RemoteLogCore}.
 */
final class RemoteSweeper {
    private static final long BACKOFF_MS_MAX = 600_000;

    /** What the outstanding request is for. */
    private sealed interface Step {
        record None() implements Step {}

        /** {@code newestKey} sorts just before the newest object that was committed when the listing was requested. */
        record Listing(RemoteSweepCursor cursor, Optional<String> newestKey) implements Step {}

        record LoadingPage(Listed listed, UnreferencedKeyFinder finder) implements Step {}

        record Deleting(Listed listed) implements Step {}
    }

    /** A listing, which the cursor passes only once its step has succeeded. */
    private record Listed(RemoteSweepCursor cursor, List<String> keys, boolean isLast) {}

    private final RemoteObjectKeys keys;
    private final RemoteLogLimits limits;
    private final RemoteSweepSchedule schedule;
    private final RemoteGarbageCollector collector;
    private final LostPageTracker lostPages;
    private final RemoteRetryBackoff backoff = new RemoteRetryBackoff(BACKOFF_MS_MAX);

    private Step step = new Step.None();
    private boolean isCancelled;
    private boolean hasRequestedEnds;

    RemoteSweeper(
            RemoteObjectKeys keys,
            RemoteLogLimits limits,
            RemoteSweepSchedule schedule,
            RemoteGarbageCollector collector,
            LostPageTracker lostPages) {
        this.keys = keys;
        this.limits = limits;
        this.schedule = schedule;
        this.collector = collector;
        this.lostPages = lostPages;
    }

    /** Begins a step if one is due. {@code entries} are those of the pointer's manifest. */
    Optional<RemoteLogEffect> begin(RemoteLogRecord pointer, List<RemoteObject> entries, long nowMs) {
        if (!hasRequestedEnds) {
            hasRequestedEnds = true;
            requestEnds(pointer, entries);
        }
        Optional<RemoteSweepCursor> cursor = schedule.next(nowMs);
        if (cursor.isEmpty() || !(step instanceof Step.None) || !backoff.isOver(nowMs)) {
            return Optional.empty();
        }
        isCancelled = false;
        step = new Step.Listing(
                cursor.get(),
                entries.reversed().stream()
                        .findFirst()
                        .map(last -> RemoteObjectKeys.before(keys.prefix(), last.baseOffset())));
        return Optional.of(
                new RemoteLogEffect.ListKeys(keys.prefix(), cursor.get().afterKey()));
    }

    /**
     * Earlier leaders leave expired objects, their last manifests, and uploads that they did not commit. The backup of a
     * compacted log is also replaced as a whole, which leaves objects at any offset.
     */
    private void requestEnds(RemoteLogRecord pointer, List<RemoteObject> entries) {
        long pagesEnd = entries.stream()
                .filter(RemoteObject::isPage)
                .mapToLong(RemoteObject::nextOffset)
                .max()
                .orElse(0);
        schedule.request(0, pointer.extent().startOffset());
        schedule.request(Math.max(0, pointer.generation() - limits.pageEntries()), pointer.generation() + 1);
        schedule.request(pointer.extent().isBackup() ? 0 : pagesEnd, Long.MAX_VALUE);
    }

    /** Takes the result of the step's request. Returns its next request, or empty if the step has ended. */
    Optional<RemoteLogEffect> on(
            RemoteLogEvent.SweepResult result, RemoteLogRecord pointer, List<RemoteObject> entries, long nowMs) {
        Step answered = step;
        step = new Step.None();
        if (isCancelled) {
            return Optional.empty();
        }
        return switch (result) {
            case RemoteLogEvent.KeysListed listing -> {
                Listed listed = listed((Step.Listing) answered, listing.keys());
                yield proceed(listed, new UnreferencedKeyFinder(candidates(listed, pointer), entries));
            }
            case RemoteLogEvent.SweptPageLoaded loaded -> {
                Step.LoadingPage loading = (Step.LoadingPage) answered;
                loading.finder().pageLoaded(loaded.entries());
                yield proceed(loading.listed(), loading.finder());
            }
            case RemoteLogEvent.LeftoversDeleted deleted -> finish(((Step.Deleting) answered).listed());
            case RemoteLogEvent.SweepFailed failed -> {
                if (failed.isLoss() && answered instanceof Step.LoadingPage loading) {
                    lostPages.report(loading.finder().skipPage());
                    yield proceed(loading.listed(), loading.finder());
                }
                backoff.failed(nowMs);
                yield Optional.empty();
            }
        };
    }

    /** A short listing that reaches the newest object is the last. Asking for more would follow the uploads for ever. */
    private static Listed listed(Step.Listing request, List<String> listedKeys) {
        boolean isLast = listedKeys.isEmpty()
                || (listedKeys.size() < ObjectStore.KEYS_MAX
                        && request.newestKey()
                                .filter(newest -> listedKeys.getLast().compareTo(newest) > 0)
                                .isPresent());
        return new Listed(request.cursor(), listedKeys, isLast);
    }

    /** Leaves out foreign files, the keys of successors, and the keys that are in use or not due yet. */
    private List<Candidate> candidates(Listed listed, RemoteLogRecord pointer) {
        List<Candidate> candidates = new ArrayList<>();
        for (String key : listed.keys()) {
            RemoteObjectKeys.parse(key)
                    .filter(name -> name.leaderEpoch() <= keys.leaderEpoch())
                    .filter(name -> listed.cursor().covers(name.number()) && !schedule.isDelayed(name.number()))
                    .filter(name -> !key.equals(pointer.manifestKey()) && !collector.tracks(key))
                    .ifPresent(name -> candidates.add(new Candidate(key, name)));
        }
        return candidates;
    }

    private Optional<RemoteLogEffect> proceed(Listed listed, UnreferencedKeyFinder finder) {
        Optional<RemoteObject> page = finder.nextPage();
        if (page.isPresent()) {
            step = new Step.LoadingPage(listed, finder);
            return Optional.of(new RemoteLogEffect.LoadSweptPage(page.get()));
        }
        List<String> leftovers = finder.unreferenced();
        if (leftovers.isEmpty()) {
            return finish(listed);
        }
        step = new Step.Deleting(listed);
        return Optional.of(new RemoteLogEffect.DeleteLeftovers(leftovers));
    }

    private Optional<RemoteLogEffect> finish(Listed listed) {
        listed.cursor().advance(listed.keys(), listed.isLast());
        backoff.succeeded();
        return Optional.empty();
    }

    /** Ends the running step without a further request, because its manifest no longer tells what is referenced. */
    void cancel() {
        isCancelled = true;
    }

    boolean isDeleting() {
        return step instanceof Step.Deleting;
    }
}

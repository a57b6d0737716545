package io.lograft.broker.remote;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.RemoteLogEffect.StoreManifest.Page;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.EpochStart;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Builds a partition's next manifest, the list of its objects in remote storage. */
final class RemoteManifestBuilder {
    private static final int HELD_PAGE_ENTRIES_MIN = 8;

    /** The entries from one index to below another. */
    private record Span(int from, int to) {}

    private final List<RemoteObject> entries = new ArrayList<>();
    private final List<EpochStart> epochs = new ArrayList<>();
    private final boolean isBackup;
    private long tombstonesNeededFrom;
    private long startOffset;
    private long endOffset;
    private long uploadedMs;
    private HeldObjects held = HeldObjects.NONE;

    /** Starts a manifest without objects. */
    RemoteManifestBuilder(boolean isBackup, long startOffset, long tombstonesNeededFrom) {
        this.isBackup = isBackup;
        this.tombstonesNeededFrom = tombstonesNeededFrom;
        this.startOffset = startOffset;
        this.endOffset = startOffset;
    }

    RemoteManifestBuilder(RemoteManifest present) {
        this(present.extent(), present.tombstonesNeededFrom(), present.entries());
        held = present.held();
    }

    RemoteManifestBuilder(RemoteExtent extent, long tombstonesNeededFrom, List<RemoteObject> entries) {
        this(extent.isBackup(), extent.startOffset(), tombstonesNeededFrom);
        this.entries.addAll(entries);
        epochs.addAll(extent.epochs());
        endOffset = extent.endOffset();
        uploadedMs = extent.uploadedMs();
    }

    boolean isBackup() {
        return isBackup;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    List<RemoteObject> entries() {
        return entries;
    }

    /**
     * Returns true if compaction may have removed a tombstone at or above the offset, while the manifest's objects
     * still hold a value for the tombstone's key.
     */
    boolean mayMissTombstone(long offset, LogSnapshotForUpload log) {
        return isBackup && log.compaction().tombstonesGoneBelow() > Math.max(offset, tombstonesNeededFrom);
    }

    /** The next records come from this log, which may be less compacted than that of an earlier leader. */
    void continueFrom(LogSnapshotForUpload log) {
        tombstonesNeededFrom = Math.min(tombstonesNeededFrom, log.tombstonesAppliedBelow());
    }

    void append(RemoteObject object, List<EpochStart> ofObject) {
        Check.equal(object.baseOffset(), endOffset, "an uploaded object does not begin at the remote end");
        entries.add(object);
        endOffset = object.nextOffset();
        uploadedMs = object.uploadedMs();
        for (EpochStart epoch : ofObject) {
            if (epochs.isEmpty() || epochs.getLast().epoch() < epoch.epoch()) {
                epochs.add(epoch);
            }
        }
    }

    HeldObjects held() {
        return held;
    }

    void hold(HeldObjects next) {
        held = next;
    }

    /** Raises the start, and the end with it if that is lower. Held records cannot stay before such a gap. */
    void startAt(long offset) {
        startOffset = Math.max(startOffset, offset);
        held = offset > endOffset
                ? HeldObjects.NONE
                : held.withPassed(entries.stream()
                        .takeWhile(entry -> entry.nextOffset() <= startOffset)
                        .toList());
        endOffset = Math.max(endOffset, offset);
        entries.removeIf(entry -> entry.nextOffset() <= startOffset);
        while (!epochs.isEmpty()
                && (epochs.size() > 1 ? epochs.get(1).startOffset() : endOffset) <= held.firstOffset(startOffset)) {
            epochs.removeFirst();
        }
    }

    /** Replaces the first object with a copy that begins at the first offset that is kept. */
    void replaceFirst(RemoteObject trimmed) {
        Check.equal(trimmed.baseOffset(), held.firstOffset(startOffset), "the base offset of a trimmed object");
        Check.equal(trimmed.nextOffset(), entries.getFirst().nextOffset(), "the end offset of a trimmed object");
        entries.set(0, trimmed);
    }

    /** Puts the entries of the first entry, a page, in its place. */
    void unfold(List<RemoteObject> objects) {
        entries.removeFirst();
        entries.addAll(0, objects);
        startAt(startOffset);
    }

    /** Returns true if {@link #fold} would write a page. */
    boolean isFoldDue(int pageEntries) {
        return IntStream.iterate(0, this::hasLevel, level -> level + 1)
                .anyMatch(level -> !foldable(level, pageEntries).isEmpty());
    }

    /**
     * Moves entries to new pages, so that at most twice {@code pageEntries} of each level stay in the manifest.
     */
    List<Page> fold(int pageEntries, Function<RemoteObject, String> keyOfPage) {
        List<Page> pages = foldHeld(pageEntries, keyOfPage);
        for (int level = 0; hasLevel(level); level++) {
            for (Span span : foldable(level, pageEntries).reversed()) {
                List<RemoteObject> folded = entries.subList(span.from(), span.to());
                Page page = new Page(keyOfPage.apply(folded.getFirst()), List.copyOf(folded));
                folded.clear();
                folded.add(RemoteObject.page(page.key(), page.entries()));
                pages.add(page);
            }
        }
        return pages;
    }

    /**
     * Moves the held objects of each mark to pages, unless they are few. A page is deleted as a whole, so it never has
     * those of two marks. The last object stays, as it may end a restored manifest.
     */
    private List<Page> foldHeld(int pageEntries, Function<RemoteObject, String> keyOfPage) {
        List<Page> pages = new ArrayList<>();
        List<RemoteObject> folded = new ArrayList<>();
        int runLength = 0;
        for (RemoteObject entry : held.entries()) {
            if (runLength == pageEntries || (runLength > 0 && !held.haveOneMark(folded.getLast(), entry))) {
                if (runLength >= Math.min(pageEntries, HELD_PAGE_ENTRIES_MIN)) {
                    List<RemoteObject> run = folded.subList(folded.size() - runLength, folded.size());
                    Page page = new Page(keyOfPage.apply(run.getFirst()), List.copyOf(run));
                    run.clear();
                    folded.add(RemoteObject.page(page.key(), page.entries()));
                    pages.add(page);
                }
                runLength = 0;
            }
            folded.add(entry);
            runLength = entry.isPage() ? 0 : runLength + 1;
        }
        held = held.withEntries(folded);
        return pages;
    }

    private boolean hasLevel(int level) {
        return entries.stream().anyMatch(entry -> entry.level() >= level);
    }

    /**
     * Returns the entries of a level that make new pages. The last entry stays in the manifest. The oldest entries of
     * each level stay too, so that they can expire one by one. Only entries that cannot get more neighbours of their
     * level make a page that is not full.
     */
    private List<Span> foldable(int level, int pageEntries) {
        List<Span> spans = new ArrayList<>();
        for (Span run : runsOf(level)) {
            boolean isOldest = run.from() == 0 || entries.get(run.from() - 1).level() < level;
            boolean isClosed = entries.get(run.to()).level() > level;
            for (int from = run.from() + (isOldest ? pageEntries : 0); from < run.to(); from += pageEntries) {
                if (isClosed || from + pageEntries <= run.to()) {
                    spans.add(new Span(from, Math.min(from + pageEntries, run.to())));
                }
            }
        }
        return spans;
    }

    /** Returns the runs of neighbouring entries that have this level, without the last entry of the manifest. */
    private List<Span> runsOf(int level) {
        List<Span> runs = new ArrayList<>();
        int from = 0;
        for (int at = 0; at < entries.size(); at++) {
            if (at == entries.size() - 1 || entries.get(at).level() != level) {
                if (at > from) {
                    runs.add(new Span(from, at));
                }
                from = at + 1;
            }
        }
        return runs;
    }

    RemoteManifest build(MetadataRecord.RemoteLogRecord present, RemoteManifest.Topic topic) {
        RemoteExtent extent = new RemoteExtent(
                isBackup,
                startOffset,
                endOffset,
                entries.stream().mapToLong(RemoteObject::sizeBytes).sum(),
                entries.stream().mapToLong(RemoteObject::maxTimestampMs).max().orElse(-1),
                uploadedMs,
                epochs.subList(Math.max(0, epochs.size() - RemoteExtent.EPOCHS_MAX), epochs.size()));
        return new RemoteManifest(
                present.id(), present.generation() + 1, topic, extent, tombstonesNeededFrom, entries, held);
    }
}

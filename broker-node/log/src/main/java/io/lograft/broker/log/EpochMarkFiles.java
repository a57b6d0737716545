package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore.OpenMode;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.EpochStart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a log's epoch marks. A mark is an empty file whose name says that the batches from an offset on have a leader
 * epoch. No checksum covers the epoch in a batch, and {@code leader-epoch-checkpoint} gets a new epoch only with a
 * flush. So a mark is created before the epoch's first batch is written, and recovery compares the batches above the
 * recovery point with the marks. Owned by the partition loop.
 *
 * <ul>
 *   <li>No mark is ever wrong: a mark whose batches leave the log is deleted durably, before others take their offsets.
 *   <li>From the newest mark that {@code leader-epoch-checkpoint} has on, every epoch has one. Only a power cut can take
 *       such a mark, and only while the epoch's batches are unflushed or in the journal.
 *   <li>Older marks are deleted without an fsync, so a power cut may bring back any of them. Recovery takes their epochs
 *       from the checkpoint.
 *   <li>A new log has a mark with the epoch -1. So a log without marks was last written by version 0.6.0 or older,
 *       which deletes them as leftovers, or was moved from another log directory.
 * </ul>
 */
final class EpochMarkFiles {

    static final String SUFFIX = ".epoch.tmp";

    private static final Pattern NAME = Pattern.compile("0(\\d{19})\\.(-1|\\d{1,10})" + Pattern.quote(SUFFIX));
    private static final Comparator<EpochStart> ORDER =
            Comparator.comparingLong(EpochStart::startOffset).thenComparingInt(EpochStart::epoch);

    private final PartitionFiles files;
    private final List<EpochStart> marks;

    private EpochMarkFiles(PartitionFiles files, List<EpochStart> marks) {
        this.files = files;
        this.marks = new ArrayList<>(marks);
    }

    static EpochMarkFiles read(PartitionFiles files) throws IOException {
        return new EpochMarkFiles(files, among(files.store().list(files.directory())));
    }

    /** Returns the marks among these file names, ascending. Of several marks at one offset, the last one counts. */
    static List<EpochStart> among(List<String> names) {
        return names.stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> new EpochStart((int) Long.parseLong(name.group(2)), Long.parseUnsignedLong(name.group(1))))
                .sorted(ORDER)
                .toList();
    }

    /** Marks a log that is empty at this offset. The mark is durable with the directory's next fsync. */
    static void markEmpty(PartitionFiles files, long offset) throws IOException {
        new EpochMarkFiles(files, List.of()).createIfRoom(new EpochStart(-1, offset));
    }

    /** Marks the epoch of a batch that is about to be written at this offset, if the epoch is new. */
    void beforeAppend(int epoch, long offset) throws IOException {
        if (!marks.isEmpty()
                && marks.getLast().epoch() == epoch
                && marks.getLast().startOffset() <= offset) {
            return;
        }
        // A failed append leaves the marks of its batches.
        replace(mark -> mark.startOffset() > offset || mark.epoch() > epoch, new EpochStart(epoch, offset));
        if (epochAt(offset) != epoch || marks.isEmpty()) {
            create(new EpochStart(epoch, offset));
        }
    }

    /** Deletes the marks of the batches from this offset on, durably. The log then ends with this epoch. */
    void truncateTo(long endOffset, int lastEpoch) throws IOException {
        EpochStart end = new EpochStart(lastEpoch, endOffset);
        replace(mark -> ORDER.compare(mark, end) > 0, end);
    }

    /** Deletes wrong marks durably. If no earlier mark would tell the epoch at their place, a new one does. */
    private void replace(Predicate<EpochStart> isWrong, EpochStart right) throws IOException {
        List<EpochStart> wrong = marks.stream().filter(isWrong).toList();
        if (wrong.isEmpty()) {
            return;
        }
        if (marks.stream().filter(isWrong.negate()).noneMatch(mark -> mark.epoch() >= right.epoch())) {
            createIfRoom(right);
        }
        for (EpochStart mark : wrong.reversed()) {
            files.store().delete(path(mark));
        }
        files.store().syncDirectory(files.directory());
        marks.removeAll(wrong);
    }

    /**
     * Makes the marks agree with a recovered log, durably. An epoch that only the journal has confirmed needs a mark
     * until the recovery point has passed it.
     */
    void recover(EpochHistory epochs, long recoveryPoint, long endOffset) throws IOException {
        truncateTo(endOffset, epochs.lastEpoch());
        int count = marks.size();
        for (EpochStart start : epochs.starts()) {
            boolean isNeeded = start.startOffset() >= recoveryPoint || start.epoch() == epochs.lastEpoch();
            if (isNeeded
                    && count > 0
                    && start.startOffset() >= marks.getFirst().startOffset()
                    && epochAt(start.startOffset()) < start.epoch()) {
                create(start);
            }
        }
        if (marks.size() > count) {
            files.store().syncDirectory(files.directory());
        }
    }

    /** Deletes the marks of the epochs that end below a recovery point, and so are in {@code leader-epoch-checkpoint}. */
    void deleteBelow(long recoveryPoint) throws IOException {
        while (marks.size() > 1 && marks.get(1).startOffset() < recoveryPoint) {
            files.store().delete(path(marks.getFirst()));
            marks.removeFirst();
        }
    }

    /** Reads the marks again, after a start-over has replaced them. */
    void startedOver() throws IOException {
        marks.clear();
        marks.addAll(among(files.store().list(files.directory())));
    }

    private int epochAt(long offset) {
        return marks.reversed().stream()
                .filter(mark -> mark.startOffset() <= offset)
                .mapToInt(EpochStart::epoch)
                .findFirst()
                .orElse(-1);
    }

    /** Creates a mark that no batch needs yet. */
    private void createIfRoom(EpochStart mark) throws IOException {
        try {
            create(mark);
        } catch (DiskFullException full) {
            return; // A log must shrink on a full disk too. Its next append creates a mark.
        }
    }

    private void create(EpochStart mark) throws IOException {
        files.store().open(path(mark), OpenMode.REPLACE).close();
        marks.add(mark);
        marks.sort(ORDER);
    }

    private String path(EpochStart mark) {
        return files.path(mark.startOffset(), "." + mark.epoch() + SUFFIX);
    }
}

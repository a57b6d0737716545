package io.lograft.broker.log;

import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Names the files in one partition's directory, reads and writes its small auxiliary files (such as
 * {@code partition.metadata} and the leader epoch checkpoint), and finishes interrupted renames. Stateless.
 */
record PartitionFiles(FileStore store, String directory) {
    static final String LOG_SUFFIX = ".log";
    static final String INDEX_SUFFIX = ".index";
    static final String TIME_INDEX_SUFFIX = ".timeindex";
    static final String ABORTS_SUFFIX = ".txnindex";
    static final String SNAPSHOT_SUFFIX = ".snapshot";
    /** Added to the names of a segment that left the log and waits for deletion. */
    static final String DISCARDED_SUFFIX = ".deleted";

    /** Added to the names of a segment that a compaction writes. */
    static final String CLEANED_SUFFIX = ".cleaned";
    /** Added to the names of a segment that a compaction has replaced. */
    static final String REPLACED_SUFFIX = ".replaced";

    /** Added to the names of the first segment of a log that starts within a batch, before it takes its place. */
    static final String FIRST_SUFFIX = ".first";

    /** Added to the names of a segment that a repair writes. Every version deletes such a leftover. */
    static final String REBUILT_SUFFIX = ".rebuilt.tmp";

    private static final String SWAP_SUFFIX = ".swap";
    /** Suffix of the file that says at which offset the log is starting over. */
    private static final String START_OVER_SUFFIX = ".start-over";

    static final String TOMBSTONE_HORIZON = "tombstone-horizon";
    private static final String TEMPORARY_SUFFIX = ".tmp";
    private static final List<String> LEFTOVERS =
            List.of(DISCARDED_SUFFIX, TEMPORARY_SUFFIX, CLEANED_SUFFIX, FIRST_SUFFIX, REPLACED_SUFFIX);
    private static final int OFFSET_DIGITS = 20;
    private static final String CRC_KEY = "crc: ";
    private static final String METADATA = "partition.metadata";
    private static final String EPOCHS = "leader-epoch-checkpoint";
    private static final String TRUNCATION_POINT = "truncation-point";
    private static final String DAMAGE = "damaged-ranges";
    private static final String LOST_PRODUCERS = "lost-producers";

    /**
     * The content of {@code partition.metadata}.
     *
     * @param partition the partition's number, by which a renamed folder is noticed. Older logs lack it
     */
    record Metadata(TopicId topicId, FlushMode flushMode, OptionalInt partition) {}

    /** A file with a {@link #swapPath}. */
    private record Swap(String path, long baseOffset, long endOffset) {}

    String path(long offset, String suffix) {
        return directory + "/" + name(offset, suffix);
    }

    static String name(long offset, String suffix) {
        return digits(offset) + suffix;
    }

    private static String digits(long offset) {
        String digits = Long.toString(offset);
        return "0".repeat(OFFSET_DIGITS - digits.length()) + digits;
    }

    /** Offsets in the names of files with this suffix, ascending. */
    List<Long> offsets(String suffix) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (String name : store.list(directory)) {
            if (name.length() == OFFSET_DIGITS + suffix.length() && name.endsWith(suffix)) {
                parseOffset(name.substring(0, OFFSET_DIGITS)).ifPresent(offsets::add);
            }
        }
        return offsets;
    }

    /** Returns the offset with which the name of the file at this path begins. */
    static OptionalLong offsetOf(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return name.length() > OFFSET_DIGITS ? parseOffset(name.substring(0, OFFSET_DIGITS)) : OptionalLong.empty();
    }

    private static OptionalLong parseOffset(String digits) {
        try {
            return OptionalLong.of(Long.parseLong(digits));
        } catch (NumberFormatException notAnOffset) {
            return OptionalLong.empty();
        }
    }

    /**
     * Finishes an interrupted swap or start-over, and deletes leftover files. If a segment is marked as deleted, all
     * older ones are deleted too, because a power failure may have undone their renames.
     */
    void deleteLeftovers() throws IOException {
        OptionalLong startOver = unfinishedStartOver();
        if (startOver.isPresent()) {
            List<Segment> segments = new ArrayList<>();
            finishStartOver(startOver.getAsLong(), segments);
            segments.getFirst().close();
        }
        finishSwaps();

        OptionalLong discarded = lastDiscarded();
        if (discarded.isPresent()) {
            markFirstSegmentAfter(discarded.getAsLong());
            deleteSegmentsBelow(discarded.getAsLong());
        }

        for (String name : store.list(directory)) {
            if (isLeftover(name) && !isMark(name)) {
                store.delete(directory + "/" + name);
            }
        }
    }

    /** Returns the offset at which the log was starting over, if that is not finished. */
    OptionalLong unfinishedStartOver() throws IOException {
        return offsets(START_OVER_SUFFIX).stream().mapToLong(offset -> offset).min();
    }

    /** Returns the base offset of the newest segment that is marked as deleted. */
    OptionalLong lastDiscarded() throws IOException {
        return offsets(LOG_SUFFIX + DISCARDED_SUFFIX).stream()
                .mapToLong(offset -> offset)
                .max();
    }

    /** Returns true if {@link #deleteLeftovers} has to deal with this file. */
    static boolean isUnfinished(String name) {
        return name.endsWith(SWAP_SUFFIX) || name.endsWith(START_OVER_SUFFIX) || (isLeftover(name) && !isMark(name));
    }

    /** These marks are named like leftovers, but must stay. */
    private static boolean isMark(String name) {
        return name.endsWith(FirstSegmentMark.SUFFIX) || name.endsWith(EpochMarkFiles.SUFFIX);
    }

    static boolean isLeftover(String name) {
        return LEFTOVERS.stream().anyMatch(name::endsWith);
    }

    /** Versions before 0.6.0 discard segments without a mark. */
    private void markFirstSegmentAfter(long discarded) throws IOException {
        OptionalLong first = firstSegmentAfter(discarded);
        if (first.isPresent()) {
            FirstSegmentMark.read(this).raiseTo(first.getAsLong());
        }
    }

    /** Returns the base offset of the segment behind a discarded one. Its index tells it too, if its log file is lost. */
    OptionalLong firstSegmentAfter(long discarded) throws IOException {
        return Stream.concat(segmentPaths().keySet().stream(), offsets(INDEX_SUFFIX).stream())
                .mapToLong(base -> base)
                .filter(base -> base > discarded)
                .min();
    }

    private void deleteSegmentsBelow(long offset) throws IOException {
        for (long base : offsets(LOG_SUFFIX)) {
            if (base < offset) {
                store.delete(path(base, LOG_SUFFIX));
                store.delete(path(base, INDEX_SUFFIX));
                store.delete(path(base, TIME_INDEX_SUFFIX));
                store.delete(path(base, ABORTS_SUFFIX));
            }
        }
        store.syncDirectory(directory);
    }

    /**
     * Returns the temporary name of a segment file that will replace all segments beginning between the two offsets. It
     * is used for a compacted segment, or for one with the batch that contains the log start. The durable rename
     * commits the swap, so there is no record that could be torn.
     */
    String swapPath(long baseOffset, long endOffset) {
        return path(baseOffset, "." + digits(endOffset) + SWAP_SUFFIX);
    }

    /** Finishes the segment swaps that were in progress. Their indexes are rebuilt. */
    void finishSwaps() throws IOException {
        for (Swap swap : swaps()) {
            finishSwap(swap.path(), swap.baseOffset(), swap.endOffset());
        }
    }

    private List<Swap> swaps() throws IOException {
        List<Swap> swaps = new ArrayList<>();
        for (String name : store.list(directory)) {
            boolean isSwap =
                    name.length() == 2 * OFFSET_DIGITS + 1 + SWAP_SUFFIX.length() && name.endsWith(SWAP_SUFFIX);
            OptionalLong base = isSwap ? parseOffset(name.substring(0, OFFSET_DIGITS)) : OptionalLong.empty();
            if (base.isPresent()) {
                OptionalLong end = parseOffset(name.substring(OFFSET_DIGITS + 1, 2 * OFFSET_DIGITS + 1));
                swaps.add(new Swap(directory + "/" + name, base.getAsLong(), end.orElse(0)));
            }
        }
        return swaps;
    }

    /** Returns the paths of the segment files by base offset, with unfinished swaps in the place of what they replace. */
    NavigableMap<Long, String> segmentPaths() throws IOException {
        NavigableMap<Long, String> paths = new TreeMap<>();
        offsets(LOG_SUFFIX).forEach(base -> paths.put(base, path(base, LOG_SUFFIX)));
        for (Swap swap : swaps()) {
            paths.keySet().removeIf(base -> base >= swap.baseOffset() && base < swap.endOffset());
            paths.put(swap.baseOffset(), swap.path());
        }
        return paths;
    }

    private void finishSwap(String swap, long base, long end) throws IOException {
        for (String suffix : List.of(INDEX_SUFFIX, TIME_INDEX_SUFFIX, ABORTS_SUFFIX, LOG_SUFFIX)) {
            for (long offset : offsets(suffix)) {
                boolean isReplacedByName = offset == base && suffix.equals(LOG_SUFFIX);
                if (offset >= base && offset < end && !isReplacedByName) {
                    store.delete(path(offset, suffix));
                }
            }
        }
        store.syncDirectory(directory);
        store.rename(swap, path(base, LOG_SUFFIX));
        store.syncDirectory(directory);
    }

    /**
     * Records durably that the log will be emptied and restart at this offset with these producers, and then
     * invalidates the checkpoints. This commits the start-over. If the disk is full, nothing is recorded.
     */
    void beginStartOver(long offset, List<ProducerStates.Entry> producers) throws IOException {
        String path = path(offset, START_OVER_SUFFIX);
        // Where the disk is full an empty file may still find room.
        byte[] content = producers.isEmpty() ? new byte[0] : ProducerSnapshotCodec.encode(producers);
        try {
            AtomicFileIo.replace(store, path, content);
            writeTruncationPoint(0);
        } catch (DiskFullException full) {
            withdraw(path, full);
            throw full;
        }
    }

    private void withdraw(String path, DiskFullException full) throws IOException {
        try {
            store.delete(path);
            store.syncDirectory(directory);
        } catch (DiskFullException still) {
            throw new IOException(path + " says to start over, and cannot be taken back", still);
        } catch (IOException failed) {
            failed.addSuppressed(full);
            throw failed;
        }
    }

    /**
     * Executes the start-over that {@link #beginStartOver} has recorded, and replaces the listed segments with an empty
     * one. After a failure they stay in the list, closed.
     */
    void finishStartOver(long offset, List<Segment> segments) throws IOException {
        try {
            replaceAll(offset, segments);
        } catch (DiskFullException full) {
            throw new IOException(directory + ": no room to start over at " + offset, full);
        }
    }

    private void replaceAll(long offset, List<Segment> segments) throws IOException {
        for (Segment dropped : segments) {
            dropped.close();
        }
        for (String name : store.list(directory)) {
            boolean isOfSegment = name.length() > OFFSET_DIGITS
                    && parseOffset(name.substring(0, OFFSET_DIGITS)).isPresent();
            if (isOfSegment && !name.endsWith(START_OVER_SUFFIX)) {
                store.delete(directory + "/" + name);
            }
        }
        Segment first = Segment.createFirst(this, offset);
        segments.clear();
        segments.add(first);
        EpochMarkFiles.markEmpty(this, offset);
        writeTruncationPoint(0);
        store.syncDirectory(directory);
        String mark = path(offset, START_OVER_SUFFIX);
        if (store.sizeBytes(mark) == 0) {
            store.delete(mark);
        } else {
            store.rename(mark, path(offset, SNAPSHOT_SUFFIX));
        }
        store.syncDirectory(directory);
    }

    /**
     * Records durably that batches below the log start are lost, with their producer state. The replica must start over
     * with its leader's state before it rejoins the ISR.
     */
    void recordLostProducers() throws IOException {
        AtomicFileIo.replace(store, directory + "/" + LOST_PRODUCERS, new byte[0]);
    }

    boolean hasLostProducers() throws IOException {
        return store.exists(directory + "/" + LOST_PRODUCERS);
    }

    void deleteLostProducers() throws IOException {
        try {
            store.delete(directory + "/" + LOST_PRODUCERS);
            store.syncDirectory(directory);
        } catch (DiskFullException full) {
            throw new IOException(directory + ": no room to start over", full);
        }
    }

    /**
     * Writes a producer snapshot durably, in one step: one that is there already may be all that is known of producers.
     */
    void writeSnapshot(long offset, byte[] content) throws IOException {
        AtomicFileIo.replace(store, path(offset, SNAPSHOT_SUFFIX), content);
    }

    /** The aborts of a segment that a summary counts; empty if the file does not have them. */
    Optional<AbortIndex> readAborts(long baseOffset, SegmentSummary.Aborts expected) throws IOException {
        if (expected.count() == 0) {
            return Optional.of(AbortIndex.EMPTY);
        }
        String path = path(baseOffset, ABORTS_SUFFIX);
        return store.exists(path)
                ? AbortIndex.decode(AtomicFileIo.readOrEmpty(store, path), expected)
                : Optional.empty();
    }

    /** Needs no fsync: {@link ProducerStateRecovery} notices a file that is lost or torn, and makes it again. */
    void writeAborts(long baseOffset, AbortIndex aborts) throws IOException {
        String path = path(baseOffset, ABORTS_SUFFIX);
        if (aborts.count() == 0) {
            store.delete(path);
            return;
        }
        try (LogFile file = store.open(path, FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(aborts.encode()));
        }
    }

    /** Gives the indexes of a segment that was written aside, under this suffix, their names. */
    void nameIndexes(long base, String aside) throws IOException {
        for (String suffix : List.of(INDEX_SUFFIX, TIME_INDEX_SUFFIX)) {
            store.rename(path(base, suffix + aside), path(base, suffix));
        }
    }

    /** Creates a journal mark, which becomes durable with the directory's next fsync. */
    void createMark(JournaledSegmentMark mark) throws IOException {
        store.open(directory + "/" + mark.fileName(), FileStore.OpenMode.REPLACE)
                .close();
    }

    void deleteMark(JournaledSegmentMark mark) throws IOException {
        store.delete(directory + "/" + mark.fileName());
    }

    CompactionCheckpointFiles compactionCheckpoint() {
        return new CompactionCheckpointFiles(store, directory);
    }

    /** Returns the earliest delete horizon of the compacted tombstones, or 0 if it is unknown. */
    long readTombstoneHorizon() throws IOException {
        Optional<List<String>> lines = CheckpointFile.read(store, directory + "/" + TOMBSTONE_HORIZON);
        return lines.filter(found -> found.size() == 1)
                .map(found -> parseOffset(found.getFirst()).orElse(0))
                .orElse(0L);
    }

    void writeTombstoneHorizon(long horizonMs) throws IOException {
        CheckpointFile.replace(store, directory + "/" + TOMBSTONE_HORIZON, List.of(Long.toString(horizonMs)));
    }

    /**
     * Reads {@code partition.metadata}. Returns empty if it is missing or damaged, which means that the replica is
     * lost.
     */
    Optional<Metadata> readMetadata() throws IOException {
        String path = directory + "/" + METADATA;
        if (!store.exists(path)) {
            return Optional.empty();
        }
        String text = new String(AtomicFileIo.read(store, path), StandardCharsets.ISO_8859_1);
        int end = text.lastIndexOf(CRC_KEY);
        if (end < 0 || !text.substring(end).equals(crcLine(text.substring(0, end)))) {
            return Optional.empty();
        }
        Map<String, String> fields = new HashMap<>();
        for (String line : text.lines().toList()) {
            int colon = line.indexOf(": ");
            fields.put(colon < 0 ? line : line.substring(0, colon), colon < 0 ? "" : line.substring(colon + 2));
        }
        return parseMetadata(fields);
    }

    /**
     * Returns the checksum line. Without it, a corrupt topic id would make the log look unknown, and it would be
     * deleted.
     */
    private static String crcLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format(Locale.ROOT, "%s%08x\n", CRC_KEY, crc.getValue());
    }

    private static Optional<Metadata> parseMetadata(Map<String, String> fields) {
        if (!"0".equals(fields.get("version"))) {
            return Optional.empty();
        }
        try {
            TopicId topicId = TopicId.parse(fields.getOrDefault("topic_id", ""));
            String mode = fields.getOrDefault("flush_mode", "").toUpperCase(Locale.ROOT);
            OptionalInt partition = fields.containsKey("partition")
                    ? OptionalInt.of(Integer.parseInt(fields.get("partition")))
                    : OptionalInt.empty();
            return Optional.of(new Metadata(topicId, FlushMode.valueOf(mode), partition));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** Records another flush mode, durably. */
    void writeFlushMode(TopicId topicId, FlushMode mode) throws IOException {
        OptionalInt partition = readMetadata().map(Metadata::partition).orElse(OptionalInt.empty());
        writeMetadata(new Metadata(topicId, mode, partition));
    }

    void writeMetadata(Metadata metadata) throws IOException {
        AtomicFileIo.replace(store, directory + "/" + METADATA, content(metadata));
    }

    /** Writes the metadata of a directory that is not in use yet; its name is durable with the directory. */
    void writeFirstMetadata(Metadata metadata) throws IOException {
        try (LogFile file = store.open(directory + "/" + METADATA, FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(content(metadata)));
            file.force();
        }
    }

    private static byte[] content(Metadata metadata) {
        String text = "version: 0\ntopic_id: " + metadata.topicId() + "\nflush_mode: "
                + metadata.flushMode().name().toLowerCase(Locale.ROOT) + "\n"
                + (metadata.partition().isPresent()
                        ? "partition: " + metadata.partition().getAsInt() + "\n"
                        : "");
        return (text + crcLine(text)).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Reads the leader epoch checkpoint, or returns empty if it is missing or damaged. */
    Optional<EpochHistory> readEpochs() throws IOException {
        return CheckpointFile.read(store, directory + "/" + EPOCHS).flatMap(EpochHistory::parse);
    }

    void writeEpochs(EpochHistory epochs) throws IOException {
        CheckpointFile.replace(store, directory + "/" + EPOCHS, epochs.lines());
    }

    /**
     * The offset that the log was truncated to since the checkpoints of the log directory were written, which
     * therefore count up to there only; empty if it was not.
     */
    OptionalLong readTruncationPoint() throws IOException {
        String path = directory + "/" + TRUNCATION_POINT;
        if (!store.exists(path)) {
            return OptionalLong.empty();
        }
        Optional<List<String>> lines = CheckpointFile.read(store, path);
        // Replaced in one step, hence never torn; if it is damaged all the same, nothing is known.
        return lines.isPresent() && lines.get().size() == 1
                ? OptionalLong.of(parseOffset(lines.get().getFirst()).orElse(0))
                : OptionalLong.of(0);
    }

    /** Returns true if {@link #readTruncationPoint} has to assume the worst. */
    boolean isTruncationPointDamaged() throws IOException {
        String path = directory + "/" + TRUNCATION_POINT;
        return store.exists(path) && CheckpointFile.read(store, path).isEmpty();
    }

    /**
     * Records durably that the checkpoints are valid only up to this offset, unless a lower one is already recorded.
     */
    void writeTruncationPoint(long offset) throws IOException {
        OptionalLong before = readTruncationPoint();
        if (before.isPresent() && before.getAsLong() <= offset) {
            return;
        }
        CheckpointFile.replace(store, directory + "/" + TRUNCATION_POINT, List.of(Long.toString(offset)));
    }

    void deleteTruncationPoint() throws IOException {
        store.delete(directory + "/" + TRUNCATION_POINT);
    }

    /** Reads what is known about the log's damage. Returns empty if that file is damaged itself. */
    Optional<KnownDamage> readDamage() throws IOException {
        String path = directory + "/" + DAMAGE;
        return store.exists(path)
                ? CheckpointFile.read(store, path).flatMap(KnownDamage::parse)
                : Optional.of(KnownDamage.NONE);
    }

    /** Stores the damage durably. If a gap cannot be stored, the log must not be used any more, even if the disk is only full. */
    void writeDamage(KnownDamage damage) throws IOException {
        String path = directory + "/" + DAMAGE;
        try {
            if (damage.isEmpty()) {
                store.delete(path);
                store.syncDirectory(directory);
            } else {
                CheckpointFile.replace(store, path, damage.lines());
            }
        } catch (DiskFullException full) {
            // A range without a gap is merely found again, and an outdated entry costs only a scan.
            if (!damage.gaps().isEmpty()) {
                throw new IOException(path + ": no room to record the damage", full);
            }
        }
    }
}

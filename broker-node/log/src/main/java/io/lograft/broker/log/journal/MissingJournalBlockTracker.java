package io.lograft.broker.log.journal;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Determines which partition logs may have lost writes in a damaged write-ahead journal, the file through which the
 * partitions of a log directory share one fsync. The caller adds the journal's intact blocks, oldest first. Gaps in
 * their sequence numbers reveal the missing blocks.
 */
final class MissingJournalBlockTracker {
    /** The marks that may have had entries in a missing block, and how far their logs reach at least. */
    private final Map<Long, Long> ends = new HashMap<>();
    /** The marks with an entry behind the last block of which nothing is known. */
    private final Set<Long> seenSinceUnknown = new HashSet<>();

    private boolean hasUnknownBlock;
    private long expectedSequence;

    MissingJournalBlockTracker(long neededFrom) {
        expectedSequence = neededFrom;
    }

    /** Returns a tracker for a journal without any intact block, in which any entry may be missing. */
    static MissingJournalBlockTracker unknown() {
        MissingJournalBlockTracker gaps = new MissingJournalBlockTracker(0);
        gaps.hasUnknownBlock = true;
        return gaps;
    }

    void add(JournalContents.Block block, List<JournalContents.Stored> entries, JournalContents.Source file)
            throws IOException {
        long missing = block.header().sequence() - expectedSequence;
        expectedSequence = block.header().sequence() + 1;
        if (missing > 0) {
            Optional<JournalBlockSummary> recap = JournalBlockSummary.readBehind(block, file);
            if (missing > 1 || recap.isEmpty()) {
                hasUnknownBlock = true;
                seenSinceUnknown.clear();
            }
            recap.ifPresent(last -> {
                ends.putAll(last.ends());
                seenSinceUnknown.addAll(last.ends().keySet());
            });
        }
        if (hasUnknownBlock) {
            entries.forEach(stored -> seenSinceUnknown.add(stored.entry().mark()));
        }
    }

    /**
     * Returns false if the newest journal entry of the marked segment may have been in a missing block whose contents
     * are unknown.
     */
    boolean knowsEndOf(JournaledSegmentMark mark) {
        return !hasUnknownBlock || seenSinceUnknown.contains(mark.number());
    }

    /** See {@link DirectoryJournals#missingEndOf}. */
    OptionalLong missingEndOf(JournaledSegmentMark mark) {
        return hasUnknownBlock || ends.containsKey(mark.number())
                ? OptionalLong.of(ends.getOrDefault(mark.number(), 0L))
                : OptionalLong.empty();
    }
}

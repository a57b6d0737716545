package io.lograft.broker.log;

import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Names the files in one partition's directory. Those that belong to an offset have it before their suffix. */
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

    /** The offset in a name is padded with zeros to this length, so that the names sort by offset. */
    static final int OFFSET_DIGITS = 20;

    /** Returns the path of the file with this name. */
    String pathOf(String name) {
        return directory + "/" + name;
    }

    String path(long offset, String suffix) {
        return pathOf(name(offset, suffix));
    }

    static String name(long offset, String suffix) {
        return digits(offset) + suffix;
    }

    static String digits(long offset) {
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

    static OptionalLong parseOffset(String digits) {
        try {
            return OptionalLong.of(Long.parseLong(digits));
        } catch (NumberFormatException notAnOffset) {
            return OptionalLong.empty();
        }
    }
}

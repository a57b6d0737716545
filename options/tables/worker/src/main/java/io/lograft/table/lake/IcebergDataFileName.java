package io.lograft.table.lake;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.OutputFile;

/**
 * The name of an Iceberg data file or delete file that {@code table run} has written, such as
 * {@code lograft-TABLE-MILLISECONDS-RANDOM.parquet}. Table maintenance takes only files named this way for orphans of
 * its own table, even if several tables share a folder.
 */
record IcebergDataFileName(UUID table, Instant written) {
    static final String PREFIX = "lograft-";

    static final String ROWS_ENDING = ".parquet";

    /** The ending of the files in which {@link IcebergRowDelta} stores deleted keys. */
    static final String DELETED_KEYS_ENDING = "-deleted-keys.parquet";

    /** A file that no snapshot has is deleted at this age. */
    static final Duration ORPHAN_AGE = Duration.ofDays(3);

    /** A frozen worker must not commit a file that another has deleted as an orphan. */
    static final Duration COMMIT_AGE_MAX = Duration.ofDays(1);

    private static final Pattern NAME =
            Pattern.compile(PREFIX + "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})-(\\d{1,15})-.*");

    /** Parses the name of a data file from its URL, or returns empty if another program wrote the file. */
    static Optional<IcebergDataFileName> of(String url) {
        Matcher parts = NAME.matcher(lastPartOf(url));
        return parts.matches()
                ? Optional.of(new IcebergDataFileName(
                        UUID.fromString(parts.group(1)), Instant.ofEpochMilli(Long.parseLong(parts.group(2)))))
                : Optional.empty();
    }

    static String lastPartOf(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    static boolean isOfDeletedKeys(DataFile file) {
        return file.location().endsWith(DELETED_KEYS_ENDING)
                && of(file.location()).isPresent();
    }

    /** A new name at each call. */
    String unique(String ending) {
        return PREFIX + table + "-" + written.toEpochMilli() + "-" + UUID.randomUUID() + ending;
    }

    /** Returns a file with a new name in the table's folder. */
    OutputFile newFileIn(Table iceberg, String ending) {
        return iceberg.io().newOutputFile(iceberg.locationProvider().newDataLocation(unique(ending)));
    }

    boolean isOlderThan(Duration age, Instant now) {
        return written.plus(age).isBefore(now);
    }
}

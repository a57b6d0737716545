package io.lograft.table;

import io.lograft.cli.FileErrorMessages;
import io.lograft.client.LograftException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.RESTException;

/**
 * Formats an exception from writing a topic to an Iceberg table as one line. The line has the root cause, which the
 * libraries wrap in several layers.
 */
final class TableFailureFormatter {
    private static final int CAUSES_MAX = 10;

    /** AWS answers a wrong signature with the request's headers, which have the session token. */
    private static final Pattern QUOTED_REQUEST =
            Pattern.compile("(?i)(\\\\n|\\s)*(the canonical string|x-amz-security-token:).*");

    private TableFailureFormatter() {}

    static String of(Throwable failure) {
        if (failure instanceof LograftException ofCluster) {
            return ofCluster.getMessage();
        }
        if (failure instanceof CommitStateUnknownException) {
            return "the outcome of a commit is unknown, so the table is read again: " + of(failure.getCause());
        }
        if (failure instanceof UncheckedIOException) {
            return of(failure.getCause());
        }
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        String outer = (failure instanceof RESTException ? "the catalog has failed: " : "") + lineOf(failure);
        String inner = lineOf(causes.getLast());
        return outer.contains(inner) || failure.getCause() instanceof LograftException ? outer : outer + ": " + inner;
    }

    private static String lineOf(Throwable failure) {
        if (failure instanceof FileSystemException ofFile) {
            return FileErrorMessages.text(ofFile);
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                .lines()
                .findFirst()
                .map(line -> QUOTED_REQUEST.matcher(line).replaceFirst(""))
                .orElse("");
    }
}

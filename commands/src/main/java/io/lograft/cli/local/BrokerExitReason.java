package io.lograft.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds in a broker's output why it has exited. */
final class BrokerExitReason {
    private static final int ERROR_LINES = 5;
    private static final int TRACE_LINES = 300;
    private static final String CAUSE = "Caused by: ";

    private BrokerExitReason() {}

    /** Returns the reason for a message, which names the file unless the broker has reported an error itself. */
    static String read(Path outputFile) throws IOException {
        String reason = find(Files.readAllLines(outputFile, StandardCharsets.ISO_8859_1));
        return reason.startsWith("error:") ? reason : reason + " (more in " + outputFile + ")";
    }

    /** Finds why a broker exited in its output: its final error line, or the innermost cause of a stack trace. */
    static String find(List<String> output) {
        Optional<String> error = last(ERROR_LINES, output).stream()
                .filter(line -> line.startsWith("error:"))
                .findFirst();
        if (error.isPresent()) {
            return error.get();
        }
        String cause = null;
        String message = "it printed nothing";
        for (String line : last(TRACE_LINES, output)) {
            if (line.startsWith(CAUSE)) {
                cause = line.substring(CAUSE.length());
            } else if (!line.isBlank() && !Character.isWhitespace(line.charAt(0))) {
                message = line;
                cause = null;
            }
        }
        return cause == null ? message : cause;
    }

    private static List<String> last(int count, List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}

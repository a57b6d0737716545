package io.lograft.broker.dump;

import io.lograft.broker.dump.format.LogDumpEntry;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.SentinelOptionals;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Prints the output of {@code log dump} as text or JSON, and counts the problems found. Not thread-safe. */
public final class LogDumpOutput {
    private static final String PROBLEM = "problem";
    private static final int HELD_MAX = 20_000;

    private record FileStart(String file, String type, long sizeBytes) {}

    private record Remark(String file, Optional<Long> position, Optional<Long> offset, String text) {}

    private record RecoveryStep(String file, String text) {}

    private record Summary(String path, @Json.Flat Counts counts, boolean isGood) {}

    private final LogDumpOptions options;
    private final List<DumpedTopic> topics;
    private final PrintStream out;
    private final List<LogDumpEntry> held = new ArrayList<>();
    private Counts counts = new Counts(0, 0, 0, 0, 0);
    private Counts countsBefore = counts;
    private boolean isHolding;

    LogDumpOutput(LogDumpOptions options, List<DumpedTopic> topics, PrintStream out) {
        this.topics = topics;
        this.options = options;
        this.out = out;
    }

    /** Aborts the dump when its output is closed or cannot be written. */
    static final class OutputEndedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public LogDumpOptions options() {
        return options;
    }

    List<DumpedTopic> topics() {
        return topics;
    }

    /** Totals of the output so far. */
    private record Counts(long files, long batches, long records, long problems, long notices) {
        Counts plus(long newFiles, long newBatches, long newRecords, long newProblems, long newNotices) {
            return new Counts(
                    files + newFiles,
                    batches + newBatches,
                    records + newRecords,
                    problems + newProblems,
                    notices + newNotices);
        }
    }

    /**
     * Starts buffering a verification's output, so that it can be discarded and retried. A large output is printed
     * anyway.
     */
    void begin() {
        isHolding = options.isVerifying() && !options.showsContent();
        countsBefore = counts;
    }

    /** Returns the problems since {@link #begin} that are still buffered. */
    List<LogDumpEntry> bufferedProblems() {
        return held.stream().filter(document -> document.kind().equals(PROBLEM)).toList();
    }

    /** Discards the output and the counts since {@link #begin}. */
    void rollBack() {
        held.clear();
        counts = countsBefore;
    }

    /** Prints the documents that were held back. */
    void commit() {
        isHolding = false;
        held.forEach(this::write);
        held.clear();
    }

    /** Begins a file; the next documents belong to it. */
    public void file(String path, String type, long sizeBytes) {
        counts = counts.plus(1, 0, 0, 0, 0);
        print(new LogDumpEntry("file", new FileStart(path, type, sizeBytes)));
    }

    /** Prints a file's content, if the options request it. */
    void content(LogDumpEntry document) {
        if (options.showsContent()) {
            print(document);
        }
    }

    public void content(String kind, Record fields) {
        content(new LogDumpEntry(kind, fields));
    }

    void countBatch(int recordCount) {
        counts = counts.plus(0, 1, recordCount, 0, 0);
    }

    /** Reports damage: the bytes differ from those that were written. */
    public void problem(String file, long position, long offset, String text) {
        counts = counts.plus(0, 0, 0, 1, 0);
        print(finding(PROBLEM, file, position, offset, text));
    }

    /** Reports an oddity that is no damage. */
    public void notice(String file, long position, long offset, String text) {
        counts = counts.plus(0, 0, 0, 0, 1);
        print(finding("notice", file, position, offset, text));
    }

    /** Reports one step of the recovery that a start would run. It counts neither as a problem nor as a notice. */
    void recoveryStep(String directory, String sentence) {
        print(new LogDumpEntry("recovery", new RecoveryStep(directory, sentence)));
    }

    private static LogDumpEntry finding(String kind, String file, long position, long offset, String text) {
        return new LogDumpEntry(
                kind,
                new Remark(file, SentinelOptionals.ifNegative(position), SentinelOptionals.ifNegative(offset), text));
    }

    /** The last line of a check. */
    void summary() {
        if (options.isVerifying()) {
            print(new LogDumpEntry("summary", new Summary(options.path(), counts, counts.problems() == 0)));
        }
    }

    long problems() {
        return counts.problems();
    }

    private void print(LogDumpEntry document) {
        if (isHolding) {
            held.add(document);
            if (held.size() > HELD_MAX) {
                commit();
            }
        } else {
            write(document);
        }
    }

    private void write(LogDumpEntry document) {
        out.println(options.isJson() ? Json.write(document) : textOf(document));
        if (out.checkError()) {
            throw new OutputEndedException();
        }
    }

    private static String textOf(LogDumpEntry document) {
        return document.fields() instanceof RecoveryStep(String directory, String sentence)
                ? document.kind() + " " + LogDumpFileNames.of(directory) + ": " + sentence
                : document.toText();
    }
}

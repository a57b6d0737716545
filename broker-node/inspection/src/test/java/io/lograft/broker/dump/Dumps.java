package io.lograft.broker.dump;

import io.lograft.broker.log.io.ReadOnlyFiles;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs dumps and keeps what they print. */
public final class Dumps {

    /** What one printed. */
    public record Result(long problems, List<String> lines) {
        public List<String> kind(String kind) {
            return lines.stream()
                    .filter(line -> line.startsWith(kind + " ") || line.startsWith("{\"kind\":\"" + kind + "\""))
                    .toList();
        }
    }

    /** The flags of a dump. None is set at first. */
    public static final class Flags {
        private boolean isVerifying;
        private long fromOffset;
        private long toOffset = Long.MAX_VALUE;
        private boolean showsRecords;
        private boolean isJson;
        private boolean isCompacted;

        Flags verifying() {
            isVerifying = true;
            return this;
        }

        public Flags withRecords() {
            showsRecords = true;
            return this;
        }

        Flags withRange(long from, long to) {
            fromOffset = from;
            toOffset = to;
            return this;
        }

        public Flags asJson() {
            isJson = true;
            return this;
        }

        Flags compacted() {
            isCompacted = true;
            return this;
        }

        LogDumpOptions forPath(String path) {
            return new LogDumpOptions(path, isVerifying, fromOffset, toOffset, showsRecords, isJson, isCompacted);
        }
    }

    private Dumps() {}

    static Result verify(File path) throws IOException {
        return run(path, Flags::verifying);
    }

    public static Result run(File path, UnaryOperator<Flags> options, DumpedTopic... topics) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        long problems;
        try (PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            problems = LogDump.run(
                    options.apply(new Flags()).forPath(ReadOnlyFiles.absolute(path.getPath())),
                    List.of(),
                    List.of(topics),
                    out);
        }
        return new Result(
                problems, bytes.toString(StandardCharsets.UTF_8).lines().toList());
    }
}

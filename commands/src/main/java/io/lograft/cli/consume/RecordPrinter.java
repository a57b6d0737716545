package io.lograft.cli.consume;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Prints records for {@code consume}. It also tracks the idle timeout, and whether stdout still has a reader. */
final class RecordPrinter implements AutoCloseable {
    /** How long a reader such as {@code head} gets to exit after its last line. */
    private static final long READER_EXIT_WAIT_MS = 50;

    private final CliContext context;
    private final RecordOutputTemplate format;
    private final Function<ConsumerRecord, RecordJson> json;
    private final ConsumeOutputDecoder decoding;
    private final BrokenPipeDetector pipeDetector = new BrokenPipeDetector();
    private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Duration idleTimeout;
    /** When the last record was printed, or waiting began. Null before the first wait. */
    private Long lastRecordNs;

    private boolean hasReader = true;

    /**
     * Creates a printer.
     *
     * @param idleTimeout how long the next record is waited for; null: for ever
     */
    RecordPrinter(
            CliContext context,
            RecordOutputTemplate format,
            Function<ConsumerRecord, RecordJson> json,
            ConsumeOutputDecoder decoding,
            Duration idleTimeout) {
        this.decoding = decoding;
        this.json = json;
        this.context = context;
        this.format = format;
        this.idleTimeout = idleTimeout;
    }

    /**
     * Returns false once the idle timeout has expired, and then prints any warnings about why the consumer cannot read.
     */
    boolean awaitsMoreFrom(Consumer consumer) {
        long nowNs = System.nanoTime();
        lastRecordNs = lastRecordNs == null ? nowNs : lastRecordNs;
        if (idleTimeout == null || nowNs - lastRecordNs < idleTimeout.toNanos()) {
            return true;
        }
        for (String warning : consumer.currentWarnings()) {
            context.err()
                    .println("warning: records may be missing at the timeout: " + TerminalEscaper.escapeLine(warning));
        }
        return false;
    }

    /**
     * Prints the records, and returns false if the output has lost its reader. Throws {@link CliFailure} if writing
     * fails.
     */
    boolean print(List<ConsumerRecord> records) {
        hasReader = false; // also if this throws: unwritten records must not be committed
        try {
            records.forEach(this::add);
        } finally {
            // A record that the format refuses must not hide those before it.
            context.out().write(lines.toByteArray(), 0, lines.size());
            lines.reset();
        }
        hasReader = context.out().flushChecked();
        if (!records.isEmpty()) {
            // The idle time starts here, because a slow reader may have blocked the write.
            lastRecordNs = System.nanoTime();
        }
        return hasReader;
    }

    private void add(ConsumerRecord record) {
        if (context.tool().records().isPresent()) {
            lines.writeBytes(context.tool().records().get().apply(record));
        } else if (context.isJson()) {
            Record fields = decoding.addTo(json.apply(record), record);
            lines.writeBytes(Json.write(fields).getBytes(StandardCharsets.UTF_8));
            lines.write('\n');
        } else {
            // Decoding may fail, which must not leave half a line.
            line.reset();
            format.print(record, decoding, line);
            lines.writeBytes(line.toByteArray());
        }
    }

    /** Returns false if the output's reader is gone, so that the last printed records were not read. */
    boolean hasReader() {
        return hasReader && !pipeDetector.isReaderGone();
    }

    /**
     * Returns whether the output still has a reader, after a short wait for one that has just received its last line.
     */
    boolean hasReaderAtEnd() {
        return hasReader && !pipeDetector.isReaderGoneWithin(READER_EXIT_WAIT_MS);
    }

    @Override
    public void close() {
        pipeDetector.close();
    }
}

package io.lograft.cli.consume;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalText;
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
    private static final long LAST_LOOK_MS = 50;

    private final CliContext context;
    private final RecordFormat format;
    private final Function<ConsumerRecord, RecordJson> json;
    private final RecordDecoding decoding;
    private final OutputWatch watch = new OutputWatch();
    private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Duration silenceMax;
    /** When the last record was printed, or waiting began. Null before the first wait. */
    private Long lastRecordNs;

    private boolean isRead = true;

    /**
     * Creates a printer.
     *
     * @param silenceMax how long the next record is waited for; null: for ever
     */
    RecordPrinter(
            CliContext context,
            RecordFormat format,
            Function<ConsumerRecord, RecordJson> json,
            RecordDecoding decoding,
            Duration silenceMax) {
        this.decoding = decoding;
        this.json = json;
        this.context = context;
        this.format = format;
        this.silenceMax = silenceMax;
    }

    /**
     * Returns false once the idle timeout has expired, and then prints any warnings about why the consumer cannot read.
     */
    boolean awaitsMoreFrom(Consumer consumer) {
        long nowNs = System.nanoTime();
        lastRecordNs = lastRecordNs == null ? nowNs : lastRecordNs;
        if (silenceMax == null || nowNs - lastRecordNs < silenceMax.toNanos()) {
            return true;
        }
        for (String warning : consumer.currentWarnings()) {
            context.err()
                    .println("warning: records may be missing at the timeout: " + TerminalText.escapeLine(warning));
        }
        return false;
    }

    /**
     * Prints the records, and returns false if the output has lost its reader. Throws {@link CliFailure} if writing
     * fails.
     */
    boolean print(List<ConsumerRecord> records) {
        isRead = false; // also if this throws: unwritten records must not be committed
        try {
            records.forEach(this::add);
        } finally {
            // A record that the format refuses must not hide those before it.
            context.out().write(lines.toByteArray(), 0, lines.size());
            lines.reset();
        }
        isRead = context.out().deliver();
        if (!records.isEmpty()) {
            // The idle time starts here, because a slow reader may have blocked the write.
            lastRecordNs = System.nanoTime();
        }
        return isRead;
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

    /** False if the last printed records reached no reader. */
    boolean isRead() {
        return isRead && !watch.isReaderGone();
    }

    /**
     * Returns whether the output still has a reader, after a short wait for one that has just received its last line.
     */
    boolean isReadToTheEnd() {
        return isRead && !watch.isReaderGoneWithin(LAST_LOOK_MS);
    }

    @Override
    public void close() {
        watch.close();
    }
}

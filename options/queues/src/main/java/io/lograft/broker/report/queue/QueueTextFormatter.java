package io.lograft.broker.report.queue;

import io.lograft.broker.text.RecordText;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.QueueKeys;
import io.lograft.client.queue.Queues;
import io.lograft.model.Amount;
import io.lograft.model.SettingUnit;
import io.lograft.model.ShellCommand;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats a queue's settings, its record keys, and the results of redelivering its dead letters as text, for the CLI
 * and the web console. Pure.
 */
public final class QueueTextFormatter {
    private static final Pattern DEAD_LETTER_ID = Pattern.compile("([0-9]{1,9})@([0-9]{1,18})");
    private static final int KEY_CHARS_MAX = 100;

    private QueueTextFormatter() {}

    public static boolean isOrdered(QueueDescription queue) {
        return "key".equalsIgnoreCase(queue.settings().get(QueueKeys.ORDER));
    }

    public static Optional<String> deadLetterTopic(QueueDescription queue) {
        return Optional.ofNullable(queue.settings().get(QueueKeys.DEAD_LETTER_TOPIC))
                .filter(name -> !name.isEmpty());
    }

    /** Three sentences: about order, attempts and dead letters. */
    public static String rules(QueueDescription queue) {
        long attempts = number(queue, QueueKeys.ATTEMPTS);
        long longestMs = number(queue, QueueKeys.BACKOFF_MAX);
        long firstMs = Math.min(number(queue, QueueKeys.BACKOFF), longestMs);
        String pauses = firstMs == 0
                ? ", without pauses"
                : firstMs == longestMs
                        ? ", with pauses of " + time(firstMs)
                        : ", with pauses from " + time(firstMs) + " to " + time(longestMs);
        return (isOrdered(queue) ? "Records are ordered by key." : "Records have no order.") + " Each gets "
                + Amount.of(attempts, "attempt")
                + (attempts == 1 ? "" : pauses)
                + deadLetterTopic(queue)
                        .map(topic -> ". Dead letters go to " + topic + ".")
                        .orElse(". There is no dead-letter topic.");
    }

    private static long number(QueueDescription queue, String key) {
        return SettingUnit.of(key).parse(queue.settings().getOrDefault(key, "0"));
    }

    private static String time(long ms) {
        if (ms % 3_600_000 == 0) {
            return ms / 3_600_000 + " h";
        }
        if (ms % 60_000 == 0) {
            return ms / 60_000 + " min";
        }
        return ms % 1000 == 0 ? ms / 1000 + " s" : ms + " ms";
    }

    /** The outcome of a redrive. */
    public static String redriven(Queues.Redriven outcome) {
        long left = outcome.deadLetters() - outcome.offered() - outcome.postponed();
        return outcome.deadLetters() == 0
                ? "there are no new dead letters"
                : Amount.past(outcome.offered(), "record") + " offered again"
                        + (left == 0
                                ? ""
                                : ". " + Amount.past(left, "dead letter")
                                        + " skipped, as the record is deleted or is unfinished already")
                        + (outcome.postponed() == 0
                                ? ""
                                : ". " + Amount.past(outcome.postponed(), "dead letter")
                                        + " left for a later redrive, as the topic is deleted and can be restored");
    }

    /** Describes the outcome of a redrive of this many selected dead letters. */
    public static String redriven(Queues.Redriven outcome, int chosenCount) {
        long repeated = chosenCount - outcome.deadLetters();
        if (repeated <= 0) {
            return redriven(outcome);
        }
        return (outcome.deadLetters() == 0 ? "" : redriven(outcome) + ". ") + Amount.past(repeated, "dead letter")
                + " redriven before";
    }

    /** Reads {@code PARTITION@OFFSET}. Throws IllegalArgumentException for anything else. */
    public static Queues.LetterId parseDeadLetterId(String text) {
        Matcher parts = DEAD_LETTER_ID.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a partition and an offset, like 0@17");
        }
        return new Queues.LetterId(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
    }

    /** The key's text, or {@code base64:…} for other bytes. A long one is cut. */
    public static String key(ByteBuffer key) {
        String whole = RecordText.of(key).orElseGet(() -> "base64:" + QueueJson.base64(key));
        return whole.length() > KEY_CHARS_MAX ? whole.substring(0, KEY_CHARS_MAX) + "…" : whole;
    }

    /** Adds the option that names this key, unless the key is too long to be typed. */
    static ShellCommand withKey(ShellCommand command, ByteBuffer key) {
        return key.remaining() > KEY_CHARS_MAX
                ? command
                : RecordText.of(key)
                        .filter(text -> text.equals(TerminalEscaper.escapeLine(text)))
                        .map(text -> command.option("--key=", text))
                        .orElseGet(() -> command.option("--key-base64=", QueueJson.base64(key)));
    }
}

package io.lograft.metadata.setting;

import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The time after a failover or a restore in which a group or queue without an offset starts at the first record. Its
 * offset may have been lost, and no broker can tell it from a new group that wants to start at the end.
 *
 * <p>It is the value of {@link GroupSettingTable#EARLIEST_RESET}. As a setting, it can be shown, prolonged and ended with
 * the usual tools, and a restore can put it into metadata of any version.
 *
 * @param topics the names of the topics that it applies to; empty for all, also for those that are created later
 */
public record EarliestResetPeriod(Instant until, SortedSet<String> topics) {
    private static final Duration LENGTH = Duration.ofDays(1);

    /** With more topics, it applies to all, so that the value fits into a string of Kafka's protocol. */
    private static final int TOPICS_MAX = 100;

    public EarliestResetPeriod {
        topics =
                Collections.unmodifiableSortedSet(topics.size() > TOPICS_MAX ? new TreeSet<>() : new TreeSet<>(topics));
    }

    /** Returns the period that begins now for all topics. */
    public static EarliestResetPeriod from(long wallMs) {
        return from(wallMs, List.of());
    }

    /** Returns the period that begins now for these topics. */
    public static EarliestResetPeriod from(long wallMs, Collection<String> topics) {
        return new EarliestResetPeriod(Instant.ofEpochSecond(wallMs / 1_000).plus(LENGTH), new TreeSet<>(topics));
    }

    /** Reads what {@link #toString} writes. Throws IllegalArgumentException for any other text. */
    static EarliestResetPeriod parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        List<String> topics = words.subList(1, words.size());
        if (!topics.stream().allMatch(topic -> topic.matches("[a-zA-Z0-9._-]{1,249}"))) {
            throw new IllegalArgumentException("not names of topics");
        }
        try {
            return new EarliestResetPeriod(Instant.parse(words.getFirst()), new TreeSet<>(topics));
        } catch (DateTimeException malformed) {
            throw new IllegalArgumentException("not a time", malformed);
        }
    }

    public boolean isOver(long wallMs) {
        return !Instant.ofEpochMilli(wallMs).isBefore(until);
    }

    public boolean covers(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }

    /** Returns the shortest period that includes this one, and the one that is set already, if any. */
    public EarliestResetPeriod including(Optional<EarliestResetPeriod> present) {
        EarliestResetPeriod other = present.orElse(this);
        SortedSet<String> both = new TreeSet<>();
        if (!topics.isEmpty() && !other.topics.isEmpty()) {
            both.addAll(topics);
            both.addAll(other.topics);
        }
        return new EarliestResetPeriod(until.isAfter(other.until) ? until : other.until, both);
    }

    /** Returns the sentences that tell an operator of the period, and how to end it. */
    public String note() {
        return "until " + until + ", a group or queue that has no offset"
                + (topics.isEmpty() ? "" : " in " + Amount.some(List.copyOf(topics)))
                + " starts at the first record, also a new one. To end that once all applications have committed, run: "
                + ShellCommand.lograft("broker config").option("--remove", GroupSettingTable.EARLIEST_RESET.key());
    }

    @Override
    public String toString() {
        return String.join(
                " ", Stream.concat(Stream.of(until.toString()), topics.stream()).toList());
    }
}

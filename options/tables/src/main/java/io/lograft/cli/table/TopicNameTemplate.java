package io.lograft.cli.table;

import io.lograft.cli.CliFailure;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the name of a table or of a subject from a topic's name. {@code {topic}} is that name, {@code {sql_topic}} is
 * the name in lower case with underscores for dots and hyphens, and {@code {1}} to {@code {9}} are the groups of the
 * topics' pattern.
 */
public record TopicNameTemplate(String text) {
    static final TopicNameTemplate TOPIC = new TopicNameTemplate("{topic}");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(topic|sql_topic|[1-9])}");

    /** Returns the text without its placeholders. */
    String literalPart() {
        return PLACEHOLDER.matcher(text).replaceAll("");
    }

    /** Throws if the template names a group, and the pattern does not match the topic. */
    String expand(String topic, Optional<Pattern> topics) {
        return PLACEHOLDER.matcher(text).replaceAll(found -> switch (found.group(1)) {
            case "topic" -> topic;
            case "sql_topic" -> topic.toLowerCase(Locale.ROOT).replaceAll("[.-]", "_");
            default -> group(Integer.parseInt(found.group(1)), topic, topics);
        });
    }

    private String group(int number, String topic, Optional<Pattern> topics) {
        return topics.map(pattern -> pattern.matcher(topic))
                .filter(Matcher::matches)
                .map(match -> Objects.requireNonNullElse(match.group(number), ""))
                .orElseThrow(() -> new CliFailure(
                        CliFailure.USAGE, "'" + text + "' needs a --topic-pattern that matches topic " + topic));
    }

    /** Throws if the pattern lacks a group that the template names, so that no later topic can fail for that. */
    void requireGroupsIn(Optional<Pattern> topics) {
        int groupCount = topics.map(pattern -> pattern.matcher("").groupCount()).orElse(0);
        PLACEHOLDER.matcher(text).results().map(found -> found.group(1)).forEach(name -> {
            if (name.length() == 1 && Integer.parseInt(name) > groupCount) {
                throw new CliFailure(CliFailure.USAGE, "'" + text + "' needs a --topic-pattern that has group " + name);
            }
        });
    }
}

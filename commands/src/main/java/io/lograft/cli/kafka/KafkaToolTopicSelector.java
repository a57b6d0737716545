package io.lograft.cli.kafka;

import io.lograft.model.InternalTopic;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Resolves the topic name or pattern on a Kafka tool's command line to a list of topics. */
record KafkaToolTopicSelector(KafkaToolCommandLine line, KafkaToolLookups lookups) {
    /** The characters of a topic's name; anything else in one makes it a pattern. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]+");

    /** Returns the topics that match {@code --topic}, or all topics without that option. */
    List<String> names() {
        Optional<String> requested = line.one("topic");
        return requested.isEmpty() ? all() : matching(requested.get());
    }

    List<String> all() {
        return lookups.topics(line).stream().filter(this::isWanted).toList();
    }

    List<String> matching(String requested) {
        if (NAME.matcher(requested).matches() && !line.has("if-exists")) {
            return isWanted(requested) ? List.of(requested) : List.of();
        }
        Pattern pattern =
                NAME.matcher(requested).matches() ? Pattern.compile(requested, Pattern.LITERAL) : pattern(requested);
        List<String> found = all().stream().filter(pattern.asMatchPredicate()).toList();
        if (found.isEmpty() && !line.has("if-exists")) {
            throw new KafkaToolUsageException("no topic matches '" + requested + "'");
        }
        return found;
    }

    private boolean isWanted(String topic) {
        return InternalTopic.named(topic).isEmpty()
                || !(line.has("exclude-internal") || line.has("exclude-internal-topics"));
    }

    /** Compiles a topic pattern, in which commas separate alternatives, as in Kafka. */
    static Pattern pattern(String text) {
        try {
            return Pattern.compile(text.strip().replace(',', '|'));
        } catch (PatternSyntaxException e) {
            throw new KafkaToolUsageException("--topic '" + text + "' is neither a name nor a pattern");
        }
    }
}

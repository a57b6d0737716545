package io.lograft.broker.service.policy;

import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.SettingType;
import io.lograft.model.AmbiguousValueException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The values that the cluster's topic policy, which restricts how clients configure topics, allows for one topic
 * setting. Pure.
 *
 * @param text the rule as it was written, such as {@code retention.ms=1h..30d}
 * @param allows tests a value in its plain form, without units
 */
record TopicPolicySettingRule(String text, Setting<?> setting, Predicate<String> allows) {
    private static final Set<SettingType> NUMBERS = Set.of(SettingType.INT, SettingType.LONG, SettingType.DOUBLE);
    private static final BigDecimal NO_LIMIT = BigDecimal.valueOf(Long.MAX_VALUE);

    /** Where the text of a rule comes from, which decides about a value with two meanings. */
    enum Source {
        /** Such a value is refused. */
        USER,
        /** The metadata keeps rules as they were written, so such a value keeps the meaning that it had then. */
        STORED
    }

    /** Reads rules with commas between them. Throws IllegalArgumentException, which names the wrong one. */
    static List<TopicPolicySettingRule> parseAll(String rules, Source source) {
        return Stream.of(rules.split(",", -1))
                .map(String::strip)
                .filter(rule -> !rule.isEmpty())
                .map(rule -> parse(rule, source))
                .toList();
    }

    private static TopicPolicySettingRule parse(String text, Source source) {
        String[] parts = text.split("=", 2);
        Setting<?> setting = SettingTable.ofTopics().get(parts[0].strip());
        if (setting == null || parts.length < 2) {
            throw new IllegalArgumentException("\"" + text + "\" does not begin with a topic setting and =");
        }
        String[] ends = parts[1].split("\\.\\.", 2);
        return new TopicPolicySettingRule(
                text,
                setting,
                ends.length == 2 ? range(setting, ends[0], ends[1], source) : choice(setting, parts[1], source));
    }

    private static Predicate<String> range(Setting<?> setting, String from, String to, Source source) {
        if (!NUMBERS.contains(setting.values().type())) {
            throw new IllegalArgumentException(setting.topicKey() + " is not a number, so it has no range");
        }
        Optional<BigDecimal> min = end(setting, from, source);
        Optional<BigDecimal> max = end(setting, to, source);
        if (min.isPresent() && max.isPresent() && min.get().compareTo(max.get()) > 0) {
            throw new IllegalArgumentException("the range of " + setting.topicKey() + " ends before it begins");
        }
        return plain -> {
            BigDecimal value = number(setting, plain);
            return min.stream().allMatch(least -> value.compareTo(least) >= 0)
                    && max.stream().allMatch(most -> value.compareTo(most) <= 0);
        };
    }

    private static Optional<BigDecimal> end(Setting<?> setting, String written, Source source) {
        return written.isBlank() ? Optional.empty() : Optional.of(number(setting, plain(setting, written, source)));
    }

    /** A retention of -1 keeps records for ever, so it is above every other. */
    private static BigDecimal number(Setting<?> setting, String plain) {
        BigDecimal number = new BigDecimal(plain);
        return number.signum() < 0 && setting.topicKey().contains("retention.") ? NO_LIMIT : number;
    }

    /**
     * Returns a test for whether a value is one of the rule's alternatives. In a list value, such as
     * {@code compact,delete}, every element must be allowed.
     */
    private static Predicate<String> choice(Setting<?> setting, String written, Source source) {
        List<String> allowed = Stream.of(written.split("\\|", -1))
                .map(value -> plain(setting, value, source))
                .toList();
        return plain -> Stream.of(plain.split(",", -1)).map(String::strip).allMatch(allowed::contains);
    }

    private static String plain(Setting<?> setting, String written, Source source) {
        String plain;
        try {
            plain = setting.plain(written);
        } catch (AmbiguousValueException ambiguous) {
            if (source == Source.USER) {
                throw ambiguous;
            }
            plain = setting.plainIfUnderstood(Long.toString(ambiguous.storedMeaning()));
        } catch (IllegalArgumentException notUnderstood) {
            plain = written.strip();
        }
        if (!setting.allows(plain)) {
            throw new IllegalArgumentException(
                    setting.topicKey() + " cannot be \"" + written.strip() + "\", but " + setting.allowed());
        }
        return plain;
    }
}

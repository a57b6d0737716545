package io.lograft.metadata.setting;

import io.lograft.model.SettingUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Parses and validates the values of a setting, like a type and validator in Kafka's {@code ConfigDef}.
 * {@link NumericSettingRange} implements it for integers.
 *
 * <p>For a setting that is stored in the cluster metadata, later releases must not change which texts {@link #parse}
 * accepts. Every voter of the metadata quorum validates a new value itself, and all must agree even if they run
 * different releases.
 */
public interface AllowedSettingValues<T> {
    SettingType type();

    /** The allowed values, for a message. */
    String describe(SettingUnit unit);

    /** Converts a value as people write it to its plain form. May throw IllegalArgumentException. */
    default String plain(String written, SettingUnit unit) {
        return written;
    }

    /** Reads a plain value. Throws IllegalArgumentException if it is not allowed. */
    T parse(String plain);

    /** Returns true if the empty string is a value in its own right, and false if it stands for the default. */
    default boolean hasEmptyValue() {
        return false;
    }

    /** Returns true if {@link #plain} replaces the written number with the nearest number that the broker supports. */
    default boolean isAdjusted(String written, SettingUnit unit) {
        return false;
    }

    static AllowedSettingValues<Boolean> flag() {
        return new Flag();
    }

    static AllowedSettingValues<Double> ratio() {
        return new Ratio();
    }

    /** One of these words. People may write it in any letter case. */
    static AllowedSettingValues<String> oneOf(String... words) {
        return new OneWord(List.of(words));
    }

    /** Any number of these words with commas between them, or none. */
    static AllowedSettingValues<Set<String>> anyOf(String... words) {
        return new WordList(List.of(words));
    }

    /** Allows any text. The component that uses it parses it with {@link Setting#readAs}. */
    static AllowedSettingValues<String> text(String description) {
        return new CheckedText(SettingType.STRING, description, text -> true);
    }

    /** Allows any comma-separated list. */
    static AllowedSettingValues<String> list(String description) {
        return new CheckedText(SettingType.LIST, description, text -> true);
    }

    static AllowedSettingValues<String> matching(String expression, String description) {
        return new CheckedText(
                SettingType.STRING, description, Pattern.compile(expression).asMatchPredicate());
    }

    /** The only value that matches what Lograft does. Any other would promise a missing feature. */
    static AllowedSettingValues<String> only(SettingType type, String value, String reason) {
        return new OnlyValue(type, value, reason);
    }

    /** The allowed values of a boolean setting: {@code true} and {@code false}. */
    record Flag() implements AllowedSettingValues<Boolean> {
        @Override
        public SettingType type() {
            return SettingType.BOOLEAN;
        }

        @Override
        public String describe(SettingUnit unit) {
            return "true or false";
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            return parse(written.toLowerCase(Locale.ROOT)).toString();
        }

        @Override
        public Boolean parse(String plain) {
            return switch (plain) {
                case "true" -> true;
                case "false" -> false;
                default -> throw new IllegalArgumentException("neither true nor false");
            };
        }
    }

    /** A number from 0 to 1. */
    record Ratio() implements AllowedSettingValues<Double> {
        private static final Pattern DECIMAL = Pattern.compile("(?=.{1,20}$)(0(\\.[0-9]+)?|1(\\.0+)?)");
        private static final Pattern LONG_OR_SCIENTIFIC =
                Pattern.compile("0\\.[0-9]{19,30}|[1-9]\\.[0-9]{1,20}E-[1-9][0-9]{0,2}");

        @Override
        public SettingType type() {
            return SettingType.DOUBLE;
        }

        @Override
        public String describe(SettingUnit unit) {
            return "a number from 0 to 1";
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            if (DECIMAL.matcher(written).matches()) {
                return written;
            }
            String plain = Double.toString(Double.parseDouble(written));
            parse(plain);
            return plain;
        }

        @Override
        public Double parse(String plain) {
            if (!DECIMAL.matcher(plain).matches()
                    && !LONG_OR_SCIENTIFIC.matcher(plain).matches()) {
                throw new NumberFormatException("out of range");
            }
            return Double.valueOf(plain);
        }
    }

    /** One of several words. */
    record OneWord(List<String> words) implements AllowedSettingValues<String> {
        @Override
        public SettingType type() {
            return SettingType.STRING;
        }

        @Override
        public String describe(SettingUnit unit) {
            return String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            return words.stream().filter(written::equalsIgnoreCase).findFirst().orElse(written);
        }

        @Override
        public String parse(String plain) {
            if (!words.contains(plain)) {
                throw new IllegalArgumentException();
            }
            return plain;
        }
    }

    /** A list of words, which may be empty. */
    record WordList(List<String> words) implements AllowedSettingValues<Set<String>> {
        @Override
        public SettingType type() {
            return SettingType.LIST;
        }

        @Override
        public String describe(SettingUnit unit) {
            return String.join(", ", words) + ", several of them separated by commas, or an empty value";
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            return written.toLowerCase(Locale.ROOT);
        }

        @Override
        public Set<String> parse(String plain) {
            Set<String> chosen = new HashSet<>();
            if (!plain.isEmpty()) {
                for (String word : plain.split(",", -1)) {
                    chosen.add(word.strip());
                }
            }
            if (!words.containsAll(chosen)) {
                throw new IllegalArgumentException();
            }
            return Set.copyOf(chosen);
        }

        @Override
        public boolean hasEmptyValue() {
            return true;
        }
    }

    /** A text that passes a check. */
    record CheckedText(SettingType type, String description, Predicate<String> check)
            implements AllowedSettingValues<String> {
        @Override
        public String describe(SettingUnit unit) {
            return description;
        }

        @Override
        public String parse(String plain) {
            if (!check.test(plain)) {
                throw new IllegalArgumentException();
            }
            return plain;
        }
    }

    /** A single value, with the reason why there is no other. */
    record OnlyValue(SettingType type, String value, String reason) implements AllowedSettingValues<String> {
        @Override
        public String describe(SettingUnit unit) {
            return "only " + value + ", because " + reason;
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            return written.equalsIgnoreCase(value) ? value : written;
        }

        @Override
        public String parse(String plain) {
            if (!plain.equals(value)) {
                throw new IllegalArgumentException();
            }
            return plain;
        }
    }

    /** Wraps other allowed values, and converts them to a type that this module does not know. */
    record Converted<S, T>(AllowedSettingValues<S> source, Function<S, T> conversion)
            implements AllowedSettingValues<T> {
        @Override
        public SettingType type() {
            return source.type();
        }

        @Override
        public String describe(SettingUnit unit) {
            return source.describe(unit);
        }

        @Override
        public String plain(String written, SettingUnit unit) {
            return source.plain(written, unit);
        }

        @Override
        public T parse(String plain) {
            return conversion.apply(source.parse(plain));
        }
    }
}

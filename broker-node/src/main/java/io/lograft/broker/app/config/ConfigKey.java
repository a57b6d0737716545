package io.lograft.broker.app.config;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * One key of the configuration.
 *
 * @param name as it stands in the file, such as {@code broker.id}
 * @param defaultText the value where none is given; null where it follows from other keys
 * @param allowed the allowed values, for people
 * @param parser reads a value; throws IllegalArgumentException for one that is not allowed
 */
record ConfigKey<T>(String name, String defaultText, String allowed, Function<String, T> parser) {

    /** Name of the environment variable that sets the key. */
    String environmentName() {
        return ConfigLoader.ENVIRONMENT_PREFIX + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /** Reads a value of this key. */
    T parse(String text, String origin) throws ConfigException {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException e) {
            String detail =
                    e.getMessage() == null || e instanceof NumberFormatException ? "" : " (" + e.getMessage() + ")";
            throw refusal(text, origin, detail, allowed);
        }
    }

    /** The refusal of a value, with the reason in brackets and the allowed values. */
    ConfigException refusal(String text, String origin, String detail, String instead) {
        String fault = "is not allowed" + detail + "; allowed: " + instead;
        return new ConfigException(List.of(new ConfigException.Fault(
                name, name + "=" + text + " from " + origin + " " + fault, "\"" + text + "\" " + fault)));
    }
}

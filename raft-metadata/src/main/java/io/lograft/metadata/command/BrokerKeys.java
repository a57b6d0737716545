package io.lograft.metadata.command;

import java.util.Map;
import java.util.Optional;

/**
 * Settings with texts for values that stand both in a broker's file and in the metadata, so that one rule judges them.
 */
public final class BrokerKeys {
    /** Each broker copies its own into the metadata. */
    public static final String RACK = "broker.rack";

    public static final String LOGGING_LEVEL = "logging.level";
    public static final String LOGGING_FORMAT = "logging.format";

    /** The allowed values of a setting, for a person and as a regular expression. */
    public record Rule(String allowed, String expression) {
        public boolean allows(String value) {
            return value.matches(expression);
        }
    }

    private static final String LEVEL = "([\\w.$]+=)?(?i:trace|debug|info|warn|error|off)";
    private static final Map<String, Rule> RULES = Map.of(
            RACK, new Rule("a name of up to 100 characters", "\\P{Cc}{1,100}"),
            LOGGING_LEVEL,
                    new Rule(
                            "trace, debug, info, warn, error or off, also as LOGGER=LEVEL, up to 50 with commas between",
                            LEVEL + "(, *" + LEVEL + "){0,49}"),
            LOGGING_FORMAT, new Rule("text or json", "(?i)text|json"));

    private BrokerKeys() {}

    /** Empty for any other setting. */
    public static Optional<Rule> rule(String key) {
        return Optional.ofNullable(RULES.get(key));
    }
}

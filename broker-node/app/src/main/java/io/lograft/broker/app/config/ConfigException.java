package io.lograft.broker.app.config;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when the broker's configuration is invalid. For one error, the message is a line with the key, its value and
 * the allowed values. For several, it lists all keys, followed by a line for each.
 */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Further faults are not printed: such a file is most likely no broker configuration. */
    private static final int FAULTS_SHOWN_MAX = 40;

    /**
     * One invalid setting.
     *
     * @param key the key as the user wrote it
     * @param text the complete message, used if this is the only error
     * @param advice the message without the key and its origin, used in a list
     * @param isUnknownName true if the value is well-formed, but has a host name that does not resolve now
     */
    record Fault(String key, String text, String advice, boolean isUnknownName) {}

    private final transient List<Fault> faults;

    public ConfigException(String message) {
        super(message);
        faults = List.of();
    }

    /** Creates an exception for one or more invalid settings. */
    ConfigException(List<Fault> faults) {
        this(faults, "");
    }

    /** Creates an exception with general advice, which is appended if there are several errors. */
    ConfigException(List<Fault> faults, String advice) {
        super(faults.size() == 1 ? faults.get(0).text() : list(faults) + (advice.isEmpty() ? "" : "\n" + advice));
        this.faults = List.copyOf(faults);
    }

    /** Returns an exception for a host name that does not resolve, in a setting that is otherwise valid. */
    public static ConfigException ofUnknownName(String key, String host) {
        String fault = "the name " + host + " does not resolve";
        return new ConfigException(List.of(new Fault(key, key + ": " + fault, fault, true)));
    }

    /** Returns true if the configuration may become valid once DNS knows its host names. */
    public boolean isOnlyAboutUnknownNames() {
        return !faults.isEmpty() && faults.stream().allMatch(Fault::isUnknownName);
    }

    /** The faults of single settings; none where it is about the configuration as a whole. */
    List<Fault> faults() {
        return faults;
    }

    private static String list(List<Fault> faults) {
        List<Fault> shown = faults.subList(0, Math.min(faults.size(), FAULTS_SHOWN_MAX));
        String more = faults.size() > shown.size() ? ", …" : "";
        return faults.size() + " settings cannot be used: "
                + shown.stream().map(Fault::key).collect(Collectors.joining(", ")) + more
                + shown.stream()
                        .map(fault -> "\n  " + fault.key() + ": " + fault.advice())
                        .collect(Collectors.joining());
    }
}

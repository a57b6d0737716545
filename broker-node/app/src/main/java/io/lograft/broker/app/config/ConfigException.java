package io.lograft.broker.app.config;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A configuration that the broker refuses to start with. The message is one line that names the key, the value and the
 * allowed values; with several faults it names all keys, and a line for each follows.
 */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Further faults are not printed: such a file is most likely no broker configuration. */
    private static final int FAULTS_SHOWN_MAX = 40;

    /**
     * One thing that is wrong.
     *
     * @param key the setting, as it is written
     * @param text the whole of it in one line, for where it is the only one
     * @param advice the same without the key and where it stands, for a list
     */
    record Fault(String key, String text, String advice) {}

    private final transient List<Fault> faults;

    public ConfigException(String message) {
        super(message);
        faults = List.of();
    }

    /** At least one fault. */
    ConfigException(List<Fault> faults) {
        this(faults, "");
    }

    /** The same with advice for all of them together, which stands at the end of a list. */
    ConfigException(List<Fault> faults, String advice) {
        super(faults.size() == 1 ? faults.get(0).text() : list(faults) + (advice.isEmpty() ? "" : "\n" + advice));
        this.faults = List.copyOf(faults);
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

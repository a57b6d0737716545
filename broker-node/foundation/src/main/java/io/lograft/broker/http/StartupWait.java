package io.lograft.broker.http;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a starting broker waits for. {@code /readyz} lists these in a header, for the command that started it. */
public enum StartupWait {
    /** It recovers its logs. */
    LOG_RECOVERY,
    /** A new metadata quorum forms only when all its voters are up. */
    ALL_VOTERS,
    /** It needs a second bootstrap broker to learn whether the cluster exists already. */
    SECOND_BROKER;

    public static final String HEADER = "Lograft-Waits-For";

    static String toHeader(Set<StartupWait> waits) {
        return waits.stream().sorted().map(StartupWait::name).collect(Collectors.joining(","));
    }

    /** Reads the header's value, and ignores unknown names. */
    public static Set<StartupWait> ofHeader(String value) {
        List<String> names = List.of(value.strip().split(",", -1));
        return Stream.of(values()).filter(wait -> names.contains(wait.name())).collect(Collectors.toSet());
    }
}
